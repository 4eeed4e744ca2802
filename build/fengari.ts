/** Puts fengari's patched parser into a bundle, in place of src/vm/fengari/link.ts, which patches it at run time. */
import { createHash } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { buildSync, type Plugin } from 'esbuild';
import { fengariPath, linkerSource } from '../src/vm/fengari/link.ts';

/** As in a release build of C Lua, assertions are compiled out. Tests and fuzzers run the sources, which keep them. */
const withoutAssertions = (source: string): string =>
  source.replaceAll('lua_assert(', 'false && lua_assert(');

export const patchedFengari: Plugin = {
  name: 'patched-fengari',
  setup({ onResolve, onLoad }) {
    // The module keeps fengari's path, so that licence notices and source maps name fengari.
    onResolve({ filter: /^\.\/link\.ts$/ }, ({ importer }) =>
      /[\\/]vm[\\/]fengari[\\/]/.test(importer) ? { path: fengariPath('lparser.js') } : undefined,
    );
    onLoad({ filter: /[\\/]fengari[\\/]src[\\/]lparser\.js$/ }, () => ({
      contents: `//! fengari/src/lparser.js, lcode.js and lopcodes.js, with src/vm/fengari/patches.ts
        import { HOST } from './host.ts';
        export const lparser = /* @__PURE__ */ ${withoutAssertions(linkerSource())}(HOST);`,
      resolveDir: fileURLToPath(new URL('../src/vm/fengari', import.meta.url)),
    }));
  },
};

/** Hashes the patched parser and every source file that it uses, so that cached bytecode never outlives its compiler. */
export function compilerDigest(): string {
  const { outputFiles } = buildSync({
    absWorkingDir: fileURLToPath(new URL('..', import.meta.url)),
    entryPoints: ['src/vm/fengari/parser.ts'],
    bundle: true,
    platform: 'node',
    format: 'esm',
    write: false,
  });
  return createHash('sha1').update(`${outputFiles[0]?.text}${linkerSource()}`).digest('hex');
}
