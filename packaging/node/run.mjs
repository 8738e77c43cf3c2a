// Runs a WASI preview 1 module with node:wasi, which Node.js, Bun and Deno have.

import { readFile } from 'node:fs/promises';

// The notice that WASI is experimental would mix with the guest's own messages.
// It is given when node:wasi is loaded, hence the late import.
const emitWarning = process.emitWarning;
process.emitWarning = (warning, ...rest) => {
  if (rest[0] !== 'ExperimentalWarning') emitWarning.call(process, warning, ...rest);
};
const { WASI } = await import('node:wasi');

/**
 * Returns a function that runs the module, and returns its exit code or throws its trap.
 *
 * @param {string | URL} module
 * @param {{args: string[], env: object, preopens: Record<string, string>}} given
 * @param {typeof import('./file-calls.mjs').replaceFileCalls} [replaceCalls]
 * @returns {Promise<() => number>}
 */
export async function load(module, given, replaceCalls) {
  const wasi = new WASI({ version: 'preview1', returnOnExit: true, ...given });
  const compiled = await WebAssembly.compile(await readFile(module));
  // Bun has no getImportObject().
  const imports = wasi.getImportObject?.() ?? { wasi_snapshot_preview1: wasi.wasiImport };
  if (replaceCalls) {
    const memory = () => Buffer.from(instance.exports.memory.buffer);
    imports.wasi_snapshot_preview1 = replaceCalls(wasi.wasiImport, Object.values(given.preopens), memory);
  }
  const instance = await WebAssembly.instantiate(compiled, imports);
  return () => wasi.start(instance);
}
