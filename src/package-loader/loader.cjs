/**
 * Loads the package in CommonJS, each file when it is first needed. The build puts two tables before this text: `READ`
 * reads a file of the package, and `FILE` names the file of each chunk that is not in one of its own name. The chunks loaded
 * belong to this copy of the loader: a test runner that forgets its modules between tests gets another one, and engines that
 * were made before go on with their own classes.
 */
'use strict';

const loaded = new Map();
/** The chunks of all files that were read, as functions. */
const chunks = {};
/** What V8 compiled in earlier processes; null where nobody keeps it, undefined until that is known. */
let codeCache;
/** The contents of all files by name, once `retainFiles` has been called. */
let retained;

function load(name) {
  let exported = loaded.get(name);
  if (exported === undefined) {
    const module = {};
    if (chunks[name] === undefined) read(FILE[name] ?? name);
    chunks[name](module, load, later);
    exported = module.exports;
    loaded.set(name, exported);
  }
  return exported;
}

function read(file) {
  if (codeCache === undefined) codeCache = findCache() ?? null;
  Object.assign(chunks, runRetained(file) ?? readInJest?.(file) ?? codeCache?.run(file) ?? READ[file]());
}

const isInJest = typeof jest !== 'undefined' && /[\\/]loader\.cjs$/.test(__filename);
const readInJest = isInJest ? createJestReader() : undefined;

/**
 * Jest's `require` fails between tests and after the last one, but a client may send a command at any time, and its code
 * may not be loaded yet. So the package's files and Node's modules are loaded without it, still in the test's realm.
 */
function createJestReader() {
  const { getBuiltinModule } = require('node:vm').runInThisContext('process');
  // Jest's own node:module creates a `require` that knows the test's mocks.
  const jestModule = require('node:module');
  const requireAnyTime = (name) =>
    name === 'node:module' ? jestModule : (getBuiltinModule?.(name) ?? require(name));
  const { readFileSync } = requireAnyTime('node:fs');
  return (file) => {
    const filename = __filename.replace(/loader(?=\.cjs$)/, file);
    const text = `${readFileSync(filename, 'utf8')}\n//# sourceURL=${filename.replaceAll(' ', '%20')}`;
    const exported = {};
    new Function('exports', 'require', '__filename', 'jest', text)(exported, requireAnyTime, filename, jest);
    return exported;
  };
}

function pathOf(file) {
  return require('node:path').join(__dirname, `${file}.cjs`);
}

/** Returns undefined for a file that cannot be read. */
function contentsOf(file) {
  try {
    return require('node:fs').readFileSync(pathOf(file));
  } catch {
    return undefined;
  }
}

/** Runs the copy in memory if the file is unreadable, or belongs to another version of the package by now. */
function runRetained(file) {
  const contents = retained?.get(file);
  if (contents === undefined || contentsOf(file)?.equals(contents)) return undefined;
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

/** See src/base/package-files.ts. */
load.retainFiles = () => {
  // A bundle already contains the whole package.
  if (typeof __filename === 'undefined' || !/[\\/]part[\\/]loader\.cjs$/.test(__filename)) return;
  retained ??= new Map(Object.keys(READ).map((file) => [file, contentsOf(file)]));
};

/** A module that is loaded when one of its exports is read. Each is an ordinary property from then on. */
function later(read) {
  let found;
  const get = (_, name) => (module[name] = (found ??= read())[name]);
  const module = Object.create(new Proxy({}, { get }));
  return module;
}

/** It is kept where Node's own cache is: by NODE_COMPILE_CACHE, also in Node 20, or module.enableCompileCache(). */
function findCache() {
  const { NODE_COMPILE_CACHE: asked, NODE_DISABLE_COMPILE_CACHE: refused } = process.env;
  const folder = refused ? undefined : (require('node:module').getCompileCacheDir?.() ?? asked);
  return folder ? require('./code-cache.cjs').cacheIn(folder) : undefined;
}

/** For what a developer starts again and again: test files, and the command line. */
load.keepCode = () => {
  if (process.env.NODE_DISABLE_COMPILE_CACHE) return;
  codeCache = findCache() ?? require('./code-cache.cjs').cacheBesidePackages() ?? null;
};

module.exports = load;
