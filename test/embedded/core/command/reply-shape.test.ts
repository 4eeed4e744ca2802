/** Checks the reply types declared in the command table against real replies. */
import { expect, it } from 'vitest';
import { commandTable } from '../../../../src/embedded/commands/table.ts';
import { type Command, FLAGS } from '../../../../src/embedded/core/command/command.ts';
import { parseReplyNotation, type ReplyShape } from '../../../../src/embedded/core/command/reply-shape.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { sampleOf } from '../../../support/property.ts';
import { quickSample } from '../../../support/quick-sample.ts';
import { SEED } from '../../../support/seed.ts';
import { parseFrame, type RespNode } from '../../../support/wire/resp-frame.ts';
import { requestsOf, type Vocabulary } from '../../fuzz/row-grammar.ts';

/** Whether a RESP3 reply matches a declared reply type. */
function matchesType(form: ReplyShape, node: RespNode): boolean {
  const type = node.head.charAt(0);
  const items = node.kind === 'aggregate' ? node.items : [];
  switch (form.kind) {
    case 'integer':
      return type === ':';
    case 'double':
      return type === ',';
    case 'string':
    case 'decimal':
      return type === '$';
    case 'status':
      return type === '+' && form.statuses.includes(node.head.slice(1));
    case 'map':
      return type === '%' && items.every(({ kind }) => kind === 'bulk');
    case 'tuple':
      return (
        items.length === form.shapes.length && items.every((item, i) => matchesType(form.shapes[i]!, item))
      );
    case 'choice':
      return form.shapes.some((each) => matchesType(each, node));
    case 'list':
      return (type === '*' || type === '~') && items.every((item) => matchesType(form.element, item));
    case 'optional':
      return type === '_' || matchesType(form.shape, node);
    case 'other':
      return true;
  }
}

/** The key to use for each command group. Commands of other groups can use any of these keys. */
const KEYS: Readonly<Record<string, string>> = {
  bitmap: 'string',
  geo: 'places',
  hash: 'hash',
  hyperloglog: 'counted',
  json: 'json',
  list: 'list',
  set: 'set',
  'sorted-set': 'zset',
  stream: 'stream',
  string: 'string',
  'vector-set': 'vectors',
};

/** Per-command argument values, for argument names that mean something different in other commands. */
const ARGUMENTS_BY_COMMAND: Readonly<Record<string, Vocabulary>> = {
  freq: { key: ['missing'] },
  restore: { key: ['none'] },
  vrange: { start: ['-'], end: ['+'] },
  xidmprecord: { id: ['1-1'] },
  zrangestore: { min: ['0'], max: ['1'] },
};

const DATA = `SET string 10 | HSET hash a 1 b 2 | RPUSH list a b a | SADD set a b | ZADD zset 1 a 2 b | PFADD counted a
  | XADD stream 1-1 a b | GEOADD places 13 38 a 15 37 b 
  | VADD vectors VALUES 2 1 2 a | XGROUP CREATE stream a 0 | JSON.SET json $ {"a":[1]} | HELLO 3`;

function connect(): EngineConnection {
  const connection = new EngineConnection(new Engine());
  for (const request of DATA.split('|')) connection.call(request.trim().split(' '));
  return connection;
}

const dump = connect().call(['DUMP', 'string']);
const payload = dump.slice(dump.indexOf('\n') + 1, -2);

const COMMANDS = [...commandTable.values()].flatMap((command) => command.subcommands ?? [command]);

function sampleRequests(command: Command, keys: readonly string[]): readonly (readonly string[])[] {
  const requests = requestsOf(command, {
    key: keys,
    id: ['2-2'],
    group: ['a'],
    start: ['0'],
    stop: ['-1'],
    threshold: ['1'],
    increment: ['1'],
    timeout: ['1'],
    'last-id': ['9-9'],
    operation: ['AND'],
    'serialized-value': [payload],
    ...(command.group === 'json' && { path: ['$', '$.a', '.a', '$.none'], value: ['1'] }),
    ...ARGUMENTS_BY_COMMAND[command.name],
  });
  const samples = sampleOf(requests, { numRuns: 25, seed: Number(SEED) });
  return [...new Map(samples.map((argv) => [String(argv), argv])).values()];
}

function keysFor({ group }: Command): readonly string[] {
  const key = KEYS[group];
  return key === undefined ? Object.values(KEYS) : [key];
}

const DECLARED = COMMANDS.filter(({ reply }) => reply !== undefined && reply !== 'other?');

it.each(quickSample(DECLARED, 30))(`$fullName replies with its declared type (seed ${SEED})`, (command) => {
  const cases = parseReplyNotation(command.reply as string);
  const wrong: string[] = [];
  let answered = 0;
  const reader = connect();
  for (const argv of sampleRequests(command, keysFor(command))) {
    const reply = (command.mask & FLAGS.readonly ? reader : connect()).call(argv);
    if (reply.startsWith('-')) continue;
    answered++;
    const node = parseFrame(reply);
    if (!cases.some(({ shape }) => matchesType(shape, node)))
      wrong.push(`${argv.join(' ')}: ${JSON.stringify(reply)}`);
  }
  expect(wrong).toEqual([]);
  expect(answered).toBeGreaterThan(0);
});

it(`declares every command that can reply nil to a script as nullable (seed ${SEED})`, () => {
  const isNullable = ({ reply = 'other' }: Command): boolean =>
    parseReplyNotation(reply).some(({ shape }) => shape.kind === 'optional');
  const repliesNil = (command: Command): boolean => {
    const connection = connect();
    // Sample the missing key separately, because a sample of all keys may not include it.
    const keys = [['missing'], ['missing', ...keysFor(command)]];
    return keys
      .flatMap((each) => sampleRequests(command, each))
      .some(
        (argv) =>
          connection.call(['EVAL', 'return redis.pcall(unpack(ARGV)) == false', '0', ...argv]) === ':1\r\n',
      );
  };
  // XRANGE and XREVRANGE reply nil only to `COUNT 0`, whatever the data is. MIGRATE would open a connection.
  const withKeys = COMMANDS.filter(
    ({ keys, name }) => keys !== undefined && !/^(x(rev)?range|migrate)$/.test(name),
  );
  const replyingNil = withKeys.filter(repliesNil);
  expect(replyingNil.filter((each) => !isNullable(each)).map(({ fullName }) => fullName)).toEqual([]);
  expect(replyingNil.map(({ fullName }) => fullName)).toContain('memory|usage');
});
