import { expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { setScriptObserver } from '../../../src/embedded/engine/script/lua-script-runner.ts';
import { observeUsage } from '../../../src/script-tools/portable/usage-observer.ts';
import { type RecordedUse, UsageRecorder } from '../../../src/script-tools/portable/usage-recorder.ts';

function recorded(): { engine: Engine; recorder: UsageRecorder } {
  const engine = new Engine();
  const recorder = new UsageRecorder();
  setScriptObserver(engine.core, observeUsage(engine.core, recorder));
  return { engine, recorder };
}

const shown = ({ line, command = 'call', touched }: RecordedUse): string =>
  [line, command, ...touched.map(({ rule, key }) => (key === undefined ? rule : `${rule}=${key}`))].join(' ');

const usesOf = (recorder: UsageRecorder): readonly string[] =>
  recorder.takeUpdatedScripts().flatMap(([, { uses }]) => uses.map(shown));

it('records each Redis command once per script line, with the keys of its first call', () => {
  const { engine, recorder } = recorded();
  const source = `local function read(key)
  return redis.call('get', key)
end
local key = KEYS[1] or ARGV[1]
for i = 1, 3 do read(key .. i) end
redis.pcall('SET', key, 1)
return redis.call('TIME')`;
  engine.eval(source, ['{a}'], []);
  expect(usesOf(recorder)).toEqual([
    '0 call',
    '2 GET undeclared-key={a}1',
    '6 SET declared-key={a}',
    '7 TIME',
  ]);
  engine.eval(source, ['{a}'], []);
  expect(recorder.takeUpdatedScripts()).toEqual([]);
  engine.eval(source, [], ['{a}']);
  expect(usesOf(recorder)).toContain('0 call keyless-call');
});

it('records a script line again if it later calls another command or uses keys differently', () => {
  const { engine, recorder } = recorded();
  const source = 'return redis.call(unpack(cjson.decode(ARGV[1])))';
  const requests = [
    ['GET', '{a}1'],
    ['SORT_RO', '{a}1'],
    ['SORT_RO', '{a}1', 'BY', 'w_*'],
    ['GET', '{a}2'],
    ['MGET', '{a}1', 'b'],
  ];
  for (const request of [...requests, ...requests]) engine.eval(source, ['{a}1'], [JSON.stringify(request)]);
  engine.eval(source, ['{a}1', 'b'], [JSON.stringify(['GET', 'b'])]);
  engine.eval(source, ['{a}1', '{a}2'], [JSON.stringify(['GET', 'b'])]);
  expect(usesOf(recorder)).toEqual([
    '0 call',
    '1 GET declared-key={a}1',
    '1 SORT_RO declared-key={a}1',
    '1 SORT_RO declared-key={a}1 sort-pattern',
    '1 GET undeclared-key={a}2',
    '1 MGET declared-key={a}1 foreign-key=b command-across-slots',
    '0 call several-slots',
    '1 GET foreign-key=b',
  ]);
});

it('records the flags of scripts, and of functions together with their library', () => {
  const { engine, recorder } = recorded();
  engine.eval("#!lua flags=no-writes,allow-stale\nreturn redis.call('GET', KEYS[1])", ['a'], []);
  expect(recorder.takeUpdatedScripts()).toMatchObject([
    [0, { source: "\nreturn redis.call('GET', KEYS[1])", flags: ['no-writes', 'allow-stale'] }],
  ]);
  const library = `#!lua name=lib
redis.register_function('read', function(keys) return redis.call('GET', keys[1] .. 'x') end)`;
  engine.call('FUNCTION', 'LOAD', library);
  engine.call('FCALL', 'read', '1', 'a');
  expect(usesOf(recorder)).toEqual(['0 call function shebang', '2 GET foreign-key-of-strict=ax']);
});

it('records scripts called by EVALSHA, even after SCRIPT FLUSH', () => {
  const { engine, recorder } = recorded();
  for (let i = 0; i < 2; i++) {
    const sha = engine.call(
      'SCRIPT',
      'LOAD',
      "--!df flags=allow-undeclared-keys\nreturn redis.call('GET', 'x')",
    );
    engine.call('EVALSHA', sha as string, '0');
    engine.call('SCRIPT', 'FLUSH');
  }
  expect(recorder.takeUpdatedScripts()).toMatchObject([
    [0, { flags: ['allow-undeclared-keys'], uses: [{}, { line: 2 }] }],
  ]);
});

it('records the line of the command, not that of a helper that builds its key', () => {
  const { engine, recorder } = recorded();
  engine.eval(
    "local function key()\n  return '{a}1'\nend\nredis.call('DEL', key())\nreturn redis.call('GET', key())",
    ['{a}'],
    [],
  );
  expect(usesOf(recorder)).toEqual(['0 call', '4 DEL undeclared-key={a}1', '5 GET undeclared-key={a}1']);
});
