/**
 * Loads the package's CommonJS files on first use. The build prepends two tables: `READ` has a function that requires
 * each file, and `FILE` gives the file of each chunk that isn't in a file of the same name.
 *
 * Loaded chunks belong to this instance of the loader. If a test runner resets its module registry, it gets a new
 * loader, and existing engines keep using their own classes.
 */
'use strict';

const loaded = new Map();
/** The chunks of all files read so far, as functions that haven't necessarily run yet. */
const chunks = {};
/** The V8 code cache. Null if caching is disabled, and undefined until the first lookup. */
let codeCache;
/** The contents and version of each file by name, once `retainFiles` has been called. */
let retained;

function load(name) {
  let exported = loaded.get(name);
  if (exported === undefined) {
    const module = { exports: {} };
    if (chunks[name] === undefined) read(FILE[name] ?? name);
    chunks[name](module, load, later);
    exported = module.exports;
    loaded.set(name, exported);
  }
  return exported;
}

function read(file) {
  if (codeCache === undefined) codeCache = findCache() ?? null;
  const copy = retained?.get(file);
  Object.assign(chunks, copy === undefined ? bypassMockFs(() => runFromDisk(file)) : runRetained(file, copy));
}

/** Calls `run`. If that fails while mock-fs hides the disk, calls it again in the way that `mock.bypass` does. */
function bypassMockFs(run) {
  try {
    return run();
  } catch (error) {
    const binding = findFsBinding();
    const mocked = binding?._mockedBinding;
    if (mocked === undefined) throw error;
    binding._mockedBinding = undefined;
    try {
      return run();
    } finally {
      binding._mockedBinding = mocked;
    }
  }
}

function findFsBinding() {
  try {
    return process.binding('fs');
  } catch {
    // This runtime or its permissions don't allow it, so mock-fs can't work either.
    return undefined;
  }
}

function runFromDisk(file) {
  return readInJest?.(file) ?? codeCache?.run(file) ?? READ[file]();
}

const isInJest = typeof jest !== 'undefined' && /[\\/]loader\.cjs$/.test(__filename);
const readInJest = isInJest ? createJestReader() : undefined;

/**
 * Creates a function that loads the package's files and Node's modules in the test's realm, but without Jest's
 * `require`. That `require` fails between tests and after the last one, yet a client may send a command at any time,
 * and the command's code may not be loaded yet.
 */
function createJestReader() {
  const { getBuiltinModule } = require('node:vm').runInThisContext('process');
  // Use Jest's version of node:module, because its `createRequire` respects the test's mocks.
  const jestModule = require('node:module');
  const requireAnyTime = (name) =>
    name === 'node:module' ? jestModule : (getBuiltinModule(name) ?? require(name));
  const { readFileSync } = requireAnyTime('node:fs');
  return (file) => {
    const filename = pathOf(file);
    const text = `${readFileSync(filename, 'utf8')}\n//# sourceURL=${filename.replaceAll(' ', '%20')}`;
    const exported = {};
    new Function('exports', 'require', '__filename', 'jest', text)(exported, requireAnyTime, filename, jest);
    return exported;
  };
}

/** Avoids `path.join`, which would double the time of `retainFiles`. */
function pathOf(file) {
  return `${__filename.slice(0, -'loader.cjs'.length)}${file}.cjs`;
}

/** Returns a string that changes whenever the file is written or replaced. Throws if the file doesn't exist. */
function versionOf(file) {
  const { ino, size, ctimeMs } = require('node:fs').statSync(pathOf(file));
  return `${ino} ${size} ${ctimeMs}`;
}

/** Returns a file's contents and version, or undefined if it cannot be read. */
function copyOf(file) {
  try {
    return { version: versionOf(file), contents: require('node:fs').readFileSync(pathOf(file)) };
  } catch {
    return undefined;
  }
}

/**
 * Runs a retained file and returns its exports. It uses the file on disk, which benefits from the code cache, unless
 * that is unreadable or has changed. The check comes after the read, because an upgrade can happen between the two.
 */
function runRetained(file, { version, contents }) {
  try {
    const exported = runFromDisk(file);
    if (versionOf(file) === version) return exported;
  } catch {
    // The file is missing, incomplete or from another version of the package.
  }
  const exported = {};
  const filename = pathOf(file);
  const parameters = ['exports', 'require', '__filename'];
  require('node:vm').compileFunction(contents.toString(), parameters, { filename })(
    exported,
    require,
    filename,
  );
  return exported;
}

/**
 * Reads all of the package's files into memory, so that they can still be loaded after an upgrade or uninstall. See
 * src/base/package-files.ts.
 */
load.retainFiles = () => {
  // A test file doesn't outlive its package, and Jest fails the run if a timer calls `require` after the last test.
  if (isInJest) return;
  // If tidelock has been bundled into an application, there is nothing to read, because the bundle already contains the
  // whole package.
  if (typeof __filename === 'undefined' || !/[\\/]part[\\/]loader\.cjs$/.test(__filename)) return;
  retained ??= new Map(Object.keys(READ).map((file) => [file, copyOf(file)]));
};

/**
 * Returns a proxy that loads a module when one of its exports is first read. Each export then becomes an ordinary
 * property, except those of Node's own modules: a test may have stubbed one, and the stub must not outlive the test.
 */
function later(read, isBuiltIn) {
  let found;
  const get = (_, name) =>
    isBuiltIn ? Object.setPrototypeOf(module, read())[name] : (module[name] = (found ??= read())[name]);
  const module = Object.create(new Proxy({}, { get }));
  return module;
}

/**
 * Returns a code cache in the directory of Node's compile cache, or undefined if there is none. That directory is set
 * by `module.enableCompileCache()` or by NODE_COMPILE_CACHE.
 */
function findCache() {
  const { NODE_COMPILE_CACHE: asked, NODE_DISABLE_COMPILE_CACHE: refused } = process.env;
  const directory = refused ? undefined : (require('node:module').getCompileCacheDir?.() ?? asked);
  return directory ? require('./code-cache.cjs').cacheIn(directory) : undefined;
}

/** Enables the code cache, for processes that a developer starts over and over: test files and the CLI. */
load.keepCode = () => {
  if (isInJest || process.env.NODE_DISABLE_COMPILE_CACHE) return;
  codeCache = findCache() ?? require('./code-cache.cjs').cacheBesidePackages() ?? null;
};

/** Calls a function that changes V8's flags, and keeps the code cache usable. */
load.changeFlags = (change) => (codeCache ? codeCache.changeFlags(change) : change());

module.exports = load;
