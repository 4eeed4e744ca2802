/** Processes that use tidelock/node-redlock, on engines with a manual clock. */
import type { Instance } from '../../../src/client/instance.ts';
import type { Settings } from '../../../src/locks/node-redlock/settings.ts';
import Redlock from '../../../src/node-redlock.ts';
import { quorumFixture } from './quorum.ts';

export function dropInFixture(count = 1) {
  const { trueClock, nodes } = quorumFixture(count);
  /** Each process has clients of its own. */
  const pod = (settings: Settings = {}, wrap = (instance: Instance) => instance) =>
    new Redlock(
      nodes.map(({ instance }) => ({ ...wrap(instance), [Symbol.for('tidelock.world')]: trueClock })),
      settings,
    );
  const everywhere = (...command: [string, ...string[]]) =>
    nodes.map(({ engine }) => engine.call(...command));
  const sleep = (ms: number) => new Promise<void>((resolve) => trueClock.setTimer(resolve, ms));
  return { trueClock, nodes, node: nodes[0]!, pod, everywhere, sleep };
}
