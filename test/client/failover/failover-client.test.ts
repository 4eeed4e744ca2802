/** When the option `failoverClient` switches, on engines behind connections that the test can silence. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { ManualWorld } from '../../../src/base/world.ts';
import { engineInstance } from '../../../src/client/engine/adapter.ts';
import { withFailoverClient } from '../../../src/client/failover/failover-client.ts';
import type { Instance } from '../../../src/client/instance.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';

const { signal } = new AbortController();
const READ_NAME = { name: 'read', source: "return redis.call('GET', 'name')", sha1: '0'.repeat(40) };
const ORIGIN_KEY = 'lock:origin';

function openServer(name: string): Engine {
  const engine = new Engine();
  onTestFinished(() => engine.close());
  engine.call('SET', 'name', name);
  return engine;
}

/** Two servers, of which the second has a copy of the first one's origin key. The function opens a client of `scene.target`. */
async function setUp() {
  const [world, old, next] = [new ManualWorld(), openServer('old'), openServer('next')];
  const heldBack: (() => void)[] = [];
  const scene = { silentSinceMs: undefined as number | undefined, isClosed: false, target: next };
  const direct = engineInstance(old, 'old');
  const onReconnect = vi.fn<(listener: () => void) => void>();
  const own: Instance = {
    ...{ name: 'old', onReconnect, isClosed: () => scene.isClosed },
    evaluate: (...call) =>
      scene.silentSinceMs === undefined
        ? direct.evaluate(...call)
        : new Promise((resolve) => heldBack.push(() => resolve(direct.evaluate(...call)))),
  };
  const open = vi.fn(async (_: AbortSignal) => engineInstance(scene.target, 'opened'));
  const warn = vi.fn<(message: string) => void>();
  const instance = withFailoverClient(own, { open, warn, world, originKey: ORIGIN_KEY });
  const reconnects = vi.fn(() => void (scene.silentSinceMs = undefined));
  instance.onReconnect?.(reconnects);
  const ask = () => Promise.resolve(instance.evaluate(READ_NAME, ['lock:record'], [], signal)).catch(String);
  const silence = () => {
    scene.silentSinceMs = world.monotonicMs();
    instance.watchSilence?.(() => world.monotonicMs() - (scene.silentSinceMs ?? world.monotonicMs()));
  };
  const pass = async (ms: number) => {
    for (let passedMs = 0; passedMs < ms; passedMs += 250) {
      world.advance(250);
      await new Promise(setImmediate);
    }
  };
  await ask();
  next.call('SET', ORIGIN_KEY, String(old.call('GET', ORIGIN_KEY)));
  const reconnectOwn = () => onReconnect.mock.calls[0]?.[0]();
  const listClosed = () => open.mock.calls.map(([each]) => each.aborted);
  return {
    ...{ old, next, scene, instance, heldBack, open, warn, reconnects },
    ...{ ask, silence, pass, reconnectOwn, listClosed },
  };
}

type Setup = Awaited<ReturnType<typeof setUp>>;

it('after silence, requests go to the successor, and the late replies of the old server are dropped', async () => {
  const { ask, silence, pass, heldBack, reconnects, listClosed, warn } = await setUp();
  silence();
  const unanswered = ask();
  await pass(2_500);
  for (const answer of heldBack) answer();
  expect([await unanswered, await ask()]).toEqual([expect.stringContaining('have moved'), 'next']);
  expect([reconnects.mock.calls.length, listClosed()]).toEqual([1, [false]]);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('have moved to one from failoverClient')]]);
});

it.each<[string, string, (setup: Setup) => unknown]>([
  ['the server is only slow', 'the same server', ({ scene, old }) => (scene.target = old)],
  ['another master has other data', 'another database', ({ next }) => next.call('SET', ORIGIN_KEY, 'other')],
  ['another master has no data', 'another database', ({ next }) => next.call('DEL', ORIGIN_KEY)],
  ['the function throws', 'no password', ({ open }) => open.mockRejectedValue(new Error('no password'))],
  [
    'the client has reconnected since its last request',
    'nothing proves',
    ({ reconnectOwn }) => reconnectOwn(),
  ],
])('if %s, the locks stay, and the warning says "%s"', async (_, reason, prepare) => {
  const setup = await setUp();
  prepare(setup);
  setup.reconnects.mockClear();
  setup.silence();
  await setup.pass(2_500);
  expect(setup.warn.mock.calls).toEqual([[expect.stringContaining(reason)]]);
  expect([setup.reconnects.mock.calls.length, setup.listClosed()]).toEqual([0, [true]]);
});

it('the function is called at most every 3 s, and a client that never replies is closed', async () => {
  const { silence, pass, open, warn, listClosed, scene } = await setUp();
  open.mockResolvedValue({ name: 'silent', evaluate: () => new Promise(() => {}) });
  silence();
  await pass(30_000);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("didn't reply within 12 s"));
  scene.silentSinceMs = undefined;
  await pass(12_500);
  expect(listClosed()).toEqual(Array(10).fill(true));
});

it('a function that never returns is only called five times', async () => {
  const { silence, pass, open } = await setUp();
  open.mockReturnValue(new Promise(() => {}));
  silence();
  await pass(60_000);
  expect(open).toHaveBeenCalledTimes(5);
});

it('the locks stay if their connection answers while the function runs', async () => {
  const { silence, pass, open, scene, next, ask, warn, listClosed } = await setUp();
  open.mockImplementation(async () => {
    scene.silentSinceMs = undefined;
    return engineInstance(next, 'opened');
  });
  silence();
  await pass(2_500);
  expect([await ask(), listClosed(), warn.mock.calls]).toEqual(['old', [true], []]);
});

it.each<[string, (setup: Setup) => unknown]>([
  ["the application's client reconnects", ({ reconnectOwn }) => reconnectOwn()],
  ["the application's client is closed", ({ scene }) => (scene.isClosed = true)],
  ['the locks are closed', ({ instance }) => instance.close?.()],
])('the opened client is closed when %s', async (_, act) => {
  const setup = await setUp();
  setup.silence();
  await setup.pass(2_500);
  await act(setup);
  await setup.pass(500);
  expect([setup.listClosed(), await setup.ask()]).toEqual([[true], 'old']);
});

it('a READONLY from a server that is the master again opens no client', async () => {
  const { instance, ask, pass, open } = await setUp();
  instance.leaveReplica?.(0);
  await ask();
  await pass(5_000);
  expect(open).not.toHaveBeenCalled();
});
