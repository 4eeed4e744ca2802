/** Replay tokens round-trip every plan, and anything else is rejected with a clear error. */

import { createHash } from 'node:crypto';
import { deflateRawSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { TOPOLOGIES } from '../../../../src/test-tools/lab/instance/deployment.ts';
import { type Fault, planOf } from '../../../../src/test-tools/lab/run/plan.ts';
import { planArbitrary } from '../../../../src/test-tools/lab/search/plan-arbitrary.ts';
import { diffFromDefaultPlan, readPlan } from '../../../../src/test-tools/lab/search/plan-schema.ts';
import {
  MAX_TOKEN_LENGTH,
  readToken,
  TokenError,
  writeToken,
} from '../../../../src/test-tools/lab/search/replay-token.ts';

const everything = {
  beyond: ['clockRateBound', 'clockStepUs', 'amnesia', 'evictions', 'pauseUs', 'delayUs'] as const,
};
const plans = fc.oneof(planArbitrary(fc), planArbitrary(fc, { ...everything, topologies: TOPOLOGIES }));

/** Builds a token with a valid checksum around arbitrary content. */
function forged(content: unknown): string {
  const packed = deflateRawSync(Buffer.from(JSON.stringify(content)));
  const check = createHash('sha256').update(packed).digest().subarray(0, 4);
  return `tl1-${Buffer.concat([check, packed]).toString('base64url')}`;
}

describe('a replay token', () => {
  it('that tidelock 0.1 printed still describes its run', () => {
    const token =
      'tl1-XCNuYU1Pu27DMAz8l5uJwnZqI9XUH-jYKcjAWAoiWJEMiUIQGPr3gHWGcrojeA-ekJ0NaV6-RxDWlAV0oA1z8C5KgRkI0ckj5QVmQ3Bc5LfA9Mcj4Z52cug_h0a4cg0qOW1YfLQwWDmLF58i6O0Ig3kAwcciHGcHA9-DwPKjYeNEuKaseJwmwoOfMLgkuaGdCVojJLZaJacarYbrlf-T90P3RZCbj4vSbhe8YS1OwcfYCFxKva9arKjVyrU4fWTq9iFYF_j5f9Xa-QU';
    expect(readToken(token)).toMatchObject({
      library: 'redlock@5',
      seed: 3,
      plan: {
        instances: 3,
        clients: 2,
        faults: [{ kind: 'partition', client: 'c2', instance: 'i1', atMs: 256, forMs: 566 }],
        workload: { rounds: 3, ttlMs: 1000, waitMs: 1209 },
        assumptions: { amnesia: 0 },
        promises: { orphanUs: 2_000_000 },
      },
    });
  });

  it('decodes to the same library, simulation level, seed and fault plan that were encoded', async () => {
    await fc.assert(
      fc.property(plans, fc.maxSafeInteger(), fc.constantFrom('port', 'socket'), (plan, seed, level) => {
        const replay = { library: 'redlock@5', level, seed, plan } as const;
        expect(readToken(writeToken(replay))).toEqual(replay);
      }),
    );
  });

  it('is short for a simple plan', () => {
    const fault: Fault = { kind: 'pause', node: 'c1', atMs: 10, forMs: 1_000 };
    const token = writeToken({ library: 'x', level: 'port', seed: 7, plan: planOf({ faults: [fault] }) });
    expect(token.length).toBeLessThan(130);
  });

  it('may have surrounding whitespace', () => {
    const token = writeToken({ library: 'x', level: 'port', seed: 1, plan: planOf() });
    expect(readToken(` ${token}\n`).seed).toBe(1);
  });

  const rows: readonly (readonly [string, string, string])[] = [
    ['of an unsupported version', 'tl2-abc', 'must start with tl1-'],
    ['too long', `tl1-${'a'.repeat(MAX_TOKEN_LENGTH)}`, 'longer than 65536 characters'],
    ['with invalid characters', 'tl1-ab c', 'contains only letters, digits, - and _'],
    ['empty', 'tl1-', 'contains only letters, digits, - and _'],
    [
      'with a wrong checksum',
      `${writeToken({ library: 'x', level: 'port', seed: 1, plan: planOf() })}A`,
      'wrong checksum',
    ],
    ['with too few parts', forged(['x', 'port', 1]), 'must contain a library, level, seed and plan'],
    ['without a library', forged([1, 'port', 1, {}]), 'has no valid library'],
    ['without a level', forged(['x', 'tcp', 1, {}]), 'has no valid level'],
    ['without a seed', forged(['x', 'port', 1.5, {}]), 'has no valid seed'],
    ['without a plan', forged(['x', 'port', 1, []]), 'has no valid plan'],
    [
      'with an out-of-range value in its plan',
      forged(['x', 'port', 1, { clients: 65 }]),
      'clients must be a whole number from 1 to 64',
    ],
    [
      'that decompresses to an excessive size',
      forged(['x', 'port', 1, { a: ' '.repeat(2 ** 21) }]),
      "can't be decompressed",
    ],
    [
      'with an unknown topology',
      forged(['x', 'port', 1, { topology: 'ring' }]),
      'topology must be one of single',
    ],
    ['with an unknown field', forged(['x', 'port', 1, { nothing: {} }]), 'unknown field "nothing"'],
    [
      'with a `__proto__` key',
      forged(['x', 'port', 1, JSON.parse('{"__proto__":{}}')]),
      'unknown field "__proto__"',
    ],
  ];
  for (const [what, token, message] of rows)
    it(`${what} is rejected with a clear TokenError`, () => {
      expect(() => readToken(token)).toThrow(TokenError);
      expect(() => readToken(token)).toThrow(message);
    });

  it('with arbitrary content is either parsed or rejected with a TokenError', async () => {
    const contents = fc.tuple(
      fc.string(),
      fc.constantFrom('port', 'socket', 'x'),
      fc.integer(),
      fc.jsonValue(),
    );
    await fc.assert(
      fc.property(fc.oneof(fc.string(), contents.map(forged)), (token) => {
        try {
          readToken(token);
        } catch (error) {
          expect(error).toBeInstanceOf(TokenError);
        }
      }),
    );
  });
});

describe('an untrusted plan', () => {
  const fault = { kind: 'pause', node: 'c1', atMs: 1, forMs: 1 };
  const rows: readonly (readonly [string, unknown, string])[] = [
    ['an unknown kind of fault', { faults: [{ ...fault, kind: 'rain' }] }, 'unknown fault kind "rain"'],
    ['a fault without a time', { faults: [{ kind: 'pause', node: 'c1', forMs: 1 }] }, 'pause: atMs must be'],
    [
      'a fault on an unknown node',
      { faults: [{ ...fault, node: 'c9' }] },
      'pause fault targets c9, which does not exist',
    ],
    ['a fault that has an unknown field', { faults: [{ ...fault, also: 1 }] }, 'unknown field "also"'],
    ['a `faults` value that is not an array', { faults: {} }, 'faults must be an array'],
    [
      'a delayed message whose index is 0',
      { late: [{ nth: 0, byMs: 1 }] },
      'nth of late must be a whole number from 1',
    ],
    [
      'a delayed message that has no index',
      { late: [{ byMs: 1 }] },
      'late: nth must be a non-negative integer',
    ],
    ['a `late` value that is not an array', { late: 7 }, 'late must be an array of at most 1000'],
    ['a probability above 1', { workload: { aborts: 1.5 } }, 'workload: aborts must be a number from 0 to 1'],
    [
      'a fault duration above the limit',
      { faults: [{ ...fault, forMs: 1e9 }] },
      'forMs of pause must be a whole number from 0',
    ],
    [
      'a clock drift of 100%',
      { clocks: { driftPpm: 1e6 } },
      'driftPpm must be a whole number from 0 to 500000',
    ],
    [
      'a minimum latency above the maximum',
      { network: { leastUs: 9, mostUs: 2 } },
      'leastUs must be a whole number from 1 to 2',
    ],
  ];
  for (const [what, changes, message] of rows)
    it(`with ${what} is rejected`, () => expect(() => readPlan(changes)).toThrow(message));

  it('is rebuilt exactly from its differences from the default plan', async () => {
    await fc.assert(
      fc.property(plans, (plan) => {
        expect(readPlan(diffFromDefaultPlan(plan))).toEqual(plan);
      }),
    );
    expect(diffFromDefaultPlan(planOf())).toEqual({});
  });
});
