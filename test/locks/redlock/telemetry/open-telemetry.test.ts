/** Spans and metrics, through the real OpenTelemetry API with hand-written providers. */
import * as api from '@opentelemetry/api';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openTelemetry } from '../../../../src/locks/redlock/telemetry/open-telemetry.ts';
import {
  advanceTime,
  advanceUntilSettled,
  flushPending,
  quorumFixture,
  serviceFixture,
} from '../../../support/redlock/quorum.ts';
import { expectWarning } from '../../../support/warnings.ts';

interface Recorded {
  readonly name: string;
  readonly attributes: Record<string, unknown>;
  readonly parent: string | undefined;
  status?: string | undefined;
  error?: string;
  isEnded: boolean;
}

let spans: Recorded[] = [];
let measured: string[] = [];

/** The stack of active spans. That suffices, because nothing runs concurrently. */
const open: Recorded[] = [];

function startSpan(name: string, attributes: Record<string, unknown>): api.Span {
  const recorded: Recorded = {
    name,
    attributes: { ...attributes },
    parent: open.at(-1)?.name,
    isEnded: false,
  };
  spans.push(recorded);
  open.push(recorded);
  return {
    setAttribute(key: string, value: unknown) {
      recorded.attributes[key] = value;
    },
    setStatus({ code, message }: api.SpanStatus) {
      recorded.status = `${api.SpanStatusCode[code]}: ${message}`;
    },
    recordException(error: Error) {
      recorded.error = error.name;
    },
    end() {
      recorded.isEnded = true;
      open.splice(open.indexOf(recorded), 1);
    },
  } as unknown as api.Span;
}

function instrument(name: string) {
  const take = (value: number, attributes: Record<string, unknown> = {}) => {
    measured.push([name, value, ...Object.values(attributes)].join(' '));
  };
  return { add: take, record: take };
}

beforeEach(() => {
  spans = [];
  measured = [];
  const tracer = {
    startActiveSpan: (name: string, options: api.SpanOptions, run: (span: api.Span) => unknown) =>
      run(startSpan(name, options.attributes ?? {})),
  };
  const meter = { createCounter: instrument, createUpDownCounter: instrument, createHistogram: instrument };
  api.trace.setGlobalTracerProvider({ getTracer: () => tracer } as unknown as api.TracerProvider);
  api.metrics.setGlobalMeterProvider({ getMeter: () => meter } as unknown as api.MeterProvider);
});

afterEach(() => {
  api.trace.disable();
  api.metrics.disable();
});

describe('openTelemetry', () => {
  it('creates spans for acquire, its rounds, extend and release, with the token and outcome', async () => {
    const { client } = quorumFixture(3);
    await (await client().acquire('begin')).release();
    const lock = await client({ telemetry: openTelemetry(api) }).acquire(['a', 'b'], { ttlMs: 1_000 });
    await lock.extend();
    await lock.release();
    const { token } = lock;
    const resources = { 'redlock.resources': 'a b', 'redlock.purpose': 'lock' };
    const attributes = { ...resources, 'redlock.token': token };
    const whole = { isEnded: true, parent: undefined };
    const granted = { 'redlock.outcome': 'granted', 'redlock.attempts': 1 };
    const won = { 'redlock.outcome': 'won', 'redlock.attempt': 1 };
    expect(spans).toEqual([
      { name: 'redlock acquire', attributes: { ...attributes, ...granted }, ...whole },
      { name: 'redlock round', attributes: { ...attributes, ...won }, ...whole, parent: 'redlock acquire' },
      { name: 'redlock extend', attributes: { ...attributes, 'redlock.outcome': 'extended' }, ...whole },
      { name: 'redlock release', attributes: { ...attributes, 'redlock.was_held': true }, ...whole },
    ]);
  });

  it('records metrics for grants, refusals, losses and hold durations', async () => {
    const { client, trueClock } = quorumFixture(3);
    await (await client().acquire('begin')).release();
    const locks = client({ telemetry: openTelemetry(api) });
    const lock = await locks.acquire('a', { ttlMs: 1_000 });
    await advanceTime(trueClock, 250);
    await advanceUntilSettled(trueClock, locks.tryAcquire('a'));
    await lock.release();
    await locks.acquire('b', { ttlMs: 100 });
    await advanceTime(trueClock, 100);
    await flushPending();
    const isWaiting = (line: string) => line.startsWith('redlock.waiting');
    expect(measured.filter(isWaiting)).toEqual(
      Array(3).fill(['redlock.waiting 1 lock', 'redlock.waiting -1 lock']).flat(),
    );
    expect(measured.filter((line) => !isWaiting(line))).toEqual([
      'redlock.rounds 1 lock won',
      'redlock.grants 1 lock',
      'redlock.held 1 lock',
      'redlock.acquire.duration 0 lock granted',
      'redlock.rounds 1 lock refused',
      'redlock.refusals 1 lock refused',
      'redlock.acquire.duration 0 lock refused',
      'redlock.held -1 lock',
      'redlock.hold.duration 0.25 lock released',
      'redlock.releases 1 lock true',
      'redlock.rounds 1 lock won',
      'redlock.grants 1 lock',
      'redlock.held 1 lock',
      'redlock.acquire.duration 0 lock granted',
      'redlock.losses 1 lock expired',
      'redlock.held -1 lock',
      'redlock.hold.duration 0.097 lock expired',
    ]);
  });

  it("tells probes, elections, jobs and the user's own groups apart", async () => {
    const { pod, trueClock } = serviceFixture();
    const locks = pod({ telemetry: openTelemetry(api, { group: (name) => name.split(':')[0] }) });
    await advanceUntilSettled(
      trueClock,
      locks.using('seat:1', () => {}),
    );
    await advanceUntilSettled(trueClock, locks.checkHealth());
    await advanceUntilSettled(
      trueClock,
      locks.runOnce('report', { periodMs: 1_000 }, () => {}),
    );
    const election = locks.elect('leader', () => {});
    await advanceTime(trueClock, 100);
    await advanceUntilSettled(trueClock, election.resign());
    expect(measured.filter((line) => line.startsWith('redlock.held'))).toEqual(
      ['lock seat', 'probe', 'job report', 'election leader'].flatMap((each) => [
        `redlock.held 1 ${each}`,
        `redlock.held -1 ${each}`,
      ]),
    );
  });

  it('records no failed span or refusal for probes that overlap or fail', async () => {
    const { client, nodes, trueClock } = quorumFixture(1);
    const locks = client({ telemetry: openTelemetry(api) });
    const probe = async () =>
      (await advanceUntilSettled(trueClock, Promise.all([locks.checkHealth(), locks.checkHealth()]))).value;
    expect(await probe()).toMatchObject([{ isReady: true }, { isReady: true }]);
    nodes[0]!.engine.call('CONFIG', 'SET', 'maxmemory', '1');
    expect(await probe()).toMatchObject([{ isReady: false }, { isReady: false }]);
    expect(spans.filter(({ status }) => status !== undefined)).toEqual([]);
    expect(measured.filter((line) => line.includes('refusals'))).toEqual([]);
  });

  it.each([{ group: 'seats' }, { groups: () => 'seats' }])('refuses the options %j', (options) => {
    expect(() => openTelemetry(api, options as never)).toThrow('The only option');
  });

  it('records a pause and its duration', async () => {
    expectWarning('TIDELOCK_NEW_SERVER');
    const { client, trueClock, nodes } = quorumFixture(1);
    const locks = client({ telemetry: openTelemetry(api) });
    await (await locks.acquire('begin')).release();
    nodes[0]!.restartEmpty();
    await advanceUntilSettled(trueClock, locks.acquire('a', { waitMs: 60_000 }));
    expect(measured.filter((line) => line.startsWith('redlock.pause'))).toEqual([
      'redlock.pauses 1',
      expect.stringMatching(/^redlock.pause.duration [1-9]/),
    ]);
  });

  it('records the error on a failed span, and rethrows it', async () => {
    const { client, trueClock } = quorumFixture(3);
    await client().acquire('a');
    const locks = client({ telemetry: openTelemetry(api) });
    const { value } = await advanceUntilSettled(trueClock, locks.acquire('a', { waitMs: 0 }));
    expect(value).toHaveProperty('name', 'LockUnavailable');
    expect(spans[0]).toMatchObject({ name: 'redlock acquire', error: 'LockUnavailable', isEnded: true });
    expect(spans[0]?.status).toMatch(/^ERROR: the lock on a is taken by another client/);
  });

  it('works without a registered provider', async () => {
    api.trace.disable();
    api.metrics.disable();
    const { client } = quorumFixture(3);
    const lock = await client({ telemetry: openTelemetry(api) }).acquire('a');
    expect((await lock.release()).wasHeld).toBe(true);
  });
});
