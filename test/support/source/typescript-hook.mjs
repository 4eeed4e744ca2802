/**
 * TypeScript for Node's own loader. Types become blanks, so that every place in a stack is right without a source map,
 * and imports stay imports: vitest's runner makes a getter of each, and tsx names each closure anew, which the
 * innermost loops pay for.
 */
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

const ROOT = new URL('../../../', import.meta.url).href;
/** To make JavaScript of the sources is most of a process's start, so it is kept until they change, or until `npm ci`. */
const KEPT = new URL('node_modules/.cache/tidelock-sources/', ROOT);
const OWN_TEXT = readFileSync(new URL(import.meta.url), 'utf8');

const isOurs = (url = '') => url.startsWith(ROOT) && !url.includes('/node_modules/', ROOT.length - 1);

/** Examples import the package by its name; these are the `paths` of tsconfig.json. */
export function resolve(specifier, context, next) {
  // Ours name each other by their whole paths, and there is nothing to look for.
  if (/^\.\.?\/.*\.ts$/.test(specifier) && isOurs(context.parentURL)) {
    const file = new URL(specifier, context.parentURL);
    if (existsSync(file)) return { url: file.href, shortCircuit: true };
  }
  const [name, entry = 'index'] = specifier.split('/');
  const isEntry = name === 'tidelock' && !entry.endsWith('.json') && isOurs(context.parentURL);
  return next(isEntry ? `${ROOT}src/${entry}.ts` : specifier, context);
}

export async function load(url, context, next) {
  const file = new URL(url);
  if (!/\.m?ts$/.test(file.pathname)) return next(url, context);
  const source = await (isOurs(url) ? keptJavaScript : asJavaScript)(readFileSync(file, 'utf8'), url);
  return { format: 'module', source, shortCircuit: true };
}

const digestOf = (text) => createHash('sha1').update(text).digest('hex');

async function keptJavaScript(text, url) {
  const file = new URL(digestOf(url), KEPT);
  const head = digestOf(OWN_TEXT + text);
  const kept = existsSync(file) ? readFileSync(file, 'utf8') : '';
  if (kept.startsWith(head)) return kept.slice(head.length);
  const code = await asJavaScript(text, url);
  // Other processes find the whole old file or the whole new one.
  const unfinished = new URL(randomUUID(), KEPT);
  mkdirSync(KEPT, { recursive: true });
  writeFileSync(unfinished, head + code);
  renameSync(unfinished, file);
  return code;
}

async function asJavaScript(text, url) {
  const { transformSync } = await import('@swc/wasm-typescript');
  const { code } = transformSync(text, { mode: 'strip-only', filename: new URL(url).pathname });
  // Node 20 has no `using`.
  if (!/^\s*(await )?using \w+\s*=/m.test(code)) return code;
  const { transform } = await import('esbuild');
  return (await transform(code, { target: 'node20', sourcefile: url, sourcemap: 'inline' })).code;
}
