/**
 * Runs files of the package with what V8 compiled of them in earlier processes. Node's own compile cache keeps a file as
 * it was when it had been read, without the functions that V8 compiles when they are first called, and these are half of
 * what a new process waits for. So this one is written when a process has worked for a moment, and by a few processes,
 * since each adds the functions that it called. The build puts `DIGEST` before this text: one for each file, because V8
 * itself only compares the length of a source.
 */
'use strict';

const {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} = require('node:fs');
const { basename, join, resolve } = require('node:path');
const { runInThisContext, Script } = require('node:vm');

/** After so many processes that added little, no other one writes: it takes some milliseconds. */
const WRITERS = 4;
/** Code of this many times the size is worth the trouble of the next ones. */
const MUCH = 1.01;
/** Some processes are ended soon and without notice, as test runners do; the others have called more by then. */
const SOON_MS = 100;
const LATER_MS = 2_000;
/** With more listeners for the end of the process, Node would soon warn: tests may load the package again and again. */
const MOST_LISTENERS = 5;

/** In a bundle, the files beside this code are others. */
const IS_IN_BUNDLE = typeof __filename === 'undefined' || basename(__filename) !== 'code-cache.cjs';

const HEAD = '(function(exports,require,__filename){';

/** Keeps code below a folder, or gives nothing where it cannot. */
function cacheIn(parent) {
  // In a realm of its own, as Jest gives to each test file, this code would run outside of it.
  if (IS_IN_BUNDLE || runInThisContext('globalThis') !== globalThis) return undefined;
  const folder = join(resolve(parent), `tidelock-${process.version}-${process.arch}-${kindOfCode()}`);
  /** Packages at several places have a file each, and a new version replaces that of the one before. */
  const place = (hashOf(__dirname) >>> 0).toString(36);
  /** What is to be written: a file's code, as it is and as it was read, the path for it, its source, and its writers. */
  const unwritten = [];

  function write() {
    try {
      mkdirSync(folder, { recursive: true });
      for (const each of unwritten) replace(each);
    } catch {
      // Nobody needs it: the next process compiles again.
      unwritten.length = 0;
    }
  }

  function finish() {
    process.removeListener('exit', finish);
    write();
    unwritten.length = 0;
  }

  function keep(code) {
    if (unwritten.push(code) > 1) return;
    if (process.listenerCount('exit') < MOST_LISTENERS) process.once('exit', finish);
    // A test may have replaced the timers already, and count its own.
    const startTimeout = setTimeout.clock?._setTimeout ?? setTimeout;
    asOwnWork(() => {
      startTimeout(write, SOON_MS).unref?.();
      startTimeout(finish, LATER_MS).unref?.();
    });
  }

  /** What a file of the package exports, or nothing if it cannot be read. */
  function run(file) {
    const filename = join(__dirname, `${file}.cjs`);
    let text;
    let source;
    try {
      text = readFileSync(filename, 'utf8');
      // Somebody may have patched the file.
      source = hashOf(`${DIGEST[file]} ${statSync(filename).mtimeMs}`);
    } catch {
      return undefined;
    }
    const path = join(folder, `${file}-${place}`);
    const { compiled, writers } = read(path, source);
    const columnOffset = -HEAD.length;
    const script = new Script(`${HEAD}${text}\n})`, { filename, columnOffset, cachedData: compiled });
    const isKept = compiled !== undefined && !script.cachedDataRejected;
    if (!isKept) keep({ script, path, source, compiled: Buffer.alloc(0), writers: 0 });
    else if (writers < WRITERS) keep({ script, path, source, compiled, writers });
    const exported = {};
    script.runInThisContext()(exported, require, filename);
    return exported;
  }

  return { run };
}

/** A file may first be needed in a process of the lab, which must not take these timers for those of the library that it judges. */
function asOwnWork(work) {
  const { AsyncResource } = require('node:async_hooks');
  Object.assign(new AsyncResource('tidelock'), { [Symbol.for('tidelock.ownWork')]: true }).runInAsyncScope(
    work,
  );
}

/**
 * V8 refuses code of another version or with other flags, and code that was compiled for a report of coverage is slower,
 * because it counts. All of that shows in what V8 makes of a branch: versions and flags in its head, counters in its length.
 */
function kindOfCode() {
  const compiled = new Script('this.a?1:2').createCachedData();
  return `${compiled.toString('hex', 4, 16)}-${compiled.length}`;
}

/** Others read the whole old file or the whole new one. */
function replace(code) {
  const { script, path, source } = code;
  const own = mkdtempSync(`${path}-`);
  try {
    const written = join(own, 'code');
    const compiled = script.createCachedData();
    if (compiled.length > MUCH * code.compiled.length) code.writers = 0;
    // V8 forgets the code of functions that are not called for a while.
    if (compiled.length > code.compiled.length) code.compiled = compiled;
    writeFileSync(written, sealed(code.compiled, source, code.writers + 1));
    renameSync(written, path);
  } finally {
    rmSync(own, { recursive: true, force: true });
  }
}

/** Keeps code in the folder of packages that has this one: who can write there can change the package, too. */
function cacheBesidePackages() {
  const packages = IS_IN_BUNDLE ? '' : resolve(__dirname, '../../..');
  return basename(packages) === 'node_modules' ? cacheIn(join(packages, '.cache')) : undefined;
}

/** After the code come a sum over it and its source, in four bytes, and the number of writers. */
const SEAL_BYTES = 5;
/** A file that was written before a power cut may lack whole pages, and V8 trusts what it reads. */
const SUMMED_EVERY = 1_024;

function sumOf(compiled, source) {
  let sum = source ^ compiled.length;
  for (let at = 0; at + 4 <= compiled.length; at += SUMMED_EVERY)
    sum = (Math.imul(sum, 31) + compiled.readInt32LE(at)) | 0;
  return sum;
}

function hashOf(text) {
  let hash = 0;
  for (let at = 0; at < text.length; at++) hash = (Math.imul(hash, 31) + text.charCodeAt(at)) | 0;
  return hash;
}

function sealed(compiled, source, writers) {
  const seal = Buffer.alloc(SEAL_BYTES, writers);
  seal.writeInt32LE(sumOf(compiled, source));
  return Buffer.concat([compiled, seal]);
}

function read(path, source) {
  try {
    const stored = readFileSync(path);
    const compiled = stored.subarray(0, -SEAL_BYTES);
    if (stored.readInt32LE(compiled.length) === sumOf(compiled, source))
      return { compiled, writers: stored.at(-1) };
  } catch {
    // The first process, or a file that is too short.
  }
  return {};
}

module.exports = { cacheIn, cacheBesidePackages };
