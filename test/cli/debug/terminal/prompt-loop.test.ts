/** The commands of `tidelock debug`, typed into a pipe. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { COMMANDS } from '../../../../src/cli/debug/terminal/commands.ts';
import { LineReader } from '../../../../src/cli/debug/terminal/line-reader.ts';
import { PromptSession } from '../../../../src/cli/debug/terminal/prompt-loop.ts';
import { View } from '../../../../src/cli/debug/terminal/view.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { readExpanded } from '../../../../src/embedded/scripting/include/expand.ts';
import { openDebugger } from '../../../../src/script-tools/debugger/open-debugger.ts';
import { readNamedScript } from '../../../../src/script-tools/project/named-script.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const SCRIPT = `local stock = tonumber(redis.call('GET', KEYS[1]))
if stock < tonumber(ARGV[1]) then
  return redis.error_reply('OUT of stock')
end
return redis.call('DECRBY', KEYS[1], ARGV[1])
`;

/** Types the commands, and returns the output after each one. */
async function type(commands: readonly string[], stock = 5): Promise<string[]> {
  const engine = new Engine({ clock: 'manual' });
  engine.call('SET', 'stock', stock);
  let shown = '';
  const output = { write: (text: Buffer) => (shown += text.toString()) };
  const view = new View(await readExpanded('buy.lua', async () => bytes(SCRIPT)), output);
  const script = { source: bytes(SCRIPT), keys: [bytes('stock')], args: [bytes('2')] };
  const input = new PassThrough();
  const debugged = openDebugger(engine, script, (text) => view.printScriptOutput(text));
  debugged.move('into', 'forward');
  const session = new PromptSession(debugged, view);
  const ended = session.run(
    new LineReader(input as unknown as NodeJS.ReadStream, output as unknown as NodeJS.WriteStream),
  );
  input.end(commands.flatMap((command) => [command, 'print "--"']).join('\n'));
  await ended;
  await engine.close();
  return shown.split('"--"\n');
}

it('prints the current line, the Redis commands that ran, and the variables', async () => {
  expect(await type(['s', 'back', 'c'])).toEqual(
    [
      `GET stock => "5"
buy.lua:2, step 2
   1   local stock = tonumber(redis.call('GET', KEYS[1]))
-> 2   if stock < tonumber(ARGV[1]) then
   3     return redis.error_reply('OUT of stock')
   4   end
stock = 5
`,
      `buy.lua:1, step 1
-> 1   local stock = tonumber(redis.call('GET', KEYS[1]))
   2   if stock < tonumber(ARGV[1]) then
   3     return redis.error_reply('OUT of stock')
`,
      `GET stock => "5"
DECRBY stock 2 => 3
The script returned: (integer) 3
`,
      '',
    ].map((text, i) => (i === 0 ? FIRST + text : text)),
  );
});

const FIRST = `buy.lua:1, step 1
-> 1   local stock = tonumber(redis.call('GET', KEYS[1]))
   2   if stock < tonumber(ARGV[1]) then
   3     return redis.error_reply('OUT of stock')
`;

it.each([
  ['print stock + 1', '6\n'],
  ['p', 'stock = 5\n'],
  ['eval stock = 1', 'nil\n'],
  ['redis GET stock', '"5"\n'],
  ['redis SET "a b" 1', 'OK\n'],
  ['redis', 'usage: redis <command>, as in "redis GET key"\n'],
  ['break 4 if stock > 9', "  #5   if stock > 9: return redis.call('DECRBY', KEYS[1], ARGV[1])\n"],
  [
    'break 4 if stock = 9',
    "invalid condition: stock = 9 is not a valid expression (end of input expected near '='; use == to compare)\n",
  ],
  ['break 4 if stokc > 9', 'invalid condition: no variable named stokc is in scope\n'],
  ['break 1 if stock > 9', 'invalid condition: no variable named stock is in scope\n'],
  ['break 2 if stock.a.b', '  #2   if stock.a.b: if stock < tonumber(ARGV[1]) then\n'],
  ['b 9', 'buy.lua has no code at or after line 9\n'],
  ['b sell.lua:1', 'buy.lua does not include sell.lua\n'],
  ['b -5', 'there is no breakpoint at line 5 of buy.lua\n'],
  ['watch stokc', 'cannot watch this expression: no variable named stokc is in scope\n'],
  [
    'watch stock = 1',
    "cannot watch this expression: stock = 1 is not a valid expression (end of input expected near '='; use == to compare)\n",
  ],
  [
    'print stock = 1',
    "stock = 1 is not a valid expression (end of input expected near '='; use == to compare)\n",
  ],
  ['b x', 'usage: "break 12", "break 12 if n > 3", or "break -12" to remove it\n'],
  ['watch stock', 'watching stock\n'],
  ['watch key stock', 'watching key stock\n'],
  ['trace', '(script), line 2\n'],
  ['calls', 'step 1, line 1: GET stock => "5"\n'],
  ['wrote stock', 'the script has not written that key yet\n'],
  ['wrote', 'usage: wrote <key>\n'],
  ['goto', 'usage: goto <step>, as in "goto 12"\n'],
  ['list 5 0', "   5   return redis.call('DECRBY', KEYS[1], ARGV[1])\n"],
  ['nonsense', 'unknown command nonsense: type "help" for a list\n'],
  ['re', 'unknown command re: type "help" for a list\n'],
  ['', 'buy.lua:5, step 3\n'],
])("typing %j at the debugger's prompt prints the expected output", async (command, shown) => {
  const texts = await type(['s', command]);
  expect(texts[1]?.startsWith(shown), texts[1]).toBe(true);
});

it('goto jumps to a step number, forward or back, ignoring breakpoints', async () => {
  const texts = await type(['break 2', 'goto 3', 'goto 1', 'goto 9']);
  expect(texts.map((text) => text.split('\n')[0])).toEqual([
    'buy.lua:1, step 1',
    'buy.lua:5, step 3',
    'buy.lua:1, step 1',
    'The script returned: (integer) 3',
    '',
  ]);
});

it('stops at a breakpoint whose condition throws, and prints the error', async () => {
  const texts = await type(['break 2 if stock.a.b', 'c']);
  expect(texts[1]).toContain(
    "Stopped: breakpoint, because its condition stock.a.b failed: attempt to index upvalue 'stock' (a number value)\n",
  );
});

it('removes a breakpoint by the line that was requested, or by the line that it moved to', async () => {
  const texts = await type(['break 4', 'break -4', 'break 4', 'break -5', 'break 1', 'break 0']);
  expect(texts.map((text) => text.includes('#'))).toEqual([true, false, true, false, true, false, false]);
});

it('lists every command in its help', async () => {
  const [, help = ''] = await type(['s', 'help']);
  for (const { names } of COMMANDS) expect(help).toContain(names.join(', '));
});

it('exits on quit, and ignores later commands', async () => {
  const texts = await type(['c', 'quit', 's'], 1);
  expect(texts[0]).toContain('The script returned: (error) OUT of stock');
  expect(texts.length).toBe(2);
});

it('interrupts a running script on Ctrl-C, and exits on the next Ctrl-C', async () => {
  const engine = new Engine({ clock: 'manual' });
  const source = bytes('local n = 0\nwhile true do n = n + 1 end');
  const debugged = openDebugger(engine, { source, keys: [], args: [] }, () => undefined);
  debugged.move('into', 'forward');
  const input = Object.assign(new PassThrough(), { isTTY: true, setRawMode: () => undefined });
  const output = Object.assign(new PassThrough(), { isTTY: true, columns: 80 });
  const view = new View(await readExpanded('loop.lua', async () => source), output);
  const lines = new LineReader(
    input as unknown as NodeJS.ReadStream,
    output as unknown as NodeJS.WriteStream,
  );
  const ended = new PromptSession(debugged, view).run(lines);
  let shown = '';
  output.on('data', (chunk: Buffer) => {
    shown += chunk.toString();
    if (/Stopped:.*debug> /s.test(shown)) input.write('\x03');
  });
  input.write('continue\r');
  setImmediate(() => input.write('\x03'));
  await ended;
  expect(shown).toMatch(/Stopped: interrupted.*\n.*loop\.lua:2, step \d{4}/);
  await engine.close();
});

it('lists a line that only interpolates a script fragment', async () => {
  const directory = createTemporaryDirectory();
  const file = join(directory, 'a.ts');
  writeFileSync(file, `const A = \`local a\n\${B}\nreturn redis.call(b)\`;\n\n\nconst B = 'local b';`);
  const whole = await readNamedScript(file);
  const engine = new Engine({ clock: 'manual' });
  let shown = '';
  const view = new View(whole, { write: (text: Buffer) => (shown += text.toString()) });
  view.printSource(
    openDebugger(engine, { source: whole.text, keys: [], args: [] }, () => {}),
    { file, line: 2 },
    1,
  );
  await engine.close();
  expect(shown).toBe(`   1   local a\n   2   \${B}\n   3   return redis.call(b)\n`);
});

it('lists a source line once, even if a blank line maps to the same line number', async () => {
  const read = await readExpanded('a.lua', async () => bytes('\nreturn 1'));
  const place = { file: 'a.lua', line: 1 };
  const engine = new Engine({ clock: 'manual' });
  let shown = '';
  const view = new View(
    { ...read, origins: [place, place] },
    { write: (text: Buffer) => (shown += text.toString()) },
  );
  view.printSource(
    openDebugger(engine, { source: read.text, keys: [], args: [] }, () => {}),
    place,
    1,
  );
  await engine.close();
  expect(shown).toMatch(/^.{3}1 +return 1\n$/);
});

it('prints a JSON null as cjson.null', async () => {
  expect((await type([`print cjson.decode('{"name":null}')`])).join()).toContain('{["name"]=cjson.null}');
});
