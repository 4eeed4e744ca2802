/** A grant that arrives too late to be used must be released, or it would block the lock until it expires. */

import { describe, expect, it, vi } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { parseReplies } from '../../../../src/locks/redlock/message/answer.ts';
import { keysOf } from '../../../../src/locks/redlock/message/key.ts';
import { resolveProfile } from '../../../../src/locks/redlock/voting/api-profile.ts';
import { PendingReleases } from '../../../../src/locks/redlock/voting/pending-releases.ts';
import { buildContext } from '../../../../src/locks/redlock/voting/quorum-context.ts';
import { resolveHost } from '../../../../src/locks/redlock/wiring/host.ts';

const INSTANCE_TIMEOUT_MS = 100;

/** Sends a release to the only instance, whose replies the test delivers. */
function startRelease({ wasAcquireResent = false } = {}) {
  const world = new ManualWorld();
  const context = buildContext(
    [{ name: 'instance', evaluate: () => new Promise(() => {}) }],
    { world, instanceTimeoutMs: INSTANCE_TIMEOUT_MS },
    { host: resolveHost(), profile: resolveProfile({}), without: {} },
  );
  const send = vi.spyOn(context.batchers[0]!, 'send').mockImplementation(() => {});
  const releases = new PendingReleases(context, { resources: [keysOf('lock:', 'a')], value: 'me' }, 10_000);
  releases.wasAcquireResent = wasAcquireResent;
  releases.releaseUnusedGrant(0);
  return {
    world,
    releases,
    reply: (result: string | Error) => {
      const [request, listener] = send.mock.lastCall!;
      listener(parseReplies([{ request }], result)[0]!, 0);
    },
    sentCount: () => send.mock.calls.length,
  };
}

describe('a late grant while a release is in flight', () => {
  it.each([
    { title: 'needs no second release if the first one succeeds', answer: 'released 1', count: 1 },
    { title: 'is released again if the connection fails', answer: new Error('ECONNRESET'), count: 2 },
    { title: 'is released again if the script fails', answer: 'broken WRONGTYPE', count: 2 },
  ])('$title', ({ answer, count }) => {
    const { world, releases, reply, sentCount } = startRelease();
    releases.releaseLateGrant(0);
    expect(sentCount()).toBe(1);
    reply(answer);
    expect(sentCount()).toBe(count);
    world.advance(INSTANCE_TIMEOUT_MS * 10);
    expect(sentCount()).toBe(count);
  });

  it('is released again, once, if the first release times out', () => {
    const { world, releases, sentCount } = startRelease();
    releases.releaseLateGrant(0);
    releases.releaseLateGrant(0);
    world.advance(INSTANCE_TIMEOUT_MS - 1);
    expect(sentCount()).toBe(1);
    world.advance(INSTANCE_TIMEOUT_MS * 10);
    expect(sentCount()).toBe(2);
  });
});

it('a late grant is released at once if no release is in flight', () => {
  const { releases, reply, sentCount } = startRelease();
  reply('released 0');
  releases.releaseLateGrant(0);
  expect(sentCount()).toBe(2);
});

it.each([false, true])(
  'a resent acquire request is blocked by a release that finds no lock (late grant: %s)',
  (hasLateGrant) => {
    const { releases, reply, sentCount } = startRelease({ wasAcquireResent: true });
    if (hasLateGrant) releases.releaseLateGrant(0);
    reply('released 1');
    expect(sentCount()).toBe(2);
    reply('released 0');
    expect(sentCount()).toBe(2);
  },
);
