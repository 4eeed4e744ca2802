import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { Cancellations } from '../../../../src/locks/redlock/scheduling/cancellation.ts';
import { sleep } from '../../../../src/locks/redlock/scheduling/sleep.ts';

const tick = () => new Promise(setImmediate);

async function isOver(sleeping: Promise<void>): Promise<boolean> {
  let over = false;
  void sleeping.then(() => (over = true));
  await tick();
  return over;
}

describe('sleep', () => {
  it('resolves after its duration', async () => {
    const world = new ManualWorld();
    const sleeping = sleep(world, 10);
    world.advance(9);
    expect(await isOver(sleeping)).toBe(false);
    world.advance(1);
    expect(await isOver(sleeping)).toBe(true);
  });

  it("resolves when the caller's signal aborts, or immediately if it already has", async () => {
    const abort = new AbortController();
    const cancellation = new Cancellations().forSignal(abort.signal);
    const sleeping = sleep(new ManualWorld(), Number.POSITIVE_INFINITY, cancellation);
    expect(await isOver(sleeping)).toBe(false);
    abort.abort();
    expect(await isOver(sleeping)).toBe(true);
    expect(await isOver(sleep(new ManualWorld(), 10, cancellation))).toBe(true);
    expect(await isOver(sleep(new ManualWorld(), 0))).toBe(true);
  });

  it('resolves early when it is woken, and unregisters its wake callback', async () => {
    const world = new ManualWorld();
    let wake = () => {};
    let isUnregistered = false;
    const waker = {
      onWake: (call: () => void) => {
        wake = call;
        return () => {
          isUnregistered = true;
        };
      },
    };
    const sleeping = sleep(world, 10, undefined, waker);
    wake();
    expect([await isOver(sleeping), isUnregistered]).toEqual([true, true]);
  });
});
