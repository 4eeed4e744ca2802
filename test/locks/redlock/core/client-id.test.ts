/** Copies of one process, restored from a memory snapshot, must not share a client ID. */
import { expect, it } from 'vitest';
import { RealWorld } from '../../../../src/base/world.ts';
import { toInstance } from '../../../../src/client/lock/to-instance.ts';
import { Engine } from '../../../../src/index.ts';
import { QuorumLocks } from '../../../../src/locks/redlock/wiring/quorum-locks.ts';

class PausingWorld extends RealWorld {
  wallMs = 1_800_000_000_000;

  override nowMs(): number {
    return this.wallMs;
  }
}

it('draws a new ID for its first lock and after a pause, but not while it is busy', async () => {
  const world = new PausingWorld();
  const locks = new QuorumLocks([toInstance(new Engine(), 'one')], { world });
  const ids = [locks.context.values.clientId];
  const lockOnce = async (name = 'a') =>
    ids.push(await locks.using(name, {}, ({ value }) => value.slice(0, 24)));
  await lockOnce();
  await lockOnce();
  world.wallMs += 2_000;
  await lockOnce();
  await locks.using('outer', {}, () => {
    world.wallMs += 2_000;
    return lockOnce();
  });
  expect(ids.map((id) => ids.indexOf(id))).toEqual([0, 1, 1, 3, 3]);
  await locks.close();
});
