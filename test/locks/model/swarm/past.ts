/**
 * Draws the past with which a walk begins. Some mistakes only show when something happens for the second time, or after
 * another event has left its trace in a client. Random moves rarely complete one such episode, let alone two.
 */
import type { SeededRandom } from '../../../../src/test-tools/lab/world/random.ts';
import { acquireAndRelease, save } from '../scenario/outline.ts';
import type { Deployment } from '../world/setting.ts';
import { pick } from './draw.ts';

/** The names of two different clients, one server, and all servers. */
interface Cast {
  readonly client: string;
  readonly other: string;
  readonly server: string;
  readonly servers: readonly string[];
}

const MAX_EPISODES = 3;
const [GRACE_PASSES, FAILOVER_PASSES] = ['12000 ms pass', '40000 ms pass'];

const blip = (client: string, server: string) => [
  `${client}–${server} is cut`,
  `${client}–${server} is reset`,
];

/** Each episode returns the labels of its moves, and ends with servers that grant locks. */
const EPISODES: Readonly<Record<string, (cast: Cast) => readonly string[]>> = {
  'a lost connection': ({ client, server }) => [...blip(client, server), GRACE_PASSES],
  'a restart with older data': ({ client, server }) => [
    save(server),
    `${client} tries to acquire for a minute`,
    `${server} restarts with older data`,
    GRACE_PASSES,
    `${client} releases`,
  ],
  'a restart without data': ({ server }) => [`${server} restarts with no data`, GRACE_PASSES],
  'a failover': ({ server }) => [save(server), `${server} fails over`, FAILOVER_PASSES],
  'a move': ({ server }) => [
    `${server} gets a successor, which is empty and used`,
    GRACE_PASSES,
    `${server} is replaced by its successor`,
    GRACE_PASSES,
  ],
  'a hand-over': ({ client, other }) => [
    `${client} tries to acquire`,
    `${other} acquires with a few retries`,
    `${client} releases`,
    `${other} releases`,
  ],
  'an expired lock': ({ client }) => [
    `${client} tries to acquire`,
    `${client} is paused`,
    GRACE_PASSES,
    `${client} resumes`,
  ],
  // A client confirms all its locks in one batch after each reconnect.
  'batches that look alike': ({ client, servers }) => [
    `${client} takes two idle locks`,
    ...acquireAndRelease(client).flatMap((call) => [
      call,
      ...servers.flatMap((server) => blip(client, server)),
    ]),
  ],
};

/** Returns the labels of moves. A walk skips those that its deployment doesn't have, or that would break an assumption. */
export function drawPast(random: SeededRandom, deployment: Deployment): readonly string[] {
  const namesOf = (letter: string, length: number) =>
    Array.from({ length }, (_, index) => `${letter}${index + 1}`);
  const [clients, servers] = [namesOf('c', deployment.clients), namesOf('i', deployment.servers)];
  // One client and one server live through all episodes, so that their traces add up.
  const [client, server] = [pick(random, clients.slice(0, 2)), pick(random, servers)];
  const cast = { client, other: client === 'c1' ? 'c2' : 'c1', server, servers };
  const episodes = Array.from({ length: random.nextInt(1, MAX_EPISODES) }, () =>
    pick(random, Object.values(EPISODES)),
  );
  if (random.chance(0.3)) episodes.push(episodes.at(-1)!);
  return episodes.flatMap((episode) => [...acquireAndRelease(client), ...episode(cast)]);
}
