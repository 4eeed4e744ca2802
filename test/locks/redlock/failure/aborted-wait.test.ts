/** A call that its signal ends rejects with the signal's reason, and `LockUnavailable.from` says what was in the way. */
import { describe, expect, it } from 'vitest';
import { type LockOptions, LockUnavailable, type Redlock } from '../../../../src/redlock.ts';
import { advanceTime, advanceUntilSettled, serviceFixture } from '../../../support/redlock/quorum.ts';
import { allowWarning } from '../../../support/warnings.ts';

type Service = ReturnType<typeof serviceFixture>;
type Kind = Pick<LockOptions, 'permits' | 'fair' | 'shared'>;
type Call = (locks: Redlock, signal: AbortSignal, kind: Kind) => Promise<unknown>;

const acquire: Call = (locks, signal, kind) => locks.acquire('job', { signal, ...kind });
const runOnce =
  (retries: number): Call =>
  (locks, signal) =>
    locks.runOnce('job', { periodMs: 60_000, waitMs: 5_000, retries, signal }, () => {});

const CALLS: readonly (readonly [string, Call, Kind])[] = [
  ['a mutex', acquire, {}],
  ['a fair lock', acquire, { fair: true }],
  ['a read lock', acquire, { shared: true }],
  ['a semaphore', acquire, { permits: 1 }],
  ['two names', (locks, signal) => locks.acquire(['job', 'other'], { signal }), {}],
  ['a job with retries', runOnce(1), {}],
];

const OBSTACLES: Readonly<Record<string, (service: Service, kind: Kind, locks: Redlock) => unknown>> = {
  holder: ({ pod }, kind) => pod().acquire('job', { ...kind, shared: false }),
  'holder in this process': (_, kind, locks) => locks.acquire('job', { ...kind, shared: false }),
  down: ({ node }) => void (node.linkBehaviour = () => ({ fault: 'refused' })),
  silent: ({ node }) => void (node.linkBehaviour = () => ({ fault: 'request-lost' })),
  quarantined: ({ node }) => {
    node.restartEmpty();
    node.reconnect();
  },
};

function classify(refusal: LockUnavailable | undefined): string | undefined {
  if (refusal?.isContention) return 'holder';
  const kind = refusal?.verdicts[0]?.kind;
  return kind === 'timed-out' || kind === 'unanswered' ? 'silent' : kind;
}

async function setUp() {
  allowWarning('TIDELOCK_NEW_SERVER');
  const service = serviceFixture();
  const locks = service.pod();
  await locks.using('warm-up', () => {});
  service.node.linkBehaviour = () => ({ replyDelayMs: 1 });
  const settle = async <T>(promise: T) =>
    (await advanceUntilSettled(service.trueClock, Promise.resolve(promise), 1)).value;
  return { ...service, locks, settle };
}

/** Aborts the calls one after another at the same moment, as their timeouts would. */
async function abortCalls(
  { trueClock }: Service,
  count: number,
  call: (signal: AbortSignal) => Promise<unknown>,
) {
  const controllers = Array.from({ length: count }, () => new AbortController());
  const errors = controllers.map(({ signal }) => call(signal).catch((error: unknown) => error));
  await advanceTime(trueClock, 500, 20);
  for (const controller of controllers) {
    controller.abort(new DOMException('too slow', 'TimeoutError'));
    await new Promise(setImmediate);
  }
  for (const [index, error] of errors.entries()) expect(await error).toBe(controllers[index]?.signal.reason);
  return controllers.map(({ signal }) => classify(LockUnavailable.from(signal.reason)));
}

describe.each(CALLS)('%s', (_, call, kind) => {
  it.each(Object.entries(OBSTACLES))('three waiters all learn of: %s', async (name, obstruct) => {
    const service = await setUp();
    await service.settle(obstruct(service, kind, service.locks));
    const seen = await abortCalls(service, 3, (signal) => call(service.locks, signal, kind));
    expect(seen).toEqual(Array(3).fill(name.split(' ')[0]));
  });
});

it('a job that sleeps between its attempts learns of the outage', async () => {
  const service = await setUp();
  OBSTACLES.down?.(service, {}, service.locks);
  expect(await abortCalls(service, 1, (signal) => runOnce(0)(service.locks, signal, {}))).toEqual(['down']);
});

it('tryAcquire learns of the first wait on a new server', async () => {
  allowWarning('TIDELOCK_NEW_SERVER');
  const service = serviceFixture();
  const locks = service.pod({ quarantineNewServers: true });
  expect(await abortCalls(service, 1, (signal) => locks.tryAcquire('job', { signal }))).toEqual([
    'quarantined',
  ]);
});

it('calls that share a signal are told apart by name, and a reason that is no object by the signal', async () => {
  const { locks, pod, settle, trueClock } = await setUp();
  await settle(pod().acquire('taken'));
  const controller = new AbortController();
  const { signal } = controller;
  const calls = Promise.allSettled(['taken', 'free'].map((name) => locks.acquire(name, { signal })));
  await advanceTime(trueClock, 50, 5);
  controller.abort('shutdown');
  expect(await calls).toMatchObject([{ reason: 'shutdown' }, { status: 'fulfilled' }]);
  expect(['taken', 'free'].map((name) => classify(LockUnavailable.from(signal, name)))).toEqual([
    'holder',
    undefined,
  ]);
});

it('nothing was in the way of a callback that the signal ends, or of a call whose signal had aborted', async () => {
  const locks = serviceFixture().pod();
  const controller = new AbortController();
  const { signal } = controller;
  const work = () => {
    controller.abort();
    signal.throwIfAborted();
  };
  for (let call = 0; call < 2; call++)
    expect(await locks.using('job', { signal }, work).catch(LockUnavailable.from)).toBeUndefined();
});
