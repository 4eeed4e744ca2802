/**
 * Property: while every clock runs within `clockRateBound` of true time, the lock never has two holders, its fencing
 * tokens increase, and an abandoned lock is granted again soon after its TTL.
 *
 * The danger is a server whose clock is fast, so that a key expires early, and a holder whose clock is slow, so that it
 * trusts its lock for too long. `Deployment` checks the two safety properties at every grant.
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Deployment, findCounterexample, runParameters, step } from './deployment.ts';

const MAX_TTL_MS = 10_000;
/** The time that a waiter may need to notice that a lock has expired. */
const SLACK_MS = 1_500;
/** Clients 0 and 1 take turns. The rival is right next to the servers. */
const RIVAL = 2;

const client = fc.constantFrom(0, 1);
const ttlMs = fc.constantFrom(500, 2_000, MAX_TTL_MS);

const lastMoment = step('the rival tries in the last millisecond of the lock', async (deployment) => {
  await deployment.pass((deployment.holder?.remainingMs ?? 0) - 1.5);
  void deployment.clients[RIVAL]?.acquire({ ttlMs: 100, waitMs: 0 });
});

const steps = fc.oneof(
  fc
    .tuple(client, ttlMs)
    .map(([index, ttlMs]) =>
      step(
        `client ${index} acquires for ${ttlMs} ms`,
        ({ clients }) => void clients[index]?.acquire({ ttlMs, waitMs: 30_000 }),
      ),
    ),
  // A lock that is handed over is dated by how long the server says that its new holder has waited.
  fc.tuple(client, ttlMs, fc.integer({ min: 0, max: 1_500 })).map(([index, ttlMs, waitedMs]) =>
    step(
      `client ${index} waits ${waitedMs} ms, and is handed the lock for ${ttlMs} ms`,
      async (deployment) => {
        const [first, next] = [deployment.clients[1 - index], deployment.clients[index]];
        next?.release();
        void first?.acquire({ ttlMs: MAX_TTL_MS, waitMs: 30_000 });
        await deployment.pass(200);
        void next?.acquire({ ttlMs, waitMs: 30_000 });
        await deployment.pass(waitedMs);
        first?.release();
        await deployment.pass(200);
      },
    ),
  ),
  fc.integer({ min: 1, max: 3_000 }).map((ms) => step(`${ms} ms pass`, (deployment) => deployment.pass(ms))),
  fc.constant(step('the holder extends', ({ holder }) => holder?.extend())),
  fc.constant(step('the holder releases', ({ holder }) => holder?.release())),
  fc.constant(lastMoment),
);

/** @param excess how far the clocks may really drift, as a multiple of the bound that the clients assume */
function locksAreCorrect(servers: number, excess: number) {
  // -1 is the slowest clock allowed, and 1 the fastest. Mistakes show at the extremes.
  const drift = (worst: number) =>
    fc.oneof({ weight: 3, arbitrary: fc.constant(worst) }, fc.constantFrom(-1, -0.5, 0, 0.5, 1));
  const process = fc.record({ drift: drift(-1), latencyMs: fc.constantFrom(40, 5, 0) });
  const runs = fc.record({
    clockRateBound: fc.constantFrom(0.005, 0.05),
    serverDrifts: fc.array(drift(1), { minLength: servers, maxLength: servers }),
    processes: fc.tuple(process, process),
    steps: fc.array(steps, { maxLength: 8 }),
  });
  return fc.asyncProperty(fc.noBias(runs), async ({ clockRateBound, serverDrifts, processes, steps }) => {
    const rateOf = (drift: number) => 1 + drift * excess * clockRateBound;
    const clients = processes.map(({ drift, latencyMs }) => ({ rate: rateOf(drift), latencyMs }));
    const deployment = new Deployment(serverDrifts.map(rateOf), [...clients, {}], { clockRateBound });
    await deployment.run([...steps, lastMoment]);

    // The waiters give up, and the holder abandons its lock.
    for (const each of deployment.clients) if (!each.isHolding) each.release();
    await deployment.expectGrant(deployment.clients[RIVAL]!, MAX_TTL_MS / rateOf(-1) + SLACK_MS);
  });
}

describe.each([1, 3])('with drifting clocks, on %i server(s)', (servers) => {
  const parameters = runParameters(40);

  it('a lock has one holder, increasing tokens, and is granted again after its TTL', () =>
    fc.assert(locksAreCorrect(servers, 1), parameters));

  it('the property fails if clocks drift three times as much as clockRateBound allows', async () => {
    const { message, stepCount } = await findCounterexample(
      fc.assert(locksAreCorrect(servers, 3), parameters),
    );
    expect(message).toBe('two clients hold the lock');
    expect(stepCount).toBeLessThanOrEqual(3 + 1); // with `lastMoment`
  });
});
