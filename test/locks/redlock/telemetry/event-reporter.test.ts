/** Observing locks from outside: diagnostics channels and counters. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { describe, expect, it } from 'vitest';
import { LOCK_CHANNELS, type LockEvent } from '../../../../src/locks/redlock/telemetry/event.ts';
import type { QuorumLocks } from '../../../../src/locks/redlock/wiring/quorum-locks.ts';
import type { RedlockOptions } from '../../../../src/redlock.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  quorumFixture,
  serviceFixture,
} from '../../../support/redlock/quorum.ts';

/** Runs a scenario while subscribed to every channel, and returns the events. */
async function collectEvents(scenario: (fixture: ReturnType<typeof quorumFixture>) => Promise<unknown>) {
  const events: LockEvent[] = [];
  const listen = (event: unknown) => void events.push(event as LockEvent);
  const fixture = quorumFixture(3);
  await (await fixture.client().acquire('begin')).release();
  await flushPending();
  for (const name of Object.values(LOCK_CHANNELS)) subscribe(name, listen);
  try {
    await scenario(fixture);
    await flushPending();
  } finally {
    for (const name of Object.values(LOCK_CHANNELS)) unsubscribe(name, listen);
  }
  // The channels are global, and locks that other test files have left behind expire in real time.
  const granted = new Set(events.flatMap((event) => (event.kind === 'grant' ? event.value : [])));
  return events.filter((event) => event.kind !== 'loss' || granted.has(event.value));
}

function summarise(event: LockEvent): string {
  switch (event.kind) {
    case 'round':
      return `round ${event.attempt} ${event.outcome}`;
    case 'refusal':
      return `refusal ${event.reason} after ${event.attempts}`;
    case 'extension':
      return `extension ${event.outcome}`;
    case 'loss':
      return `loss ${event.reason}`;
    case 'release':
      return `release ${event.wasHeld ? 'held' : 'gone'}${event.hadEnded ? ' late' : ''}`;
    case 'grant':
      return `grant after ${event.attempts}`;
    case 'pause':
    case 'resume':
      return event.kind;
  }
}

describe('the diagnostics channels', () => {
  it("publish a lock's round, grant, extension and release, with each instance's reply", async () => {
    let value = '';
    const events = await collectEvents(async ({ client, trueClock }) => {
      const lock = await client().acquire(['b', 'a'], { ttlMs: 1_000 });
      value = lock.value;
      await advanceTime(trueClock, 40);
      await lock.extend();
      await lock.release();
    });
    expect(events.map(summarise)).toEqual([
      'round 1 won',
      'grant after 1',
      'extension extended',
      'release held',
    ]);
    const token = expect.any(Number);
    const common = { resources: ['a', 'b'], value, token };
    expect(events[0]).toMatchObject({ ...common, tookMs: 0 });
    expect(events[0]).toHaveProperty('verdicts.0', { instance: 'node-1', kind: 'granted', token });
    expect(events[1]).toMatchObject({ ...common, waitedMs: 0, validityMs: 988 });
    expect(events[2]).toMatchObject({ ...common, validityMs: 988, tookMs: 0 });
    expect(events[3]).toMatchObject({ ...common, heldMs: 40 });
    expect(events[3]).toHaveProperty('verdicts.0', { instance: 'node-1', kind: 'released' });
  });

  it('publish a refusal when the lock is taken, the call is aborted, or it times out in the local queue', async () => {
    const events = await collectEvents(async ({ client, trueClock }) => {
      const locks = client();
      await locks.acquire('a', { ttlMs: 60_000 });
      await client().tryAcquire('a');
      const abort = new AbortController();
      const waiting = client()
        .acquire('a', { signal: abort.signal })
        .catch(() => {});
      await advanceTime(trueClock, 50);
      abort.abort();
      await waiting;
      await advanceUntilSettled(
        trueClock,
        locks.acquire('a', { waitMs: 5 }).catch(() => {}),
      );
    });
    expect(events.map(summarise).filter((line) => line.startsWith('refusal'))).toEqual([
      'refusal refused after 1',
      'refusal aborted after 2',
      'refusal queued after 0',
    ]);
    const refusal = events.find(({ kind }) => kind === 'refusal');
    expect(refusal).toHaveProperty('verdicts.0.kind', 'held');
  });

  it('publish one loss event when a lock expires, and one when a quorum no longer has it', async () => {
    const events = await collectEvents(async ({ client, nodes, trueClock }) => {
      const late = await client().acquire('a', { ttlMs: 100 });
      await advanceTime(trueClock, 120);
      await late.release();
      const lost = await client().acquire('b', { ttlMs: 1_000 });
      for (const { engine } of nodes) engine.call('DEL', 'lock:{b}');
      await lost.extend().catch(() => {});
    });
    expect(
      events.map(summarise).filter((line) => !line.startsWith('round') && !line.startsWith('grant')),
    ).toEqual(['loss expired', 'release gone late', 'loss lost', 'extension lost']);
    expect(events.find(({ kind }) => kind === 'loss')).toMatchObject({ resources: ['a'], heldMs: 97 });
  });
});

describe('the counters', () => {
  it('count lock events without any listener', async () => {
    const { client, trueClock } = quorumFixture(3);
    const locks: QuorumLocks = client();
    const first = await locks.acquire('a', { ttlMs: 1_000 });
    await first.extend();
    await locks.tryAcquire('a');
    expect(locks.counters).toMatchObject({ grants: 1, extensions: 1, refusals: 1, held: 1, losses: 0 });
    await first.release();
    await locks.acquire('b', { ttlMs: 50 });
    await advanceTime(trueClock, 60);
    const { rounds, ...others } = locks.counters;
    expect(others).toEqual({
      grants: 2,
      extensions: 1,
      refusals: 1,
      releases: 1,
      losses: 1,
      held: 0,
      waiting: 0,
      pausedMs: 0,
    });
    expect(rounds).toBeGreaterThanOrEqual(3);
  });
});

describe('telemetry', () => {
  const spans = { span: <T>(_: unknown, run: () => Promise<T>) => run() };

  it("records a release in the caller's AsyncLocalStorage context, even if the release request times out", async () => {
    const caller = new AsyncLocalStorage<string>();
    const { client, nodes, trueClock } = quorumFixture(3);
    const contexts: unknown[] = [];
    const record = ({ kind }: LockEvent) => void (kind === 'release' && contexts.push(caller.getStore()));
    const lock = await client({ telemetry: { ...spans, record } }).acquire('a', { ttlMs: 1_000 });
    for (const node of nodes) node.linkBehaviour = () => ({ fault: 'request-lost' });
    await advanceUntilSettled(
      trueClock,
      caller.run('the caller', () => lock.release()),
    );
    expect(contexts).toEqual(['the caller']);
  });
});

it('sends the same scripts for an uncontended lock with and without telemetry', async () => {
  const listScripts = async (options: RedlockOptions) => {
    const { pod, node } = serviceFixture();
    const names: string[] = [];
    const locks = pod(options, (instance) => ({
      ...instance,
      evaluate: (script, ...rest) => names.push(script.name) && node.instance.evaluate(script, ...rest),
    }));
    await locks.using('a', () => {});
    await locks.tryUsing('a', () => {});
    return names;
  };
  const plain = await listScripts({});
  expect(plain.at(-1)).toBe('unlock');
  expect(await listScripts({ telemetry: { span: (_, run) => run(), record() {} } })).toEqual(plain);
});
