/**
 * Loads TypeScript with Node's own loader. Types are replaced by spaces, so stack traces are correct without source
 * maps, and imports stay imports. In contrast, Vitest's runner turns each import into a getter and tsx renames each
 * closure, which slows down hot loops.
 */
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const ROOT = new URL('../../', import.meta.url).href;
/**
 * Converting the sources takes most of a process's start-up time, so the result is cached until they change or `npm ci`
 * runs.
 */
const CACHE_DIRECTORY = new URL('node_modules/.cache/tidelock-sources/', ROOT);
const OWN_TEXT = readFileSync(new URL(import.meta.url), 'utf8');

const isOurs = (url = '') => url.startsWith(ROOT) && !url.includes('/node_modules/', ROOT.length - 1);

/** Examples import the package by its name. These are the `paths` of tsconfig.json. */
export function resolve(specifier, context, next) {
  // Our own files import each other by full relative path, so there is nothing to resolve.
  if (/^\.\.?\/.*\.ts$/.test(specifier) && isOurs(context.parentURL)) {
    const file = new URL(specifier, context.parentURL);
    if (existsSync(file)) return { url: file.href, shortCircuit: true };
  }
  const [name, entry = 'index'] = specifier.split('/');
  const isEntry = name === 'tidelock' && !entry.endsWith('.json') && isOurs(context.parentURL);
  return next(isEntry ? `${ROOT}src/${entry}.ts` : specifier, context);
}

export function load(url, context, next) {
  const file = new URL(url);
  if (!/\.m?ts$/.test(file.pathname)) return next(url, context);
  const source = (isOurs(url) ? cachedJavaScript : asJavaScript)(readFileSync(file, 'utf8'), url);
  return { format: 'module', source, shortCircuit: true };
}

const digestOf = (text) => createHash('sha1').update(text).digest('hex');

function cachedJavaScript(text, url) {
  const file = new URL(digestOf(url), CACHE_DIRECTORY);
  const head = digestOf(OWN_TEXT + text);
  const kept = existsSync(file) ? readFileSync(file, 'utf8') : '';
  if (kept.startsWith(head)) return kept.slice(head.length);
  const code = asJavaScript(text, url);
  // Writes atomically, so that other processes see either the old file or the complete new one.
  const unfinished = new URL(randomUUID(), CACHE_DIRECTORY);
  mkdirSync(CACHE_DIRECTORY, { recursive: true });
  writeFileSync(unfinished, head + code);
  try {
    renameSync(unfinished, file);
  } catch {
    // Windows refuses to replace a file that another process is reading. The next run caches it.
    rmSync(unfinished, { force: true });
  }
  return code;
}

/** Node's own `stripTypeScriptTypes` would print a warning in every process. */
function asJavaScript(text, url) {
  const { transformSync } = require('@swc/wasm-typescript');
  return transformSync(text, { mode: 'strip-only', filename: new URL(url).pathname }).code;
}
