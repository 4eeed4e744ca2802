/** Callbacks that block the event loop for longer than the grace period, under a lock whose TTL outlasts that. */
import { describe, expect, it } from 'vitest';
import DropIn from '../../../../src/node-redlock.ts';
import { Redlock } from '../../../../src/redlock.ts';
import {
  advanceUntilSettled,
  DriftingWorld,
  type Node,
  quorumFixture,
} from '../../../support/redlock/quorum.ts';

const BLOCK_MS = 12_000;

interface Work {
  readonly signal: AbortSignal;
  block(ms?: number): void;
  sleep(ms: number): Promise<void>;
  extend(): Promise<unknown>;
}

/** Runs a callback under a lock for a minute, and returns its result or the call's error. */
async function runBlocking(
  { api, servers }: { readonly api: string; readonly servers: number },
  callback: (work: Work) => unknown,
  whileBlocked: (node: Node) => void = () => {},
): Promise<unknown> {
  const { trueClock, nodes } = quorumFixture(servers);
  const world = new DriftingWorld(trueClock);
  let overdue: (() => void)[] | undefined;
  // As in Node, the timers that are due during a block run late, and before any reply is read.
  world.setTimer = (run, delayMs) => {
    let isCancelled = false;
    const runUnlessCancelled = () => void (isCancelled || run());
    trueClock.setTimer(
      () => (overdue ? void overdue.push(runUnlessCancelled) : runUnlessCancelled()),
      delayMs,
    );
    return { cancel: () => void (isCancelled = true) };
  };
  const block = (ms = BLOCK_MS) => {
    const timers: (() => void)[] = [];
    overdue = timers;
    trueClock.advance(ms / 2);
    nodes.forEach(whileBlocked);
    trueClock.advance(ms / 2);
    overdue = undefined;
    setImmediate(() => {
      for (const run of timers) run();
    });
  };
  const sleep = (ms: number) => new Promise<void>((resolve) => trueClock.setTimer(resolve, ms));
  const instances = nodes.map(({ instance }) => ({ ...instance, [Symbol.for('tidelock.world')]: world }));
  const call =
    api === 'Redlock'
      ? new Redlock(instances, { world }).using('job', 60_000, (lock) =>
          callback({
            get signal() {
              return lock.signal;
            },
            ...{ block, sleep, extend: () => lock.extend() },
          }),
        )
      : new DropIn(instances).using(['job'], 60_000, async (signal, context) => {
          const extend = async () => (context.lock = await context.lock.extend(60_000));
          return callback({ signal, block, sleep, extend });
        });
  return (await advanceUntilSettled(trueClock, call, 50)).value;
}

const FAULTS: readonly (readonly [string, (node: Node) => void])[] = [
  ['restarts empty', (node) => node.restartEmpty()],
  ['loses the lock', (node) => void node.engine.call('DEL', 'lock:{job}', 'job')],
];

/** Each of these blocks, and then returns whether it has seen its signal abort. */
const PATIENT_CALLBACKS: readonly (readonly [string, (work: Work) => Promise<boolean>])[] = [
  ...[50, 5_000].map(
    (ms) =>
      [
        `waits for ${ms} ms before it reads its signal`,
        async (work: Work) => {
          work.block();
          await work.sleep(ms);
          return work.signal.aborted;
        },
      ] as const,
  ),
  [
    'extends its lock before it reads its signal',
    async (work) => {
      work.block();
      await work.extend();
      return work.signal.aborted;
    },
  ],
  [
    'blocks several times',
    async (work) => {
      for (const ms of [BLOCK_MS, 1_500, BLOCK_MS]) {
        work.block(ms);
        await new Promise(setImmediate);
      }
      await work.sleep(3_000);
      return work.signal.aborted;
    },
  ],
  [
    'has passed its signal on',
    async (work) => {
      const derived = AbortSignal.any([work.signal]);
      work.block();
      await work.sleep(3_000);
      return derived.aborted;
    },
  ],
];

describe.each([
  { api: 'Redlock', servers: 1 },
  { api: 'Redlock', servers: 3 },
  { api: 'the drop-in', servers: 1 },
  { api: 'the drop-in', servers: 3 },
])('with $api on $servers servers', (setup) => {
  describe.each([0, 3_000])('a callback that blocks after %i ms', (startMs) => {
    const run = (callback: (work: Work) => unknown, fault?: (node: Node) => void) =>
      runBlocking(
        setup,
        (work) => (startMs ? work.sleep(startMs).then(() => callback(work)) : callback(work)),
        fault,
      );

    it('succeeds if it never reads its signal, unless Redis has lost the lock', async () => {
      expect(await run((work) => work.block())).toBeUndefined();
      for (const [, fault] of FAULTS) expect(await run((work) => work.block(), fault)).toBeInstanceOf(Error);
    });

    it.each(PATIENT_CALLBACKS)(
      'keeps its lock if it %s, unless Redis has lost the lock',
      async (_, callback) => {
        expect(await run(callback)).toBe(false);
        for (const [name, fault] of FAULTS) expect(await run(callback, fault), name).toSatisfy(isToldOfLoss);
      },
    );

    it('finds its signal aborted if it reads that at once, and its own error is passed on', async () => {
      const outcome = await run((work) => {
        work.block();
        work.signal.throwIfAborted();
      });
      expect(outcome).toMatchObject({ message: expect.stringContaining('set maxTtlMs') });
    });

    // Such a callback has usually left its work unfinished. The drop-in resolves all the same, as redlock does.
    it('only succeeds in the drop-in if it returns after seeing its signal aborted', async () => {
      const callback = (work: Work) => {
        work.block();
        return work.signal.aborted;
      };
      expect(await run(callback)).toEqual(setup.api === 'Redlock' ? expect.any(Error) : true);
      for (const [, fault] of FAULTS) expect(await run(callback, fault)).toBeInstanceOf(Error);
    });
  });
});

function isToldOfLoss(outcome: unknown): boolean {
  return outcome === true || outcome instanceof Error;
}
