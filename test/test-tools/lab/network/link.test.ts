/**
 * Simulated network links deliver messages in order or not at all. A partition delays messages, and a reset closes the
 * connection.
 */
import { describe, expect, it } from 'vitest';
import { Recorder } from '../../../../src/test-tools/lab/history/recorder.ts';
import { Link } from '../../../../src/test-tools/lab/network/link.ts';
import { createClocks, Machine } from '../../../../src/test-tools/lab/world/machine.ts';
import { SeededRandom } from '../../../../src/test-tools/lab/world/random.ts';
import { runTimeline } from '../../../../src/test-tools/lab/world/run-timeline.ts';
import { Timeline } from '../../../../src/test-tools/lab/world/timeline.ts';

function setUp(lossShare = 0, jitterShare = 1) {
  const chance = new SeededRandom(3);
  const timeline = new Timeline(chance.fork('ties'));
  const recorder = new Recorder(timeline, { recordsMessages: false });
  const clock = { wallUs: 0, monotonicUs: 0, driftPpm: 0 };
  const machine = (name: string) => new Machine(timeline, name, { chance, clocks: createClocks(clock) });
  const ends = { client: machine('c1'), instance: machine('i1') };
  const link = new Link(ends, { leastUs: 100, mostUs: 5_000, lossShare, jitterShare }, { recorder, chance });
  const seen: string[] = [];
  const connection = link.open(() => void seen.push('closed'));
  const send = (word: string) =>
    connection.send({ direction: 'to', describe: () => word, deliver: () => void seen.push(word) });
  const wait = (ms: number) => runTimeline(timeline, { untilUs: timeline.nowUs + ms * 1000 });
  return { link, connection, seen, send, wait };
}

describe('a simulated network link', () => {
  it.each([0, 0.5])(
    "delivers a connection's messages in order with a packet loss rate of %d",
    async (lossShare) => {
      const { seen, send, wait } = setUp(lossShare);
      const words = Array.from({ length: 30 }, (_, i) => String(i));
      for (const word of words) send(word);
      await wait(60_000);
      expect(seen).toEqual(words);
    },
  );

  it('has a constant latency without jitter, and a wider spread as jitter increases', async () => {
    const spreadOf = (jitterShare: number) => {
      const { link } = setUp(0, jitterShare);
      const times = Array.from({ length: 200 }, () => link.randomDelayUs());
      return Math.max(...times) - Math.min(...times);
    };
    expect(spreadOf(0)).toBe(0);
    expect(spreadOf(0.02)).toBeLessThanOrEqual(98);
    expect(spreadOf(1)).toBeGreaterThan(4_000);
  });

  it('holds back messages during a partition and retransmits them afterwards', async () => {
    const { link, seen, send, wait } = setUp();
    link.block('to');
    send('a');
    send('b');
    await wait(5_000);
    expect(seen).toEqual([]);
    link.heal();
    await wait(1_000);
    expect(seen).toEqual(['a', 'b']);
  });

  it('still delivers in the other direction during a one-way partition', async () => {
    const { link, connection, seen, wait } = setUp();
    link.block('to');
    connection.send({ direction: 'from', describe: () => '', deliver: () => void seen.push('answer') });
    await wait(100);
    expect(seen).toEqual(['answer']);
  });

  it('drops replies and reports one close on a reset, but delivers requests that were already sent', async () => {
    const { link, connection, seen, send, wait } = setUp();
    send('a');
    connection.send({ direction: 'from', describe: () => '', deliver: () => void seen.push('answer') });
    link.resetConnections();
    send('b');
    connection.onInFlightDrained(() => void seen.push('over'));
    await wait(1_000);
    expect(seen).toEqual(['closed', 'a', 'over']);
    expect(connection.isOpen).toBe(false);
  });

  it('drops the in-flight messages of an already reset connection when the instance goes down', async () => {
    const { link, connection, seen, send, wait } = setUp();
    send('a');
    link.resetConnections();
    connection.onInFlightDrained(() => void seen.push('over'));
    link.dropConnections();
    await wait(1_000);
    expect(seen).toEqual(['closed', 'over']);
  });

  it('delivers delayed messages immediately and in order when a slowdown ends', async () => {
    const { link, seen, send, wait } = setUp();
    link.setExtraDelay(60_000_000);
    send('a');
    send('b');
    await wait(1_000);
    expect(seen).toEqual([]);
    link.heal();
    send('c');
    await wait(100);
    expect(seen).toEqual(['a', 'b', 'c']);
    await wait(100_000);
    expect(seen).toEqual(['a', 'b', 'c']);
  });
});
