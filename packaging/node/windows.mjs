// Drives and backslashes. wasi-cli/format/src/guest/windows_path.rs is the program's side of this.

import { existsSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';

/**
 * Names the root of each drive `C:`, and its working directory `C:.`, in both cases of the letter.
 *
 * @returns {Record<string, string>}
 */
function drives() {
  /** @type {Record<string, string>} */
  const preopens = {};
  for (const letter of 'ABCDEFGHIJKLMNOPQRSTUVWXYZ') {
    const paths = { ':': `${letter}:\\`, ':.': resolve(`${letter}:.`) };
    if (!Object.values(paths).every(canPreopen)) continue;
    for (const [suffix, path] of Object.entries(paths)) {
      preopens[letter + suffix] = path;
      preopens[letter.toLowerCase() + suffix] = path;
    }
  }
  return preopens;
}

/**
 * node:wasi does not start if it cannot resolve one directory, such as an empty card reader.
 *
 * @param {string} path
 * @returns {boolean}
 */
function canPreopen(path) {
  try {
    realpathSync.native(path);
    return true;
  } catch {
    return false;
  }
}

/**
 * The program opens paths with either separator, but needs slashes to find the name and the
 * neighbours of an input file. Only existing paths change, so a password keeps its backslashes.
 *
 * @param {string} argument
 * @returns {string}
 */
function withSlashes(argument) {
  const value = argument.replace(/^(--[a-z-]+=|-[a-z]=?)/, '');
  // Looking up a UNC path would contact its server.
  const isLocalPath = !/^[\\/]{2}/.test(value) && existsSync(value);
  return isLocalPath ? argument.replaceAll('\\', '/') : argument;
}

/**
 * @typedef {{args: string[], env: object, preopens: Record<string, string>}} Options
 * @param {Options} options
 * @returns {Options}
 */
export function forWindows({ args, env, preopens }) {
  return {
    args: args.map(withSlashes),
    env: { ...env, KRABKA_FORMAT_HOST_WINDOWS_PATHS: '1' },
    preopens: { ...preopens, '/': resolve('/'), ...drives() },
  };
}
