import { describe, expect, it } from 'vitest';
import { EndOfTickQueue } from '../../../../src/locks/redlock/scheduling/end-of-tick-queue.ts';
import { resolveHost } from '../../../../src/locks/redlock/wiring/host.ts';

const nextTick = () => new Promise<void>((resolve) => process.nextTick(resolve));

describe('EndOfTickQueue', () => {
  it('runs each callback once, in order, after pending promise callbacks', async () => {
    const calls: string[] = [];
    const endOfTick = new EndOfTickQueue(resolveHost());
    endOfTick.add(() => calls.push('first'));
    endOfTick.add(() => calls.push('second'));
    await Promise.resolve().then(() => calls.push('promise'));
    await nextTick();
    expect(calls).toEqual(['promise', 'first', 'second']);
  });

  it('defers a callback that another callback adds to the next tick', async () => {
    const calls: string[] = [];
    const endOfTick = new EndOfTickQueue(resolveHost());
    endOfTick.add(() => {
      calls.push('first');
      endOfTick.add(() => calls.push('added'));
      calls.push('still first');
    });
    await nextTick();
    await nextTick();
    expect(calls).toEqual(['first', 'still first', 'added']);
  });
});
