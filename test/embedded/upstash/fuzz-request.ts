/**
 * Fuzzes the REST request parser with valid and damaged requests. Parsing in sections must agree with JSON.parse, a
 * request must be parsed or rejected with a RestError, and a pipeline must get valid JSON with one reply per command.
 *
 *   npm run fuzz -- rest --runs 100000 [--seed 1]
 */
import { deepStrictEqual, ok, strictEqual } from 'node:assert';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import * as fc from 'fast-check';
import { JsonArray } from '../../../src/embedded/upstash/json-array.ts';
import { RestError } from '../../../src/embedded/upstash/limit.ts';
import { parseRequest } from '../../../src/embedded/upstash/request.ts';
import { RestSession } from '../../../src/embedded/upstash/rest-session.ts';
import { Engine } from '../../../src/index.ts';
import { SEED } from '../../support/seed.ts';

const SYNTAX = [
  '[',
  ']',
  '{',
  '}',
  ',',
  '"',
  '\\',
  ':',
  ' ',
  '\xef\xbb\xbf',
  '\xc3',
  '\0',
  '[]',
  ',,',
  '],[',
];
const text = fc.array(fc.constantFrom(...SYNTAX, 'é', '😀', 'a')).map((parts) => parts.join(''));
const arg = fc.oneof(
  { weight: 6, arbitrary: text },
  { weight: 2, arbitrary: fc.integer() },
  { weight: 1, arbitrary: fc.constantFrom<unknown>(null, true, 1.5, [], ['a', ['b']], { a: [1], b: 2 }) },
);
const command = fc
  .tuple(
    fc.constantFrom('ECHO', 'SET', 'GET', 'RPUSH', 'SCAN', 'BLPOP', 'nothing'),
    fc.array(arg, { maxLength: 3 }),
  )
  .map(([name, args]) => [name, ...args]);
const edit = fc.record({ at: fc.nat(), removes: fc.nat(2), inserts: fc.constantFrom('', ...SYNTAX) });
const body = fc
  .tuple(fc.oneof(fc.array(command, { maxLength: 6 }), command), fc.array(edit, { maxLength: 2 }))
  .map(([value, edits]) => {
    let latin1 = Buffer.from(JSON.stringify(value)).latin1Slice();
    for (const { at, removes, inserts } of edits) {
      const place = at % (latin1.length + 1);
      latin1 = latin1.slice(0, place) + inserts + latin1.slice(place + removes);
    }
    return Buffer.from(latin1, 'latin1');
  });
const target = fc.oneof(
  { weight: 4, arbitrary: fc.constantFrom('/', '/pipeline', '/multi-exec') },
  {
    weight: 1,
    arbitrary: fc
      .array(fc.constantFrom('/', 'echo', '%', '%ff', '?', '&', '=', 'é'))
      .map((parts) => `/${parts.join('')}`),
  },
);

/** Returns undefined if `parse` throws an error of this class. */
function undefinedIfThrows<Result>(
  expected: new (...args: never[]) => Error,
  parse: () => Result,
): Result | undefined {
  try {
    return parse();
  } catch (error) {
    ok(error instanceof expected, error as Error);
    return undefined;
  }
}

export async function fuzzRequests({
  seed,
  runs,
}: {
  readonly seed: number;
  readonly runs: number;
}): Promise<void> {
  await using engine = new Engine();
  const session = new RestSession(engine.core);
  const property = fc.property(body, target, fc.nat(40), async (body, target, sectionBytes) => {
    const value: unknown = undefinedIfThrows(SyntaxError, () =>
      JSON.parse(body.toString().replace(/^\uFEFF/, '')),
    );
    const elements = undefinedIfThrows(RestError, () =>
      [...new JsonArray(body, sectionBytes).sections()].flat(),
    );
    // Numbers that a double would round are kept as strings, and an edit can join two numbers into one that large.
    if (!/\d{16}/.test(body.toString())) deepStrictEqual(elements, Array.isArray(value) ? value : undefined);
    const call = undefinedIfThrows(RestError, () => parseRequest({ target, headers: {}, body }));
    if (call === undefined || call.kind === 'stream') return;
    const response = await session.run(call);
    const answer: unknown = JSON.parse(response.body.join(''));
    if (call.kind === 'pipeline') strictEqual((answer as unknown[]).length, elements?.length);
    engine.call('FLUSHALL');
  });
  await fc.assert(property, { seed, numRuns: runs });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { values } = parseArgs({
    options: { seed: { type: 'string', default: SEED }, runs: { type: 'string', default: '100000' } },
  });
  console.log(`REST request fuzzer, seed ${values.seed}`);
  await fuzzRequests({ seed: Number(values.seed), runs: Number(values.runs) });
  console.log(`${values.runs} requests, no difference`);
}
