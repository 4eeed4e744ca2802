/** If node-redis 5.0 to 6.0 is closed before its socket has connected, its `connect()` never settles. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { ManualWorld } from '../../../src/base/world.ts';
import { guardDirectCommands } from '../../../src/client/direct-command.ts';
import { toInstance } from '../../../src/client/lock/to-instance.ts';
import { withSingleClient } from '../../../src/client/node-redis/internals.ts';
import { openProbeConnection, type SingleClient } from '../../../src/client/node-redis/subscription.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { until } from '../../support/until.ts';
import { CLIENT_ROWS, type ClientRow } from '../client-version.ts';

const PROBE_TIMEOUT_MS = 2_000;
const POOLS = CLIENT_ROWS.filter(({ isPool }) => isPool);

async function openPool({ open }: ClientRow) {
  const engine = new Engine();
  const { client: pool, end } = await open((await engine.listen()).port as number);
  onTestFinished(async () => {
    vi.restoreAllMocks();
    await end();
    await engine.close();
  });
  return { engine, pool, member: await withSingleClient(pool, async (single: SingleClient) => single) };
}

// A pool doesn't report that it has reconnected, so its waiting callers depend on the probes.
it.each(POOLS)('$title is probed again after a probe has timed out while connecting', async (row) => {
  const { engine, pool, member } = await openPool(row);
  const [instance, world] = [toInstance(pool, 'pool'), new ManualWorld()];
  const reconnected = new Promise<void>((resolve) => member.on('ready', resolve));
  engine.call('CLIENT', 'KILL', 'TYPE', 'normal');
  await reconnected;
  expect(instance.isReconnecting?.()).toBe(true);

  const duplicate = member.duplicate.bind(member);
  const probes = vi.spyOn(member, 'duplicate').mockImplementationOnce((overrides) => {
    queueMicrotask(() => world.advance(PROBE_TIMEOUT_MS));
    return duplicate(overrides);
  });
  await until('a probe to succeed', () => {
    instance.probeServer?.(world);
    return instance.isReconnecting?.() === false;
  });
  expect(probes.mock.calls.length).toBeGreaterThan(1);
});

it.each(POOLS)('$title can send INFO after the first trial has timed out while connecting', async (row) => {
  const { member } = await openPool(row);
  const timeout = new AbortController();
  vi.spyOn(AbortSignal, 'timeout').mockReturnValueOnce(timeout.signal);
  const send = guardDirectCommands(
    member,
    async () => 'sent',
    (signal) => openProbeConnection(member, signal),
  );
  const first = send(['INFO']);
  timeout.abort(new Error('timed out'));
  await expect(first).rejects.toThrow('timed out');
  expect(await send(['INFO'])).toBe('sent');
});
