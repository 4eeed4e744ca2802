/** Simulated machines: the wall clock and the monotonic clock, timers that follow the monotonic one, and pauses. */
import { describe, expect, it } from 'vitest';
import { createClocks, Machine } from '../../../../src/test-tools/lab/world/machine.ts';
import { SeededRandom } from '../../../../src/test-tools/lab/world/random.ts';
import { runTimeline } from '../../../../src/test-tools/lab/world/run-timeline.ts';
import { Timeline } from '../../../../src/test-tools/lab/world/timeline.ts';

const SECOND_US = 1_000_000;

function setUp(driftPpm = 0) {
  const chance = new SeededRandom(7);
  const timeline = new Timeline(chance.fork('ties'));
  const clock = { wallUs: 1_000 * SECOND_US, monotonicUs: 0, driftPpm };
  const machine = new Machine(timeline, 'm', { chance: chance.fork('m'), clocks: createClocks(clock) });
  const seen: string[] = [];
  const note = (word: string) => () => void seen.push(`${word} at ${timeline.nowUs}`);
  return { timeline, machine, seen, note };
}

describe('a simulated machine', () => {
  it('fires timers by its own clock, so a slow clock fires them late', async () => {
    const { timeline, machine, seen, note } = setUp(-100_000);
    machine.setTimer(note('timer'), 900);
    await runTimeline(timeline, { untilUs: 2 * SECOND_US });
    expect(seen).toEqual(['timer at 1000000']);
  });

  it('defers everything during a pause, then runs timers before incoming messages', async () => {
    const { timeline, machine, seen, note } = setUp();
    machine.scheduleAfter(10_000, note('message'));
    machine.setTimer(note('timer'), 20);
    machine.setTimer(note('cancelled'), 21).cancel();
    machine.pause();
    timeline.scheduleExternal(50_000, () => machine.resume());
    await runTimeline(timeline, { untilUs: SECOND_US });
    expect(seen).toEqual(['timer at 50000', 'message at 50001']);
  });

  it('stops its monotonic clock and timers while suspended, but not its wall clock', async () => {
    const { timeline, machine, seen, note } = setUp();
    machine.setTimer(note('timer'), 100);
    timeline.scheduleExternal(50_000, () => machine.suspend());
    timeline.scheduleExternal(SECOND_US, () => machine.wakeFromSuspend());
    await runTimeline(timeline, { untilUs: 2 * SECOND_US });
    expect(seen).toEqual(['timer at 1050000']);
    expect({ wallMs: machine.nowMs(), monotonicMs: machine.monotonicMs() }).toEqual({
      wallMs: 1_002_000,
      monotonicMs: 1_050,
    });
  });

  it('does not reschedule timers when its wall clock jumps', async () => {
    const { timeline, machine, seen, note } = setUp();
    machine.setTimer(note('timer'), 100);
    timeline.scheduleExternal(10_000, () => machine.stepWallClock(-5 * SECOND_US));
    await runTimeline(timeline, { untilUs: SECOND_US });
    expect(seen).toEqual(['timer at 100000']);
    expect(machine.nowMs()).toBe(996_000);
  });

  it('runs no more timers or messages after it is killed, and the machine that replaces it keeps its clock drift', async () => {
    const { timeline, machine, seen, note } = setUp(-100_000);
    machine.setTimer(note('timer'), 100);
    machine.scheduleAfter(100_000, note('message'));
    machine.kill();
    machine.createRestartedMachine().setTimer(note('successor'), 90);
    await runTimeline(timeline, { untilUs: SECOND_US });
    expect(seen).toEqual(['successor at 100000']);
  });

  it.each([true, false])(
    'runs all microtasks and nextTick callbacks before the next event (run on the real event loop: %s)',
    async (usesEventLoop) => {
      const { timeline, machine, seen, note } = setUp();
      machine.scheduleAfter(1, () => {
        process.nextTick(() => void Promise.resolve().then(() => process.nextTick(note('last'))));
      });
      machine.scheduleAfter(2, note('next event'));
      await runTimeline(timeline, { untilUs: SECOND_US, usesEventLoop });
      expect(seen).toEqual(['last at 1', 'next event at 2']);
    },
  );

  it('reports which machine threw an uncaught exception', async () => {
    const { timeline, machine } = setUp();
    const thrown: string[] = [];
    timeline.onUncaughtError = ({ name }, error) => void thrown.push(`${name}: ${String(error)}`);
    machine.scheduleAfter(1, () => {
      throw new Error('at once');
    });
    machine.scheduleAfter(2, () => {
      process.nextTick(() => {
        throw new Error('in a tick');
      });
    });
    await runTimeline(timeline, { untilUs: SECOND_US });
    expect(thrown).toEqual(['m: Error: at once', 'm: Error: in a tick']);
  });
});

describe('the seeded random generator', () => {
  it('produces the same numbers for the same seed and label, and different ones for another label', () => {
    const draws = (chance: SeededRandom) => Array.from({ length: 5 }, () => chance.nextInt(0, 999));
    expect(draws(new SeededRandom(1).fork('a'))).toEqual(draws(new SeededRandom(1).fork('a')));
    expect(draws(new SeededRandom(1).fork('a'))).not.toEqual(draws(new SeededRandom(1).fork('b')));
    expect(draws(new SeededRandom(1))).toEqual(FIRST_DRAWS);
  });
});

/** A fixed snapshot. If the generator produces other numbers, every existing replay token is broken. */
const FIRST_DRAWS: readonly number[] = [489, 502, 232, 525, 980];
