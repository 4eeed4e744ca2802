/** One process acquires a lock, and another rebuilds and extends it. The first must leave it alone after its own TTL. */
import { expect, it } from 'vitest';
import { ExecutionError, Lock } from '../../../src/node-redlock.ts';
import { dropInFixture } from '../../support/redlock/drop-in.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  withDelayedMessages,
} from '../../support/redlock/quorum.ts';

const TTL_MS = 2_000;
const DELAY_MS = 2_500;

/** Extends the lock on the smallest quorum that includes the last server, and then lets a third process try to acquire it. */
async function expectExtensionToHold(
  { trueClock, nodes, node, pod }: ReturnType<typeof dropInFixture>,
  acquiring: Promise<Lock>,
): Promise<void> {
  await advanceUntilSettled(trueClock, acquiring, 10);
  const { resources, value, expiration } = await acquiring;
  if (nodes.length > 1) node.linkBehaviour = () => ({ fault: 'refused' });
  await new Lock(pod(), resources, value, [], expiration).extend(10_000);
  for (const each of nodes) each.linkBehaviour = () => ({});

  await advanceTime(trueClock, 3_000, 50);
  const rival = await advanceUntilSettled(trueClock, pod({ retryCount: 0 }).acquire(['a'], TTL_MS), 50);
  expect(rival.value).toBeInstanceOf(ExecutionError);
}

it.each([
  [1, { requestDelayMs: DELAY_MS }],
  [1, { replyDelayMs: DELAY_MS }],
  [3, { replyDelayMs: DELAY_MS }],
])('keeps the lock after a late grant (servers: %i, %o)', async (count, delay) => {
  const fixture = dropInFixture(count);
  const acquirer = fixture.pod();
  await acquirer.using(['other'], TTL_MS, flushPending);
  let requests = 0;
  fixture.nodes.at(-1)!.linkBehaviour = (script) => (script === 'acquire' && requests++ === 0 ? delay : {});
  await expectExtensionToHold(fixture, acquirer.acquire(['a'], TTL_MS));
});

it.each([1, 3])('keeps the lock after a late hand-over message (servers: %i)', async (count) => {
  const fixture = dropInFixture(count);
  const { trueClock, nodes, node, pod } = fixture;
  const acquirer = pod({}, (instance) =>
    instance === nodes.at(-1)?.instance ? withDelayedMessages(instance, trueClock, () => DELAY_MS) : instance,
  );
  const first = await pod().acquire(['a'], 5_000);
  // With one server, the waiter only wins without the message if it resends its request.
  let requests = 0;
  if (count === 1)
    node.linkBehaviour = (script) => (script === 'wait' && requests++ === 0 ? { fault: 'answer-lost' } : {});
  const acquiring = acquirer.acquire(['a'], TTL_MS);
  await advanceTime(trueClock, 20, 10);
  await first.release();
  await expectExtensionToHold(fixture, acquiring);
});
