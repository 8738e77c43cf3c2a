#!/usr/bin/env node
// Runs krabka-format.wasm as the binary would run: with the working directory and the environment.

import { opendirSync } from 'node:fs';
import { dirname } from 'node:path';
import { setFlagsFromString } from 'node:v8';

import { replaceFileCalls } from './file-calls.mjs';
import { forWindows } from './windows.mjs';

// Without this, Node.js can crash when the program needs many MiB of memory.
setFlagsFromString('--no-turbo-fast-api-calls');
const { load } = await import('./run.mjs');

/**
 * A guest reaches nothing above a preopened directory, so each level gets its own name.
 *
 * @returns {Record<string, string>}
 */
function directories() {
  const preopens = { '/': '/', '.': process.cwd() };
  let [name, path] = ['..', process.cwd()];
  for (; path !== dirname(path); name += '/..') {
    path = dirname(path);
    try {
      // On Windows, access() ignores ACLs.
      opendirSync(path).closeSync();
    } catch {
      break;
    }
    preopens[name] = path;
  }
  return preopens;
}

try {
  const options = {
    args: ['krabka-format', ...process.argv.slice(2)],
    env: process.env,
    preopens: directories(),
  };
  const start = await load(
    new URL('krabka-format.wasm', import.meta.url),
    process.platform === 'win32' ? forWindows(options) : options,
    process.platform === 'linux' ? undefined : replaceFileCalls,
  );
  process.exitCode = start();
} catch (error) {
  console.error(`krabka-format: stopped in Node.js: ${error.message}`);
  process.exitCode = 4;
}
