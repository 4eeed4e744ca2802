/** src/embedded/README.md says that a new command needs only its metadata and a handler. This test adds one that way. */
import { readFileSync } from 'node:fs';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { expect, it } from 'vitest';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
/** The bundle goes under node_modules so that it can resolve its dependencies. */
const BUNDLE = `${ROOT}node_modules/.cache/tidelock-new-command.mjs`;

const ROW = `
export const vowels = command(
  {
    name: 'vowels',
    summary: 'Counts the vowels of a string.',
    since: '7.0.0',
    group: 'string',
    complexity: 'O(N)',
    arity: -2,
    flags: 'readonly',
    acl: 'read string slow',
    keys: [keyAt(1, 'RO ACCESS')],
    syntax: 'key [LIMIT count]',
    reply: 'integer',
  },
  (ctx, argv) => String(ctx.db.lookUpForRead(argv[1])).match(/[aeiou]/g)?.length ?? 0,
);`;

const addRow: Plugin = {
  name: 'add-row',
  setup: ({ onLoad }) =>
    onLoad({ filter: /commands.string.read\.ts$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8') + ROW,
      loader: 'ts',
    })),
};

const USERS = [
  'src/embedded/engine/engine',
  'src/script-tools/lint/lint',
  'docs/generator/reply-types',
  'docs/generator/commands-page',
];
await build({
  stdin: { contents: USERS.map((file) => `export * from './${file}.ts';`).join(''), resolveDir: ROOT },
  bundle: true,
  format: 'esm',
  packages: 'external',
  plugins: [addRow],
  // The docs generator reads files that are next to its script.
  define: { 'import.meta.url': JSON.stringify(pathToFileURL(`${ROOT}docs/generator/`)) },
  outfile: BUNDLE,
});

const { Engine, lintScript, renderReplyTypes, renderCommandsPage } = (await import(
  pathToFileURL(BUNDLE).href
)) as typeof import('../../../src/embedded/engine/engine.ts') &
  typeof import('../../../src/script-tools/lint/lint.ts') &
  typeof import('../../../docs/generator/reply-types.ts') &
  typeof import('../../../docs/generator/commands-page.ts');

it('a command added to the source with only its metadata and a handler runs in engine.call and in scripts', () => {
  const engine = new Engine();
  engine.call('SET', 'k', 'tidelock');
  expect([engine.call('vowels', 'k'), engine.call('GET', 'k')]).toEqual([3, 'tidelock']);
  expect(engine.eval("return redis.call('VOWELS', KEYS[1])", ['k'])).toBe(3);
});

it('COMMAND DOCS documents a newly defined command', () => {
  expect(new Engine().call('COMMAND', 'DOCS', 'vowels')).toMatchObject({
    vowels: { summary: 'Counts the vowels of a string.', arguments: [{ name: 'key' }, { token: 'LIMIT' }] },
  });
});

it('the linter checks the arguments of a newly defined command', () => {
  const texts = lintScript("return redis.call('VOWELS', KEYS[1], 'LIMIT', 'x')").map(
    ({ message }) => message,
  );
  expect(texts).toEqual(["the count argument of VOWELS must be an integer, not 'x'"]);
});

it('the linter uses the reply type of a newly defined command', () => {
  const texts = lintScript("if redis.call('VOWELS', KEYS[1]) then return 1 end").map(({ rule }) => rule);
  expect(texts).toEqual(['always-true']);
});

it('a newly defined command appears in the command reference and in the types of engine.call', () => {
  expect(renderReplyTypes()).toContain('  VOWELS: number;');
  expect(renderCommandsPage()).toContain('| 7.0 | `VOWELS` |');
});
