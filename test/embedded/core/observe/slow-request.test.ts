/** Tests that the slow log misses nothing, even though most commands are not timed individually. */
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { splitArguments } from '../../../../src/base/split-arguments.ts';
import { ManualWorld } from '../../../../src/base/world.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { RawConnection } from '../../../support/wire/raw-connection.ts';

/** A world whose random number generator takes 20 ms while `isSlow` is set, which makes commands that use it slow. */
class SlowRandomWorld extends ManualWorld {
  isSlow = false;
  #lateMs = 0;

  override random(): number {
    if (this.isSlow) this.#lateMs += 20;
    return super.random();
  }

  override monotonicMs(): number {
    return super.monotonicMs() + this.#lateMs;
  }
}

const world = new SlowRandomWorld();
const engine = new Engine({ world });
engine.call('SADD', 'set', 'a', 'b', 'c');
const READ = "return redis.call('SRANDMEMBER', KEYS[1], 1)";

afterEach(() => {
  engine.call('SLOWLOG', 'RESET');
});

/** Returns the arguments and duration (µs) of each slow log entry, oldest first. */
function slowLogEntries(): readonly (readonly [string, number])[] {
  const entries = engine.call('SLOWLOG', 'GET', -1) as readonly [number, number, number, readonly string[]][];
  return entries.map(([, , micros, args]): [string, number] => [args.join(' '), micros]).reverse();
}

function runFastCommands(count: number): void {
  for (let i = 0; i < count; i++) engine.call('SET', 'key', i);
}

it.each([
  ['SRANDMEMBER set 1', ['SRANDMEMBER set 1']],
  [`SORT set BY nosuch`, []],
  [`EVAL "${READ}" 1 set`, ['SRANDMEMBER set 1', `EVAL ${READ} 1 set`]],
])(
  'the slow log records only the slow commands when engine.call runs %s between many fast ones',
  (request, expected) => {
    runFastCommands(1000);
    world.isSlow = true;
    const [name = '', ...args] = splitArguments(request) ?? [];
    engine.call(name, ...args);
    world.isSlow = false;
    runFastCommands(1000);
    expect(slowLogEntries().map(([args]) => args)).toEqual(expected);
    for (const [, micros] of slowLogEntries()) expect(micros).toBeGreaterThanOrEqual(20_000);
  },
);

describe('the slow log records a slow command from a network client', () => {
  const SHORT = Array.from({ length: 40 }, (_, i) => ['SET', `key:${i}`, 'x']);
  let client: RawConnection;
  beforeAll(async () => {
    client = await RawConnection.connect((await engine.listen()).port);
    // Get past the first calls, which are timed individually.
    await client.pipeline([...SHORT, ...SHORT.map(() => ['RANDOMKEY'])]);
  });
  afterAll(() => client.close());

  const pipelines: [string, string[][], string[]][] = [
    ['alone', [['RANDOMKEY']], ['RANDOMKEY']],
    [
      'in a pipeline, as the most likely culprit with a note',
      [...SHORT, ['RANDOMKEY'], ...SHORT],
      [expect.stringMatching(/^\S+.* \.\.\. \(or one of \d+ requests with it\)$/) as string],
    ],
    [
      'in a pipeline, exactly, if the command is known to be potentially slow',
      [...SHORT, ['SRANDMEMBER', 'set', '1'], ...SHORT],
      ['SRANDMEMBER set 1'],
    ],
    ['in a transaction', [['MULTI'], ['RANDOMKEY'], ['EXEC']], ['RANDOMKEY']],
    ['in a script', [...SHORT, ['EVAL', READ, '1', 'set']], ['SRANDMEMBER set 1', `EVAL ${READ} 1 set`]],
  ];
  it.each(pipelines)('%s', async (_, requests, expected) => {
    world.isSlow = true;
    await client.pipeline(requests);
    world.isSlow = false;
    expect(slowLogEntries().map(([args]) => args)).toEqual(expected);
    for (const [, micros] of slowLogEntries()) expect(micros).toBeGreaterThanOrEqual(20_000);
  });
});
