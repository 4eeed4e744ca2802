/** A waiter hears of a release from one server, and its next request reaches the others before that release does. */
import { describe, expect, it } from 'vitest';
import type { Instance } from '../../../../src/client/instance.ts';
import { type LockOptions, Redlock } from '../../../../src/redlock.ts';
import { DISTANCES, Network } from '../../../support/redlock/virtual-network.ts';

const DELAY_MS = 10;
/** A few round trips, and far less than the time after which a waiter polls. */
const SLACK_MS = 40;

const WAITERS: readonly (readonly [string, names: string[], holder: LockOptions, waiter: LockOptions])[] = [
  ['a mutex', ['job'], {}, {}],
  ['a reader', ['job'], {}, { shared: true }],
  ['a writer behind a reader', ['job'], { shared: true }, {}],
  ['a lock on two resources', ['job', 'other'], {}, {}],
  ['a fair lock', ['job'], { fair: true }, { fair: true }],
  ['a permit', ['job'], { permits: 1 }, { permits: 1 }],
];

describe.each([
  { servers: 3, late: [1, 2], down: [] },
  { servers: 3, late: [1], down: [2] },
  { servers: 5, late: [2, 3, 4], down: [] },
])('if a release reaches servers $late of $servers late, and $down are down', ({ servers, late, down }) => {
  it.each(WAITERS)('%s is granted without polling', async (_, names, holderOptions, waiterOptions) => {
    const network = new Network(servers, DISTANCES.zones, 1);
    let releasedAtMs: number | undefined;
    const delayed = (instance: Instance): Instance => ({
      ...instance,
      evaluate: async (...call) => {
        if (releasedAtMs !== undefined) await network.sleep(DELAY_MS);
        return instance.evaluate(...call);
      },
    });
    const instances = network.connect().map((each, index) => (late.includes(index) ? delayed(each) : each));
    const holder = new Redlock(instances, { world: network.world });
    const waiter = new Redlock(network.connect(), { world: network.world });
    for (const each of [holder, waiter]) await network.run(each.using('warm', () => network.sleep(50)));
    for (const server of down) for (const links of network.links) links[server]!.setState('refused');

    const held = holder.using(names, holderOptions, async () => {
      await network.sleep(300);
      releasedAtMs = network.nowMs;
    });
    await network.run(network.sleep(100));
    const grantedAtMs = await network.run(waiter.using(names, waiterOptions, async () => network.nowMs));
    await network.run(held);

    expect(grantedAtMs - releasedAtMs!).toBeLessThan(DELAY_MS + SLACK_MS);
  });
});
