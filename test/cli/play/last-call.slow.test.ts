import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { captureLastCall, readSavedCall } from '../../../src/cli/play/last-call.ts';
import { ScriptWorkbench } from '../../../src/script-tools/playground/worker/workbench.ts';
import { buildCommandLine } from '../../support/cli/command-line.ts';
import { RUN_FROM_SOURCE_FLAGS } from '../../support/source/option.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

const fromHere = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const TAKE = `local left = redis.call('DECR', KEYS[1])
if left < 0 then return redis.error_reply('EMPTY ' .. ARGV[1]) end
return left`;

let directory: string;
beforeAll(() => {
  directory = createTemporaryDirectory();
  mkdirSync(join(directory, 'lua'));
  writeFileSync(join(directory, 'lua/take.lua'), TAKE);
  writeFileSync(
    join(directory, 'program.mts'),
    `import { readFileSync } from 'node:fs';
    import { Engine } from ${JSON.stringify(fromHere('../../../src/index.ts'))};
    const engine = new Engine();
    engine.call('SET', 'bucket', 1);
    const take = (who: string) => engine.eval(readFileSync('lua/take.lua', 'utf8'), ['bucket'], [who]);
    for (const who of ['ada', 'bob b', 'eve']) {
      try { take(who); } catch {}
      engine.call('SET', 'bucket', who === 'bob b' ? 5 : 0);
    }`,
  );
});

/** Commands run under `tidelock exec`, which is started as a copy of the running program. */
async function actAsCommandLine(): Promise<void> {
  const { argv } = process;
  process.argv = argv.with(1, (await buildCommandLine()).path);
  onTestFinished(() => {
    process.argv = argv;
  });
}

it('says that it is waiting for an endless script, and opens that call', async () => {
  await actAsCommandLine();
  using printError = vi.spyOn(console, 'error').mockImplementation(() => {});
  const program = `import { Engine } from ${JSON.stringify(fromHere('../../../src/index.ts'))};
    const engine = new Engine();
    engine.eval('while redis.breakpoint() do end'); // It only loops under the debugger.
    engine.eval('return 1');`;
  writeFileSync(join(directory, 'endless.mts'), program);
  const { input } = await captureLastCall(
    [process.execPath, ...RUN_FROM_SOURCE_FLAGS, 'endless.mts'],
    directory,
  );
  expect(input?.script).toBe('while redis.breakpoint() do end');
  expect(printError).toHaveBeenCalledWith(expect.stringContaining('infinite loop'));
});

it('suggests only --redirect if no script ran, because the --port of play is that of its page', async () => {
  await actAsCommandLine();
  await expect(captureLastCall([process.execPath, '--version'], directory)).rejects.toThrow(
    'Connect your tests to REDIS_URL, or add --redirect.',
  );
});

it('captures the last failed call with its data, file and caller, so that the playground can replay it', async () => {
  await actAsCommandLine();
  const found = await captureLastCall([process.execPath, ...RUN_FROM_SOURCE_FLAGS, 'program.mts'], directory);
  expect(found).toMatchObject({ files: [], input: { script: TAKE, keys: 'bucket', args: '"bob b"' } });
  expect(found).toMatchObject({
    name: 'lua/take.lua',
    caller: expect.stringMatching(/^Called from program.mts:\d+\.$/),
  });
  expect(readSavedCall(directory)).toEqual(found);
  const workbench = new ScriptWorkbench();
  if (found.dataset !== undefined) workbench.loadDataset(found.dataset);
  const rest = { functionName: '', data: '', server: '', nowMs: 0, script: '', keys: '', args: '' };
  const run = await workbench.run({ ...rest, ...found.input }, async () => true);
  expect(run).toMatchObject({
    reply: '(error) EMPTY bob b',
    commands: [{ commandText: 'DECR bucket', reply: '-1' }],
  });
});

it('captures the script that --script selects, from a client that --redirect connects', async () => {
  await actAsCommandLine();
  const program = `const redis = new (require(${JSON.stringify(fromHere('../../../node_modules/ioredis'))}))('redis://cache.invalid');
    redis.eval('return "wanted"', 0).then(() => redis.eval('return "later"', 0)).finally(() => redis.disconnect())`;
  const found = await captureLastCall([process.execPath, '-e', program], directory, {
    script: 'wanted',
    redirect: true,
  });
  expect(found.input?.script).toBe('return "wanted"');
});
