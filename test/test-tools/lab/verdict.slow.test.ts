/** The suite reports each bug once, blames only the lock, and doesn't pass what it hasn't run. */
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { RealWorld } from '../../../src/base/world.ts';
import {
  type BasicLock,
  type ClientAdapter,
  checkHistory,
  type GuaranteeViolation,
  planOf,
  readToken,
  repeat,
  run,
  search,
  tidelockAdapter,
  writeToken,
} from '../../../src/lab.ts';
import type { PlanChanges } from '../../../src/test-tools/lab/run/plan.ts';
import { FailureReporter } from '../../../src/test-tools/lab/story/failure-reporter.ts';
import { writeTimeline } from '../../../src/test-tools/lab/story/text-timeline.ts';
import {
  CORRECT_LOCKS,
  type HandWrittenLock,
  installLock,
  RENEW,
  watchdog,
} from '../../support/lab/hand-written.ts';
import { plainLock } from '../../support/lab/plain-lock.ts';
import { runSuite } from '../../support/lab/suite-outcome.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';

type Parts = Omit<HandWrittenLock, 'name'>;

const HEAD = `const { redis } = require('./redis.cjs');`;
const SET = `redis.set(key, value, 'PX', ttlMs, 'NX')`;
const RELEASE = 'redis.eval(RELEASE, 1, key, value)';
const GET_THEN_DEL = { release: 'if ((await redis.get(key)) === value) await redis.del(key);' };
const NODE_REDIS = CORRECT_LOCKS.find(({ name }) => name === 'node-redis')!;

async function check(
  parts: Parts,
  options: Parameters<typeof runSuite>[1],
  members: Partial<ClientAdapter> = {},
) {
  using installed = installLock({ name: '', ...parts });
  return await runSuite({ ...installed.adapter, ...members } as ClientAdapter<BasicLock>, {
    directory: installed.directory,
    ...options,
  });
}

/** Makes a package name resolve to one of the project's aliases, from a lock's directory. */
function linkPackage(directory: string, name: string, alias: string): void {
  mkdirSync(join(directory, 'node_modules'));
  const target = realpathSync(join(import.meta.dirname, '../../../node_modules', alias));
  symlinkSync(target, join(directory, 'node_modules', name), 'junction');
}

describe('the report', () => {
  it('shows one bug once, and refers to it from the other guarantees that it violates', async () => {
    const { errors } = await check(GET_THEN_DEL, { seeds: 5, shrinkRuns: 60, shrinkSeconds: 1_000 });
    expect(Object.keys(errors)).toEqual(['exclusion', 'deadline', 'linearizable']);
    expect(errors.exclusion?.message).toMatch(
      /^Client \d and client \d both hold the lock.*\nmy-lock, seed (.*\n)+! .*\nBefore that, the lab .*paused client.*\nRedis commands.*\n( +\d.*\n)+To reproduce: .*$/,
    );
    for (const { message } of [errors.deadline!, errors.linearizable!])
      expect(message).toMatch(/^.*\nThe run that is shown for `exclusion` also violates .*$/);
  });

  it('shows a second bug in full', async () => {
    const acquire = 'return (await redis.setnx(key, value)) && (await redis.pexpire(key, ttlMs)) && lock;';
    const { errors } = await check({ ...GET_THEN_DEL, acquire }, { seeds: 12 });
    expect(errors.exclusion?.message).toContain('To reproduce');
    expect(errors.orphans?.message).toContain('To reproduce');
  });

  it('shows the run for whichever test comes first, and again if that test is retried', async () => {
    const plan = planOf({ instances: 1, workload: { rounds: 2 } });
    const history = await run({ seed: 1, plan, adapter: plainLock({ isSound: false }) });
    const failure = { history, judged: checkHistory(history), verdict: 'inside' } as const;
    const reporter = new FailureReporter();
    const hasPicture = (['deadline', 'exclusion', 'deadline'] as const).map((promise) =>
      reporter.report({ ...failure, promise }).includes('│'),
    );
    expect(hasPicture).toEqual([true, false, true]);
  });

  it.each<[string | undefined, PlanChanges]>([
    [undefined, {}],
    ['release the same lock twice', { workload: { releasesTwice: 1 } }],
    ['skip a release', { workload: { abandons: 1, rounds: 1 } }],
    ['work for longer than the TTL', { workload: { workMs: 9_000, ttlMs: 5, thinkMs: 0 } }],
    ['ran 3 callers in each process', { workload: { callers: 3 } }],
    ['dropped packets', { network: { ...planOf().network, lossShare: 0.01 } }],
    ['let the clocks drift', { clocks: { driftPpm: 5_000, offsetMs: 0 } }],
    ['paused client 2', { faults: [{ kind: 'pause', node: 'c2', atMs: 0, forMs: 1 }] }],
    ['losing any reply', { faults: [{ kind: 'reset', client: 'c1', instance: 'i1', atMs: 0 }] }],
  ])('says what the lab did before a violation: %s', async (text, changes) => {
    const plan = planOf({ instances: 1, ...changes });
    const history = await repeat(plainLock(), { library: 'plain-lock', level: 'port', seed: 1, plan });
    const atUs = history.events.at(-1)!.at;
    const violation = {
      promise: 'clean',
      sinceUs: 0,
      atUs,
      untilUs: atUs,
      locks: [],
      sentence: '',
      reliesOn: [],
      verdict: 'inside',
      broken: [],
    } as const;
    const timeline = writeTimeline(history, { status: 'inside', violations: [violation], promises: [] });
    expect(/^Before that, the lab .*/m.exec(timeline)?.[0]).toEqual(text && expect.stringContaining(text));
  });

  it('names a second release, but prefers a run without one', async () => {
    const afterRelease =
      'if (lock.isReleased) return sleep(10).then(() => redis.del(key)); lock.isReleased = true;';
    const options = { seeds: 12, longOutages: false, space: { instances: [1], clients: [4] } };
    const { errors } = await check({ release: `${afterRelease} await ${RELEASE};` }, options);
    const [error] = Object.values(errors) as GuaranteeViolation[];
    expect(error?.message).toMatch(/release the same lock twice.*\n.*without 'releasesTwice'/);
    const { seed } = readToken(error!.token);
    const both = await check({ release: `${afterRelease} ${GET_THEN_DEL.release}` }, { ...options, seed });
    expect(both.errors.exclusion?.message).toMatch(/^Before that, the lab (?!.*twice)/m);
  });

  it('names the guarantees for other kinds of lock in one line, and explains those that can be turned on', async () => {
    const { printed } = await check({}, { seeds: 1 });
    expect(printed.split('\n').slice(1, -1)).toEqual([
      'Not for this kind of lock: readers-writers, permits, told, tokens, lost-update, once-per-period, one-adopter',
      'Not checked:',
      expect.stringMatching(/^ {2}bypass: .*space.guarantees to \{ bypass: 20 \}/),
      expect.stringMatching(/^ {2}failover: .*'sentinel'/),
    ]);
    const head = `${HEAD} exports.token = () => 1; exports.signal = () => new AbortController().signal;`;
    const { skipped } = await check({ head }, { seeds: 1 });
    expect([skipped.tokens, skipped.told]).toEqual([
      expect.stringContaining('fenced: true'),
      expect.stringContaining('`tells`'),
    ]);
  });
});

describe('an ioredis lock without a level', () => {
  const QUICK = { seeds: 1, lateCalls: false, longOutages: false };

  it.each<[string, Parts]>([
    ['a pipeline', { release: 'await redis.pipeline().eval(RELEASE, 1, key, value).exec();' }],
    ['boolean and null arguments', { release: 'await redis.eval(RELEASE, 1, key, value, true, null);' }],
    ['a rare command', { release: `await ${RELEASE}; await redis.xadd('log', '*', 'key', key);` }],
    ['a method for Buffers', { release: `await ${RELEASE}; await redis.getBuffer(key);` }],
    ['a duplicate at start-up', { head: `${HEAD} redis.duplicate().on('error', () => {});` }],
    [
      'a command whose errors it swallows',
      { acquire: `try { await redis.hlen('h'); return (await ${SET}) && lock; } catch { return null; }` },
    ],
  ])('passes with %s', async (_, parts) => {
    const { errors, warnings } = await check(parts, QUICK);
    expect([errors, warnings]).toEqual([{}, [expect.stringContaining('has only a TTL')]]);
  });

  it('passes in a cluster, which needs real clients', async () => {
    const space = { instances: [1], topologies: ['cluster'], faults: [], rounds: 2 } as const;
    expect((await check({}, { ...QUICK, space })).errors).toEqual({});
  });

  it('moves to real clients if it only needs them after a fault', async () => {
    const acquire = `return (await ${SET}.catch(() => redis.lpush('errors', key).then(() => null))) && lock;`;
    const { errors, warnings } = await check({ acquire }, { seeds: 1 });
    expect([errors, warnings]).toEqual([{}, [expect.stringContaining('has only a TTL')]]);
  });

  it.each([
    ['port', ''],
    ['socket', `await redis.hlen('h');`],
  ])('has its bug found at the %s level', async (level, statement) => {
    const acquire = `${statement} return (await redis.set(key, value, 'PX', ttlMs)) && lock;`;
    const { errors } = await check({ acquire }, { ...QUICK, space: { instances: [1], clients: [3] } });
    expect(readToken((errors.exclusion as GuaranteeViolation).token).level).toBe(level);
  });
});

describe('a heartbeat after an outage', () => {
  const heartbeat = (onFailure: string) => ({
    head: `${HEAD} let pausedUntilMs = 0;`,
    ...watchdog(`(Date.now() < pausedUntilMs ? Promise.resolve() : ${RENEW}.catch(() => { ${onFailure} }))`),
  });

  it('fails if it stays dead, with a replay token that shows it again', async () => {
    using installed = installLock({ name: '', ...heartbeat('pausedUntilMs = Infinity;') });
    const { adapter, directory } = installed;
    const { errors } = await runSuite(adapter, { directory, seeds: 5 });
    const replay = readToken((errors.exclusion as GuaranteeViolation).token);
    expect(checkHistory(await repeat(adapter, replay, { directory })).status).toBe('inside');
  });

  it.each([
    ['carries on', ''],
    ['rests for a minute', 'pausedUntilMs = Date.now() + 60_000;'],
  ])('passes if it %s', async (_, onFailure) => {
    const space = { instances: [1], faults: ['crash'] } as const;
    expect((await check(heartbeat(onFailure), { seeds: 5, space })).errors).toEqual({});
  });
});

describe('a member that the default workload ignores', () => {
  const LEADS_ANYWAY = `${HEAD} exports.elect = (_, lead) => {
    const done = lead({ signal: new AbortController().signal }).catch(() => {});
    return () => done;
  };`;
  /** An election with keys of its own, whose leader steps down before its key expires if `stepsDown` is set. */
  const election = (stepsDown: boolean) => `${HEAD} exports.elect = ({ resource, ttlMs }, lead) => {
    const [key, value, term] = ['leader:' + resource, randomUUID(), new AbortController()];
    let expiry, isOver = false;
    const confirm = async (command, endMs = performance.now() + ttlMs * 0.98 - 2) => {
      if (!(await command.catch(() => 0)) || isOver || performance.now() >= endMs) return false;
      clearTimeout(expiry);
      return (expiry = setTimeout(() => ${stepsDown} && term.abort(), endMs - performance.now()));
    };
    const beat = setInterval(() => expiry && confirm(${RENEW}), ttlMs / 3);
    confirm(${SET}).then((isElected) => isElected && lead({ signal: term.signal })).catch(() => {});
    return () => ((isOver = true), clearInterval(beat), clearTimeout(expiry), ${RELEASE});
  };`;
  const readLock = (key: string, holder: string) => ({ resource: key.replace(/^\w+:/, ''), holder });

  it.each<[string, string, Parts, Partial<ClientAdapter>?]>([
    ['an election in which everyone leads', 'exclusion', { head: LEADS_ANYWAY }],
    [
      "a leader that doesn't step down when it is cut off",
      'exclusion',
      { head: election(false) },
      { readLock },
    ],
    [
      'a job that runs whenever its lock is free',
      'once-per-period',
      {
        head: `${HEAD} exports.runOnce = async (request, job) => {
        const lock = await exports.acquire(request);
        if (lock) await job({ signal: new AbortController().signal }).finally(() => exports.release(lock));
      };`,
      },
    ],
    [
      'a ticket that can be adopted twice',
      'one-adopter',
      {
        head: `${HEAD} exports.transfer = async (lock) => JSON.stringify(lock); exports.adopt = async (ticket) => JSON.parse(ticket);`,
      },
    ],
    ['a lock on several resources that only locks the first', 'exclusion', {}, { takesSeveral: true }],
    [
      'callers that share a value',
      'exclusion',
      {
        head: `${HEAD} const id = randomUUID(); exports.holder = () => id;`,
        value: 'id',
        acquire: `return ((await ${SET}) || (await ${RENEW})) && lock;`,
      },
    ],
  ])('%s fails `%s`', async (_, guarantee, parts, members) => {
    const { errors } = await check(parts, { seeds: 4, longOutages: false }, members);
    expect(errors[guarantee]?.name).toBe('GuaranteeViolation');
  });

  it("passes a correct election, although its leader doesn't exclude the holders of the lock", async () => {
    expect((await check({ head: election(true) }, { seeds: 6 }, { readLock })).errors).toEqual({});
  });

  it.each([{ kind: { permits: 2 } }, { sharing: true }])(
    "passes tidelock's own lock with %j",
    async (options) => {
      const space = { instances: [3], rounds: 4 };
      expect(
        (await runSuite(tidelockAdapter(options), { seeds: 5, lateCalls: false, space })).errors,
      ).toEqual({});
    },
  );

  it('fails if nobody is ever elected', async () => {
    const { errors } = await check({ head: `${HEAD} exports.elect = () => async () => {};` }, { seeds: 1 });
    expect(errors.exclusion?.message).toMatch(/^No call to elect succeeded/);
  });

  it('is left out, with a note, if the habits are given without it', async () => {
    const space = { instances: [1], habits: ['extends'] } as const;
    const { errors, printed } = await check({ head: LEADS_ANYWAY }, { seeds: 1, space });
    expect(errors).toEqual({});
    expect(printed).toContain("`elect` wasn't used. To test it, add 'leads' to space.habits.");
  });
});

it.each([
  [3, Number.POSITIVE_INFINITY, expect.stringContaining('ran out of time after 3 seeds')],
  [3, 3, undefined],
  [20, 100, undefined],
])(
  'a search that runs out of time after %d of %d seeds has the warning %s',
  async (count, seeds, expected) => {
    let nowMs = 0;
    using _ = vi.spyOn(RealWorld.prototype, 'monotonicMs').mockImplementation(() => nowMs);
    const { warning } = await search({
      adapter: plainLock(),
      planOf: () => planOf({ instances: 1, workload: { rounds: 1 } }),
      seeds,
      seconds: count,
      onRun: () => void (nowMs += 1_000),
    });
    expect(warning).toEqual(expected);
  },
);

describe('a lock that deletes its own key', () => {
  const giveUp = (afterMs: string) =>
    `lock.timer = setTimeout(() => (lock.isOver = ${RELEASE}.catch(() => {})), ${afterMs});`;
  const release = `clearTimeout(lock.timer); await ${RELEASE};`;

  it.each([
    ['the reply', `if (!(await ${SET})) return null; ${giveUp('ttlMs')} return lock;`],
    [
      'the request',
      `${giveUp('ttlMs')} if ((await ${SET}.catch(() => null)) && !lock.isOver) return lock; clearTimeout(lock.timer);`,
    ],
  ])('passes if it waits for the TTL, counted from %s', async (_, acquire) => {
    expect((await check({ acquire, release, extend: '' }, { seeds: 30, longOutages: false })).errors).toEqual(
      {},
    );
  });

  it.each([
    ['after half the TTL', 'ttlMs / 2', { extend: '' }],
    ['although it has been extended', 'ttlMs', {}],
  ])('fails if it does so %s', async (_, afterMs, parts) => {
    const acquire = `if (!(await ${SET})) return null; ${giveUp(afterMs)} return lock;`;
    expect((await check({ acquire, release, ...parts }, { seeds: 6 })).errors).toHaveProperty('deadline');
  });

  it.each([
    ['fails if it counts the time that it has waited for the lock', giveUp('ttlMs'), '', true],
    ['passes if it counts from its last attempt', '', `clearTimeout(lock.timer); ${giveUp('ttlMs')}`, false],
  ])('%s', async (_, atStart, atAttempt, isBug) => {
    const acquire = `${atStart}
      for (let count = 0; count < 8 && !lock.isOver; count++) {
        ${atAttempt}
        if ((await ${SET}.catch(() => null)) && !lock.isOver) return lock;
        await sleep(ttlMs / 10);
      }
      clearTimeout(lock.timer);`;
    const { errors } = await check({ acquire, release, extend: '' }, { seeds: 10, longOutages: false });
    expect('deadline' in errors).toBe(isBug);
  });
});

it.each([
  [0, 'kept'],
  [3, 'inside'],
])(
  "a waiter that removes a holder's key %d ms before its TTL is over gets the verdict %s",
  async (earlyMs, status) => {
    const script = `if redis.call('PTTL', KEYS[1]) > ${earlyMs} then return 0 end redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1`;
    const acquire = `while (!(await redis.eval("${script}", 1, key, value, ttlMs))); return lock;`;
    using installed = installLock({ name: '', acquire });
    const plan = planOf({ instances: 1, workload: { ttlMs: 50, rounds: 5, abandons: 1 } });
    const history = await run({
      seed: 1,
      plan,
      adapter: installed.adapter,
      packages: { directory: installed.directory },
    });
    expect(checkHistory(history).status).toBe(status);
  },
);

describe('a lock that hands its key to a waiter', () => {
  /** The release writes the waiter's value, with a suffix, for the waiter to find. `guard` protects the key of another holder. */
  const handingOver = (guard: string) => ({
    extend: '',
    acquire: `lock.value += '#' + ttlMs;
      if (await redis.set(key, lock.value, 'PX', ttlMs, 'NX')) return lock;
      await redis.set('next:' + key, value, 'PX', ttlMs);
      await sleep(ttlMs / 4);
      return (await redis.get(key)) === lock.value && lock;`,
    release: `await redis.eval("${guard} local next = redis.call('GETDEL', 'next:' .. KEYS[1]) " +
      "if next then redis.call('SET', KEYS[1], next .. '#1000', 'PX', 1000) else redis.call('DEL', KEYS[1]) end", 1, key, value);`,
  });
  const GUARD = `if redis.call('GET', KEYS[1]) ~= ARGV[1] then return end`;
  const readLock = (key: string, holder: string) =>
    key.startsWith('lock:') ? { resource: key.slice(5), holder } : undefined;
  const space = { instances: [1], ttlMs: [1_000] };

  it('passes', async () => {
    expect((await check(handingOver(GUARD), { seeds: 10, space }, { readLock })).errors).toEqual({});
  });

  it('passes with an ID that is made at start-up', async () => {
    const lock = {
      name: '',
      ...handingOver(GUARD),
      head: `${HEAD} const id = randomUUID(); let count = 0;`,
      value: `id + ++count`,
    };
    expect((await check(lock, { seeds: 10, space }, { readLock })).errors).toEqual({});
  });

  it("fails if it hands over another holder's key", async () => {
    expect((await check(handingOver(''), { seeds: 10, space }, { readLock })).errors).toHaveProperty(
      'exclusion',
    );
  });
});

describe("a lock whose own value contains another process's ID", () => {
  const readLock = (key: string, holder: string) =>
    key.startsWith('lock:') ? { resource: key.slice(5), holder } : undefined;
  const sharing = (id: string) => `await redis.set('epoch', ${id}, 'NX');
    lock.value = (await redis.get('epoch')) + Math.random();
    return (await redis.set(key, lock.value, 'PX', ttlMs, 'NX')) && lock;`;

  it.each<[string, Parts]>([
    ['a shared ID from start-up', { head: `${HEAD} const id = randomUUID();`, acquire: sharing('id') }],
    ['a shared ID from the first call', { acquire: sharing('value') }],
    [
      'the value of the lock that it has adopted',
      {
        head: `${HEAD} exports.transfer = async (lock) => JSON.stringify(lock);
          exports.adopt = async (ticket, { ttlMs }) => {
            const { key, value } = JSON.parse(ticket);
            const script = IF_OURS + "('SET', KEYS[1], ARGV[1] .. '+', 'PX', ARGV[2])";
            return (await redis.eval(script, 1, key, value, ttlMs)) && { key, value: value + '+' };
          };`,
      },
    ],
  ])('passes with %s', async (_, parts) => {
    expect((await check(parts, { seeds: 10, longOutages: false }, { readLock })).errors).toEqual({});
  });
});

describe('a lock that duplicates its connection', () => {
  async function listLeaks(parts: Parts, faults: PlanChanges['faults'] = []) {
    using installed = installLock({ ...parts, name: '' });
    const { adapter, directory } = installed;
    const plan = planOf({ instances: 1, clients: 1, faults, workload: { rounds: 1, ttlMs: 50 } });
    const { events } = await run({ seed: 1, plan, adapter, sockets: { client: adapter.client, directory } });
    return events.filter(({ kind }) => kind === 'leaked-timer');
  }

  it("doesn't leak the idle timer of a node-redis socket", async () => {
    const head = `${HEAD} redis.duplicate({ socket: { ...redis.options.socket, socketTimeout: 60_000 } }).connect();`;
    expect(await listLeaks({ ...NODE_REDIS, head })).toEqual([]);
  });

  it("doesn't leak the timer of a duplicate that is still waiting to reconnect", async () => {
    const head = `${HEAD} redis.duplicate({ retryStrategy: () => 600_000 }).on('error', () => {});`;
    const acquire = 'await sleep(1_000); return null;';
    expect(
      await listLeaks({ head, acquire }, [{ kind: 'reset', client: 'c1', instance: 'i1', atMs: 100 }]),
    ).toEqual([]);
  });

  it('still leaks a timer of its own', async () => {
    expect(
      await listLeaks({ head: `${HEAD} redis.duplicate(); setInterval(() => {}, 1_000);` }),
    ).toHaveLength(1);
  });
});

describe('node-redis 5, which gives a command the reply to its handshake', () => {
  /** After some of the pauses, the client learns of the reset just after it has queued a command. */
  const PLAN = planOf({
    instances: 1,
    clients: 1,
    workload: { rounds: 70, thinkMs: 1_000, workMs: 0 },
    assumptions: { pauseUs: 60_000_000 },
    faults: Array.from({ length: 20 }, (_, index) => index + 1).flatMap((turn) => [
      { kind: 'pause', node: 'c1', atMs: turn * 3_000, forMs: 2_000 },
      { kind: 'reset', client: 'c1', instance: 'i1', atMs: turn * 3_000 + 1_500 },
    ]),
  });

  async function searchOn(alias: string, parts: Parts) {
    using installed = installLock({ ...NODE_REDIS, ...parts });
    const { adapter, directory } = installed;
    linkPackage(directory, 'redis', alias);
    const planOfSeed = (seed: number) =>
      seed === 1 ? PLAN : planOf({ instances: 1, workload: { rounds: 3 } });
    return await search({ adapter, directory, planOf: planOfSeed, seeds: 2, shrinkRuns: 0 });
  }

  it.each<[string, Parts]>([
    ["the lab's client", {}],
    [
      'a client of its own',
      {
        head: `const redis = require('redis').createClient().on('error', () => {}); redis.connect();`,
        adapter: { client: 'redis', createsClients: true },
      },
    ],
  ])('is blamed instead of a correct lock on %s', async (_, parts) => {
    const { findings, warning } = await searchOn('redis5', parts);
    expect([findings, warning]).toEqual([
      [],
      expect.stringMatching(/^node-redis gave SET .* not in my-lock/),
    ]);
  });

  it.each(['redis-4.7', 'redis'])("isn't confused with %s", async (alias) => {
    const { findings, warning } = await searchOn(alias, {});
    expect([findings, warning]).toEqual([[], undefined]);
  });

  it("doesn't hide a bug of the lock in another run", async () => {
    const { findings } = await searchOn('redis5', {
      acquire: 'return (await redis.set(key, value, { PX: ttlMs })) && lock;',
    });
    expect(findings.map(({ promise, seed }) => `${promise} ${seed}`)).toContain('exclusion 2');
  });

  it('is blamed in a replay too', async () => {
    using installed = installLock(NODE_REDIS);
    linkPackage(installed.directory, 'redis', 'redis5');
    vi.stubEnv('TIDELOCK_REPLAY', writeToken({ library: 'my-lock', level: 'socket', seed: 1, plan: PLAN }));
    onTestFinished(() => void vi.unstubAllEnvs());
    const { errors } = await runSuite(installed.adapter, { directory: installed.directory });
    expect(Object.values(errors).map(String)).toEqual([expect.stringContaining('a bug in node-redis')]);
  });
});

it.each([
  ['is a symlink', 'link', '.'],
  ['contains a symlink', '.', './link'],
])('a missing file can be mocked if the directory %s', async (_, directory, prefix) => {
  const root = createTemporaryDirectory();
  mkdirSync(join(root, 'real'));
  symlinkSync(join(root, 'real'), join(root, 'link'), 'junction');
  writeFileSync(join(root, 'real/lock.cjs'), `module.exports = require('./missing/lock.cjs');`);
  const { startOn, ...library } = plainLock();
  const adapter: ClientAdapter = {
    ...library,
    startOn: (context) =>
      context.require(`${prefix}/lock.cjs`, {
        [`${prefix}/missing/lock.cjs`]: startOn(context),
      }) as ReturnType<typeof startOn>,
  };
  const { events } = await run({
    seed: 1,
    plan: planOf({ instances: 1 }),
    adapter,
    packages: { directory: join(root, directory) },
  });
  expect(events.map(({ kind }) => kind)).toContain('granted');
});
