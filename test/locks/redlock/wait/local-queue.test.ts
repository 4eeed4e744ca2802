import { describe, expect, it } from 'vitest';
import { LocalQueue } from '../../../../src/locks/redlock/wait/local-queue.ts';

const NEVER = new Promise<void>(() => {});
const tick = () => new Promise(setImmediate);

describe('the in-process queue of callers', () => {
  it('admits the first caller immediately, and the others in arrival order', async () => {
    const queue = new LocalQueue();
    const order: string[] = [];
    const first = queue.tryTakeTurn(['a']);
    for (const name of ['second', 'third'])
      void queue.waitForTurn(['a'], NEVER).then((turn) => {
        order.push(name);
        turn?.leave();
      });
    await tick();
    expect([order, queue.tryTakeTurn(['a'])]).toEqual([[], undefined]);
    first?.leave();
    first?.leave();
    await tick();
    expect([order, queue.size]).toEqual([['second', 'third'], 0]);
  });

  it("doesn't block callers that want other resources", async () => {
    const queue = new LocalQueue();
    queue.tryTakeTurn(['a']);
    expect(queue.tryTakeTurn(['b'])).toBeDefined();
    expect(queue.tryTakeTurn(['a', 'c'])).toBeUndefined();
    expect(queue.tryTakeTurn(['c'])).toBeDefined();
  });

  it('removes a caller that gives up from every queue that it is in', async () => {
    const queue = new LocalQueue();
    const first = queue.tryTakeTurn(['b']);
    let giveUp = () => {};
    const stop = new Promise<void>((resolve) => (giveUp = resolve));
    const impatient = queue.waitForTurn(['a', 'b'], stop);
    const patient = queue.waitForTurn(['a'], NEVER);
    giveUp();
    expect(await impatient).toBeUndefined();
    (await patient)?.leave();
    first?.leave();
    expect(queue.size).toBe(0);
  });

  it('ends up empty if a caller gives up at the moment that its turn comes', async () => {
    const queue = new LocalQueue();
    const first = queue.tryTakeTurn(['a']);
    let giveUp = () => {};
    const stop = new Promise<void>((resolve) => (giveUp = resolve));
    const waiting = queue.waitForTurn(['a'], stop);
    first?.leave();
    giveUp();
    (await waiting)?.leave();
    expect(queue.size).toBe(0);
  });

  it('serves overlapping sets of resources without deadlock', async () => {
    const queue = new LocalQueue();
    const served: string[] = [];
    const want = async (...resources: string[]) => {
      const turn = queue.tryTakeTurn(resources) ?? (await queue.waitForTurn(resources, NEVER));
      await tick();
      served.push(resources.join(''));
      turn?.leave();
    };
    await Promise.all([want('a', 'b'), want('b', 'c'), want('a', 'c'), want('c'), want('a', 'b', 'c')]);
    expect([served.length, queue.size]).toEqual([5, 0]);
  });
});
