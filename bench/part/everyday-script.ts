/** One example of each kind of script that people run on Redis. */
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { COMPARE_AND_DELETE, TOKEN_BUCKET } from './script-source.ts';

export interface EverydayScript {
  readonly source: string;
  readonly keys?: readonly string[];
  /** Byte strings, with one character per byte. */
  readonly args?: readonly string[];
}

const BULLMQ_SCRIPTS_DIRECTORY = fileURLToPath(
  new URL('../../node_modules/bullmq/dist/cjs/scripts', import.meta.url),
);
const { addStandardJob } = createRequire(import.meta.url)(`${BULLMQ_SCRIPTS_DIRECTORY}/addStandardJob-9.js`);
const QUEUE_KEYS = 'wait paused meta id completed delayed active events marker'.split(' ');
/**
 * The job's arguments: prefix, ID, name and timestamp in MessagePack; the data in JSON; and `{attempts: 3}` in
 * MessagePack.
 */
const JOB_ARGS = ['\x94\xa7bull:q:\xa0\xa3job\xce\x65\x53\xf1\x00', '{"to":"user"}', '\x81\xa8attempts\x03'];

const repeat = (times: number, work: string): string => `for i = 1, ${times} do ${work} end`;

export const EVERYDAY_SCRIPTS: Readonly<Record<string, EverydayScript>> = {
  'one line': { source: "return redis.call('GET', KEYS[1])", keys: ['key'] },
  'compare and delete': { source: COMPARE_AND_DELETE, keys: ['lock'], args: ['token'] },
  'token bucket': { source: TOKEN_BUCKET, keys: ['bucket'], args: ['100', '10', '1000', '1'] },
  "BullMQ's add": {
    source: addStandardJob.content,
    keys: QUEUE_KEYS.map((name) => `bull:q:${name}`),
    args: JOB_ARGS,
  },
  'a table of 100,000': { source: `local t = {} ${repeat(100_000, 't[i] = i')} return #t` },
  'a reply of 10,000': { source: `local t = {} ${repeat(10_000, 't[i] = i')} return t` },
  'JSON of 300 records': {
    source: `local t = {} ${repeat(300, "t[i] = {id = i, name = 'n' .. i}")} return #cjson.decode(cjson.encode(t))`,
  },
  'MessagePack of 300 records': {
    source: `local t = {} ${repeat(300, "t[i] = {id = i, name = 'n' .. i}")} return #cmsgpack.unpack(cmsgpack.pack(t))`,
  },
  'struct, 100 times': { source: repeat(100, "struct.unpack('>I4hd', struct.pack('>I4hd', i, i, i))") },
  '100 replacements': { source: repeat(100, "local s = ('a-%s-b'):gsub('%%s', i)") },
  'sort of 1,000': {
    source: `local t = {} ${repeat(1000, 't[i] = (i * 7919) % 1000')} table.sort(t) return t[1]`,
  },
  '100 mistakes in pcall': { source: repeat(100, 'pcall(function() return i.x.y end)') },
  '50 coroutines': {
    source: repeat(50, 'local c = coroutine.wrap(function(a) return coroutine.yield(a) end) c(i) c(i)'),
  },
};
