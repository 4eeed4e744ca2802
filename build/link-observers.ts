/**
 * Links the script tools to the engine, which doesn't import them. Both builds for Node and `npm run ts` replace the
 * engine's empty list of observers with that of the tools. A browser bundle keeps the empty list.
 */
import type { LoadHook } from 'node:module';
import type { Plugin } from 'esbuild';

const REPLACED_MODULE = /[\\/]embedded[\\/]engine[\\/]script[\\/]process-observers\.ts$/;
const REPLACEMENT = "export { createProcessObservers } from '../../../script-tools/attach/observers.ts';";

export const linkObservers: Plugin = {
  name: 'link-observers',
  setup: ({ onLoad }) => onLoad({ filter: REPLACED_MODULE }, () => ({ contents: REPLACEMENT })),
};

/** The same replacement as a module hook, for running the sources. */
export const load: LoadHook = (url, context, next) =>
  REPLACED_MODULE.test(url)
    ? { format: 'module', source: REPLACEMENT, shortCircuit: true }
    : next(url, context);
