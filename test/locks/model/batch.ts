/**
 * The model's clients make one call at a time, so its scripts only see single requests. This property extends its
 * results to batches: on different locks, a batch has the same answers and leaves the same keys as its requests do one
 * at a time. Only the values of fencing tokens may differ, and each must exceed the earlier ones of its lock.
 */
import assert from 'node:assert';
import fc from 'fast-check';
import { buildCallArguments, createCallPrefixes } from '../../../src/locks/redlock/core/call-prefix.ts';
import { keysOf } from '../../../src/locks/redlock/core/key.ts';
import { parseAnswers } from '../../../src/locks/redlock/core/reply.ts';
import * as requests from '../../../src/locks/redlock/core/request.ts';
import { restartPolicyOf } from '../../../src/locks/redlock/core/restart-check.ts';
import type { Scripts } from '../../../src/locks/redlock/core/script.ts';
import { RequestMerger } from '../../../src/locks/redlock/instance/request-merger.ts';
import { resolveSettings } from '../../../src/locks/redlock/quorum/option.ts';
import { EPOCH_MS } from './machine/process.ts';
import type { Dataset, Host, ScriptRunner } from './machine/server.ts';

type Request = requests.Request;

const TOKEN = 5_000_000;
const TTL_MS = 5_000;
const TOKENS = /\b5\d{6}\b/g;
const HOLDERS = ['a@x', 'b@x'] as const;
const SETTINGS = resolveSettings({});
const HEADS = createCallPrefixes(
  {
    ...SETTINGS,
    layout: { naming: 'prefixed' },
    diskTimeoutMs: undefined,
    restartPolicy: restartPolicyOf(SETTINGS, { protectedTtlMs: 10_000, overlapMs: 0, isAlone: true }),
  },
  'PUBLISH',
)('record');
const HOST: Host = {
  nowMs: EPOCH_MS,
  info: false,
  allowsObject: false,
  node: false,
  cluster: '',
  channels: [],
};

const REQUESTS: readonly ((claim: requests.Claim, other: string) => Request)[] = [
  (claim) => requests.acquireRequest(claim, TTL_MS, TOKEN),
  (claim) => requests.readLockRequest(claim, TTL_MS, TOKEN),
  (claim) => requests.extendRequest(claim, { ttlMs: 2 * TTL_MS, token: TOKEN, action: 'extend' }),
  (claim) => requests.releaseRequest(claim, 'waiters', TTL_MS),
  (claim) => requests.uncontendedReleaseRequest(claim, TTL_MS),
  (claim) => requests.copyLockRequest(claim, TTL_MS, TOKEN + 500),
  (claim) => requests.raiseTokenRequest(claim, TOKEN + 900),
  (claim, other) =>
    requests.adoptRequest(claim, { ttlMs: TTL_MS, tombstoneMs: 1_000 }, { value: other, token: TOKEN }),
  (claim, other) =>
    requests.acquireOrReserveRequest(claim, TTL_MS, TOKEN, { ticket: 1, reservation: `r${other}` }),
  (claim) =>
    requests.waitRequest(first(claim), TTL_MS, TOKEN, { ticket: 1, client: 'client', previousValue: '-' }),
  ({ resources }) => requests.writerWaitingRequest(resources, TTL_MS),
  ({ resources }) => requests.remainingTtlRequest(resources),
  ({ resources }) => requests.holderQueryRequest(resources[0] ?? keysOf('lock:', '')),
  ({ resources, value }) =>
    requests.queueRequest(
      resources.map(({ lock }) => ({ queueKey: `line:${lock}`, livenessKey: `alive:${lock}` })),
      value,
      0,
      TTL_MS,
    ),
];

/** Each lock has its own resources. */
const LOCKS = [['p'], ['q', 'r'], ['s'], ['t']].map((names) => names.map((name) => keysOf('lock:', name)));

const batches = fc.array(
  fc.record({
    build: fc.oneof(fc.constant(0), fc.nat(REQUESTS.length - 1), fc.nat(REQUESTS.length - 1)),
    locks: fc.shuffledSubarray([...LOCKS.keys()], { minLength: 2 }),
    holders: fc.array(fc.nat(1), { minLength: LOCKS.length, maxLength: LOCKS.length }),
  }),
  { minLength: 2, maxLength: 5 },
);

export function checkBatches(
  scripts: Scripts,
  { seed, runner }: { readonly seed: number; readonly runner: ScriptRunner },
) {
  const send = (data: Dataset, batch: readonly Request[]) => {
    const request = new RequestMerger().merge(batch.map((each) => ({ request: each })));
    const { keys, args } = buildCallArguments(request, HEADS[request.script], 'lock:record');
    const result = runner.run(
      scripts[request.script],
      data,
      { id: -1, keys, args },
      [...keys, ...args].join(),
      () => HOST,
    );
    return {
      data: result.data,
      answers: parseAnswers(
        result.reply,
        batch.map(({ expectedAnswer }) => expectedAnswer ?? 1),
      ),
    };
  };
  const record = {
    key: 'lock:record',
    type: 'hash',
    words: ['grace', '10102', 'high', String(TOKEN)],
    expiresAtMs: -1,
  } as const;
  const property = fc.property(batches, (steps) => {
    let data = runner.intern([record]);
    for (const { build, locks, holders } of steps) {
      const batch = locks.flatMap((lock) => {
        const holder = holders[lock] ?? 0;
        return (
          REQUESTS[build]?.(
            { resources: LOCKS[lock] ?? [], value: HOLDERS[holder] ?? '' },
            HOLDERS[1 - holder] ?? '',
          ) ?? []
        );
      });
      const together = send(data, batch);
      const before = data;
      const answers = batch.flatMap((request) => {
        const alone = send(data, [request]);
        data = alone.data;
        return alone.answers ?? ['malformed'];
      });
      assert.equal(shapeOf(together.answers, together.data), shapeOf(answers, data));
      assertCounters(before, together.data);
    }
  });
  return fc.check(property, { seed, numRuns: 300 });
}

/** Returns the answers and keys without the values of tokens. `unlock` has two spellings of success. */
function shapeOf(answers: unknown, { entries }: Dataset): string {
  return JSON.stringify([answers, entries]).replace(TOKENS, 'token').replaceAll('["released","1"]', '1');
}

/** Counters never decrease, and `high` is never below any of them. */
function assertCounters(before: Dataset, after: Dataset): void {
  const numberIn = ({ entries }: Dataset, key: string) =>
    Number(entries.find((entry) => entry.key === key)?.words.at(-1) ?? 0);
  for (const { tokenCounter } of LOCKS.flat()) {
    assert.ok(
      numberIn(after, tokenCounter) >= numberIn(before, tokenCounter),
      `${tokenCounter} has decreased`,
    );
    assert.ok(
      numberIn(after, tokenCounter) <= numberIn(after, 'lock:record'),
      `${tokenCounter} is above high`,
    );
  }
}

function first(claim: requests.Claim): requests.Claim {
  return { ...claim, resources: claim.resources.slice(0, 1) };
}
