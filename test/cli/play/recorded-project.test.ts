/** Tests that a recorded call replays as it ran: in the terminal's and the editor's debugger, and from a playground link. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { bytes } from '../../../src/base/bytes.ts';
import type { Reply } from '../../../src/base/reply.ts';
import { describeScriptReply } from '../../../src/cli/debug/target/script-reply.ts';
import { projectOf } from '../../../src/cli/play/recorded-project.ts';
import { SYNCHRONOUS_PEER } from '../../../src/embedded/core/client/session.ts';
import type { Effect } from '../../../src/embedded/core/command/effect.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { setScriptObserver } from '../../../src/embedded/engine/script/lua-script-runner.ts';
import { formatReceivedReply } from '../../../src/embedded/wire/format-reply.ts';
import {
  type ForwardedCall,
  toForwardedCall,
  writeCallData,
} from '../../../src/script-tools/debugger/forwarded-call.ts';
import { openForwardedCall } from '../../../src/script-tools/debugger/open-forwarded-call.ts';
import {
  decodeLink,
  encodeLink,
  type LinkState,
} from '../../../src/script-tools/playground/page/shared/link.ts';
import { ScriptWorkbench } from '../../../src/script-tools/playground/worker/workbench.ts';
import { dumpKey } from '../../../src/script-tools/recorder/call-recorder.ts';
import { quickOrFull } from '../../support/effort.ts';
import { quickRuns } from '../../support/quick-sample.ts';

const DATABASES = [0, 3, 19];
const COMMANDS = [
  ...DATABASES.map((db) => `SELECT ${db}`),
  ...[
    'GET a',
    'GET secret',
    'PTTL brief',
    'GET brief',
    'HGETALL h',
    'OBJECT ENCODING h',
    'ZSCORE z m',
    'SMEMBERS s',
  ],
  ...[
    'KEYS *',
    'SCAN 0',
    'TIME',
    'SET a new',
    'SET secret new',
    'INCR n',
    'HSET h g 1',
    'DEL z',
    'PEXPIRE a 50',
    'SPOP s',
  ],
  ...['MOVE n 3', 'COPY a b DB 19', 'SWAPDB 0 3', 'FLUSHDB', 'PUBLISH news hi', 'PUBLISH other hi'],
];
const expression = fc.oneof(
  {
    weight: 6,
    arbitrary: fc
      .tuple(fc.constantFrom('pcall', 'pcall', 'call'), fc.constantFrom(...COMMANDS))
      .map(([call, command]) => `redis.${call}('${command.replaceAll(' ', "', '")}')`),
  },
  fc.constantFrom(
    'math.random(1e6)',
    'redis.setresp(3) or true',
    '{double = 0.1}',
    "redis.acl_check_cmd('DEL', 'z')",
  ),
);
const scenario = fc.record({
  expressions: fc.array(expression, { minLength: 2, maxLength: 8 }),
  isFunction: fc.boolean(),
  isReadonly: fc.constantFrom(false, false, true),
  db: fc.constantFrom(...DATABASES),
  resp: fc.constantFrom(2 as const, 3 as const),
  rules: fc.constantFrom(
    '+@all ~* &*',
    '+@all -del -keys ~? &news',
    '+@scripting +select +@read ~? (+set ~secret)',
  ),
});
type Scenario = typeof scenario extends fc.Arbitrary<infer Value> ? Value : never;

function createServer(rules: string): Engine {
  const engine = new Engine({ clock: 'manual', databases: 20, config: { 'hash-max-listpack-entries': 1 } });
  for (const db of DATABASES) {
    const setup = `SELECT ${db},MSET a ${db} secret ${db},SET brief 1 PX 5,HSET h f ${db} e 1 d 2,ZADD z 1.5 m,SADD s x y z`;
    for (const line of setup.split(',')) engine.call(...(line.split(' ') as [string]));
  }
  engine.clock.advance(5);
  engine.call('ACL', 'SETUSER', 'app', 'on', '>password', ...rules.split(' '));
  return engine;
}

/** Returns each key's value and expiry time, by database and name. */
function readKeys({ core }: Engine): Record<string, unknown> {
  const keys = core.keyspace.databases.flatMap((db) =>
    db.keys(() => true).map((name) => [`${db.index} ${name}`, JSON.stringify(dumpKey(core, db, name))]),
  );
  return Object.fromEntries(keys);
}

/** Runs the call on an engine, without a debugger. */
function record({ expressions, isFunction, isReadonly, db, resp, rules }: Scenario) {
  const engine = createServer(rules);
  const { core } = engine;
  const body = `local r = {}\n${expressions.map((each) => `r[#r + 1] = ${each}\n`).join('')}return r`;
  const flags = isReadonly ? "'no-writes'" : '';
  const library = `#!lua name=l\nredis.register_function{function_name='f', flags={${flags}}, callback=function()\n${body} end}`;
  engine.call('FUNCTION', 'LOAD', library);
  let captured: { call: ForwardedCall; snapshot: Uint8Array } | undefined;
  setScriptObserver(core, {
    onCall: (call) => void (captured = { call: toForwardedCall(core, call), snapshot: writeCallData(core) }),
  });
  const session = core.clients.open(SYNCHRONOUS_PEER);
  const send = (...argv: string[]) =>
    core.executor.execute(session, core.commands.find(bytes(argv[0]!)), argv.map(bytes)) as Reply;
  send('HELLO', `${resp}`, 'AUTH', 'app', 'password');
  send('SELECT', `${db}`);
  send('EVAL', 'return math.random()', '0');
  const before = readKeys(engine);
  const effects: Effect[] = [];
  engine.on('effect', (group) => void effects.push(...group));
  const reply = send(
    `${isFunction ? 'FCALL' : 'EVAL'}${isReadonly ? '_RO' : ''}`,
    isFunction ? 'f' : body,
    '0',
  );
  return { ...captured!, reply: formatReceivedReply(reply, resp), effects, before, after: readKeys(engine) };
}

it('replays a call with its reply and changes, whatever its read-only flag, database, protocol and user', async () => {
  await fc.assert(
    fc.asyncProperty(scenario, fc.nat(), async (given, someStep) => {
      const { call, snapshot, reply, effects, before, after } = record(given);
      const { scriptDebugger, close } = await openForwardedCall(
        JSON.parse(JSON.stringify(call)),
        snapshot,
        () => {},
      );
      scriptDebugger.move('on', 'forward');
      expect(describeScriptReply(scriptDebugger)).toBe(`The script returned: ${reply}`);
      expect(scriptDebugger.effects).toEqual(effects);
      await close();

      const { input, dataset } = await projectOf(call, snapshot);
      expect(JSON.stringify(input)).not.toMatch(/[\da-f]{64}/);
      const { state } = await decodeLink(await encodeLink({ data: '', ...input, dataset } as LinkState), [
        '',
      ]);
      const workbench = new ScriptWorkbench();
      const run = await workbench.run(state!, async () => true);
      expect(run).toMatchObject({ reply, setupErrors: [] });
      workbench.goTo(1 + (someStep % run.stepCount));
      const shown = workbench.goTo(run.stepCount).keys.filter(({ change }) => change !== undefined);
      const changed = Object.keys({ ...before, ...after }).filter((id) => before[id] !== after[id]);
      expect(shown.map(({ db, name }) => `${db} ${name}`).sort()).toEqual(changed.sort());
      expect(readKeys(workbench.forkForConsole().engine)).toEqual(after);
    }),
    { numRuns: quickOrFull(quickRuns(40), 1000) },
  );
});
