/**
 * Runs the greediest form of each command on data that fills a quarter of the heap. The server may answer or return an
 * error, but must go on serving. The requests come from the command table, so a new command is covered by default.
 */
import { spawn } from 'node:child_process';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { FLAGS } from '../../../../src/embedded/core/command/command.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { buildCommandLine, captureOutput } from '../../../support/cli/command-line.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { sampleOf } from '../../../support/property.ts';
import { requestsOf, type Vocabulary } from '../../fuzz/row-grammar.ts';

const SERVER = fileURLToPath(new URL('server.mjs', import.meta.url));
const MANY = '100000000';

export const WAYS = [
  'socket',
  'call',
  'callBuffer',
  'script',
  'script in RESP3',
  'transaction',
  'http',
] as const;

export interface Job {
  readonly argv: readonly string[];
  readonly way: (typeof WAYS)[number];
  readonly isWrite?: boolean;
}

/** For each shape of data: the command groups that apply, and Lua that adds element `i`. Small elements are the worst case. */
export const SHAPES = {
  keys: { groups: 'generic server', fill: "redis.call('SET', i, 1)" },
  string: { groups: 'string bitmap generic', fill: "redis.call('APPEND', 'k', string.rep('\\200', 60))" },
  list: { groups: 'list generic', fill: "redis.call('RPUSH', 'k', 1)" },
  set: { groups: 'set sorted-set generic', fill: "redis.call('SADD', 'k', i)" },
  hash: { groups: 'hash generic', fill: "redis.call('HSET', 'k', i, 1)" },
  zset: { groups: 'sorted-set generic', fill: "redis.call('ZADD', 'k', i / 3, i)" },
  geo: { groups: 'geo', fill: "redis.call('GEOADD', 'k', i % 997 / 997, i % 991 / 991, i)" },
  stream: {
    groups: 'stream generic',
    fill: "if i == 1 then redis.call('XGROUP', 'CREATE', 'k', 'g', 0, 'MKSTREAM') end redis.call('XADD', 'k', i .. '-1', 'a', 1)",
  },
  pending: {
    groups: 'stream generic',
    fill: "if i == 1 then redis.call('XGROUP', 'CREATE', 'k', 'g', 0, 'MKSTREAM') end redis.call('XADD', 'k', i .. '-1', 'a', 1) redis.call('XREADGROUP', 'GROUP', 'g', 'g', 'STREAMS', 'k', '>')",
  },
  vectors: {
    groups: 'vector-set generic',
    fill: "if i % 10 == 1 then redis.call('VADD', 'k', 'VALUES', 2, i % 97, i % 89 + 1, i, 'EF', 4) end",
  },
  json: {
    groups: 'json generic',
    fill: "if i == 1 then redis.call('JSON.SET', 'k', '$', '[]') end redis.call('JSON.ARRAPPEND', 'k', '$', i % 9 == 0 and '[1]' or 1)",
  },
} as const;
export type Shape = keyof typeof SHAPES;

const GREEDY: Vocabulary = {
  key: ['k'],
  ...Object.fromEntries(['destination', 'destkey', 'dst', 'newkey'].map((name) => [name, ['new']])),
  string: ['1', '0', '-1', '-', '+', '-inf', '+inf', '>'],
  integer: ['0', '-1', MANY],
  count: [MANY],
  cursor: ['0'],
  double: ['1', '-inf', '+inf'],
  min: ['-', '-inf', '0'],
  max: ['+', '+inf', '-1'],
  id: ['0', '>'],
  ...Object.fromEntries(['radius', 'width', 'height'].map((name) => [name, ['9999']])),
  ...Object.fromEntries(['group', 'groupname', 'consumer', 'consumername'].map((name) => [name, ['g']])),
  'min-idle-time': ['0'],
  pattern: ['*', '#'],
  operation: ['NOT', 'OR'],
  numvalues: ['2'],
  path: ['$', '$..*', '$[*]'],
};

/** Finds, on a small sample of the data, the request of each command that has the longest reply. */
export function jobsFor(shape: Shape): readonly Job[] {
  const { groups, fill } = SHAPES[shape];
  const engine = new Engine();
  engine.eval(`for i = 1, 300 do ${fill} end`);
  const snapshot = engine.snapshot();
  const connection = new EngineConnection(engine);
  const commands = [...engine.core.commands.values()].flatMap((command) => command.subcommands ?? [command]);
  const jobs = commands.flatMap((command): Job[] => {
    const { group, mask, name, syntax } = command;
    const isWrite = (mask & FLAGS.write) !== 0;
    const isConstant = (mask & FLAGS.fast) !== 0 && !/count/.test(syntax);
    if (!groups.split(' ').includes(group) || isConstant || name === 'migrate') return [];
    if (!isWrite && (mask & FLAGS.readonly) === 0) return [];
    let [argv, longest]: [readonly string[] | undefined, number] = [undefined, 0];
    for (const request of sampleOf(requestsOf(command, GREEDY), { seed: 1, numRuns: isWrite ? 60 : 200 })) {
      const reply = [['MULTI'], request, ['EXEC']].map((each) => connection.call(each)).join('');
      if (isWrite && !/^-/m.test(reply)) engine.restore(snapshot);
      if (!/^-/m.test(reply) && reply.length > longest) [argv, longest] = [request, reply.length];
    }
    if (argv === undefined) return [];
    return (longest > 600 ? WAYS : WAYS.slice(0, 1)).map((way) => ({ argv: argv as string[], way, isWrite }));
  });
  jobs.push({ argv: ['DEBUG', 'DIGEST'], way: 'socket' }, { argv: ['DEBUG', 'RELOAD'], way: 'socket' });
  return jobs.toSorted((a, b) => Number(a.isWrite ?? false) - Number(b.isWrite ?? false));
}

/** Returns a line for each job. It ends in `ABORTED` if the job ended the process, which is then started again. */
export async function runJobs(
  shape: Shape,
  jobs: readonly Job[],
  megabytes: number,
): Promise<readonly string[]> {
  const url = pathToFileURL(join(dirname((await buildCommandLine()).path), 'index.js')).href;
  const lines: string[] = [];
  while (lines.length < jobs.length) {
    const plan = JSON.stringify({ fill: SHAPES[shape].fill, jobs: jobs.slice(lines.length) });
    const args = ['--expose-gc', `--max-old-space-size=${megabytes}`, SERVER, url, `${megabytes}`, plan];
    const { code, stdout, stderr } = await captureOutput(spawn(process.execPath, args)).waitForExit();
    if (code !== 0 && !stdout.endsWith('-> ')) throw new Error(`the data could not be set up: ${stderr}`);
    lines.push(...`${stdout}${code === 0 ? '' : 'ABORTED'}`.trimEnd().split('\n'));
  }
  return lines;
}
