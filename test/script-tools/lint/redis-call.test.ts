/** Compares the linter's check of Redis calls against the command table with the engine's replies to the same calls. */
import { expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { checkRequest } from '../../../src/script-tools/lint/analysis/redis-call.ts';
import { toCallArgument } from '../../../src/script-tools/lint/value/call-argument.ts';
import { constantValue, TYPE, type Value } from '../../../src/script-tools/lint/value/value.ts';
import { fuzzRequest } from '../../embedded/fuzz/grammar.ts';
import { EngineConnection } from '../../support/commands/differential.ts';
import { sampleOf } from '../../support/property.ts';
import { SEED } from '../../support/seed.ts';

/** Rules that don't predict an error from the server. */
const UNRELATED_RULES = new Set(['undeclared-key', 'not-in-script', 'whole-collection']);

/** Returns the diagnostics for a call with constant arguments, and the inferred type of its reply. */
function check(argv: readonly string[]): { readonly findings: readonly string[]; readonly reply: Value } {
  const findings: string[] = [];
  const reply = checkRequest(
    { args: argv.map((arg) => toCallArgument(constantValue(arg), 0)), mayHaveMore: false },
    0,
    {
      report: (rule, _at, message) => {
        if (!UNRELATED_RULES.has(rule)) findings.push(message);
      },
      target: undefined,
      isReadonly: false,
      onWrite: () => {},
    },
  );
  return { findings, reply };
}

/** These commands look up the key first. If it is missing, they accept arguments that they would otherwise reject. */
const KEY_LOOKUP_FIRST = new Set(['BITCOUNT', 'BITPOS', 'GETEX', 'LINDEX']);

/** Returns the Lua type that a script receives for a RESP2 reply. */
function typeOf(raw: string): number {
  if (raw.startsWith('$-1') || raw.startsWith('*-1')) return TYPE.false;
  return { ':': TYPE.number, $: TYPE.string, '+': TYPE.table, '*': TYPE.table }[raw.charAt(0)] ?? 0;
}

it(`accepts every call that the engine accepts, and infers its reply type (seed ${SEED})`, () => {
  const connection = new EngineConnection(new Engine());
  const wrong = new Map<string, string>();
  for (const { argv } of sampleOf(fuzzRequest, { numRuns: 10_000, seed: Number(SEED) })) {
    const [name = ''] = argv;
    const raw = connection.call(argv);
    if (raw.startsWith('-') || raw === '' || KEY_LOOKUP_FIRST.has(name)) continue;
    const { findings, reply } = check(argv);
    const type = typeOf(raw);
    if (findings.length > 0) wrong.set(name, `${argv.join(' ')}: ${findings}`);
    else if ((reply.types & type) === 0)
      wrong.set(name, `${argv.join(' ')}: ${raw} is not of type ${reply.types}`);
    else if (
      reply.table !== undefined &&
      type === TYPE.table &&
      (reply.table.kind === 'status') !== raw.startsWith('+')
    )
      wrong.set(name, `${argv.join(' ')}: ${raw} is not ${reply.table.kind}`);
  }
  expect([...wrong.values()]).toEqual([]);
});

it.each([
  ['VADD v VALUES 2 1 2 a M 8', 0],
  ['VADD v REDUCE 2 VALUES 3 1 2 3 a SETATTR {} BIN', 0],
  ['VADD v VALUES 3 1 2 a', 1],
  ['VADD v VALUES 2 1 2 a 8', 1],
  ['VSIM v VALUES 2 1 2 WITHSCORES COUNT 5', 0],
  ['VSIM v ELE a COUNT x', 1],
])(
  'reports a diagnostic for the vector set command %s only if its arguments are invalid',
  (request, count) => {
    expect(check(request.split(' ')).findings).toHaveLength(count);
  },
);
