/** Many callers that wait through one outage. */
import { describe, expect, it } from 'vitest';
import { advanceTime, advanceUntilSettled, serviceFixture } from '../../../support/redlock/quorum.ts';
import { expectWarning } from '../../../support/warnings.ts';

const CALLERS = 100;

async function withWaitingCallers(beginOutage: (fixture: ReturnType<typeof serviceFixture>) => void) {
  const fixture = serviceFixture();
  const locks = fixture.pod();
  await locks.using('warm', () => {});
  beginOutage(fixture);
  const calls = [];
  for (let index = 0; index < CALLERS; index++) {
    calls.push(locks.acquire(`order:${index}`, { waitMs: 20_000 }));
    await advanceTime(fixture.trueClock, 10, 10);
  }
  /** Resolves to the number of attempts in this time. */
  const countAttempts = async (ms: number) => {
    const before = locks.counters.rounds;
    await advanceTime(fixture.trueClock, ms, 20);
    return locks.counters.rounds - before;
  };
  return { ...fixture, countAttempts, all: Promise.all(calls) };
}

function restartEmpty({ node }: ReturnType<typeof serviceFixture>): void {
  node.restartEmpty();
  node.reconnect();
}

describe('callers that wait through an outage', () => {
  it('send nothing while the client is reconnecting, and all ask when it is back', async () => {
    const { node, trueClock, countAttempts, all } = await withWaitingCallers(({ node }) => {
      node.linkBehaviour = () => ({ fault: 'refused' });
      node.instance.isReconnecting = () => true;
    });
    expect(await countAttempts(3_000)).toBe(0);
    node.linkBehaviour = () => ({});
    node.instance.isReconnecting = () => false;
    node.reconnect();
    const { value, tookMs } = await advanceUntilSettled(trueClock, all);
    expect(value).toHaveLength(CALLERS);
    expect(tookMs).toBeLessThan(5);
  });

  it('take turns to poll during a grace period, and all ask when it ends', async () => {
    expectWarning('TIDELOCK_NEW_SERVER');
    const { trueClock, countAttempts, all } = await withWaitingCallers(restartEmpty);
    expect(await countAttempts(9_000)).toBeLessThanOrEqual(9_000 / 100 + 1);
    const { value, tookMs } = await advanceUntilSettled(trueClock, all, 10);
    expect(value).toHaveLength(CALLERS);
    expect(tookMs).toBeLessThan(400);
  });

  it('notice within a poll interval that an operator has ended the grace period', async () => {
    expectWarning('TIDELOCK_NEW_SERVER');
    const { node, trueClock, all } = await withWaitingCallers(restartEmpty);
    node.engine.call('HSET', 'lock:record', 'until', '1');
    const { value, tookMs } = await advanceUntilSettled(trueClock, all, 10);
    expect(value).toHaveLength(CALLERS);
    expect(tookMs).toBeLessThan(1_200);
  });
});
