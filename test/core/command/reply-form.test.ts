/** Checks the reply types declared in the command table against real replies. */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { commandTable } from '../../../src/commands/table.ts';
import { type ReplyForm, readReply } from '../../../src/core/command/reply-form.ts';
import { Engine } from '../../../src/engine/engine.ts';
import { requestsOf, type Vocabulary } from '../../fuzz/row-grammar.ts';
import { OurConnection } from '../../support/commands/differential.ts';
import { SEED } from '../../support/seed.ts';
import { parseFrame, type RespNode } from '../../support/wire/resp-frame.ts';

/** Whether a RESP3 reply matches a declared reply type. */
function fits(form: ReplyForm, node: RespNode): boolean {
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
      return type === '+' && form.words.includes(node.head.slice(1));
    case 'map':
      return type === '%' && items.every(({ kind }) => kind === 'bulk');
    case 'tuple':
      return (
        items.length === form.forms.length && items.every((item, i) => fits(form.forms[i] as ReplyForm, item))
      );
    case 'choice':
      return form.forms.some((each) => fits(each, node));
    case 'list':
      return (type === '*' || type === '~') && items.every((item) => fits(form.element, item));
    case 'optional':
      return type === '_' || fits(form.form, node);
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
  list: 'list',
  set: 'set',
  'sorted-set': 'zset',
  stream: 'stream',
  string: 'string',
};

/** Per-command argument values, for argument names that mean something different in other commands. */
const OWN_WORDS: Readonly<Record<string, Vocabulary>> = {
  restore: { key: ['none'] },
  zrangestore: { min: ['0'], max: ['1'] },
};

const DATA = `SET string 10 | HSET hash a 1 b 2 | RPUSH list a b a | SADD set a b | ZADD zset 1 a 2 b | PFADD counted a
  | XADD stream 1-1 a b | GEOADD places 13 38 a 15 37 b | HELLO 3`;

function connect(): OurConnection {
  const connection = new OurConnection(new Engine());
  for (const request of DATA.split('|')) connection.call(request.trim().split(' '));
  return connection;
}

const dump = connect().call(['DUMP', 'string']);
const payload = dump.slice(dump.indexOf('\n') + 1, -2);

it.each([...commandTable.values()].filter(({ reply }) => reply !== undefined))(
  `$name replies what its row says (seed ${SEED})`,
  (command) => {
    const key = KEYS[command.group];
    const requests = requestsOf(command, {
      key: key === undefined ? Object.values(KEYS) : [key],
      id: ['2-2'],
      start: ['0'],
      stop: ['-1'],
      threshold: ['1'],
      increment: ['1'],
      'last-id': ['9-9'],
      operation: ['AND'],
      'serialized-value': [payload],
      ...OWN_WORDS[command.name],
    });
    const cases = readReply(command.reply as string);
    const wrong: string[] = [];
    let answered = 0;
    for (const argv of fc.sample(requests, { numRuns: 25, seed: Number(SEED) })) {
      const reply = connect().call(argv);
      if (reply.startsWith('-')) continue;
      answered++;
      const node = parseFrame(reply);
      if (!cases.some(({ form }) => fits(form, node)))
        wrong.push(`${argv.join(' ')}: ${JSON.stringify(reply)}`);
    }
    expect(wrong).toEqual([]);
    expect(answered).toBeGreaterThan(0);
  },
);
