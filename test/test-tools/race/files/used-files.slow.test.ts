/** Callers that use files: as shared state, as the result of their work, and for logs and temporary data. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import { appendFile, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { devNull } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import type { Redis } from 'ioredis';
import { pino } from 'pino';
import { describe, expect, it } from 'vitest';
import { type ExploreOptions, explore } from '../../../../src/race.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { noVerdictOf, warningOf } from '../../../support/race/warning.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

type Call = (redis: Redis) => Promise<unknown>;

const root = createTemporaryDirectory();
let directory = root;
const path = (name: string) => join(directory, name);
const twice = (call: Call): ExploreOptions => ({
  setup: () => void (directory = fs.mkdtempSync(join(root, 'run-'))),
  clients: [call, call],
  sharesMemory: false,
});

async function replaceFile(content: string): Promise<void> {
  const temporary = path(randomUUID());
  await writeFile(temporary, content);
  await rename(temporary, path('data'));
}

it.each<readonly [string, (n: number) => unknown]>([
  ['overwrite it with different content', (n) => writeFile(path('data'), `${n}`)],
  ['rename different content to it', (n) => replaceFile(`${n}`)],
  ['append after `existsSync`', () => appendFile(path('data'), fs.existsSync(path('data')) ? 'row' : 'head')],
  ['create it exclusively', () => writeFile(path('data'), '', { flag: 'wx' }).catch(() => {})],
  ['stream to it', (n) => once(fs.createWriteStream(path('data')).end(`${n}`), 'close')],
  ['list its directory', async () => writeFile(path(randomUUID()), `${(await readdir(directory)).length}`)],
])('has no verdict on a file if both callers %s', async (_, use) => {
  const options = twice(async (redis) => void (await use(await redis.incr('n'))));
  expect(await noVerdictOf(options)).toMatch(
    /^Can't judge: one caller writes \S+run-\*\/(data)? and another/,
  );
  expect(await explore({ ...options, unchecked: ['other I/O'] })).toMatchObject({ isConclusive: false });
});

it.each<readonly [string, () => unknown]>([
  ['a line', () => appendFile(path('ledger'), 'charge\n')],
  [
    'a streamed line',
    () => once(fs.createWriteStream(path('ledger'), { flags: 'a' }).end('charge\n'), 'close'),
  ],
  ['a new file', () => writeFile(path(`invoice-${randomUUID()}`), 'due')],
])('notices %s that a race writes twice, until the test ignores that file', async (_, write) => {
  const racy = twice(async (redis) => {
    if (await redis.exists('paid')) return;
    await write();
    await redis.set('paid', 1);
  });
  const message = await noVerdictOf(racy);
  expect(message).toMatch(/^Can't judge: (append|write) to .* runs twice/);
  const ignore = [/`ignore: \['(.*)']`/.exec(message)?.[1] ?? ''];
  expect((await explore({ ...racy, ignore })).summary).toMatch(/^all orders; ignored the file/);
  const correct = twice(async (redis) => void ((await redis.setnx('paid', 1)) && (await write())));
  expect((await explore(correct)).summary).toBe('all orders');
});

it.each<readonly [string, (n: number) => unknown]>([
  ['append to a log', (n) => fs.appendFileSync(path('log'), `${new Date().toISOString()} got ${n}\n`)],
  ['replace a file with the same content', () => replaceFile('same')],
  ['discard their output', (n) => writeFile(devNull, `${n}`)],
  ['read the same file', () => readFile(import.meta.filename)],
  [
    'leave a file in a directory of their own',
    async (n) => writeFile(join(await mkdtemp(path('own-')), 'n'), `${n}`),
  ],
  [
    'use a temporary file',
    async (n) => {
      const file = path(randomUUID());
      await writeFile(file, `${n}`);
      await readFile(file);
      await rm(file);
    },
  ],
])('passes callers that %s', async (_, use) => {
  const options = twice(async (redis) => void (await use(await redis.incr('n'))));
  expect((await explore(options)).summary).toBe('all orders');
});

it("passes a logger's file, whose lines depend on the schedule, and names it as ignored", async () => {
  const destination = pino.destination({ dest: join(root, 'pino.log'), sync: true });
  const logger = pino(destination);
  const options = twice(async (redis) => logger.info(`${await redis.incr('n')} ${await redis.incr('n')}`));
  expect(await explore(options)).toMatchObject({
    isComplete: true,
    summary: 'all orders; ignored writes to files that stay open',
  });
  destination.end();
});

it('only warns about a cache that the first schedule fills', async () => {
  const cache = join(root, 'cache');
  const options = twice(async (redis) => {
    if (!fs.existsSync(cache)) await writeFile(cache, 'compiled');
    await redis.incr('n');
  });
  expect(await warningOf(options)).toContain('only the first schedule wrote');
});

interface SavedFs {
  readFile(path: string, encoding: 'utf8'): unknown;
  writeFile(path: string, data: string): unknown;
  appendFile(path: string, data: string): unknown;
  mkdtemp(prefix: string): string | Promise<string>;
}

describe.each<readonly [string, SavedFs]>([
  ['destructured from fs/promises', { ...fs.promises }],
  [
    'synchronous',
    {
      readFile: fs.readFileSync,
      writeFile: fs.writeFileSync,
      appendFile: fs.appendFileSync,
      mkdtemp: fs.mkdtempSync,
    },
  ],
  [
    'callback-based, as in graceful-fs',
    {
      readFile: promisify(fs.readFile),
      writeFile: promisify(fs.writeFile),
      appendFile: promisify(fs.appendFile),
      mkdtemp: promisify(fs.mkdtemp),
    },
  ],
])('functions that were saved before the search (%s)', (_, saved) => {
  const counter = join(root, 'counter');
  const increment = async () =>
    void (await saved.writeFile(counter, `${Number(await saved.readFile(counter, 'utf8')) + 1}`));
  const setup = () => fs.writeFileSync(counter, '0');

  it('have no verdict on a shared file', async () => {
    const options = { ...twice((redis) => redis.incr('n').then(increment)), setup };
    expect(await noVerdictOf(options)).toMatch(/^Can't judge: one caller writes \S+counter and another/);
  });

  it('finish before the next step', async () => {
    const options = twice((redis) => new Redlock([redis]).using('counter', increment));
    const isCounted = () => fs.readFileSync(counter, 'utf8') === '2';
    const { summary } = await explore({ ...options, setup, ignore: ['*/counter'], finally: isCounted });
    expect(summary).toMatch(/^all orders; ignored the file/);
  });

  it('pass with a log, a template and files of their own', async () => {
    const options = twice(async (redis) => {
      const n = await redis.incr('n');
      await saved.appendFile(path('log'), `got ${n}\n`);
      await saved.readFile(import.meta.filename, 'utf8');
      await saved.writeFile(join(await saved.mkdtemp(path('own-')), 'n'), `${n}`);
    });
    expect((await explore(options)).summary).toBe('all orders');
  });
});

it.each([
  ['a URL', pathToFileURL, /one caller writes \S+tally and another/],
  ['a Buffer', (file: string) => Buffer.from(file), /can't tell which one|one caller writes \S+tally/],
])(
  "doesn't confuse %s that a saved function gets with the path of an earlier call",
  async (_, convert, gap) => {
    const [read, write] = [promisify(fs.readFile), promisify(fs.writeFile)];
    const file = convert(join(root, 'tally'));
    const options = twice(async (redis) => {
      const old = Number(await read(file, 'utf8'));
      fs.existsSync(join(root, `missing-${await redis.incr('n')}`));
      await write(file, `${old + 1}`);
    });
    expect(await noVerdictOf({ ...options, setup: () => fs.writeFileSync(file, '0') })).toMatch(gap);
  },
);

it("has no verdict if it can't tell which file a saved function writes", async () => {
  const write = promisify(fs.writeFile);
  const options = twice(async (redis) => write(Buffer.from(path('data')), `${await redis.incr('n')}`));
  expect(await noVerdictOf(options)).toMatch(/can't tell which one|one caller writes/);
});
