/**
 * Fuzzes the JSON parser and the path parser with valid input that has a few random edits. The JSON parser must agree
 * with `JSON.parse`. A path must give a reply or an error reply, and must leave a document that is valid and whose size
 * is accounted for.
 * Run: npm run fuzz -- json [--seconds 60] [--seed 1]
 */
import { deepStrictEqual, match, ok, strictEqual } from 'node:assert';
import { argv } from 'node:process';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import * as fc from 'fast-check';
import { bytes } from '../../../src/base/bytes.ts';
import { ErrorReply } from '../../../src/base/reply.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { formatJson } from '../../../src/embedded/json/value/format.ts';
import { deepHeapBytes } from '../../../src/embedded/json/value/json.ts';
import { parseJson } from '../../../src/embedded/json/value/parse.ts';
import { EngineConnection } from '../../support/commands/differential.ts';
import { SEED } from '../../support/seed.ts';

const FRAGMENTS = [
  ...'{}[]()",:.*$@?-+\'\\/ \n0179eEaué!<>=~&|',
  ...String.raw`.. \u00e9 \ud83d \ude00 null true 1e999 18446744073709551616 && || == =~ [?(@ (a*)*`.split(
    ' ',
  ),
];
const PATHS =
  `$ . a.b $.a.b[0] $..b $..* $.*[*] $.a.b[-1] $.a.b[0:9:2] $.a.b[0,1,0] $["a",'c'] .c[1].n $..[?(@.n>1)]
  $.c[?(@.s=~"^(x|y)+$"&&@.n!=$.n||(@.t))].n $..[?(@==null)] $..[0] $..n $..s`.split(/\s+/);
const DOCUMENT = '{"a":{"b":[1,2.5,{"b":[[],null]}]},"c":[{"n":1,"s":"xy"},{"n":2,"t":true}],"n":2}';
const COMMANDS =
  `GET|DEL|CLEAR|TYPE|TOGGLE|OBJKEYS|ARRPOP|RESP|SET {"b":[1]}|MERGE {"b":null,"z":1}|NUMINCRBY 0.5|STRAPPEND "s"
|ARRAPPEND [1]|ARRINSERT 0 {}|ARRTRIM 1 1|ARRINDEX 1`.split(/\s*\|/);

/** Applies up to three edits, each of which inserts a fragment and may delete characters. */
function edited(valid: fc.Arbitrary<string>): fc.Arbitrary<string> {
  const edit = fc.tuple(fc.nat(), fc.nat(2), fc.constantFrom('', ...FRAGMENTS));
  return fc.tuple(valid, fc.array(edit, { maxLength: 3 })).map(([text, edits]) => {
    const characters = [...text];
    for (const [at, count, fragment] of edits)
      characters.splice(at % (characters.length + 1), count, fragment);
    return characters.join('');
  });
}

/** Parses with `JSON.parse`. Returns undefined for invalid JSON. */
function reference(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

const documents = fc.property(edited(fc.json({ stringUnit: 'grapheme' })), (text) => {
  const expected = reference(text);
  try {
    const { value, bytes: size } = parseJson(bytes(Buffer.from(text).toString('latin1')));
    deepStrictEqual(JSON.parse(Buffer.from(formatJson(value), 'latin1').toString()), expected);
    strictEqual(size, deepHeapBytes(value));
  } catch (error) {
    if (!(error instanceof ErrorReply)) throw error;
    // Unlike JavaScript, Redis rejects infinite numbers and lone surrogates.
    if (expected !== undefined) match(error.text, /out of range|surrogate|hex escape/);
  }
});

const ours = new EngineConnection(new Engine());
const paths = fc.property(
  edited(fc.constantFrom(...PATHS)),
  fc.constantFrom(...COMMANDS),
  (path, command) => {
    const [name, ...args] = command.split(' ');
    ours.call(['JSON.SET', 'k', '$', DOCUMENT]);
    const reply = ours.call([`JSON.${name}`, 'k', Buffer.from(path).toString('latin1'), ...args]);
    ok(!/internal|TypeError|RangeError/i.test(reply), reply);
    const text = ours.call(['JSON.GET', 'k']).split('\r\n')[1];
    if (!text) return;
    strictEqual(ours.call(['JSON.DEBUG', 'MEMORY', 'k']), `:${parseJson(bytes(text)).bytes}\r\n`);
  },
);

/** @throws with the smallest input found that breaks a property */
export async function fuzzJson(seed: number, numRuns: number): Promise<void> {
  await fc.assert(documents, { seed, numRuns });
  await fc.assert(paths, { seed, numRuns });
}

if (import.meta.url === pathToFileURL(argv[1] ?? '').href) {
  const { values } = parseArgs({ options: { seconds: { type: 'string' }, seed: { type: 'string' } } });
  const first = Number(values.seed ?? SEED);
  const end = Date.now() + Number(values.seconds ?? 60) * 1000;
  let rounds = 0;
  while (Date.now() < end) await fuzzJson(first + rounds++, 1000);
  console.log(`seed ${first}: ${rounds * 1000} documents and as many paths, no failure`);
  process.exit(0);
}
