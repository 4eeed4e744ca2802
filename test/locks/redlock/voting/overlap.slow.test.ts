/** Processes that each have their own names and connections for the servers a to e, as with sidecars. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Timer } from '../../../../src/base/world.ts';
import type { Instance } from '../../../../src/client/instance.ts';
import { type LockOptions, Redlock, type RedlockOptions } from '../../../../src/redlock.ts';
import { DriftingWorld, quorumFixture } from '../../../support/redlock/quorum.ts';
import { runParameters } from '../../deployment.ts';

/** A number is a delay in milliseconds. */
type Route = number | 'down' | 'hung';

const TTL_MS = 10_000;
/** Covers an instance timeout and a retry. */
const PROMPT_MS = 600;

/** A process whose timers can be held up, as by a blocked event loop. */
class StallingWorld extends DriftingWorld {
  stallsUntilMs = 0;

  override setTimer(callback: () => void, delayMs: number): Timer {
    const fire = () => {
      const leftMs = this.stallsUntilMs - this.monotonicMs();
      if (leftMs > 0) timer = super.setTimer(fire, leftMs);
      else callback();
    };
    let timer = super.setTimer(fire, delayMs);
    return { ...timer, cancel: () => timer.cancel() };
  }
}

/** @param identity begins each server's identity. Lists of equal rank are ordered by ID, in which a gap sorts between digits and letters. */
async function fixture(seed = 1, identity = 'f') {
  const { trueClock: clock, nodes } = quorumFixture(5, seed);
  const sleep = (ms: number) => new Promise<void>((resolve) => clock.setTimer(resolve, ms));
  let processCount = 0;
  const start = (servers: string, routes: Record<string, Route> = {}, options: RedlockOptions = {}) => {
    const name = `p${processCount++}`;
    const connect = (server: string): Instance => {
      const { instance } = nodes['abcde'.indexOf(server)]!;
      const evaluate: Instance['evaluate'] = async (...request) => {
        const route = routes[server] ?? 0;
        if (route === 'down') throw new Error('connect ECONNREFUSED');
        if (route === 'hung') return new Promise(() => {});
        if (route > 0) await sleep(route);
        return instance.evaluate(...request);
      };
      return { ...instance, name: `${server}.${name}`, evaluate };
    };
    const world = new StallingWorld(clock);
    const locks = new Redlock([...servers].map(connect), { world, ...options });
    /** Resolves to `granted`, or to the error's message. */
    const attempt = (resource = name, terms: LockOptions = {}) =>
      locks.using(resource, { waitMs: PROMPT_MS, ...terms }, () => 'granted').catch(({ message }) => message);
    const hold = (resource = `${name}:held`) =>
      clock.advanceUntil(locks.acquire(resource, { renew: true, waitMs: PROMPT_MS }));
    return { routes, world, attempt, hold };
  };
  type Process = ReturnType<typeof start>;
  /** Lets all processes try to lock once a second, and expects the healthy ones to succeed. */
  const use = async (seconds: number, healthy: readonly Process[], others: readonly Process[] = []) => {
    for (let count = 0; count < seconds; count++) {
      for (const each of others) void each.attempt();
      const results = await clock.advanceUntil(Promise.all(healthy.map((each) => each.attempt())));
      expect(results).toEqual(healthy.map(() => 'granted'));
      await clock.advanceAsync(1_000);
    }
  };
  await clock.advanceUntil(start('abcde').attempt('first', { waitMs: 3 * TTL_MS }));
  for (const [index, { engine }] of nodes.entries())
    engine.call('HSET', 'lock:record', 'identity', `${identity}.${index}`);
  await clock.advanceAsync(4 * TTL_MS);
  return { clock, nodes, start, use };
}

describe('a process that reaches a majority of its servers gets and keeps its locks', () => {
  it.each(['0', 'f'])('while an earlier one reaches only one server (identity %s)', async (identity) => {
    const { start, use } = await fixture(1, identity);
    const [cutOff, healthy] = [start('abc'), start('abc')];
    await use(4, [cutOff]);
    const held = await healthy.hold();
    Object.assign(cutOff.routes, { b: 'down', c: 'down' });
    await use(15, [healthy], [cutOff]);
    expect(held.isHeld).toBe(true);
  });

  it.each(['down', 'hung'] as const)('while a server is %s, even if it starts then', async (fault) => {
    const { start, use } = await fixture();
    const processes = [start('abc'), start('abc'), start('abc')];
    await use(4, processes);
    for (const { routes } of processes) routes.c = fault;
    await use(15, processes);
    await use(5, [...processes, start('abc', { c: fault }), start('abc', { c: fault })]);
  });

  it('while and after an earlier one connects to two servers late', async () => {
    const { clock, start, use } = await fixture();
    const slow = start('abc', { b: 'down', c: 'down' });
    await clock.advanceUntil(slow.attempt());
    await use(1, [start('abc')]);
    Object.assign(slow.routes, { b: 0, c: 0 });
    await use(1, [slow]);
    await use(1, [start('abc')]);
  });

  it('while each of them misses a different server', async () => {
    const { start, use } = await fixture();
    await use(15, [start('abc', { a: 'down' }), start('abc', { b: 'down' }), start('abc', { c: 'down' })]);
  });

  it('whenever the processes start, and whichever server or process has a fault', () =>
    fc.assert(
      fc.asyncProperty(
        fc.nat(1_000),
        fc.array(
          fc.record({
            pauseMs: fc.constantFrom(0, 3, 300, 4_000, 12_000),
            delaysMs: fc.array(fc.constantFrom(0, 1, 5, 40), { minLength: 3, maxLength: 3 }),
            fault: fc.constantFrom('none', 'server', 'one route', 'two routes', 'restart'),
            route: fc.constantFrom<Route>('down', 'hung'),
            server: fc.nat(2),
            victim: fc.nat(4),
          }),
          { minLength: 2, maxLength: 5 },
        ),
        async (seed, steps) => {
          const { clock, nodes, start, use } = await fixture(seed, seed % 2 === 0 ? 'f' : '0');
          const processes: ReturnType<typeof start>[] = [];
          const held = new Map<(typeof processes)[number], { readonly isHeld: boolean }>();
          for (const { pauseMs, delaysMs, fault, route, server, victim } of steps) {
            const [a = 0, b = 0, c = 0] = delaysMs;
            processes.push(start('abc', { a, b, c }));
            const healthyRoutes = processes.map(({ routes }) => ({ ...routes }));
            const [name, nextName] = ['abc'[server]!, 'bca'[server]!];
            const target = processes[victim % processes.length]!;
            if (fault === 'server') for (const { routes } of processes) routes[name] = route;
            if (fault === 'one route' || fault === 'two routes') target.routes[name] = route;
            if (fault === 'two routes') target.routes[nextName] = route;
            if (fault === 'restart') nodes[server]!.restartEmpty();
            const cutOff = fault === 'two routes' ? [target] : [];
            const healthy = processes.filter((each) => !cutOff.includes(each));
            for (const each of cutOff) held.delete(each);
            await clock.advanceAsync(pauseMs);
            await use(5, healthy, cutOff);
            for (const each of healthy)
              if (!held.has(each)) held.set(each, await each.hold(`held:${clock.nowMs()}:${held.size}`));
            for (const [index, { routes }] of processes.entries())
              Object.assign(routes, healthyRoutes[index]);
            // The next fault must be the only one: grace periods end, and clients probe a hung server again.
            await use(fault === 'none' ? 0 : 15, healthy, cutOff);
            expect([...held.values()].filter(({ isHeld }) => !isHeld)).toEqual([]);
          }
        },
      ),
      runParameters(8),
    ));
});

describe('beside a stray process that keeps trying', () => {
  async function stall(stallMs: number) {
    const { clock, start, use } = await fixture();
    const [service, stray] = [start('abc', {}, { ttlMs: 2_000 }), start('cde')];
    await use(4, [service]);
    await use(4, [service], [stray]);
    service.world.stallsUntilMs = service.world.monotonicMs() + stallMs;
    await clock.advanceAsync(stallMs - 500);
    const held = await stray.hold('order');
    const idleStray = start('cde', {}, { ttlMs: 1_000 });
    expect(await clock.advanceUntil(idleStray.attempt())).toBe('granted');
    await clock.advanceAsync(500);
    return { clock, service, stray, idleStray, held, use };
  }

  it.each([3_000, 60_000])(
    "a service that stalls for %i ms returns once the stray's lock has ended",
    async (ms) => {
      const { clock, service, stray, held, use } = await stall(ms);
      expect(await clock.advanceUntil(service.attempt('order', { waitMs: 2 * TTL_MS }))).toBe('granted');
      expect(held.isHeld).toBe(false);
      await use(15, [service], [stray]);
      expect(await clock.advanceUntil(stray.attempt())).toContain('conflicting setup');
    },
  );

  it.each(['another process of the stray list is refused', 'the shared server hangs for a moment'])(
    "a service that has stalled still waits for the stray's lock if %s",
    async (event) => {
      const { clock, service, held, idleStray } = await stall(3_000);
      const lock = service.attempt('order', { waitMs: 3 * TTL_MS }).then((result) => [result, held.isHeld]);
      await clock.advanceAsync(1_000);
      if (event.includes('refused')) void idleStray.attempt();
      else service.routes.c = 'hung';
      await clock.advanceAsync(1_500);
      service.routes.c = 0;
      expect(await clock.advanceUntil(lock)).toEqual(['granted', false]);
    },
  );

  it('a majority that returns while the shared server hangs waits for the list that this server has shown', async () => {
    const { clock, start, use } = await fixture();
    const [service, stray] = [start('abc', {}, { ttlMs: 2_000 }), start('cde')];
    await use(12, [service]);
    Object.assign(service.routes, { a: 'down', b: 'down' });
    await use(4, [], [service]);
    const held = await stray.hold('order');
    await use(1, [], [service]);
    Object.assign(service.routes, { a: 0, b: 0, c: 'hung' });
    const lock = service.attempt('order', { waitMs: TTL_MS / 2 });
    expect(await clock.advanceUntil(lock)).not.toBe('granted');
    expect(held.isHeld).toBe(true);
    service.routes.c = 0;
    const retry = service.attempt('order', { waitMs: 3 * TTL_MS }).then((result) => [result, held.isHeld]);
    expect(await clock.advanceUntil(retry)).toEqual(['granted', false]);
  });

  it('a process that stalls for ten minutes is the newcomer', async () => {
    const { clock, service, held } = await stall(600_000);
    expect(await clock.advanceUntil(service.attempt())).toContain('conflicting setup');
    expect(held.isHeld).toBe(true);
  });

  it("a server that returns doesn't vote while a list that was admitted without it may hold locks", async () => {
    const { clock, start, use } = await fixture();
    const [service, stray] = [start('abc', { c: 'down' }), start('abd')];
    await use(4, [service]);
    stray.routes.b = 'down';
    const held = await stray.hold('order');
    service.routes.c = 0;
    const lock = service.attempt('order', { waitMs: 3 * TTL_MS }).then((result) => [result, held.isHeld]);
    expect(await clock.advanceUntil(lock)).toEqual(['granted', false]);
  });
});
