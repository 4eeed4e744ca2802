/** Creates the project in which the sweep runs programs: scripts, tests, a log and a snapshot, in proportion to a scale. */

import { createHash } from 'node:crypto';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { Redis } from 'ioredis';
import { type ServerProcess, startRedis } from '../part/server-process.ts';

export interface Project {
  readonly directory: string;
  /** A redis-server with the data of `data/dump.rdb`. */
  readonly redis: ServerProcess;
}

const FILL = `for i = 1, tonumber(ARGV[1]) do
  if i % 10 == 0 then redis.call('HSET', 'cart:' .. i, 'item', 'sku-' .. i % 5000, 'count', i % 7)
  else redis.call('SET', 'token:' .. i, 'account-' .. i * 31, 'EX', 86400) end
end`;

const FILL_HASHES = `for i = 1, tonumber(ARGV[1]) do
  redis.call('HSET', 'user:' .. i, 'name', 'user ' .. i, 'email', i .. '@example.com', 'age', i % 90)
end`;

const createScript = (index: number): string => `-- Reserves seats for show ${index}.
local wanted, reserved = tonumber(ARGV[1]) or 1, 0
for seat = 1, wanted do
  reserved = reserved + redis.call('HSETNX', KEYS[1], 'seat:' .. seat, ${index})
end
redis.call('EXPIRE', KEYS[1], 600)
return reserved
`;

const TEST = `import { readdirSync, readFileSync } from 'node:fs';
import { Redis } from 'ioredis';
const redis = new Redis(process.env.REDIS_URL);
for (const file of readdirSync('lua').slice(0, process.argv[2]))
  for (let seats = 1; seats <= 5; seats++) await redis.eval(readFileSync('lua/' + file, 'utf8'), 1, file, seats);
redis.disconnect();
`;

const createRace = (scale: number): string => `const count = async (redis) => {
  for (let i = 0; i < ${scale}; i++) await redis.incr('visits');
};
export const clients = [count, count];
`;

/** Builds an editor's session: it opens each script and asks for a hover, which waits for the analysis. */
function createEditorSession(directory: string, scripts: readonly string[]): string {
  const messages = [
    { id: 'start', method: 'initialize', params: { rootUri: `file://${directory}`, capabilities: {} } },
    ...scripts.flatMap((text, id) => {
      const textDocument = {
        uri: `file://${directory}/lua/show${id}.lua`,
        languageId: 'lua',
        version: 1,
        text,
      };
      return [
        { method: 'textDocument/didOpen', params: { textDocument } },
        {
          id: id === scripts.length - 1 ? 'last' : id,
          method: 'textDocument/hover',
          params: { textDocument, position: { line: 5, character: 14 } },
        },
      ];
    }),
  ].map((message) => JSON.stringify({ jsonrpc: '2.0', ...message }));
  return messages.map((text) => `Content-Length: ${Buffer.byteLength(text)}\r\n\r\n${text}`).join('');
}

function createLog(script: string, lineCount: number): string {
  const sha = createHash('sha1').update(script).digest('hex');
  const lines = Array.from({ length: lineCount }, (_, i) => `INFO GET /shows/${i} 200 ${i % 90} ms\n`);
  return `${lines.join('')}WRONGTYPE Operation against a key holding the wrong kind of value script: ${sha}, on @user_script:4.\n`;
}

/** Copies the build into node_modules, because only an installed package uses the code cache. */
function install(directory: string): void {
  const modules = join(directory, 'node_modules');
  for (const path of ['dist', 'lua', 'package.json'])
    cpSync(path, join(modules, 'tidelock', path), { recursive: true });
  for (const name of readdirSync('node_modules').filter(
    (each) => !each.startsWith('.') && each !== 'tidelock',
  ))
    symlinkSync(resolve('node_modules', name), join(modules, name));
}

export async function createProject(scale: number): Promise<Project> {
  const directory = mkdtempSync(join(tmpdir(), 'tidelock-sweep-'));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  const scripts = Array.from({ length: 10 * scale }, (_, index) => createScript(index));
  const files = {
    ...Object.fromEntries(scripts.map((text, index) => [`lua/show${index}.lua`, text])),
    'package.json': '{ "private": true }',
    'test.mjs': TEST,
    'visits.race.mjs': createRace(scale),
    'app.log': createLog(scripts[0]!, 10_000 * scale),
    'editor.txt': createEditorSession(directory, scripts),
    'debugger.txt': `${'next\n'.repeat(3 * scale)}continue\nquit\n`,
    'data/dump.rdb': '',
    'hashes/dump.rdb': '',
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    if (text !== '') writeFileSync(join(directory, path), text);
  }
  install(directory);
  const redis = await startRedis('--dir', join(directory, 'data'));
  const client = new Redis(redis.port);
  await client.eval(FILL_HASHES, 0, 100_000 * scale);
  await client.save();
  renameSync(join(directory, 'data/dump.rdb'), join(directory, 'hashes/dump.rdb'));
  await client.flushall();
  await client.eval(FILL, 0, 100_000 * scale);
  await client.save();
  client.disconnect();
  return { directory, redis };
}
