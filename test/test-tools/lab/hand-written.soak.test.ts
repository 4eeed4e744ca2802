/** With the suite's defaults, no correct hand-written lock fails, and every classic mistake is found within 200 seeds. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  checkHistory,
  explore,
  GuaranteeViolation,
  planOf,
  readToken,
  repeat,
  run,
  search,
  writeToken,
} from '../../../src/lab.ts';
import { quickOrFull, sampleCases } from '../../support/effort.ts';
import {
  CORRECT_LOCKS,
  type HandWrittenLock,
  installLock,
  MISTAKEN_LOCKS,
  RENEW,
  watchdog,
} from '../../support/lab/hand-written.ts';
import { runSuite } from '../../support/lab/suite-outcome.ts';

const MAX_SEEDS = 200;
const FULL_TIMEOUT_MS = 600_000;
const RENEW_IN_SECONDS = 'redis.eval(EXTEND, 1, key, value, Math.ceil(ttlMs / 1000))';

async function check(lock: HandWrittenLock, options: Parameters<typeof runSuite>[1]) {
  using installed = installLock(lock);
  return await runSuite(installed.adapter, {
    directory: installed.directory,
    ...(lock.level && { level: lock.level }),
    ...options,
  });
}

const findLock = (name: string) => [...CORRECT_LOCKS, ...MISTAKEN_LOCKS].find((lock) => lock.name === name)!;

it.each(sampleCases(CORRECT_LOCKS, 6).map((lock) => [lock.name, lock] as const))(
  'a correct lock with %s passes',
  async (_, lock) => {
    // Locks with their own adapter settings use real clients, which are ten times slower.
    const { errors, warnings } = await check(lock, { seeds: quickOrFull(lock.adapter ? 1 : 6, MAX_SEEDS) });
    expect(errors).toEqual({});
    const { hasDeadline, limitation = 'has only a TTL' } = lock;
    expect(warnings).toEqual(hasDeadline ? [] : [expect.stringContaining(limitation)]);
  },
  FULL_TIMEOUT_MS,
);

it.each(sampleCases(MISTAKEN_LOCKS, 10).map((lock) => [lock.name, lock] as const))(
  'a lock that %s fails',
  async (_, lock) => {
    let error: Error | undefined;
    const { seedsPerSearch: seeds = 1 } = lock;
    for (let seed = 1; seed <= MAX_SEEDS && error === undefined; seed += seeds)
      error = (await check(lock, { seed, seeds, longOutages: seed === 1 })).errors[lock.violates];
    expect(error).toBeInstanceOf(GuaranteeViolation);
  },
  FULL_TIMEOUT_MS,
);

describe('a single run', () => {
  async function violationsOf(lock: HandWrittenLock, changes: Parameters<typeof planOf>[0]) {
    using installed = installLock(lock);
    const { adapter, directory } = installed;
    const plan = planOf({ instances: 1, ...changes });
    const history = await run({ seed: 1, plan, adapter, packages: { directory } });
    expect(history.events.filter(({ kind }) => kind === 'granted').length).toBeGreaterThan(0);
    return checkHistory(history).violations.map(({ sentence }) => sentence);
  }

  it("doesn't call a key an orphan while the TTL that the lock sent is running", async () => {
    const workload = { ttlMs: 1_000, abandons: 1 };
    expect(await violationsOf(findLock('a fixed TTL of 30 seconds'), { workload })).toEqual([]);
  });

  it('assumes that the work ends within the TTL if remainingMs is Infinity and there is no signal', async () => {
    const lock = {
      name: '',
      hasDeadline: true,
      acquire: `lock.expiresAt = Infinity; return (await redis.set(key, value, 'PX', ttlMs, 'NX')) && lock;`,
    };
    const workload = { ttlMs: 50, thinkMs: 50, overruns: 0.5, abandons: 0.3 };
    expect(await violationsOf(lock, { workload })).toEqual([]);
  });

  it.each([
    ['accepts', 'without', {}, []],
    ['rejects', 'with', { tells: { byUs: 1_000, afterJumpUs: 1_000 } }, ['deadline']],
  ])('%s a failed extension that shortens the key of a lock %s `tells`', async (_, __, tells, violated) => {
    const extend = `await redis.eval(EXTEND, 1, key, value, ttlMs); throw new Error('timed out');`;
    using installed = installLock({ ...findLock('a deadline'), extend });
    const workload = { rounds: 8, extends: 1, abandons: 1, ttlMs: 1_000, thinkMs: 3_000 };
    const history = await run({
      seed: 1,
      plan: planOf({ instances: 1, clients: 1, workload }),
      adapter: { ...installed.adapter, ...tells },
      packages: { directory: installed.directory },
    });
    const guarantees = checkHistory(history).violations.map(({ promise }) => promise);
    expect([...new Set(guarantees)].filter((name) => name === 'deadline')).toEqual(violated);
  });

  it('accepts a value made at start-up with several callers in each process', async () => {
    const lock = findLock('a deadline and a value made at start-up');
    const head = `${lock.head} exports.holder = () => id;`;
    expect(await violationsOf({ ...lock, head }, { workload: { callers: 3, resources: 1 } })).toEqual([]);
  });

  it.each(['a value made at start-up', 'a value made on first use'])(
    'attributes %s to each call that writes it',
    async (name) => {
      using installed = installLock(findLock(name));
      const { adapter, directory } = installed;
      const plan = planOf({ instances: 1, clients: 1, workload: { rounds: 2 } });
      const { events } = await run({ seed: 1, plan, adapter, packages: { directory } });
      expect(events.flatMap((event) => (event.kind === 'key-granted' ? event.owner : []))).toEqual([
        'c1/1',
        'c1/3',
      ]);
    },
  );

  it('still finds two holders if readLock recognises no key', async () => {
    using installed = installLock(findLock('acquires without NX'));
    const adapter = { ...installed.adapter, readLock: () => undefined };
    const { errors } = await runSuite(adapter, { directory: installed.directory, seeds: 1 });
    expect(errors.exclusion).toBeInstanceOf(GuaranteeViolation);
  });
});

describe('the suite', () => {
  it('says how many seeds a lock has passed', async () => {
    const { summary } = await check({ name: '' }, { seeds: 2 });
    expect(summary).toMatch(/^my-lock passed 2 seeds \(6 runs\) in [\d.]+ s$/);
  });

  it('gives a replay token that shows a late heartbeat again', async () => {
    using installed = installLock(findLock('has a callback, and a heartbeat every three TTLs'));
    const { adapter, directory } = installed;
    const { errors } = await runSuite(adapter, {
      directory,
      seeds: 5,
      space: { instances: [1], faults: [] },
    });
    const replay = readToken((errors.deadline as GuaranteeViolation).token);
    expect(checkHistory(await repeat(adapter, replay, { directory })).status).toBe('inside');
    // A token of version 0.9 has no such field.
    const { heldUntilReleased, ...plan } = replay.plan;
    expect(heldUntilReleased).toEqual(['acquire', 'using']);
    expect(checkHistory(await repeat(adapter, { ...replay, plan }, { directory })).status).toBe('kept');
  });

  it('cuts a holder off within a few seeds, so that its renewal neither succeeds nor fails', async () => {
    const { errors } = await check(findLock('only aborts its signal once a renewal has failed'), {
      seeds: 5,
      lateCalls: false,
    });
    expect(errors.exclusion?.message).toMatch(/^Before that, the lab .*cut client \d.* off from a server/m);
  });

  it("doesn't abandon a lock whose heartbeat would then keep its key and its timer alive", async () => {
    using installed = installLock(findLock('a timer that renews the lock and its deadline'));
    const { adapter, directory } = installed;
    const plan = planOf({ instances: 1, clients: 1, workload: { rounds: 1, abandons: 1 } });
    const { findings, tally } = await search({ adapter, directory, planOf: () => plan, seeds: 1 });
    expect([findings, tally.acquisitions]).toEqual([[], 1]);
  });

  it('picks a TTL that suits a fixed heartbeat, unless it is given one', async () => {
    const lock = { name: '', ...watchdog(RENEW, '10_000') };
    const fitted = await check(lock, { seeds: 4 });
    expect(fitted.errors).toEqual({});
    expect(fitted.warnings[0]).toContain('too late for a TTL of 1 s, so it was tested with 30 s');
    const { errors } = await check(lock, { seeds: 4, space: { instances: [1], ttlMs: [5_000] } });
    expect(errors.deadline).toBeInstanceOf(GuaranteeViolation);
  });

  it.each([
    [{}, true],
    [{ longOutages: false }, false],
    [{ space: { instances: [1], faults: [] } }, false],
  ])(
    'with %j, reaches the error handling behind a default client in its first seed: %s',
    async (options, isFound) => {
      const lock = findLock('goes ahead without the lock when a default ioredis client gives up');
      const { errors } = await check(lock, { seeds: 1, ...options });
      expect(errors.deadline?.message.includes('its key was never set') ?? false).toBe(isFound);
    },
  );

  it('gives a replay token that repeats a run with late calls', async () => {
    using installed = installLock(findLock('renews with a bare PEXPIRE'));
    const { adapter, directory } = installed;
    const { errors } = await runSuite(adapter, { directory, seeds: 1, shrinkRuns: 30 });
    const replay = readToken((errors.deadline as GuaranteeViolation).token);
    expect(replay.plan.lateCalls).toBeGreaterThan(0);
    const { violations } = checkHistory(await repeat(adapter, replay, { directory }));
    expect(violations.find(({ promise }) => promise === 'deadline')?.sentence).toMatch(
      /renews its lock on r1 at .*, but its key is no longer in Redis/,
    );
  });

  it.each([{ lateCalls: false }, { space: { instances: [1], faults: [] } }])(
    'makes no late calls with %j',
    async (options) => {
      const { errors } = await check(findLock('renews with a bare PEXPIRE'), { seeds: 1, ...options });
      expect(errors).toEqual({});
    },
  );

  it('reports a violation unshrunk when there is no time to shrink it', async () => {
    const tokenWith = async (options: object) =>
      (
        (await check(findLock('acquires without NX'), { seeds: 1, ...options })).errors
          .exclusion as GuaranteeViolation
      ).token;
    const unshrunk = await tokenWith({ shrinkRuns: 0 });
    expect(await tokenWith({ shrinkRuns: 10, shrinkSeconds: 0 })).toBe(unshrunk);
    expect(await tokenWith({ shrinkRuns: 10, shrinkSeconds: 1_000 })).not.toBe(unshrunk);
  });

  it('reports what it has found if a later run throws, and fails the other tests with the error', async () => {
    using installed = installLock(findLock('acquires without NX'));
    const { adapter, directory } = installed;
    let startCount = 0;
    const startOn: typeof adapter.startOn = (context) => {
      if (++startCount > 40) throw new Error('out of memory');
      return adapter.startOn(context);
    };
    const { errors } = await runSuite({ ...adapter, startOn }, { directory, seeds: 50 });
    expect(errors.exclusion).toBeInstanceOf(GuaranteeViolation);
    expect(errors.tokens?.message).toBe('my-lock failed to start: out of memory');
  });

  it("fails a lock whose TTL is so short that it's never held", async () => {
    const acquire = `return (await redis.set(key, value, 'PX', Math.ceil(ttlMs / 1000), 'NX')) && lock;`;
    const { errors } = await check({ name: '', acquire }, { seeds: 1 });
    expect(errors.exclusion?.message).toContain('was asked for a TTL of 50 ms, but set one of 1 ms');
  });

  it.each([
    ['extend', { extend: `return (await ${RENEW_IN_SECONDS}) && lock;` }],
    ['a timer', watchdog(RENEW_IN_SECONDS)],
  ])('fails a lock that passes seconds to PEXPIRE in %s', async (_, parts) => {
    const { errors } = await check({ name: '', ...parts }, { seeds: 1 });
    expect(errors.exclusion?.message).toContain('renewed it with a TTL of only 1 ms');
  });

  it("fails if extend succeeds without changing the key's TTL", async () => {
    const extend = 'return (await redis.get(key)) === value && lock;';
    const { errors } = await check({ name: '', extend }, { seeds: 1 });
    expect(errors.exclusion?.message).toContain(
      "Calls to extend succeeded for my-lock, but none changed its key's TTL",
    );
  });

  it.each([
    [`'PX', ttlMs + 5000`, /a TTL of about 5\.\d+ s when it was asked for 50 ms/],
    [`'EX', ttlMs * 2`, /a TTL of about (99\.\d|10\d) s when it was asked for 50 ms/],
    [`'EX', 30_000`, /a TTL of about (29|30)\d{3} s when it was asked for 3600 s/],
  ])('fails because its faults are too short for a key that is set with %s', async (ttl, pattern) => {
    const acquire = `return (await redis.set(key, value, ${ttl}, 'NX')) && lock;`;
    const space = { instances: [1], ttlMs: [50], faults: [] };
    const { errors } = await check({ name: '', acquire }, { seeds: 1, space });
    expect(errors.exclusion?.message).toMatch(pattern);
  });

  it('releases the original lock if extend only reports success', async () => {
    const extend = 'return (await redis.eval(EXTEND, 1, key, value, ttlMs)) === 1;';
    using installed = installLock({ name: '', extend });
    const { adapter, directory } = installed;
    const plan = planOf({ instances: 1, clients: 1, workload: { rounds: 1, extends: 1 } });
    const { events } = await run({ seed: 1, plan, adapter, packages: { directory } });
    expect(events.map(({ kind }) => kind)).toContain('key-released');
  });

  it("says that it can't find leaked timers if the application creates its clients", async () => {
    const { warnings } = await check(findLock('WATCH and MULTI instead of scripts'), { seeds: 1 });
    expect(warnings[0]).toContain("`clean` didn't check for leaked timers");
  });

  it.each(['release', 'extend'])('fails if no %s succeeds', async (method) => {
    const { errors } = await check({ name: '', [method]: `await redis.eval('return (', 0);` }, { seeds: 1 });
    expect(errors.exclusion?.message).toMatch(
      new RegExp(`^No call to ${method} succeeded .* Error compiling script`, 's'),
    );
  });

  it('reports no second holder for a renewal that returns false', async () => {
    const { errors } = await check(findLock('renews with PEXPIRE and then checks the value'), { seeds: 6 });
    expect(Object.keys(errors)).toEqual(['orphans']);
  });

  it("doesn't take a late reply for a lock without a key if readLock recognises no key", async () => {
    using installed = installLock({ name: '' });
    const adapter = { ...installed.adapter, readLock: () => undefined };
    const { errors } = await runSuite(adapter, { directory: installed.directory, seeds: 3 });
    const headlines = new Set(Object.values(errors).map(({ message }) => message.split(',')[0]));
    expect([...headlines]).toEqual(["The adapter for my-lock didn't recognise any key as a lock"]);
  });

  it.each([
    [
      "takes PTTL's -2 for success",
      'port',
      /(client \d): set lock:r\d .* NX → null\n(.*\n)*.*\1: pttl lock:r\d → -2\n/,
    ],
    ["takes PTTL's -2 for success", 'socket', /client \d: pttl lock:r\d → -2\n/],
    [
      'releases with GET and then DEL',
      'port',
      /(client \d): get lock:r\d → ".*"\n(.*\n)*.*\1: del lock:r\d → 1\n/,
    ],
  ] as const)('shows the commands of a lock that %s, at the %s level', async (name, level, pattern) => {
    const { errors } = await check(findLock(name), { seeds: 3, level });
    expect(Object.values(errors)[0]?.message).toMatch(pattern);
  });

  it("doesn't call the timers of a client that the application has created a leak", async () => {
    const { errors } = await check(findLock('WATCH and MULTI instead of scripts'), { seed: 10, seeds: 1 });
    expect(errors).toEqual({});
  });

  it("doesn't call the timer of a node-redis client that is still reconnecting a leak", async () => {
    expect((await check(findLock('node-redis'), { seed: 2, seeds: 1, lateCalls: false })).errors).toEqual({});
  });

  it('refuses to run a lock that creates its own clients at the port level', async () => {
    const { errors } = await check(findLock('WATCH and MULTI instead of scripts'), {
      seeds: 1,
      level: 'port',
    });
    expect(errors.exclusion?.message).toContain('An adapter with createsClients requires the socket level');
  });
});

describe('a programming error', () => {
  const WAITS_WITH_BLPOP = findLock('waits with BLPOP and then overwrites the key');
  const exporting = (code: string) => ({
    head: `const { redis } = require('./redis.cjs'); exports.${code};`,
  });

  it('fails every test, with its stack and the way out', async () => {
    const { errors } = await check(WAITS_WITH_BLPOP, { seeds: 1, level: 'port' });
    expect(Object.keys(errors)).toHaveLength(16);
    expect(errors.exclusion?.message).toMatch(
      /TypeError: redis.blpop is not a function\n +at .*lock\.cjs:11:\d+\n.*level: 'socket'/s,
    );
  });

  it.each([
    ['extend', { extend: 'typo;' }],
    ['release', { release: 'typo;' }],
    ['using', exporting('using = async () => typo')],
    ['close', exporting('close = async () => typo')],
    [
      'a later call of remainingMs',
      exporting('remainingMs = (lock) => (lock.asked ? typo : (lock.asked = 1))'),
    ],
    [
      "an error's cause",
      { release: `try { typo; } catch (cause) { throw new Error('failed', { cause }); }` },
    ],
    ['what isRefusal accepts', { ...exporting('isRefusal = () => true'), acquire: 'typo;' }],
  ])('is found in %s', async (_, parts) => {
    const { errors } = await check({ name: '', ...parts }, { seeds: 4 });
    expect(errors.exclusion?.message).toMatch(/ReferenceError: typo is not defined\n +at .*lock\.cjs:\d+/);
  });

  it('still fails the suite if the lock catches it, and a missing method was the cause', async () => {
    const acquire = `try { ${WAITS_WITH_BLPOP.acquire} } catch { return null; }`;
    const { errors } = await check({ name: '', acquire }, { seeds: 1, level: 'port' });
    expect(errors.exclusion?.message).toMatch(/tried to use blpop, .*level: 'socket'/s);
  });

  it('ends a systematic search at the port level, which otherwise picks real clients', async () => {
    using installed = installLock(WAITS_WITH_BLPOP);
    const { adapter, directory } = installed;
    await expect(explore({ adapter, directory, late: 0, level: 'port' })).rejects.toThrow(
      'redis.blpop is not a function',
    );
    const plan = { instances: 1, workload: { workMs: 1_000 } };
    const { findings } = await explore({ adapter, directory, plan, late: 0 });
    expect(findings.map(({ promise }) => promise)).toContain('exclusion');
  });

  it('fails the test of a replay token', async () => {
    const plan = planOf({ instances: 1 });
    vi.stubEnv('TIDELOCK_REPLAY', writeToken({ library: 'my-lock', level: 'port', seed: 1, plan }));
    onTestFinished(() => void vi.unstubAllEnvs());
    const { errors } = await check({ name: '', release: 'typo;' }, {});
    expect(Object.values(errors).map(String)).toEqual([expect.stringContaining('typo is not defined')]);
  });
});
