/**
 * Property: if a client gives commands each other's replies, calls may fail, but no grant, extension, restart check or fence
 * verdict is wrong. Two `Redlock` objects, a fence and the application share one connection.
 */
import assert from 'node:assert';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { createServerQueries } from '../../../src/client/appendfsync.ts';
import type { Instance } from '../../../src/client/instance.ts';
import { fetchServerKeys } from '../../../src/client/server-key.ts';
import {
  type Lock,
  LockLost,
  LockUnavailable,
  OutcomeUnknown,
  Redlock,
  redisFence,
  StaleToken,
} from '../../../src/redlock.ts';
import { quickOrFull } from '../../support/effort.ts';
import { advanceUntilSettled, serviceFixture } from '../../support/redlock/quorum.ts';
import { tagReply } from '../../support/redlock/reply-tag.ts';
import { SEED } from '../../support/seed.ts';

const MISMATCH = /another command's reply.* node-redis 5 .* Replace the client/;
const TTL_MS = 5_000;

/** A server, and a connection on which a command can get an earlier reply, and leave its own for a later command. */
function connect(stringNumbers: boolean) {
  const { trueClock: clock, node } = serviceFixture();
  /** For each of the next commands: which undelivered reply it gets. Zeros shift the replies, and -1 is its own. */
  const picks: number[] = [];
  const undelivered: Promise<unknown>[] = [];
  const send = (run: () => unknown) => {
    const reply = (async () => run())().then((value) =>
      stringNumbers && typeof value === 'number' ? String(value) : value,
    );
    reply.catch(() => {});
    undelivered.push(reply);
    const pick = picks.shift() ?? -1;
    return undelivered.splice(pick < 0 ? pick : pick % undelivered.length, 1)[0]!;
  };
  const instance: Instance = {
    ...node.instance,
    evaluate: (...call) => send(() => node.instance.evaluate(...call)),
  };
  const modules = [
    new Redlock([instance], { clock, ttlMs: TTL_MS }),
    new Redlock([instance], { clock, ttlMs: TTL_MS }),
  ];
  return { clock, node, picks, undelivered, modules, fence: redisFence(instance), held: [] as Lock[] };
}

type Setup = ReturnType<typeof connect>;
const fenced = (token: number) => ({ resources: ['data'], token });
const markOf = ({ node }: Setup) => Number(node.engine.call('GET', 'fence:{data}'));

/** Each step takes a number from 0 to 3, and checks its result against the server's data. */
const STEPS = {
  async acquire({ modules, node, held }: Setup, n: number) {
    const name = n < 2 ? 'a' : 'b';
    const lock = await modules[n % 2]!.tryAcquire(name);
    if (lock === undefined) return;
    assert.equal(node.holder(name), `${lock.value}|${lock.token}`, 'the server has not granted this lock');
    assert(!held.some((each) => each.isHeld && each.resources[0] === name), 'two holders');
    held.push(lock);
  },
  async extend({ node, held }: Setup, n: number) {
    const lock = held[n % held.length];
    if (!lock?.isHeld) return;
    await lock.extend();
    assert.equal(
      node.holder(lock.resources[0]!),
      `${lock.value}|${lock.token}`,
      'the server has not extended this lock',
    );
  },
  async extendDeleted({ node, held }: Setup) {
    const lock = held.pop();
    if (!lock?.isHeld) return;
    node.engine.call('DEL', `lock:{${lock.resources[0]}}`);
    await STEPS.extend({ node, held: [lock] } as Setup, 0).finally(() => lock.release());
  },
  release: async ({ held }: Setup) => void (await held.shift()?.release()),
  async restart({ node }: Setup, n: number) {
    if (n > 0) return;
    node.restartEmpty();
    node.reconnect();
  },
  async enter(setup: Setup, n: number) {
    const isStale = markOf(setup) > n + 1;
    await setup.fence.enter(fenced(n + 1)).then(
      () => assert(!isStale, 'a stale holder has entered'),
      (error) => assert(isStale || !(error instanceof StaleToken), 'the latest holder is rejected'),
    );
  },
  async write(setup: Setup, n: number) {
    const count = () => Number(setup.node.engine.call('GET', 'writes'));
    for (const token of [n, markOf(setup)]) {
      const before = count();
      await setup.fence.eval(fenced(token), "return redis.call('INCR', KEYS[1])", ['writes']).then(
        (reply) => assert.deepEqual([reply, count()], [before + 1, before + 1]),
        (error) =>
          assert(error instanceof StaleToken ? count() === before : error instanceof OutcomeUnknown, error),
      );
    }
  },
};

const step = fc.record({
  name: fc.constantFrom('acquire', ...(Object.keys(STEPS) as (keyof typeof STEPS)[])),
  n: fc.nat(3),
  applicationReplies: fc.array(
    fc.constantFrom<unknown>(1, 305, '305', 'OK', null, [], 'extended', ['entered']),
    { maxLength: 1 },
  ),
  picks: fc.array(fc.constantFrom(-1, -2, 0, 0, 1), { maxLength: 3 }),
});

it("no lock or fence takes another command's reply for its own, and they work again afterwards", async () => {
  const property = fc.property(
    fc.array(step, { minLength: 12, maxLength: 20 }),
    fc.boolean(),
    async (steps, stringNumbers) => {
      const setup = connect(stringNumbers);
      const { clock, modules } = setup;
      const useLocks = async () => {
        for (const locks of modules) await clock.advanceUntil(locks.using('a', { waitMs: 30_000 }, () => {}));
      };
      await useLocks();
      for (const { name, n, applicationReplies, picks } of steps) {
        setup.undelivered.push(...applicationReplies.map(async (reply) => reply));
        setup.picks.splice(0, Number.POSITIVE_INFINITY, ...picks);
        await clock.advanceUntil(STEPS[name](setup, n)).catch((error) => {
          if (!(error instanceof LockUnavailable || error instanceof LockLost)) throw error;
        });
      }
      setup.picks.length = 0;
      await useLocks();
    },
  );
  await fc.assert(property, { seed: Number(SEED), numRuns: quickOrFull(40, 2_000) });
});

it("a mismatch is an outage, whose message names the cause and the remedy, but doesn't quote the reply", async () => {
  const { trueClock, pod } = serviceFixture();
  let isMixingUp = false;
  const locks = pod({}, (instance) => ({
    ...instance,
    evaluate: (...call) => (isMixingUp ? 'a secret' : instance.evaluate(...call)),
  }));
  await locks.acquire('other');
  isMixingUp = true;
  const { value } = await advanceUntilSettled(trueClock, locks.tryAcquire('a'));
  expect(value).toMatchObject({ isContention: false, message: expect.stringMatching(MISMATCH) });
  expect(String(value)).not.toMatch(/secret|mock/);
  await expect(redisFence(async () => 1).eval(fenced(1), 'return 1', [])).rejects.toMatchObject({
    name: 'OutcomeUnknown',
    message: expect.stringMatching(MISMATCH),
  });
});

it("a restart check doesn't accept the reply to an earlier check", async () => {
  const { pod, node, trueClock } = serviceFixture();
  let firstCheck: unknown;
  const locks = pod({}, (instance) => ({
    ...instance,
    evaluate: (script, ...call) =>
      script.name === 'check'
        ? (firstCheck ??= instance.evaluate(script, ...call))
        : instance.evaluate(script, ...call),
  }));
  await locks.using('a', () => {});
  node.reconnect();
  expect(String((await advanceUntilSettled(trueClock, locks.tryAcquire('a'))).value)).toMatch(MISMATCH);
});

it("a restart check fails if INFO gets another command's reply", async () => {
  const { pod, trueClock } = serviceFixture();
  const locks = pod({}, (instance) => ({
    ...instance,
    ...createServerQueries(async () => 305),
    evaluate: (script, keys, args, signal) =>
      script.name === 'check' && !String(args).includes('has_facts')
        ? tagReply(args, 'needs-facts - - -')
        : instance.evaluate(script, keys, args, signal),
  }));
  expect(String((await advanceUntilSettled(trueClock, locks.tryAcquire('a'))).value)).toMatch(MISMATCH);
});

it("another command's reply isn't taken for the names of keys", async () => {
  await expect(fetchServerKeys({ send: async () => ['0', ['b']] }, ['a'])).rejects.toThrow(MISMATCH);
});

it("a fenced script that is resent after another command's NOSCRIPT doesn't take its first reply for the second", async () => {
  const { engine } = serviceFixture().node;
  const source = "return redis.call('INCR', KEYS[1])";
  const replies: unknown[] = [];
  const send = async (command: string, args: readonly unknown[]) => {
    replies.push(engine.call(command, ...args.map(String)));
    const reply = replies.shift();
    if (reply instanceof Error) throw reply;
    return reply;
  };
  const fence = redisFence({
    eval: (...args: unknown[]) => send('EVAL', args),
    evalsha: (...args: unknown[]) => send('EVALSHA', args),
  });
  await fence.enter(fenced(1));
  expect(await fence.eval(fenced(1), source, ['writes'])).toBe(1);
  replies.push(new Error('NOSCRIPT No matching script.'));
  await expect(fence.eval(fenced(1), source, ['writes'])).rejects.toThrow(OutcomeUnknown);
});
