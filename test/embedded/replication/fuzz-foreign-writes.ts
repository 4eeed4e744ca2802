/**
 * Sends random writes to a real server, and checks that its AOF and its replication stream are either applied exactly
 * or refused. The writes include those that only Redis 8.2 to 8.8 accept.
 *
 *   npm run fuzz -- foreign --server redis-server-8.8 --rounds 1000 [--seed 1]
 */
import { deepStrictEqual, ok } from 'node:assert';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import * as fc from 'fast-check';
import { commandTable } from '../../../src/embedded/commands/table.ts';
import { FLAGS } from '../../../src/embedded/core/command/command.ts';
import { AofFileError, Engine, RdbFileError } from '../../../src/index.ts';
import { sampleOf } from '../../support/property.ts';
import { RawConnection, requireOracle, type ServerName } from '../../support/redis/oracle.ts';
import { fieldsOf, infoOf } from '../../support/replication/engines.ts';
import { SEED } from '../../support/seed.ts';
import { until } from '../../support/until.ts';
import { encodeCall } from '../../support/wire/resp-frame.ts';
import { fuzzRequest } from '../fuzz/grammar.ts';

const WRITES_PER_ROUND = 80;
const FAR = '4102444800000';
/** Writes that the grammar of Redis 7.0 lacks. `s` is a stream with a group, and `h` a hash. */
const NEWER = [
  ...['KEEPREF', 'DELREF', 'ACKED'].flatMap((policy) => [
    `XADD s MAXLEN 2 ${policy} * f v`,
    `XTRIM s MAXLEN 1 ${policy}`,
    `XDELEX s ${policy} IDS 1 1-1`,
    `XACKDEL s g ${policy} IDS 1 1-2`,
  ]),
  ...['XADD s IDMP shop 1 * f v', 'XADD s IDMPAUTO shop * f v', 'XCFGSET s IDMP-MAXSIZE 5'],
  ...['XREADGROUP GROUP g d CLAIM 0 STREAMS s >', 'XNACK s g FAIL IDS 1 1-1', 'XNACK s g FATAL IDS 1 1-2'],
  ...[
    'INCREX n BYINT 2 UBOUND 5',
    `INCREX n BYFLOAT 0.1 PXAT ${FAR} ENX`,
    'DELEX a IFNE x',
    'SET a y IFNE x',
  ],
  ...[`MSETEX 2 a 1 b 2 PXAT ${FAR}`, 'BITOP ONE c a b', 'ZUNIONSTORE n 1 z AGGREGATE COUNT'],
  ...[`HPEXPIREAT h ${FAR} FIELDS 1 f`, `HSETEX h PXAT ${FAR} FIELDS 1 g 2`, 'HSETEX h KEEPTTL FIELDS 1 f 3'],
  ...[
    'HGETDEL h FIELDS 1 g',
    'HGETEX h PERSIST FIELDS 1 f',
    'HINCRBYFLOAT h f 0.1',
    'HEXPIRE h 0 FIELDS 1 g',
  ],
  ...['ARSET r 0 x 1 1.5', 'ARINSERT r y'],
].map((line) => line.split(' '));
const OPENING = [
  ...[
    'FLUSHALL',
    'FUNCTION FLUSH',
    'SELECT 0',
    'HSET h f 1 g 1',
    'ZADD z 5 m',
    'XADD s 1-1 f v',
    'XADD s 1-2 f v',
  ],
  ...['XADD s 1-3 f v', 'XGROUP CREATE s g 0', 'XREADGROUP GROUP g c COUNT 2 STREAMS s >'],
].map((line) => line.split(' '));
/** Describes every key of every database. DEBUG DIGEST differs between versions, and omits expiry times and groups. */
const DESCRIBE = `
local call, lines = redis.call, {}
local function flat(reply)
  if type(reply) ~= 'table' then return tostring(reply) end
  for i, each in ipairs(reply) do reply[i] = flat(each) end
  return '[' .. table.concat(reply, ' ') .. ']'
end
local function sorted(list) table.sort(list) return list end
local function map(list, change) for i, each in ipairs(list) do list[i] = change(each) end return list end
local read = {
  string = function(key) return call('GET', key) end,
  list = function(key) return call('LRANGE', key, 0, -1) end,
  set = function(key) return sorted(call('SMEMBERS', key)) end,
  zset = function(key)
    return map(call('ZRANGE', key, 0, -1), function(member)
      return { member, string.format('%.17g', tonumber(call('ZSCORE', key, member)) + 0) }
    end)
  end,
  hash = function(key)
    return map(sorted(call('HKEYS', key)), function(field)
      return { field, call('HGET', key, field), redis.pcall('HPEXPIRETIME', key, 'FIELDS', 1, field)[1] or -1 }
    end)
  end,
  stream = function(key)
    return { call('XRANGE', key, '-', '+'), map(call('XINFO', 'GROUPS', key), function(group)
      local pending = map(call('XPENDING', key, group[2], '-', '+', 99), function(p) return { p[1], p[2], p[4] } end)
      return { group[2], group[8], pending }
    end) }
  end,
}
for db = 0, 15 do
  call('SELECT', db)
  for _, key in ipairs(sorted(call('KEYS', '*'))) do
    local kind = call('TYPE', key).ok
    lines[#lines + 1] = flat({ db, key, kind, call('PEXPIRETIME', key), read[kind] and read[kind](key) })
  end
end
return lines`;

const isWrite = ([name = '']: readonly string[]): boolean => {
  const command = commandTable.findByOriginalName(name);
  return /^(xgroup|function)$/i.test(name) || ((command?.mask ?? 0) & FLAGS.write) !== 0;
};
const write = fc.oneof(
  { weight: 30, arbitrary: fuzzRequest.map(({ argv }) => argv).filter(isWrite) },
  { weight: 1, arbitrary: fc.constantFrom(...NEWER) },
);

/** How often each kind of copy was exact, and the reasons for which it was refused. */
export interface Tally {
  readonly exact: { aof: number; replica: number };
  readonly refusals: string[];
}

/** The server must have `appendfsync always` and allow DEBUG. @throws AssertionError if a copy differs silently */
export async function fuzzForeignWrites(
  { port, dir }: { readonly port: number; readonly dir: string },
  { seed, rounds }: { readonly seed: number; readonly rounds: number },
): Promise<Tally> {
  const tally: Tally = { exact: { aof: 0, replica: 0 }, refusals: [] };
  const master = await RawConnection.connect(port);
  try {
    for (let round = seed; round < seed + rounds; round++) {
      await using replica = new Engine();
      await master.pipeline(OPENING);
      await rewrite(master);
      replica.call('REPLICAOF', '127.0.0.1', port);
      await until('the replica to sync', () => infoOf(replica).master_link_status === 'up');
      const writes = sampleOf(write, { seed: round, numRuns: WRITES_PER_ROUND });
      await send(writes, port);
      const followed = await stateOfReplica(replica, master);
      // Compare with what the server wrote down: Redis 8.8 doesn't propagate XDELEX DELREF for a deleted entry.
      deepStrictEqual(await master.call('DEBUG', 'LOADAOF'), '+OK\r\n');
      // Every other round tests the server's RDB encodings, instead of its commands.
      if (round % 2 === 0) await rewrite(master);
      const expected = await stateOf(master);
      const copies = { aof: await stateOfAof(dir), replica: followed };
      for (const kind of ['aof', 'replica'] as const) {
        const state = copies[kind];
        if (typeof state === 'string') tally.refusals.push(state);
        else {
          const lines = writes.map((argv) => argv.join(' ')).join('\n');
          deepStrictEqual(state, expected, `the ${kind} differs with seed ${round}, after:\n${lines}`);
          tally.exact[kind]++;
        }
      }
    }
  } finally {
    master.close();
  }
  return tally;
}

/** Uses a connection of its own and ignores the replies, because Redis 8.8 answers some bad requests twice. */
async function send(writes: readonly (readonly string[])[], port: number): Promise<void> {
  const connection = await RawConnection.connect(port);
  connection.send([...writes, ['QUIT']].map(encodeCall).join(''));
  await connection.readUntilClosed();
}

async function rewrite(master: RawConnection): Promise<void> {
  await master.call('BGREWRITEAOF');
  await until('the rewrite to end', async () => {
    const info = fieldsOf(await master.call('INFO', 'persistence'));
    return info.aof_rewrite_in_progress === '0' && info.aof_rewrite_scheduled === '0';
  });
}

async function stateOf(server: RawConnection): Promise<string[]> {
  const keys = await server.call('EVAL', DESCRIBE, '0');
  ok(keys.startsWith('*'), keys);
  const libraries = (await server.call('FUNCTION', 'LIST')).match(/library_name\r\n.*\r\n.*/g) ?? [];
  return [...keys.split('\r\n').filter((line) => line.startsWith('[')), ...libraries.sort()];
}

async function stateOfEngine(engine: Engine): Promise<string[]> {
  const connection = await RawConnection.connect((await engine.listen()).port);
  return stateOf(connection).finally(() => connection.close());
}

/** Returns the state, or the reason for a refusal or a reported loss. */
async function stateOfAof(dir: string): Promise<string[] | string> {
  const copy = mkdtempSync(join(tmpdir(), 'tidelock-foreign-'));
  try {
    cpSync(join(dir, 'appendonlydir'), join(copy, 'appendonlydir'), { recursive: true });
    let loss: string | undefined;
    await using engine = await Engine.open({
      dir: copy,
      save: '',
      onLoaded: ({ dropped }) => (loss = dropped?.[0]?.what),
    });
    return loss ?? (await stateOfEngine(engine));
  } catch (error) {
    ok(error instanceof AofFileError || error instanceof RdbFileError, error as Error);
    return error.message.replace(/^.*?: | (in the transaction )?\(?at byte \d+|\. .*/g, '');
  } finally {
    rmSync(copy, { recursive: true });
  }
}

/** Returns the state, or the reason why the replica stopped. */
async function stateOfReplica(replica: Engine, master: RawConnection): Promise<string[] | string> {
  const offset = Number(fieldsOf(await master.call('INFO', 'replication')).master_repl_offset);
  await until('the replica to catch up or stop', () => {
    const info = infoOf(replica);
    return info.replica_error !== undefined || Number(info.slave_repl_offset) >= offset;
  });
  const reason = infoOf(replica).replica_error;
  if (reason === undefined) return stateOfEngine(replica);
  await master.call('PUBLISH', 'move', 'the offset for WAIT');
  deepStrictEqual(await master.call('WAIT', '1', '1'), ':0\r\n');
  return reason;
}

export const SERVER_ARGS = [
  ...['--appendonly', 'yes', '--appendfsync', 'always', '--enable-debug-command', 'yes'],
  ...['--repl-diskless-sync', 'no', '--hz', '500'],
];

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { values } = parseArgs({
    options: {
      server: { type: 'string', default: 'redis-server-8.8' },
      seed: { type: 'string', default: SEED },
      rounds: { type: 'string', default: '200' },
    },
  });
  console.log(`foreign writes from ${values.server}, seed ${values.seed}`);
  const server = await requireOracle(SERVER_ARGS, { server: values.server as ServerName });
  const run = { seed: Number(values.seed), rounds: Number(values.rounds) };
  const { exact, refusals } = await fuzzForeignWrites(server, run).finally(() => server.stop());
  console.log(`exact: ${exact.aof} AOFs and ${exact.replica} replicas of ${run.rounds} each`);
  for (const reason of new Set(refusals.sort()))
    console.log(`refused or reported ${refusals.filter((each) => each === reason).length} times: ${reason}`);
}
