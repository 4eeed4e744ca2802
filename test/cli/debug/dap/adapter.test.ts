/** An editor's debugging session, through the messages of the Debug Adapter Protocol. */
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Adapter } from '../../../../src/cli/debug/dap/adapter.ts';
import { canCreateLinks } from '../../../support/platform.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const SCRIPT = `local wanted = tonumber(ARGV[1])
local list = {1, {a = 'b'}}
for _, key in ipairs(KEYS) do
  local free = tonumber(redis.call('GET', key))
  if free < wanted then return redis.error_reply('SOLDOUT ' .. key) end
  redis.call('DECRBY', key, wanted)
end
redis.debug('done')
return #list`;

interface Message {
  readonly type: string;
  readonly event?: string;
  readonly success?: boolean;
  readonly message?: string;
  // Each kind of message has different fields in its body.
  readonly body?: Record<string, unknown>;
}

const directory = createTemporaryDirectory();
const program = join(directory, 'reserve.lua');
writeFileSync(program, SCRIPT);

let adapter: Adapter;
let sent: Message[];
beforeEach(() => {
  sent = [];
  adapter = new Adapter((message) => sent.push(message as Message));
});
afterEach(() => adapter.close());

/** Sends a request, and returns the response's body, or its message if it failed. */
async function sendRequest(command: string, given: object = {}): Promise<Message['body'] | string> {
  sent = [];
  await adapter.handle({ seq: 1, type: 'request', command, arguments: given });
  await adapter.whenStopped;
  const response = sent.find(({ type }) => type === 'response');
  return response?.success ? response.body : response?.message;
}

/** Sends a request, and returns where the script stops and why. */
async function runUntilStop(command: string, given: object = {}): Promise<string> {
  await sendRequest(command, given);
  const stopped = sent.find(({ event }) => event === 'stopped')?.body;
  if (stopped === undefined) return sent.flatMap(({ event }) => event ?? []).join(' ');
  const stack = (await sendRequest('stackTrace')) as { stackFrames: { line: number }[] };
  return `${stack.stackFrames[0]?.line} ${stopped.text ?? stopped.reason}`;
}

async function launch(given: object = {}): Promise<void> {
  expect(await sendRequest('initialize')).toMatchObject({ supportsStepBack: true });
  const data = { keys: ['apples', 'pears'], args: [2], before: ['SET apples 7', 'SET pears 1'] };
  expect(await sendRequest('launch', { program, ...data, ...given })).toBeUndefined();
  expect(sent.map(({ event }) => event)).toEqual([undefined, 'initialized']);
}

/** Returns the `variablesReference` of a scope. */
async function scope(wanted: string, frameId = 1): Promise<unknown> {
  const { scopes } = (await sendRequest('scopes', { frameId })) as {
    scopes: { name: string; variablesReference: number }[];
  };
  return scopes.find(({ name }) => name === wanted)?.variablesReference;
}

async function variables(name: string, frameId = 1): Promise<Record<string, unknown>> {
  return contents(await scope(name, frameId));
}

async function contents(variablesReference: unknown): Promise<Record<string, unknown>> {
  const { variables: found } = (await sendRequest('variables', { variablesReference })) as {
    variables: { name: string; value: string; variablesReference: number }[];
  };
  return Object.fromEntries(
    found.map(({ name, value, variablesReference: ref }) => [name, ref === 0 ? value : ref]),
  );
}

it('steps forward and back, and terminates on continue after the script has finished', async () => {
  await launch({ stopOnEntry: true });
  expect(await runUntilStop('configurationDone')).toBe('1 entry');
  expect([await runUntilStop('next'), await runUntilStop('stepIn'), await runUntilStop('stepBack')]).toEqual([
    '2 step',
    '3 step',
    '2 step',
  ]);
  expect(await runUntilStop('continue')).toBe('5 SOLDOUT pears');
  expect(await runUntilStop('stepBack')).toBe('4 step');
  expect(await runUntilStop('continue')).toBe('5 SOLDOUT pears');
  expect(await runUntilStop('continue')).toBe('exited terminated');
  expect(sent.find(({ event }) => event === 'exited')?.body).toEqual({ exitCode: 1 });
  expect(await runUntilStop('restart')).toBe('1 entry');
});

it('stops at breakpoints, which move to the next line with code, and when a watched value changes', async () => {
  await launch();
  const breakpoints = [{ line: 6, condition: "key == 'apples'" }, { line: 7 }, { line: 99 }];
  expect(await sendRequest('setBreakpoints', { source: { path: program }, breakpoints })).toMatchObject({
    breakpoints: [{ verified: true, line: 6 }, { verified: true, line: 8 }, { verified: false }],
  });
  expect(
    await sendRequest('setBreakpoints', { source: { path: '/other.lua' }, breakpoints: [{ line: 1 }] }),
  ).toMatchObject({
    breakpoints: [{ verified: false }],
  });
  expect(await runUntilStop('configurationDone')).toBe("6 breakpoint, key == 'apples'");
  const { dataId } = (await sendRequest('dataBreakpointInfo', { name: 'wanted' })) as { dataId: string };
  await sendRequest('setDataBreakpoints', { breakpoints: [{ dataId }] });
  await sendRequest('evaluate', { expression: 'wanted = 1', context: 'repl' });
  expect(await runUntilStop('continue')).toBe('8 breakpoint');
  expect(await runUntilStop('reverseContinue')).toBe('6 wanted: 2 -> 1');
});

it('shows variables, keys and Redis commands, and lets the user set variables', async () => {
  await launch();
  await sendRequest('setBreakpoints', { source: { path: program }, breakpoints: [{ line: 5 }] });
  await runUntilStop('configurationDone');
  const all = await variables('Variables');
  expect(all).toMatchObject({ wanted: '2', key: '"apples"', free: '7' });
  expect(await contents(Object.values(await contents(all.list))[1])).toEqual({ a: '"b"' });
  expect(await contents((await variables('KEYS and ARGV')).KEYS)).toEqual({ 1: '"apples"', 2: '"pears"' });
  expect(await variables('Commands')).toEqual({ 'line 4': 'GET apples => "7"' });
  const variablesReference = await scope('Variables');
  expect(await sendRequest('setVariable', { variablesReference, name: 'wanted', value: '7' })).toMatchObject({
    value: '7',
  });
  expect(await sendRequest('setVariable', { variablesReference, name: 'nothing', value: '7' })).toBe(
    'nothing cannot be changed here',
  );
  expect(await sendRequest('evaluate', { expression: 'free - wanted', context: 'hover' })).toMatchObject({
    result: '0',
  });
  expect(await sendRequest('evaluate', { expression: 'redis SET pears 7', context: 'repl' })).toMatchObject({
    result: 'OK',
  });
  expect(await sendRequest('evaluate', { expression: 'nothing', context: 'watch' })).toMatch(/nonexistent/);
  await sendRequest('setBreakpoints', { source: { path: program }, breakpoints: [] });
  expect(await runUntilStop('continue')).toBe('9 the script has finished');
});

it('shows the right source file for each stack frame of a script with includes', async () => {
  const part = join(directory, 'part.lua');
  writeFileSync(part, 'local function twice(n)\n\n  return 2 * n\nend\n');
  const main = join(directory, 'main.lua');
  writeFileSync(main, '--- @include "part"\nlocal n = twice(ARGV[1])\nreturn n');
  await launch({ program: main });
  const set = (path: string, line: number) =>
    sendRequest('setBreakpoints', { source: { path }, breakpoints: [{ line }] });
  expect(await set(part, 2)).toEqual({ breakpoints: [{ id: 1, verified: true, line: 3 }] });
  expect(await set(main, 1)).toEqual({ breakpoints: [{ id: 2, verified: true, line: 2 }] });
  expect([await runUntilStop('configurationDone'), await runUntilStop('continue')]).toEqual([
    '2 breakpoint',
    '3 breakpoint',
  ]);
  const { stackFrames } = (await sendRequest('stackTrace')) as { stackFrames: object[] };
  expect(stackFrames).toMatchObject([
    { line: 3, source: { name: 'part.lua', path: part } },
    { line: 2, source: { name: 'main.lua', path: main } },
  ]);
});

it('ignores breakpoints with noDebug', async () => {
  await launch({ noDebug: true, args: [1] });
  await sendRequest('setBreakpoints', { source: { path: program }, breakpoints: [{ line: 5 }] });
  await sendRequest('configurationDone');
  const output = sent.flatMap(({ event, body }) => (event === 'output' ? body?.output : []));
  expect(output).toContain('redis.debug: "done"\n');
  expect(output.at(-1)).toBe('The script returned: (integer) 2\n');
  expect(sent.at(-1)?.event).toBe('terminated');
});

/** Launches a script with the given source, and runs to a breakpoint in it. */
async function launchAt(line: number, text: string, name = 'own.lua'): Promise<string> {
  const path = join(directory, name);
  writeFileSync(path, text);
  await launch({ program: path });
  await sendRequest('setBreakpoints', { source: { path }, breakpoints: [{ line }] });
  expect(await runUntilStop('configurationDone')).toBe(`${line} breakpoint`);
  return path;
}

const ORDER = `local price = 7
local order = { price = 3, ['a b'] = { 1, 2 }, [true] = 5 }
redis.call('SET', 'x', 1)
return { price, order.price, order['a b'][2] }`;

it("setVariable on a table's field changes that field, not a variable with the same name", async () => {
  await launchAt(4, ORDER);
  const { order } = await variables('Variables');
  const value = async (expression: string) =>
    ((await sendRequest('evaluate', { expression, context: 'watch' })) as { result: string }).result;
  expect(
    await sendRequest('setVariable', { variablesReference: order, name: 'price', value: '99' }),
  ).toMatchObject({
    value: '99',
  });
  expect([await value('price'), await value('order.price')]).toEqual(['7', '99']);
  const { 'a b': list } = await contents(order);
  await sendRequest('setVariable', { variablesReference: list, name: '2', value: "'two'" });
  expect(await value("order['a b'][2]")).toBe('"two"');
  await sendRequest('setExpression', { expression: 'order.price', value: 'price + 1' });
  expect(await value('order.price')).toBe('8');
  const { variables: fields } = (await sendRequest('variables', { variablesReference: order })) as {
    variables: { name: string; evaluateName: string }[];
  };
  expect(Object.fromEntries(fields.map((each) => [each.name, each.evaluateName]))).toEqual({
    price: 'order.price',
    'a b': 'order["a b"]',
    true: 'order[true]',
  });
});

it("sets a data breakpoint on a table's field, and returns no dataId for what can't be watched", async () => {
  await launchAt(2, "local n, t = 0, { n = 1 }\nn = 5\nt.n = 2\nredis.call('SET', 'x', 1)\nreturn n");
  const { t } = await variables('Variables');
  const info = await sendRequest('dataBreakpointInfo', { variablesReference: t, name: 'n' });
  expect(info).toMatchObject({ description: 't.n' });
  expect(
    await sendRequest('dataBreakpointInfo', { variablesReference: await scope('Commands'), name: 'line 4' }),
  ).toMatchObject({ dataId: null });
  expect(await sendRequest('dataBreakpointInfo', { name: 'nothing' })).toMatchObject({ dataId: null });
  await sendRequest('setDataBreakpoints', { breakpoints: [info] });
  expect(await runUntilStop('continue')).toBe('4 t.n: 1 -> 2');
});

it('evaluates and sets variables in the selected stack frame, also from the console', async () => {
  await launchAt(
    3,
    `local function inner()
  local x = 'inner'
  return x
end
local function outer()
  local x = 'outer'
  local result = inner()
  return x .. result
end
return outer()`,
  );
  const valueOfX = (frameId: number, context: string) =>
    sendRequest('evaluate', { expression: 'x', frameId, context });
  for (const context of ['watch', 'hover', 'repl'])
    expect(await valueOfX(2, context)).toMatchObject({ result: '"outer"' });
  const variablesReference = await scope('Variables', 2);
  await sendRequest('setVariable', { variablesReference, name: 'x', value: "'changed'" });
  await sendRequest('evaluate', { expression: "x = x .. '!'", frameId: 2, context: 'repl' });
  expect(await valueOfX(1, 'watch')).toMatchObject({ result: '"inner"' });
  await runUntilStop('continue');
  expect(await sendRequest('evaluate', { expression: 'x', frameId: 1, context: 'watch' })).toMatchObject({
    result: '"changed!"',
  });
});

it('runs the edited script after a restart, and keeps the breakpoints', async () => {
  const path = await launchAt(2, 'local n = 1\nreturn n', 'changed.lua');
  const configuration = { program: path, args: ['after'] };
  writeFileSync(path, 'local n = ARGV[1]\n\n\nreturn n');
  expect(await runUntilStop('restart', { arguments: configuration })).toBe('4 breakpoint');
  writeFileSync(path, 'return (');
  expect(await sendRequest('restart', { arguments: configuration })).toMatch(/unexpected symbol/);
  await sendRequest('continue');
  const output = sent.find(({ event }) => event === 'output')?.body?.output;
  expect(output).toBe('The script returned: "after"\n');
});

it.skipIf(!canCreateLinks())('sets breakpoints through symbolic links', async () => {
  const link = join(directory, 'link.lua');
  symlinkSync(program, link);
  for (const [launched, opened] of [
    [program, link],
    [link, program],
  ]) {
    await sendRequest('launch', { program: launched });
    expect(
      await sendRequest('setBreakpoints', { source: { path: opened }, breakpoints: [{ line: 5 }] }),
    ).toMatchObject({ breakpoints: [{ verified: true, line: 5 }] });
  }
});

it("explains why a breakpoint can't be verified", async () => {
  await launch();
  const messages = async (path: string, breakpoints: readonly object[]) => {
    const set = (await sendRequest('setBreakpoints', { source: { path }, breakpoints })) as {
      breakpoints: { verified: boolean; message: string }[];
    };
    return set.breakpoints.map(({ verified, message }) => (verified ? 'verified' : message));
  };
  expect(
    await messages(program, [
      { line: 5, condition: 'free = 2' },
      { line: 5, condition: 'fere == 2' },
      { line: 5, condition: 'free == 2' },
      { line: 99 },
    ]),
  ).toEqual([
    "invalid condition: free = 2 is not a valid expression (end of input expected near '='; use == to compare)",
    'invalid condition: no variable named fere is in scope',
    'verified',
    `${program} has no code at or after line 99`,
  ]);
  expect(await messages('/other.lua', [{ line: 1 }])).toEqual([`${program} does not include /other.lua`]);
});

it('answers requests while a script runs, and pauses it on request', async () => {
  const path = join(directory, 'endless.lua');
  writeFileSync(path, 'local n = 0\nwhile true do\n  n = n + 1\nend');
  await launch({ program: path });
  const begin = (command: string, given: object = {}) =>
    adapter.handle({ seq: 1, type: 'request', command, arguments: given });
  sent = [];
  await begin('configurationDone');
  await begin('threads');
  expect(sent.map(({ event, body }) => event ?? body)).toEqual([
    undefined,
    { threads: [{ id: 1, name: 'script' }] },
  ]);
  await begin('setBreakpoints', { source: { path }, breakpoints: [{ line: 3, condition: 'n % 5 == 0' }] });
  await adapter.whenStopped;
  expect(sent.at(-1)).toMatchObject({ event: 'stopped', body: { reason: 'breakpoint' } });
  await sendRequest('setBreakpoints', { source: { path }, breakpoints: [] });
  await begin('continue');
  adapter.interruptIfNeeded({ seq: 1, type: 'request', command: 'pause' });
  await begin('pause');
  await adapter.whenStopped;
  expect(sent.at(-1)).toMatchObject({ event: 'stopped', body: { reason: 'pause' } });
});

it('names the invalid field of a launch configuration', async () => {
  const library = join(directory, 'library.lua');
  writeFileSync(library, "#!lua name=mylib\nredis.register_function('f', function() return 1 end)");
  const reasons = [
    [{}, /needs "program"/],
    [{ program: join(directory, 'none.lua') }, /no such file or directory/],
    [{ program, function: 'f' }, /is not a function library: remove "function" from the configuration/],
    [{ program: library }, /is a function library: set "function" in the configuration/],
    [{ program, keys: 'apples' }, /"keys" in the configuration must be an array/],
    [{ program, before: 'SET a 1' }, /"before" in the configuration must be an array of commands/],
    [{ program, before: ['SET a "--data'] }, /^"before" expects a Redis command .*: SET a "--data$/],
    [{ program, compat: 'redis-1' }, /"compat" in the configuration must be one of redis-7/],
    [{ program, stopOnEntry: 'yes' }, /"stopOnEntry" in the configuration must be true or false/],
  ] as const;
  for (const [configuration, reason] of reasons)
    expect(await sendRequest('launch', configuration)).toMatch(reason);
});

it('rejects unsupported requests, and requests that come before launch', async () => {
  expect(await sendRequest('stackTrace')).toBe('no script has been launched');
  expect(await sendRequest('attach')).toBe('unsupported request: attach');
});
