/** Raising a fencing counter must only succeed while the caller still holds the lock on that server. */
import { describe, expect, it } from 'vitest';
import { createScript } from '../../../../src/client/transport/script.ts';
import { Lock } from '../../../../src/locks/redlock/api/lock.ts';
import { loadScripts } from '../../../../src/locks/redlock/script/scripts.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  quorumFixture,
} from '../../../support/redlock/quorum.ts';

const scripts = loadScripts();
/** A broken raise.lua that doesn't check whether the caller still holds the lock. */
const UNCHECKED_RAISE = createScript(
  'raise',
  scripts.raise.source.replace('= holds(KEYS[i], value, record.is_plain)', '= true'),
);

/** Larger than a client's first token hint, which comes from its clock. */
const SEVEN = 2_000_000_000_007;

/**
 * Client A is granted the tokens 6 and 7, so node 1's counter must be raised to 7. Before that request arrives, node
 * 1's clock jumps, A's key there expires, and nodes 1 and 3 grant the token 7 to client B.
 */
async function raiseAfterLoss(raise: typeof UNCHECKED_RAISE): Promise<readonly (number | undefined)[]> {
  const { nodes, trueClock, client } = quorumFixture(3);
  nodes.forEach(({ engine }, index) => {
    engine.call('HSET', 'lock:record', 'high', 1, 'begun', 'marks', 'run', engine.core.identity.runId);
    engine.call('SET', 'lock:token:{a}', SEVEN - [2, 1, 1][index]!);
  });
  const [first, , third] = nodes;
  if (first === undefined || third === undefined) throw new Error('three nodes');
  first.linkBehaviour = (script) => (script === 'raise' ? { requestDelayMs: 50 } : {});
  third.linkBehaviour = () => ({ fault: 'request-lost' });
  const earlier = client({}, { scripts: { ...scripts, raise } }).acquire('a', { ttlMs: 1_000, waitMs: 0 });
  await flushPending();
  third.linkBehaviour = () => ({});
  first.world.step(2_000);
  const later = await client().acquire('a', { ttlMs: 1_000, waitMs: 0 });
  await advanceTime(trueClock, 5);
  const { value } = await advanceUntilSettled(trueClock, earlier);
  return [value instanceof Lock ? value.token : undefined, later.token];
}

describe("raise.lua, which increases a lock's fencing counter", () => {
  it("fails once another client holds the lock, so the earlier caller doesn't acquire it", async () => {
    expect(await raiseAfterLoss(scripts.raise)).toEqual([undefined, SEVEN]);
  });

  it('would give two holders the same fencing token if its ownership check were removed', async () => {
    expect(UNCHECKED_RAISE.source).not.toBe(scripts.raise.source);
    expect(await raiseAfterLoss(UNCHECKED_RAISE)).toEqual([SEVEN, SEVEN]);
  });
});
