/** Commands on one connection keep their order, so code that relies on that is not reported as a race. */
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { afterEach, describe, expect, it, vi } from 'vitest';
import {
  type Exploration,
  type ExploreOptions,
  explore,
  NoVerdict,
  RaceFound,
} from '../../../../src/race.ts';

const ONE_CONNECTION = "races between two servers weren't checked";

/** Returns the summary of a pass, or the message of a `NoVerdict`. */
const describeEnding = (exploration: Promise<Exploration>) =>
  exploration.then(
    ({ summary }) => summary,
    (error) => (error instanceof NoVerdict ? error.message : Promise.reject(error)),
  );
afterEach(() => void vi.restoreAllMocks());

interface Client {
  get(key: string): Promise<unknown>;
  set(key: string, value: string): Promise<unknown>;
  incr(key: string): Promise<unknown>;
}

function share(create: () => Client | Promise<Client>) {
  let client: Client;
  return (options: (redis: () => Client) => ExploreOptions) => {
    const own = options(() => client);
    return explore({
      ...own,
      setup: async () => void [(client = await create()), await own.setup?.(client)],
    });
  };
}

describe.each([
  ['ioredis', share(() => new Redis({ lazyConnect: true }).on('error', () => {}))],
  ['node-redis', share(() => createClient().connect())],
])('callers that share one %s client', (_, run) => {
  it.each([
    ['one command', (redis: Client) => redis.set('ticket', '100'), 'all orders'],
    [
      'several commands',
      (redis: Client) => Promise.all([redis.set('day', '1'), redis.set('ticket', '100')]),
      ONE_CONNECTION,
    ],
  ])('have no race if the first caller initialises a key with %s', async (__, seed, summary) => {
    let isSeeded = false;
    const exploration = run((redis) => {
      const next = async () => {
        if (!isSeeded) await [(isSeeded = true), seed(redis())][1];
        return redis().incr('ticket');
      };
      return { setup: (own) => [(isSeeded = false), own.get('day')][1], clients: [next, next] };
    });
    expect(await describeEnding(exploration)).toContain(summary);
  });

  it.each([false, true])(
    'have no race between a variable and a key that they set together, with sharesClient: %s',
    async (sharesClient) => {
      let theme = '';
      const exploration = run((redis) => {
        const choose = (name: string) => async () => {
          await redis().incr('changes');
          await redis().set('theme', (theme = name));
        };
        return {
          setup: (own) => own.get('theme'),
          sharesClient,
          clients: [choose('dark'), choose('light')],
          finally: async () => (await redis().get('theme')) === theme,
        };
      });
      expect(await describeEnding(exploration)).toContain(sharesClient ? 'all orders' : ONE_CONNECTION);
    },
  );

  it('have no race between a variable and a key that they set together after a sleep', async () => {
    let theme = '';
    const exploration = run((redis) => {
      const choose = (name: string) => async () => {
        await new Promise((resolve) => setTimeout(resolve, 10));
        await redis().set('theme', (theme = name));
      };
      return {
        setup: (own) => own.get('theme'),
        clients: [choose('dark'), choose('light')],
        finally: async () => (await redis().get('theme')) === theme,
      };
    });
    expect(await describeEnding(exploration)).toContain(ONE_CONNECTION);
  });

  it('are still reported for a race that would only occur if they ran in separate processes', async () => {
    const exploration = run((redis) => {
      const write = (value: string) => async () => {
        await redis().set('x', value);
        await redis().set('y', value);
      };
      return { setup: (own) => own.get('x'), clients: [write('a'), write('b')] };
    });
    await expect(exploration).rejects.toMatchObject({ schedule: 'abba' });
  });
});

it('preserves command order across callers with `sharesClient`, but not on separate connections', async () => {
  let theme = '';
  const choose = (name: string) => async (redis: Redis) => {
    await redis.incr('changes');
    await redis.set('theme', (theme = name));
  };
  const options = {
    clients: [choose('dark'), choose('light')],
    finally: async (redis: Redis) => (await redis.get('theme')) === theme,
  };
  expect(await explore({ ...options, sharesClient: true })).toMatchObject({ isComplete: true });
  await expect(explore(options)).rejects.toBeInstanceOf(RaceFound);
});
