/** Imports a `.lua` file as a string, as the build does. */
import type { LoadHook } from 'node:module';
import { fileURLToPath } from 'node:url';
import { readShippedLua } from '../lua-text.ts';

export const load: LoadHook = (url, context, next) => {
  if (!url.endsWith('.lua')) return next(url, context);
  const source = `export default ${JSON.stringify(readShippedLua(fileURLToPath(url)))}`;
  return { format: 'module', source, shortCircuit: true };
};
