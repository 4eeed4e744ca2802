import { describe, expect, it } from 'vitest';
import { ManualWorld, type Timer } from '../../../../src/base/world.ts';
import { SharedTimer, type TimedOperation } from '../../../../src/locks/redlock/scheduling/shared-timer.ts';

const BUSY_MS = 50;

/** A world that counts its timers. */
class CountingWorld extends ManualWorld {
  set = 0;
  pending = 0;
  /** If set, timers fire late, as in a busy process. */
  isBusy = false;

  override monotonicMs(): number {
    return super.monotonicMs() + (this.isBusy ? BUSY_MS : 0);
  }

  override setTimer(callback: () => void, delayMs: number): Timer {
    this.set++;
    this.pending++;
    const timer = super.setTimer(() => {
      this.pending--;
      callback();
    }, delayMs);
    return {
      cancel: () => {
        this.pending--;
        timer.cancel();
      },
    };
  }
}

function makeTimer() {
  const world = new CountingWorld();
  const sharedTimer = new SharedTimer(world);
  const told: string[] = [];
  const wait = (name: string, delayMs: number): TimedOperation => {
    const timed = { dueAtMs: world.monotonicMs() + delayMs, onDue: () => void told.push(name) };
    sharedTimer.add(timed);
    return timed;
  };
  return { world, sharedTimer, told, wait };
}

describe('SharedTimer', () => {
  it('fires every pending timeout on fireAll, and leaves no timer', () => {
    const { world, sharedTimer, told, wait } = makeTimer();
    wait('one', 10);
    wait('other', 20);
    sharedTimer.fireAll();
    sharedTimer.stopIfIdle();
    expect([told, world.pending]).toEqual([['one', 'other'], 0]);
    world.advance(100);
    expect(told).toHaveLength(2);
  });

  it('fires each timeout when it is due, regardless of the order in which they were added', () => {
    const { world, told, wait } = makeTimer();
    wait('late', 300);
    wait('soon', 10);
    world.advance(9);
    expect(told).toEqual([]);
    world.advance(1);
    expect(told).toEqual(['soon']);
    world.advance(289);
    expect(told).toEqual(['soon']);
    world.advance(1);
    expect([told, world.pending]).toEqual([['soon', 'late'], 0]);
  });

  it('never fires a deleted timeout, and stops its timer soon after the last one is deleted', () => {
    const { world, sharedTimer, told, wait } = makeTimer();
    sharedTimer.delete(wait('first', 10_000));
    expect(world.pending).toBe(1);
    world.advance(20);
    expect([told, world.pending]).toEqual([[], 0]);
  });

  it('reuses its timer for consecutive timeouts', () => {
    const { world, sharedTimer, wait } = makeTimer();
    for (let round = 0; round < 50; round++) {
      const waiting = wait('never', 20);
      world.advance(1);
      sharedTimer.delete(waiting);
    }
    expect(world.set).toBeLessThan(5);
  });

  it('fires a timeout again if its callback reschedules it', () => {
    const { world, sharedTimer } = makeTimer();
    const calledAtMs: number[] = [];
    const again = {
      dueAtMs: 10,
      onDue: () => {
        calledAtMs.push(world.monotonicMs());
        again.dueAtMs += 10;
        if (calledAtMs.length < 3) sharedTimer.add(again);
      },
    };
    sharedTimer.add(again);
    world.advance(100);
    expect([calledAtMs, world.pending]).toEqual([[10, 20, 30], 0]);
  });

  it('delays an overdue timeout until pending replies are read, if the process was busy', async () => {
    const { world, told, wait } = makeTimer();
    wait('round', 20);
    world.isBusy = true;
    world.advance(20);
    expect(told).toEqual([]);
    await new Promise(setImmediate);
    expect(told).toEqual(['round']);
  });

  it('still fires the other timeouts when one callback throws', () => {
    const { world, sharedTimer, told, wait } = makeTimer();
    const onDue = () => {
      throw new Error('of a listener');
    };
    sharedTimer.add({ dueAtMs: 10, onDue });
    wait('same time', 10);
    wait('later', 30);
    expect(() => world.advance(10)).toThrow('of a listener');
    world.advance(30);
    expect(told).toEqual(['same time', 'later']);
  });

  it('cancels only the operations that have a cancel method on cancelAll', () => {
    const { sharedTimer, told, wait } = makeTimer();
    wait('release', 10);
    sharedTimer.add({ dueAtMs: 10, onDue: () => {}, cancel: () => void told.push('round') });
    sharedTimer.cancelAll();
    expect(told).toEqual(['round']);
  });
});
