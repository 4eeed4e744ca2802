/**
 * Makes node:fs follow the rules of Windows that Wine and Linux don't enforce. Import it before tidelock.
 *
 * - A virus scanner makes the first attempt of each rename and deletion fail, and of opening an existing data file.
 * - An open file can't be replaced, and a directory can't be renamed or deleted while a file in it is open.
 * - A file that is open for appending can't be truncated, and a directory can't be synced.
 * - A path of 260 characters or more only works with the prefix `\\?\`. Node adds that, except in `mkdtemp`, `chdir` and,
 *   in early releases of Node 20, `fs.promises.realpath` (nodejs/node#51031). A pipe's name has at most 256 characters.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { Server } from 'node:net';
import { resolve, sep } from 'node:path';

Object.defineProperty(process, 'platform', { value: 'win32' });
// Synchronous retries don't need to wait here.
Atomics.wait = () => 'timed-out';

const openFiles = new Map();
const scanned = new Set();
const real = { ...fs, promises: { ...fs.promises } };

function refuse(code, path) {
  throw Object.assign(new Error(`${code}: ${path}`), { code });
}

function scan(call, path, code) {
  if (scanned.delete(call + path)) return;
  scanned.add(call + path);
  refuse(code, path);
}

const hasOpen = (matches) => [...openFiles.values()].some(({ path }) => matches(path));

fs.openSync = (path, flags, mode) => {
  if (/\.(aof|rdb)$/.test(path) && fs.existsSync(path)) scan('open', path, 'EBUSY');
  const fd = real.openSync(path, flags, mode);
  openFiles.set(fd, { path: `${path}`, flags });
  return fd;
};
fs.closeSync = (fd) => {
  openFiles.delete(fd);
  real.closeSync(fd);
};
fs.renameSync = (from, to) => {
  scan('rename', from, 'EBUSY');
  if (hasOpen((path) => path === to || path.startsWith(from + sep))) refuse('EPERM', to);
  real.renameSync(from, to);
  for (const file of openFiles.values()) if (file.path === from) file.path = to;
};
fs.rmSync = (target, options) => {
  if (fs.existsSync(target)) scan('rm', target, 'EPERM');
  if (hasOpen((path) => path.startsWith(target + sep))) refuse('ENOTEMPTY', target);
  real.rmSync(target, options);
};
fs.promises.rename = async (from, to) => fs.renameSync(from, to);
fs.promises.rm = async (target, options) => fs.rmSync(target, options);
fs.ftruncateSync = (fd, size) => {
  const { path, flags } = openFiles.get(fd);
  if (/a/.test(flags) || flags & fs.constants.O_APPEND) refuse('EPERM', path);
  real.ftruncateSync(fd, size);
};
fs.fsyncSync = (fd) => (fs.fstatSync(fd).isDirectory() ? refuse('EPERM', fd) : real.fsyncSync(fd));

function limitPathLength(object, name, maxLength, pathOf) {
  const original = object[name];
  const check = (first) => pathOf(first).length > maxLength && refuse('ENOENT', pathOf(first));
  object[name] = function (first, ...rest) {
    if (object === fs.promises) return (async () => check(first) || original(first, ...rest))();
    return check(first) || original.call(this, first, ...rest);
  };
}
for (const [object, name] of [
  [fs, 'mkdtempSync'],
  [fs.promises, 'mkdtemp'],
  [fs.promises, 'realpath'],
  [process, 'chdir'],
])
  limitPathLength(object, name, 259, resolve);
limitPathLength(Server.prototype, 'listen', 256, (options) => options?.path ?? '');
syncBuiltinESMExports();

/** Opens a file as another program would. Returns a function that closes it. */
export function holdOpen(path) {
  openFiles.set(path, { path });
  return () => openFiles.delete(path);
}
