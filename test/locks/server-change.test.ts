/**
 * Property: if each rolling deployment adds or removes one server, the lock never has two holders, and its fencing tokens
 * increase. This is Raft's rule for membership changes: a majority of the old list always overlaps one of the new list.
 *
 * The danger is an old and a new process that each reach other servers. So in every rollout, both ask for the lock across
 * a partition, while servers evict keys or restart empty. They also wait for each other, which gives a name its own token counter, and the old process then locks names
 * that the new servers never see. `Deployment` checks the two safety properties at every grant.
 */
import * as fc from 'fast-check';
import { beforeEach, expect, it } from 'vitest';
import { allowWarning } from '../support/warnings.ts';
import {
  Client,
  Deployment,
  FIXED_SEED,
  fillMemory,
  findCounterexample,
  runParameters,
} from './deployment.ts';

const SERVERS = [0, 1, 2, 3, 4];
/** A server that joins a quorum first waits for a grace period of 10 s. */
const JOIN_MS = 15_000;
const TTL_MS = 5_000;
const DEFAULT_TTL_MS = 10_000;

/** The servers that only the old process can reach. The new one reaches only the others. */
const partition = fc.subarray(SERVERS);

/** The loss between the two calls of a contest. A number is a server that restarts empty. */
type Loss = 'none' | 'eviction' | number;
const anyLoss = fc.oneof(fc.constantFrom<Loss>('none', 'eviction'), fc.constantFrom(...SERVERS));

/** The new process waits for the old one, which then keeps working by itself. */
async function overlap(deployment: Deployment, contended: string, lockedAlone: readonly string[]) {
  const [old, updated] = deployment.clients as [Client, Client];
  for (const client of [old, updated]) {
    void client.acquire({ ttlMs: TTL_MS, waitMs: 2_000 }, contended);
    await deployment.pass(500);
  }
  for (const client of [old, updated]) {
    client.release();
    await deployment.pass(500);
  }
  for (const name of lockedAlone) await deployment.expectGrant(old, JOIN_MS, name);
}

async function contend(deployment: Deployment, oldSide: readonly number[], isOldFirst: boolean, loss: Loss) {
  const [old, updated] = deployment.clients as [Client, Client];
  deployment.cutOff(
    [old],
    SERVERS.filter((server) => !oldSide.includes(server)),
  );
  deployment.cutOff([updated], oldSide);
  for (const client of isOldFirst ? [old, updated] : [updated, old]) {
    void client.acquire({ ttlMs: TTL_MS, waitMs: 1_000 });
    await deployment.pass(1_000);
    if (loss === 'eviction') fillMemory.run(deployment);
    else if (loss !== 'none' && client === (isOldFirst ? old : updated))
      await deployment.servers[loss]!.restart({ memory: 'lost' });
  }
  for (const client of [old, updated]) {
    client.rejoin();
    client.release();
  }
  await deployment.pass(typeof loss === 'number' ? JOIN_MS : TTL_MS);
}

/** @param changes how many servers each deployment adds or removes */
function locksAreCorrect(changes: number, names = ['orders', 'stock', 'report'], loss = anyLoss) {
  const lockName = fc.constantFrom(...names);
  const rollout = fc.record({
    toggled: fc.subarray(SERVERS, { minLength: changes, maxLength: changes }),
    contests: fc.array(fc.tuple(partition, fc.boolean(), loss), { minLength: 1, maxLength: 3 }),
    firstName: lockName,
    contended: lockName,
    lockedAlone: fc.array(lockName, { minLength: 3, maxLength: 6 }),
    lastName: lockName,
  });
  const runs = fc.tuple(
    fc.subarray(SERVERS, { minLength: 1 }),
    fc.array(rollout, { minLength: 1, maxLength: 3 }),
  );
  return fc.property(fc.noBias(runs), async ([first, rollouts]) => {
    let servers = first;
    const deployment = new Deployment(
      SERVERS.map(() => ({ evicts: true })),
      [{ servers }],
      {},
    );
    await deployment.run([]);
    for (const { toggled, contests, firstName, contended, lockedAlone, lastName } of rollouts) {
      servers = SERVERS.filter((server) => servers.includes(server) !== toggled.includes(server));
      fc.pre(servers.length > 0);
      const updated = new Client(deployment, { servers });
      deployment.clients.push(updated);
      await deployment.expectGrant(updated, JOIN_MS, firstName);
      await deployment.pass(JOIN_MS);
      for (const contest of contests) await contend(deployment, ...contest);
      await overlap(deployment, contended, lockedAlone);
      await deployment.time.advanceUntil(deployment.clients.shift()!.close());
      // The manual asks for one lock between deployments, which carries the last token over to the new list.
      await deployment.expectGrant(updated, JOIN_MS, lastName);
      // It also asks for the longest TTL to pass.
      await deployment.pass(DEFAULT_TTL_MS);
    }
  });
}

/** A move from server 0 to server 1. `carried` is the last name that `[0, 1]` locks, and `checked` the first that `[1]` does. */
function move(carried: string, checked: string) {
  const rest = { contests: [], contended: 'stock', lockedAlone: Array(5).fill(checked), lastName: carried };
  const rollouts = [
    { ...rest, toggled: [1], firstName: 'orders' },
    { ...rest, toggled: [0], firstName: checked },
  ];
  return [[[0], rollouts]] as never;
}

const parameters = runParameters(10);

// Some of the generated runs meet a server without lock data.
beforeEach(() => allowWarning('TIDELOCK_NEW_SERVER'));

it('a lock has one holder and increasing tokens if each deployment adds or removes one server', () =>
  fc.assert(locksAreCorrect(1), {
    ...parameters,
    examples: [move('report', 'stock'), move('stock', 'report')],
  }));

it('the property fails if a deployment changes two servers, because tidelock refuses the new list', async () => {
  const { message } = await findCounterexample(
    fc.assert(locksAreCorrect(2, ['orders'], fc.constant('none')), {
      ...parameters,
      seed: FIXED_SEED,
      endOnFailure: true,
    }),
  );
  expect(message).toBe(`no grant within ${JOIN_MS} ms`);
});
