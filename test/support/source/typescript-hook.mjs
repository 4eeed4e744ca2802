/**
 * TypeScript for Node's own loader. Types become blanks, so that every place in a stack is right without a source map,
 * and imports stay imports: vitest's runner makes a getter of each, and tsx names each closure anew, which the
 * innermost loops pay for.
 */
import { readFileSync } from 'node:fs';
import { transformSync } from '@swc/wasm-typescript';

const ROOT = new URL('../../../', import.meta.url).href;

const isOurs = (url = '') => url.startsWith(ROOT) && !url.includes('/node_modules/', ROOT.length - 1);

/** Examples import the package by its name; these are the `paths` of tsconfig.json. */
export function resolve(specifier, context, next) {
  const [name, entry = 'index'] = specifier.split('/');
  const isEntry = name === 'tidelock' && !entry.endsWith('.json') && isOurs(context.parentURL);
  return next(isEntry ? `${ROOT}src/${entry}.ts` : specifier, context);
}

export async function load(url, context, next) {
  const file = new URL(url);
  if (!/\.m?ts$/.test(file.pathname)) return next(url, context);
  const { code } = transformSync(readFileSync(file, 'utf8'), { mode: 'strip-only', filename: file.pathname });
  return { format: 'module', source: await withoutUsing(code, url), shortCircuit: true };
}

/** Node 20 has no `using`. */
async function withoutUsing(code, url) {
  if (!/^\s*(await )?using \w+\s*=/m.test(code)) return code;
  const { transform } = await import('esbuild');
  return (await transform(code, { target: 'node20', sourcefile: url, sourcemap: 'inline' })).code;
}
