import { describe, expect, it } from 'vitest';
import type { Input, KeyList } from '../../../src/script-tools/playground/protocol.ts';
import { ConsoleClients } from '../../../src/script-tools/playground/worker/client.ts';
import { EditorAssistant } from '../../../src/script-tools/playground/worker/editor-assistant.ts';
import { ScriptWorkbench } from '../../../src/script-tools/playground/worker/workbench.ts';

const INPUT: Input = { script: '', functionName: '', keys: '', args: '', data: '', server: '', nowMs: 1e12 };
const always = async (): Promise<boolean> => true;

/** Returns the keys and their changes, in the order in which the page lists them. */
function keysOf({ keys }: KeyList): unknown {
  return keys.map(({ name, change, rows }) => [name, change, rows.map(({ text, change }) => [text, change])]);
}

describe('running a script in the playground', () => {
  it("returns the reply in redis-cli's format, and each command with its line number", async () => {
    const script =
      "local old = redis.call('GET', KEYS[1])\nredis.call('SET', KEYS[1], ARGV[1])\nreturn {old, false, 1}";
    const run = await new ScriptWorkbench().run(
      { ...INPUT, script, keys: 'a', args: '"two words"', data: 'SET a 1' },
      always,
    );
    expect(run).toMatchObject({
      reply: '1) "1"\n2) (nil)\n3) (integer) 1',
      stepCount: 4,
      commands: [
        { line: 1, commandText: 'GET a', reply: '"1"', isWrite: false },
        { line: 2, commandText: 'SET a "two words"', reply: 'OK', isWrite: true },
      ],
    });
  });

  it('escapes a binary key name, and hides only those variables that are functions', async () => {
    const script = "local text, f = 'function@1', function() end\nreturn 1";
    const workbench = new ScriptWorkbench();
    const { stepCount } = await workbench.run({ ...INPUT, script, data: 'MSET "\\xff\\x00" 1 é 2' }, always);
    const { keys, variables } = workbench.goTo(stepCount - 1);
    expect(keys.map(({ name }) => name)).toEqual(['é', '"\\xff\\x00"']);
    expect(variables.map(({ name }) => name)).toEqual(['text']);
  });

  it('explains a reply that contains itself', async () => {
    const run = await new ScriptWorkbench().run(
      { ...INPUT, script: 'local t = {} t[1] = t return t' },
      always,
    );
    expect(run.reply).toContain('nested more than 1024 levels');
  });

  it('shows the members of a JSON document, and which of them changed', async () => {
    const script = "redis.call('JSON.NUMINCRBY', 'doc', '$.n', 1)";
    const data = String.raw`JSON.SET doc $ '{"n":1,"a\"b":["é"]}'`;
    const workbench = new ScriptWorkbench();
    const { stepCount } = await workbench.run({ ...INPUT, script, data }, always);
    expect(keysOf(workbench.goTo(stepCount))).toEqual([
      [
        'doc',
        'changed',
        [
          ['2', 'changed'],
          ['["é"]', undefined],
        ],
      ],
    ]);
  });

  it('shows the effect of a non-deterministic write, such as SREM for SPOP', async () => {
    const script = "redis.call('SPOP', 's')\nredis.call('DEL', 'none')\nredis.call('SET', 'a', 1)";
    const run = await new ScriptWorkbench().run({ ...INPUT, script, data: 'SADD s b' }, always);
    expect(run.commands.map(({ isWrite, replicatedAs }) => [isWrite, replicatedAs])).toEqual([
      [true, 'SREM s b'],
      [false, undefined],
      [true, undefined],
    ]);
  });

  it('marks the changes that the script has made up to the selected step', async () => {
    const workbench = new ScriptWorkbench();
    const script = `redis.call('LPUSH', 'list', 'new')
      redis.call('HSET', 'hash', 'b', 3)
      redis.call('DEL', 'gone')
      redis.call('SADD', 'set', 'member')
      return 1`;
    const data = 'RPUSH list x y\nHSET hash a 1 b 2\nSET gone 1\nSET same 1';
    const { stepCount } = await workbench.run({ ...INPUT, script, data }, always);
    expect(keysOf(workbench.goTo(stepCount))).toEqual([
      ['gone', 'gone', [['"1"', 'gone']]],
      [
        'hash',
        'changed',
        [
          ['"1"', undefined],
          ['"3"', 'changed'],
        ],
      ],
      [
        'list',
        'changed',
        [
          ['"new"', 'new'],
          ['"x"', undefined],
          ['"y"', undefined],
        ],
      ],
      ['same', undefined, [['"1"', undefined]]],
      ['set', 'new', [['', 'new']]],
    ]);
    const early = workbench.goTo(2);
    expect(early).toMatchObject({ step: 2, line: 2, commandCount: 1 });
    expect(early.keys.map(({ change }) => change)).toEqual([undefined, undefined, 'changed', undefined]);
  });

  it.each([
    [
      'a script that does not compile',
      { script: 'return )' },
      { isError: true, reply: /Error compiling script/ },
    ],
    [
      'an unclosed quote in the keys',
      { script: 'return 1', keys: '"a' },
      { isError: true, reply: /quote in KEYS/ },
    ],
    [
      'a failing setup command',
      { script: 'return 1', data: '# a remark\nSET a\nSET b "' },
      { setupErrors: [/^line 2: ERR wrong number/, /^line 3: missing closing quote/] },
    ],
    [
      'a library without a function name',
      { script: "#!lua name=lib\nredis.register_function('f', function() return 1 end)" },
      { isLibrary: true, reply: /name the function to call; the library defines f/ },
    ],
    [
      'a MULTI without EXEC',
      { script: 'return 1', data: 'MULTI\nSET a 1' },
      { setupErrors: [/MULTI has no EXEC/] },
    ],
    [
      "a link's damaged data",
      { script: 'return 1', dataset: { keys: [{ name: 'a', payload: 'x', ttlMs: 0 }], functions: '' } },
      { setupErrors: [/initial data couldn't be loaded/] },
    ],
  ])('reports an error for %s', async (_title, given, expected) => {
    const run = await new ScriptWorkbench().run({ ...INPUT, ...given }, always);
    const wanted = Object.entries(expected).map(([name, value]) => [name, matching(value)]);
    expect(run).toMatchObject(Object.fromEntries(wanted));
  });

  it('seeking to a line stops at its start, and goes on to its next execution each time it is repeated', async () => {
    const workbench = new ScriptWorkbench();
    await workbench.run(
      { ...INPUT, script: 'local n = 0\nfor i = 1, 2 do\n\n  n = n + i\nend\nreturn n' },
      always,
    );
    const found = [1, 2, 3].map(() => workbench.seekLines([3]).variables.map(({ text }) => text));
    expect(found).toEqual([
      ['0', '1'],
      ['1', '2'],
      ['0', '1'],
    ]);
    expect(workbench.seekLines([1])).toMatchObject({ step: 1, line: 1 });
  });

  it('stays at its step if the wanted line never runs, and says so', async () => {
    const workbench = new ScriptWorkbench();
    await workbench.run({ ...INPUT, script: 'local n = 0\nif n > 0 then\n  n = 1\nend\nreturn n' }, always);
    workbench.goTo(2);
    expect(workbench.seekLines([3])).toMatchObject({ step: 2, missedLines: [3] });
  });

  it('continues from breakpoint to breakpoint in both directions, and then to either end', async () => {
    const workbench = new ScriptWorkbench();
    await workbench.run(
      { ...INPUT, script: 'local n = 0\nfor i = 1, 2 do\n  n = n + i\nend\nreturn n' },
      always,
    );
    const visit = (direction: 'back' | 'forward') =>
      [1, 2, 3, 4].map(() => workbench.continueTo([3, 5], direction).line);
    expect(visit('back')).toEqual([5, 3, 3, 1]);
    expect(visit('forward')).toEqual([3, 3, 5, undefined]);
  });

  it('never moves beyond the step at which an endless script was stopped', async () => {
    const workbench = new ScriptWorkbench();
    const script = 'local n = 0\nwhile n >= 0 do\n  n = n + 1\nend\nreturn n';
    const { stepCount } = await workbench.run({ ...INPUT, script }, async () => false);
    expect(workbench.seekLines([5])).toMatchObject({ step: stepCount, missedLines: [5] });
    expect(workbench.seekLines([3])).toMatchObject({ step: 3 });
    for (const _ of [1, 2]) expect(workbench.continueTo([], 'forward').step).toBe(stepCount);
  });

  it('shows numbers exactly', async () => {
    const workbench = new ScriptWorkbench();
    const script =
      'local a, b, c = 0, 1700000000123457, {2^63, 1e21, -1/0, 0.5}\nfor i = 1, 10 do a = a + 0.1 end\nreturn a';
    await workbench.run({ ...INPUT, script }, always);
    expect(workbench.seekLines([3]).variables.map(({ text }) => text)).toEqual([
      '0.9999999999999999',
      '1700000000123457',
      '{9223372036854775808; 1e+21; -inf; 0.5}',
    ]);
  });

  it.each([
    [2, '1) (integer) 1\n2) 1) "a"\n   2) 1) "0.5"\n      2) "c"\n3) 1) "b"'],
    [3, '1) (true)\n2) 1# "a" => \n      1) (double) 0.5\n      2) "c"\n3) 1~ "b"'],
  ] as const)('shows the reply as redis-cli does over RESP%i', async (resp, reply) => {
    const script = 'redis.setresp(3) return {true, {map = {a = {{double = 0.5}, "c"}}}, {set = {b = true}}}';
    expect(await new ScriptWorkbench().run({ ...INPUT, script, context: { resp } }, always)).toMatchObject({
      reply,
    });
  });

  it('names the database of each key and command', async () => {
    const workbench = new ScriptWorkbench();
    const script = "redis.call('SELECT', 1)\nredis.call('SET', 'a', 'new')";
    const run = await workbench.run({ ...INPUT, script, data: 'SET a 0\nSELECT 2\nSET a 2' }, always);
    expect(run.commands.map(({ commandText }) => commandText)).toEqual(['SELECT 1', '[db 1] SET a new']);
    expect(workbench.goTo(run.stepCount).keys.map(({ db, change }) => [db, change])).toEqual([
      [0, undefined],
      [1, 'new'],
      [2, undefined],
    ]);
  });

  it.each([
    [{ isReadonly: true }, /write flag using \*_ro/],
    [{ user: { name: 'ann', rules: ['+@all', '~other'] } }, /NOPERM/],
    [{ user: { name: 'ann', rules: ['+nonsense'] } }, /rejects the ACL rules of ann/],
  ])("refuses an edited call that the server wouldn't start for %j", async (context, reply) => {
    const run = await new ScriptWorkbench().run(
      { ...INPUT, script: '#!lua\nreturn 1', keys: 'a', context },
      always,
    );
    expect(run).toMatchObject({ stepCount: 0, reply: expect.stringMatching(reply) });
  });

  it('lets you inspect the last step after you stop the script', async () => {
    const workbench = new ScriptWorkbench();
    const run = await workbench.run(
      { ...INPUT, script: 'local n = 0\nwhile true do n = n + 1 end' },
      async () => false,
    );
    expect(run).toMatchObject({ stopMessage: /^You stopped/ });
    expect(workbench.goTo(run.stepCount)).toMatchObject({ line: 2, variables: [{ name: 'n' }] });
  });

  it('emulates the selected server version', async () => {
    const script = "return redis.call('HEXPIRE', 'a', 1, 'FIELDS', 1, 'b')";
    const run = await new ScriptWorkbench().run({ ...INPUT, script, server: 'redis-7.0' }, always);
    expect(run).toMatchObject({ isError: true, reply: expect.stringMatching(/Unknown Redis command/) });
  });
});

function matching(value: unknown): unknown {
  if (value instanceof RegExp) return expect.stringMatching(value);
  return Array.isArray(value) ? value.map(matching) : value;
}

describe('playground console clients', () => {
  it("start from the displayed data, can unblock each other's blocking commands, and receive Pub/Sub messages", async () => {
    const workbench = new ScriptWorkbench();
    const input = {
      ...INPUT,
      script: "redis.call('INCR', KEYS[1])\nreturn redis.call('INCR', KEYS[1])",
      keys: 'n',
    };
    await workbench.run(input, always);
    workbench.goTo(2);
    const heard: string[] = [];
    const room = new ConsoleClients(workbench.forkForConsole(), {
      onOutput: (client, text, isWaiting) => heard.push(`${client} ${isWaiting ? 'waits' : text}`),
      onDataChanged: () => {},
    });
    room.runLine(1, 'BLPOP jobs 0');
    room.runLine(2, 'GET n');
    room.runScript(2, input);
    room.runLine(2, 'RPUSH jobs "a b"');
    room.runLine(1, 'SUBSCRIBE news sport');
    room.runLine(2, 'PUBLISH news hi');
    room.runLine(2, 'SET "');
    room.close();
    expect(heard).toEqual([
      '1 waits',
      '2 "1"',
      '2 (integer) 3',
      '1 1) "jobs"\n2) "a b"',
      '2 (integer) 1',
      '1 1) "subscribe"\n2) "news"\n3) (integer) 1\n1) "subscribe"\n2) "sport"\n3) (integer) 2',
      '1 1) "message"\n2) "news"\n3) "hi"',
      '2 (integer) 1',
      '2 Invalid argument(s)',
    ]);
  });

  /** Types commands after a script that increments `n`, and returns the output and the last state of the Data panel. */
  async function type(...lines: readonly string[]): Promise<{ output: string[]; data: KeyList }> {
    const workbench = new ScriptWorkbench();
    await workbench.run({ ...INPUT, script: "redis.call('INCR', 'n')", data: 'MSET n 1 old 1' }, always);
    const seen = { output: [] as string[], data: { keys: [], hiddenKeyCount: 0 } as KeyList };
    const room = new ConsoleClients(workbench.forkForConsole(), {
      onOutput: (_client, text) => seen.output.push(text),
      onDataChanged: (data) => {
        seen.data = data;
      },
    });
    for (const line of lines) room.runLine(1, line);
    room.close();
    return seen;
  }

  it("show their changes in the Data panel, together with the script's", async () => {
    const { data } = await type('SET added x', 'DEL old', 'SET brief x', 'DEL brief');
    expect(keysOf(data)).toEqual([
      ['added', 'new', [['"x"', 'new']]],
      ['n', 'changed', [['"2"', 'changed']]],
      ['old', 'gone', [['"1"', 'gone']]],
    ]);
  });

  it('see a TTL count down without the key being marked as changed, until it expires', async () => {
    const workbench = new ScriptWorkbench();
    await workbench.run({ ...INPUT, script: 'return 1', data: 'SET a 1 EX 10' }, always);
    const { engine, listKeys } = workbench.forkForConsole();
    engine.clock.advance(2_050);
    expect(listKeys().keys.map(({ ttlMs, change }) => [ttlMs, change])).toEqual([[8_000, undefined]]);
    engine.clock.advance(8_000);
    expect(listKeys().keys).toMatchObject([{ name: 'a', change: 'gone' }]);
  });

  it('answer the HELP command', async () => {
    const { output } = await type('help', 'HELP get', 'help config get', 'help nonsense');
    expect(output).toEqual([
      expect.stringMatching(/^Type a Redis command/),
      expect.stringMatching(/^GET key\n\w/),
      expect.stringMatching(/^CONFIG GET parameter/),
      'There is no command called nonsense.',
    ]);
  });
});

describe("the playground's editor assistance", () => {
  const assistant = new EditorAssistant();
  const namesIn = (text: string): readonly string[] =>
    assistant.complete(text, text.length).names.map(({ name }) => name);

  it('completes commands, options, variables and library functions at the cursor', () => {
    expect(namesIn("redis.call('")).toEqual(expect.arrayContaining(['GETEX', 'SET']));
    expect(namesIn("redis.call('SET', KEYS[1], 1, 'N")).toEqual(expect.arrayContaining(['NX', 'EX']));
    expect(namesIn('local stock = 1\nreturn st')).toEqual(expect.arrayContaining(['stock', 'string']));
    expect(namesIn('cjson.')).toEqual(expect.arrayContaining(['decode']));
  });

  it('shows the syntax of the command being typed in the console', () => {
    const codeOf = (line: string): string | undefined => assistant.commandSyntaxFor(line).names[0]?.code;
    expect(['ge', 'GET', 'config get', 'SET a', 'nonsense', ''].map(codeOf)).toEqual([
      'GET key',
      'GET key',
      'CONFIG GET parameter [parameter ...]',
      expect.stringMatching(/^SET key value/),
      undefined,
      undefined,
    ]);
  });

  it('explains the command or variable under the cursor', () => {
    const text = "local n = redis.call('INCR', 'a')";
    expect(assistant.hoverInfoAt(text, 7)).toMatchObject({
      start: 6,
      end: 7,
      signature: 'n: number',
      text: 'The reply of INCR',
    });
    expect(assistant.hoverInfoAt(text, 22)).toMatchObject({
      signature: 'INCR key',
      text: expect.stringMatching(/\nReturn type in Lua: number/),
    });
  });

  it('offers a quick fix for a diagnostic', () => {
    const [diagnostic] = assistant.diagnosticsIn(
      "local a = 'ä'\nif redis.call('EXISTS', KEYS[1]) then return a end",
      '',
    );
    expect(diagnostic).toMatchObject({
      line: 2,
      fix: {
        title: 'Compare with 1',
        edits: expect.arrayContaining([{ start: 46, end: 46, text: ' == 1' }]),
      },
    });
  });
});
