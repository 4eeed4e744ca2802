import { expect, it, vi } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import type { InternalInstance } from '../../../../src/client/internal-instance.ts';
import { StuckConnection } from '../../../../src/locks/redlock/instance/stuck-connection.ts';
import { resolveHost } from '../../../../src/locks/redlock/wiring/host.ts';

const TIMEOUT = new Error('Command timed out');
const callOf = (record: string) => ({ record, requestedAtMs: 0, batch: [] });

function setUp(more: Partial<InternalInstance> = {}) {
  const [world, warnOnce] = [new ManualWorld(), vi.fn()];
  const remedies = { replica: 'Leave the replica', silence: 'Reconnect' };
  const instance = { name: 'cache:6379', evaluate: () => {}, remedies, ...more };
  const host = { ...resolveHost(world), warnOnce };
  return { world, warnOnce, stuck: new StuckConnection(instance, { world, host }) };
}

it('a stall of 6 s is no former master, but a longer silence is', () => {
  const { world, stuck, warnOnce } = setUp();
  stuck.onLateReply(callOf('a'));
  world.advance(6_000);
  stuck.onLateReply(callOf('a'));
  expect([stuck.describe(), warnOnce.mock.calls]).toEqual([undefined, []]);
  world.advance(2_000);
  stuck.onLateReply(callOf('a'));
  expect(stuck.describe()).toMatch(/cache:6379 seems to be on a former master: .* no replies.*Reconnect$/);
  expect(warnOnce.mock.calls).toEqual([['TIDELOCK_FORMER_MASTER', `${stuck.describe()}.`]]);
});

it("on a cluster, only a reply from the silent slot ends its silence, and the client's own timeout doesn't", () => {
  const { world, stuck } = setUp();
  for (let second = 0; second < 9; second++) {
    stuck.onReply(callOf('silent'), TIMEOUT, true);
    stuck.onReply(callOf('healthy'), undefined, true);
    world.advance(1_000);
  }
  expect(stuck.describe()).toContain('no replies');
  stuck.onReply(callOf('silent'), new Error('OOM'), true);
  expect(stuck.describe()).toBeUndefined();
});

it('timeouts that have stopped are forgotten', () => {
  const { world, stuck } = setUp();
  stuck.onReply(callOf('a'), TIMEOUT, true);
  world.advance(8_000);
  expect(stuck.describe()).toBeUndefined();
});

it.each<Partial<InternalInstance>>([
  { isReconnecting: () => true },
  { connectionError: () => new Error('refused') },
])("a client that knows of its outage isn't stuck (%#)", (state) => {
  const { world, stuck } = setUp(state);
  stuck.onLateReply(callOf('a'));
  world.advance(60_000);
  expect(stuck.describe()).toBeUndefined();
});

it('READONLY lasts until a call that a replica would refuse has succeeded', () => {
  const { stuck } = setUp();
  stuck.onReply(callOf('a'), new Error("READONLY You can't write against a read only replica."), true);
  stuck.onReply(callOf('a'), undefined, false);
  expect(stuck.describe()).toMatch(/connected to a replica\. Leave the replica$/);
  stuck.onReply(callOf('a'), undefined, true);
  expect(stuck.describe()).toBeUndefined();
});
