/**
 * Property: when masters fail over to replicas that have missed any number of writes, or swap roles with them as
 * planned, the lock never has two holders, its fencing tokens increase, and it is granted again once the grace
 * period is over.
 *
 * The danger is that the new master doesn't know of a lock, and that the old master goes on granting locks to clients
 * that are still connected to it. `Deployment` checks the two safety properties at every grant. They rely on two
 * assumptions of docs/locks/lock-safety.md: `old-master-stops` and `holders-stay`.
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Deployment, findCounterexample, runParameters, step } from './deployment.ts';

/** `old-master-stops`: a replaced master closes its connections within 15 s. */
const OLD_MASTER_MS = 14_900;
/** The pause that the manual gives for a failover, and a second for the client to notice its end. */
const PAUSE_MS = 25_000 + 1_000;
/** Clients 0 and 1 stay with an old master. The rival moves at once, and waits for the lock on the new one. */
const RIVAL = 2;

function reconnectAll({ clients }: Deployment): void {
  for (const each of clients) each.reconnect();
}

/** `holders-stay`: once a holder has moved to the new master, nobody uses the old one. */
function followHolder(deployment: Deployment): void {
  if (deployment.holder?.usesOldMaster === false) reconnectAll(deployment);
}

function describeEnd(lastsMs: number | 'planned'): string {
  return lastsMs === 'planned' ? 'become replicas' : `last ${lastsMs} ms`;
}

const client = fc.constantFrom(0, 1);

const calls = fc.oneof(
  ...[false, true].map((renew) =>
    client.map((index) =>
      step(
        `client ${index} acquires${renew ? ' and keeps renewing' : ''}`,
        ({ clients }) => void clients[index]?.acquire({ waitMs: 60_000, renew }),
      ),
    ),
  ),
  client.map((index) =>
    step(`client ${index} moves to the new master`, (deployment) => {
      deployment.clients[index]?.reconnect();
      followHolder(deployment);
    }),
  ),
  fc.integer({ min: 1, max: 12 }).map((s) => step(`${s} s pass`, (deployment) => deployment.pass(1_000 * s))),
  fc.constantFrom(
    step('the holder releases', ({ holder }) => holder?.release()),
    step('the replicas catch up', (deployment) => deployment.syncReplicas()),
  ),
);

/** @param oldMasterMs the longest time for which a replaced master serves its clients */
function locksAreCorrect(servers: number, oldMasterMs: number) {
  const indexes = Array.from({ length: servers }, (_, index) => index);
  const failover = fc
    .tuple(
      fc.oneof({ weight: 2, arbitrary: fc.constant(indexes) }, fc.subarray(indexes, { minLength: 1 })),
      fc.constantFrom(oldMasterMs, oldMasterMs, 3_000, 0, 'planned' as const),
    )
    .map(([failed, lastsMs]) =>
      step(
        `servers [${failed}] fail over, and the old masters ${describeEnd(lastsMs)}`,
        async (deployment) => {
          // There are only two machines, so the master before the old one is gone by now.
          reconnectAll(deployment);
          const fault =
            lastsMs === 'planned'
              ? { planned: true }
              : { loseLastMs: Number.POSITIVE_INFINITY, overlapMs: lastsMs };
          await Promise.all(failed.map((index) => deployment.servers[index]?.failover(fault)));
          const rival = deployment.clients[RIVAL]!;
          rival.release();
          rival.reconnect();
          void rival.acquire({ waitMs: 60_000 });
        },
      ),
    );
  const someCalls = fc.array(calls, { maxLength: 5 });
  const runs = fc
    .tuple(someCalls, failover, someCalls, fc.array(failover, { maxLength: 1 }), someCalls)
    .map((parts) => parts.flat());
  return fc.asyncProperty(fc.noBias(runs), async (steps) => {
    const deployment = new Deployment(new Array(servers).fill(1), [{}, {}, {}]);
    deployment.onGrant = () => followHolder(deployment);
    await deployment.run(steps);
    // An idle client stays on a demoted master, and must leave it by itself when it next wants the lock.
    for (let ms = 0; ms <= oldMasterMs && deployment.clients.some((each) => each.usesOldMaster); ms += 100)
      await deployment.pass(100);

    // The failovers are over, and everybody is done with the lock.
    for (const each of deployment.clients) each.release();
    await deployment.expectGrant(deployment.clients[0]!, PAUSE_MS);
  });
}

describe.each([1, 3])('with failovers, on %i server(s)', (servers) => {
  const parameters = runParameters(25);

  it('a lock has one holder, increasing tokens, and is granted again after the grace period', () =>
    fc.assert(locksAreCorrect(servers, OLD_MASTER_MS), parameters));

  it('the property fails if an old master serves its clients for a minute', async () => {
    const { message, stepCount } = await findCounterexample(
      fc.assert(locksAreCorrect(servers, 60_000), parameters),
    );
    expect(message).toBe('two clients hold the lock');
    expect(stepCount).toBeLessThanOrEqual(6);
  });
});
