/**
 * A V8 code cache for the package's files. Node's own compile cache stores a file as it was just after loading, without
 * the functions that V8 compiles lazily on their first call, and those account for half of a new process's startup. So
 * this cache is written after the process has done some work. Several processes rewrite it, each adding the functions
 * that it called.
 *
 * The build prepends `DIGEST`, a hash of each file, because V8 itself only checks the length of the source.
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
const { basename, join, resolve, sep } = require('node:path');
const { runInThisContext, Script } = require('node:vm');

/**
 * Rewriting a cache file takes a few milliseconds. Once this many processes have written the file without making it
 * much larger, later processes no longer rewrite it.
 */
const WRITERS = 4;
/**
 * If the cached code grows by more than this factor, the count of processes that have written it (see `WRITERS`) is
 * reset.
 */
const SIGNIFICANT_GROWTH = 1.01;
/**
 * The cache is written twice: early, because test runners kill processes without notice, and later, when more functions
 * have run.
 */
const SOON_MS = 100;
const LATER_MS = 2_000;
/**
 * The cache only adds its `exit` listener if the process has fewer than this many. Tests may load the package many
 * times in one process, which would otherwise trigger Node's MaxListenersExceededWarning.
 */
const MAX_LISTENERS = 5;

/** In a user's bundle, the package's files aren't next to this code. */
const IS_IN_BUNDLE = typeof __filename === 'undefined' || basename(__filename) !== 'code-cache.cjs';

const HEAD = '(function(exports,require,__filename){';

/** Returns a cache that stores its files under `parent`, or undefined if caching isn't possible here. */
function cacheIn(parent) {
  // Don't use the cache in a bundle, or in a separate realm such as the one that Jest creates for each test file. In
  // such a realm, `runInThisContext` would run the package outside the test's realm.
  if (IS_IN_BUNDLE || runInThisContext('globalThis') !== globalThis) return undefined;
  const prefix = join(resolve(parent), `tidelock-${process.version}-${process.arch}`);
  const findDirectory = () => `${prefix}-${compilerFingerprint()}`;
  let directory = findDirectory();
  /**
   * Identifies this installation. Each copy of the package gets its own cache files, and an upgrade overwrites them.
   */
  const place = (hashOf(__dirname) >>> 0).toString(36);
  /**
   * The cache files still to be written. Each entry has the `Script`, the cache file's path, the source hash, the
   * cached code that was read, and the number of processes that have written the file.
   */
  const unwritten = [];

  function write() {
    try {
      // If V8's flags have changed, other processes would reject the code.
      if (unwritten.length === 0 || findDirectory() !== directory) return;
      createDirectory(directory);
      for (const each of unwritten) replace(each);
    } catch {
      // The cache is optional. The next process will simply compile again.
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
    if (process.listenerCount('exit') < MAX_LISTENERS) process.once('exit', finish);
    // Vitest kills its workers, so they never emit `exit`. It calls these listeners first.
    globalThis.__vitest_worker__?.onCleanup?.(finish);
    // Use the real `setTimeout`, because a test may have installed fake timers and count the pending ones.
    const startTimeout = setTimeout.clock?._setTimeout ?? setTimeout;
    asOwnWork(() => {
      startTimeout(write, SOON_MS).unref?.();
      startTimeout(finish, LATER_MS).unref?.();
    });
  }

  /** Runs one of the package's files and returns its exports, or undefined if the file can't be read. */
  function run(file) {
    const { filename, text, source } = readPackageFile(file) ?? {};
    if (text === undefined) return undefined;
    const path = `${directory}${sep}${file}-${place}`;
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

  /** Code only fits the flags under which it was cached, so this writes the cache first, and then continues in another. */
  function changeFlags(change) {
    finish();
    change();
    directory = findDirectory();
  }

  return { run, changeFlags };
}

/** Returns a file's text and the hash that identifies it, or undefined if it can't be read. */
function readPackageFile(file) {
  // Avoids `path.join`, because V8 would spend several milliseconds optimising it in every short process.
  const filename = `${__dirname}${sep}${file}.cjs`;
  try {
    const text = readFileSync(filename, 'utf8');
    // Include the modification time, in case the installed file has been patched.
    return { filename, text, source: hashOf(`${DIGEST[file]} ${statSync(filename).mtimeMs}`) };
  } catch {
    return undefined;
  }
}

/**
 * Runs `work` in an async scope that marks the timers it starts as tidelock's own. A package file may first be loaded
 * inside one of the lab's simulated processes, and the lab must not attribute the cache's timers to the library under
 * test.
 */
function asOwnWork(work) {
  const { AsyncResource } = require('node:async_hooks');
  Object.assign(new AsyncResource('tidelock'), { [Symbol.for('tidelock.ownWork')]: true }).runInAsyncScope(
    work,
  );
}

/**
 * Fingerprints how V8 compiles code in this process. V8 rejects cached code from another version or with other flags,
 * and code compiled for coverage is slower. Compiling a tiny branch reveals both: the header contains the version and
 * flags, and coverage counters change the length.
 */
function compilerFingerprint() {
  const compiled = new Script('this.a?1:2').createCachedData();
  return `${compiled.toString('hex', 4, 16)}-${compiled.length}`;
}

/** Throws under mock-fs, which hides this file, and whose directories belong to the test. */
function createDirectory(directory) {
  statSync(__filename);
  mkdirSync(directory, { recursive: true });
}

/** Replaces a cache file atomically. */
function replace(code) {
  const { script, path, source } = code;
  const own = mkdtempSync(`${path}-`);
  try {
    const written = join(own, 'code');
    const compiled = script.createCachedData();
    if (compiled.length > SIGNIFICANT_GROWTH * code.compiled.length) code.writers = 0;
    // Keep whichever is larger, the cached code that was read or the code just created. The new code can be smaller,
    // because V8 discards the bytecode of functions that haven't been called for a while.
    if (compiled.length > code.compiled.length) code.compiled = compiled;
    writeFileSync(written, withTrailer(code.compiled, source, code.writers + 1));
    renameSync(written, path);
  } finally {
    rmSync(own, { recursive: true, force: true });
  }
}

/** Uses node_modules/.cache. That is safe, because anyone who can write there could also modify the package. */
function cacheBesidePackages() {
  const packages = IS_IN_BUNDLE ? '' : resolve(__dirname, '../../..');
  return basename(packages) === 'node_modules' ? cacheIn(join(packages, '.cache')) : undefined;
}

/** Size of the trailer after the code: a four-byte checksum of the code and source, and the count of writers. */
const TRAILER_BYTES = 5;
/**
 * The checksum reads one 32-bit word out of every `SUMMED_EVERY` bytes. It is meant to detect missing pages: a file
 * written just before a power cut may lack whole pages, and V8 trusts the cached code that it is given.
 */
const SUMMED_EVERY = 1_024;

function checksumOf(compiled, source) {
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

function withTrailer(compiled, source, writers) {
  const seal = Buffer.alloc(TRAILER_BYTES, writers);
  seal.writeInt32LE(checksumOf(compiled, source));
  return Buffer.concat([compiled, seal]);
}

function read(path, source) {
  try {
    const stored = readFileSync(path);
    const compiled = stored.subarray(0, -TRAILER_BYTES);
    if (stored.readInt32LE(compiled.length) === checksumOf(compiled, source))
      return { compiled, writers: stored.at(-1) };
  } catch {
    // The cache file doesn't exist yet, or is truncated.
  }
  return {};
}

module.exports = { cacheIn, cacheBesidePackages };
