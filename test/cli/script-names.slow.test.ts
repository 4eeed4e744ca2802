/** Every command that takes a script accepts the same ways of naming it. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are programs in strings
import { describe, expect, it } from 'vitest';
import { bytes } from '../../src/base/bytes.ts';
import { CallSources } from '../../src/cli/debug/application/call-source.ts';
import type { PageRequest } from '../../src/cli/play/page-server.ts';
import { createRequestHandler } from '../../src/cli/play/play.ts';
import type { ForwardedCall } from '../../src/script-tools/debugger/forwarded-call.ts';
import { buildCommandLine } from '../support/cli/command-line.ts';
import { freePort } from '../support/redis/guarded-server.ts';
import { enterProject } from '../support/temporary-project.ts';

const cli = await buildCommandLine();

/** Its word appears in its reply, its code and a lint diagnostic. */
const scriptWith = (word: string): string => `local ${word} return redis.call('ECHO', '${word}')`;
const [WANTED, DECOY] = [scriptWith('wanted'), scriptWith('decoy')];
const SEVERAL = `const LOOK = "${DECOY}";\nconst TAKE = "${WANTED}";\nredis.defineCommand('take-one', { lua: TAKE });`;

const run =
  (...command: readonly string[]) =>
  async (name: string) => {
    const { code, stdout, stderr } = await cli.run([...command, name]);
    expect(code, stderr).toBe(0);
    return stdout;
  };

async function play(name: string): Promise<string> {
  const handle = await createRequestHandler([name], {});
  const get = async (path: string) =>
    (
      await handle?.({
        path,
        method: 'GET',
        headers: {},
        query: new URLSearchParams({ path: name }),
      } as PageRequest)
    )?.body;
  return `${await get('project')} ${await get('file')}`;
}

async function filterCalls(name: string): Promise<string> {
  const sources = new CallSources('.', name);
  const toCall = (text: string) =>
    ({ kind: 'script', name: 'a'.repeat(40), source: bytes(text) }) as ForwardedCall;
  return [WANTED, DECOY]
    .filter((text) => sources.sourceOf(toCall(text)).scriptFilterNames.includes(name))
    .join();
}

describe.each([
  ['eval', run('eval')],
  ['debug', run('debug')],
  ['profile', run('profile')],
  ['bundle', run('bundle')],
  ['lint', run('lint', '--all')],
  ['play', play],
  ['debug --script', filterCalls],
])('%s', (_, open) => {
  it.each([
    ['./take.lua', WANTED],
    ['src/one.js', `const TAKE = "${WANTED}";`],
    ['src/a.ts:TAKE', SEVERAL],
    ['src/a.ts:take-one', SEVERAL],
    ['./src/a.ts:2', SEVERAL],
    ['a.py:TAKE', `LOOK = "${DECOY}"\nTAKE = "${WANTED}"\n`],
  ])('accepts %s', async (name, contents) => {
    enterProject({ [name.split(':')[0]!]: contents });
    const output = await open(name);
    expect(output).toContain('wanted');
    expect(output).not.toContain('decoy');
  });
});

it.each(['eval', 'lint'])('%s lists names that work if a name is unknown', async (command) => {
  enterProject({ 'a.ts': `{ const LUA = "${DECOY}"; }\n{ const LUA = "${WANTED}"; }` });
  expect((await cli.run([command, 'a.ts:GONE'])).stderr).toContain('it contains a.ts:1, a.ts:2');
});

it('bundle refuses two scripts of the same name that are selected by their lines', async () => {
  enterProject({ 'a.ts': `{ const LUA = "${DECOY}"; }\n{ const LUA = "${WANTED}"; }` });
  expect(await cli.run(['bundle', 'a.ts:1', 'a.ts:2', '--out', 'out.ts'])).toMatchObject({
    code: 1,
    stderr: 'a.ts:1 and a.ts:2: two scripts are called LUA. Rename one of them.\n',
  });
});

it.each([
  ['a.ts', "const A = `return redis.call('${isDry ? 'DEL' : 'GET'}', 'a')`;"],
  ['a.py', `A = "return redis.call('DEL', '{}')".format(key)`],
  ['b.py', `A = "return redis.call('DEL', '%s')" % key`],
  ['c.py', `import os\nA = "return redis.call('DEL', 'a')" if is_live else load()`],
  ['d.py:2', `A = (\n  "return redis.call('DEL', 'a')"\n  if is_live else load()\n)`],
])("doesn't bundle the guessed text in %s, or send it to a server", async (name, contents) => {
  enterProject({ [name.split(':')[0]!]: contents });
  for (const command of [['bundle'], ['eval', '--url', `redis://127.0.0.1:${await freePort()}`]])
    expect(await cli.run([...command, name])).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/^(?!Warning).*only known at run time/),
    });
});

it.each([
  ['a.py', `A = "${WANTED}"\nif is_live:\n  run(A)`],
  ['a.ts', `const A = \`\n#!lua\n${WANTED}\`;\nredis.eval(A.trim(), 0);`],
  ['plain-lua.js', WANTED],
])('knows the exact text in %s', async (file, contents) => {
  enterProject({ [file]: contents });
  expect(await cli.run(['eval', file])).toMatchObject({ code: 0, stdout: 'wanted\n', stderr: '' });
});
