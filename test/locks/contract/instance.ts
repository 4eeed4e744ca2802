/** The contract tests for `Instance`. Each adapter runs them against every kind of server that it supports. */

import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Instance } from '../../../src/client/instance.ts';
import { createScript } from '../../../src/client/transport/script.ts';
import { loadScripts } from '../../../src/locks/redlock/script/scripts.ts';
import { wordsOf } from '../../support/redlock/answers.ts';
import { TAG, untag } from '../../support/redlock/reply-tag.ts';

export interface InstanceFixture {
  readonly instance: Instance;
  /** Flushes the server's script cache. */
  forgetScripts(): Promise<unknown>;
  close(): Promise<void>;
}

/** Optional capabilities of an instance. */
export interface InstanceCapabilities {
  /** Whether it supports pub/sub. Default true. */
  readonly subscribes?: boolean;
  /** The prefix that its client adds to keys, and so to the channels that scripts derive from them. */
  readonly keyPrefix?: string;
}

const scripts = loadScripts();
const signal = new AbortController().signal;
const KEYS = ['lock:{a}', 'lock:token:{a}', 'lock:gone:{a}:me'] as const;
const [LOCK] = KEYS;
const ACQUIRE = ['', 'prefixed', 'record', '0', '86400000', '1', 'me', '10000', '41'];

export function instanceContract(
  title: string,
  open: () => Promise<InstanceFixture>,
  { subscribes = true, keyPrefix = '' }: InstanceCapabilities = {},
): void {
  describe(title, () => {
    let fixture: InstanceFixture;
    let instance: Instance;

    beforeEach(async () => {
      fixture = await open();
      instance = fixture.instance;
    });
    afterEach(() => fixture.close());

    const run = async (source: string, keys: readonly string[] = ['{a}'], args: readonly string[] = []) =>
      instance.evaluate(createScript('inspect', source), keys, args, signal);
    const record = () =>
      ['', ':memory'].map((end) => `lock:record${instance.isCluster === true ? ':{a}' : ''}${end}`);
    const acquire = async () => {
      await run(
        "redis.call('HSETNX', KEYS[1], 'floor', 1) return redis.call('HSETNX', KEYS[1], 'high', 1)",
        record().slice(0, 1),
      );
      return untag(
        await instance.evaluate(scripts.acquire, [...record(), ...KEYS], [...ACQUIRE, String(TAG)], signal),
      );
    };
    const release = async () => {
      const publish = instance.isCluster === true ? 'SPUBLISH' : 'PUBLISH';
      const args = [...ACQUIRE.slice(0, 5), '0', publish, '1', 'me', '1', '0'];
      return untag(
        await instance.evaluate(
          scripts.release,
          [...record(), ...KEYS, 'lock:wait:{a}'],
          [...args, String(TAG)],
          signal,
        ),
      );
    };

    it('has a non-empty name', () => {
      expect(instance.name).not.toBe('');
    });

    it('passes keys and arguments to a script, and returns its reply', async () => {
      const reply = await run('return {KEYS[1], ARGV[1], #KEYS, #ARGV}', ['{a}'], ['é', '']);
      expect(reply).toEqual([`${keyPrefix}{a}`, 'é', 1, 2]);
    });

    it('runs the acquire and release scripts', async () => {
      expect(wordsOf(await acquire(), [['granted', '5']])).toEqual([['granted', expect.any(String)]]);
      expect(wordsOf(await release(), [[]])).toEqual([['released', '1']]);
    });

    it("rejects with the server's error message", async () => {
      await expect(run("return redis.error_reply('OOM command not allowed')")).rejects.toThrow(
        /^OOM command not allowed/,
      );
    });

    it('reloads a script transparently after the script cache is flushed', async () => {
      const source = `return {KEYS[1], ${Math.trunc(7)}}`;
      await run(source);
      await fixture.forgetScripts();
      expect(await run(source)).toEqual([`${keyPrefix}{a}`, 7]);
    });

    it('completes many concurrent calls after the script cache is flushed', async () => {
      await run('return ARGV[1]', ['{a}'], ['x']);
      await fixture.forgetScripts();
      const calls = Array.from({ length: 30 }, (_, i) => run('return ARGV[1]', ['{a}'], [String(i)]));
      expect(await Promise.all(calls)).toEqual(Array.from({ length: 30 }, (_, i) => String(i)));
    });

    it('can be closed twice, and leaves the client usable', async () => {
      await instance.close?.();
      await instance.close?.();
      expect(await run('return 1')).toBe(1);
    });

    if (!subscribes) return;

    it('delivers release messages to a subscriber until it unsubscribes', async () => {
      const received: string[] = [];
      let onMessage = () => {};
      const messageArrived = new Promise<void>((resolve) => (onMessage = resolve));
      const stop = await instance.subscribe?.(LOCK, (message) => {
        received.push(message);
        onMessage();
      });
      await acquire();
      await release();
      await messageArrived;
      expect(received).toEqual(['me']);
      stop?.();
      stop?.();
      await acquire();
      await release();
      expect(await run('return 1')).toBe(1);
      expect(received).toEqual(['me']);
    });

    it('keeps delivering to one subscriber of a channel after another unsubscribes', async () => {
      const received: string[] = [];
      let onMessage = () => {};
      const messageArrived = new Promise<void>((resolve) => (onMessage = resolve));
      const stopFirst = await instance.subscribe?.(LOCK, () => received.push('first'));
      await instance.subscribe?.(LOCK, () => {
        received.push('second');
        onMessage();
      });
      stopFirst?.();
      await acquire();
      await release();
      await messageArrived;
      expect(received).toEqual(['second']);
    });
  });
}
