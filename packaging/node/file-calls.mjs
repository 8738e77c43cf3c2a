// Replacements for the WASI calls that Node.js lacks or gets wrong outside Linux.
//
// Node.js has no fd_readdir on Windows, and older versions list a large directory endlessly on macOS.
// Windows syncs only handles that are open for writing, which Node.js cannot get for a directory.

import { closeSync, fsyncSync, openSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** @typedef {Record<string, (...args: any[]) => number>} Calls */

/** @type {Record<string, number>} */
const ERRNO = { EACCES: 2, EBADF: 8, EBUSY: 10, EIO: 29, ENOENT: 44, ENOSPC: 51, ENOTDIR: 54, ENOTSUP: 58, EPERM: 63 };
const SUCCESS = 0;
const FILE_TYPE = { unknown: 0, directory: 3, regularFile: 4 };
const FIRST_PREOPEN = 3;
// The layout of WASI's dirent, which the entry's name follows.
const DIRENT = { next: 0, inode: 8, nameLength: 16, type: 20, size: 24 };

/**
 * Returns the entries of a directory as dirents.
 *
 * @param {string} path
 * @returns {Buffer[]}
 */
function list(path) {
  return readdirSync(path, { withFileTypes: true }).map((entry, index) => {
    const name = Buffer.from(entry.name);
    const header = Buffer.alloc(DIRENT.size);
    header.writeBigUInt64LE(BigInt(index + 1), DIRENT.next);
    // The program ignores this number, but for 0 its C library would stat every entry.
    header.writeBigUInt64LE(1n, DIRENT.inode);
    header.writeUInt32LE(name.length, DIRENT.nameLength);
    header.writeUInt8(fileType(entry), DIRENT.type);
    return Buffer.concat([header, name]);
  });
}

/**
 * Windows lists every reparse point as a symlink, even a plain file in OneDrive. The program stats
 * an entry of unknown type, which gives the right answer.
 *
 * @param {import('node:fs').Dirent} entry
 * @returns {number}
 */
function fileType(entry) {
  if (entry.isDirectory()) return FILE_TYPE.directory;
  return entry.isFile() ? FILE_TYPE.regularFile : FILE_TYPE.unknown;
}

/**
 * @param {string} path
 * @returns {number}
 */
function syncThroughWritableHandle(path) {
  // For this error, the program prints the note directories-not-synced.
  if (statSync(path).isDirectory()) return ERRNO.ENOTSUP;
  const file = openSync(path, 'r+');
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
  return SUCCESS;
}

/**
 * @param {Calls} calls The calls of node:wasi.
 * @param {string[]} preopened The real paths of the preopened directories, in their order.
 * @param {() => Buffer} memory The program's memory, which moves when it grows.
 * @returns {Calls}
 */
export function replaceFileCalls(calls, preopened, memory) {
  /** @typedef {{path: string, entries?: Buffer[]}} Handle */
  /** @type {Map<number, Handle>} */
  const handles = new Map(preopened.map((path, index) => [FIRST_PREOPEN + index, { path }]));

  /**
   * Runs an operation, and converts a system error to an errno.
   *
   * @param {number} fd
   * @param {(handle: Handle) => number} operation
   * @returns {number}
   */
  function withHandle(fd, operation) {
    const handle = handles.get(fd);
    if (!handle) return ERRNO.EBADF;
    try {
      return operation(handle);
    } catch (error) {
      const { code, syscall } = /** @type {NodeJS.ErrnoException} */ (error);
      if (!code || !syscall) throw error;
      return ERRNO[code] ?? ERRNO.EIO;
    }
  }

  return {
    ...calls,

    path_open: (fd, lookupFlags, nameAt, nameLength, ...rest) =>
      withHandle(fd, (parent) => {
        const errno = calls.path_open(fd, lookupFlags, nameAt, nameLength, ...rest);
        if (errno === SUCCESS) {
          const name = memory().toString('utf8', nameAt, nameAt + nameLength);
          handles.set(memory().readUInt32LE(rest.at(-1)), { path: join(parent.path, name) });
        }
        return errno;
      }),

    fd_close: (fd) => {
      handles.delete(fd);
      return calls.fd_close(fd);
    },

    fd_readdir: (fd, bufferAt, capacity, cookie, usedAt) =>
      withHandle(fd, (handle) => {
        // A cookie is an index, so all calls of one listing must see the same entries.
        if (cookie === 0n || !handle.entries) handle.entries = list(handle.path);
        const buffer = memory().subarray(bufferAt, bufferAt + capacity);
        let used = 0;
        // The last entry may be truncated: a full buffer means that more entries follow.
        for (let index = Number(cookie); index < handle.entries.length && used < capacity; index++) {
          used += handle.entries[index].copy(buffer, used);
        }
        memory().writeUInt32LE(used, usedAt);
        return SUCCESS;
      }),

    fd_sync: (fd) => {
      const errno = calls.fd_sync(fd);
      const isReadOnlyHandle = process.platform === 'win32' && errno === ERRNO.EPERM;
      return isReadOnlyHandle ? withHandle(fd, ({ path }) => syncThroughWritableHandle(path)) : errno;
    },
  };
}
