/**
 * The lock clients of every release, for tests that run them beside the current one. `npm run record` bundles them (see
 * test/package/record/lock-client.ts). From 0.3 on, a bundle also exports the drop-in's `Redlock` and `Lock` as `DropIn`
 * and `DropInLock`. Never edit or rebuild them.
 */
import type * as dropIn from '../../../../src/node-redlock.ts';
import type { Redlock, transactionFence } from '../../../../src/redlock.ts';

/** The bundles have no types of their own, so they borrow the current ones. */
interface Release {
  readonly Redlock: typeof Redlock;
}

interface ReleaseWithDropIn extends Release {
  readonly DropIn: typeof dropIn.Redlock;
  readonly DropInLock: typeof dropIn.Lock;
}

interface ReleaseWithFence extends ReleaseWithDropIn {
  readonly transactionFence: typeof transactionFence;
}

const load = <T extends Release>(version: string): Promise<T> => import(`./${version}.mjs`);

/** Version 0.1.0 was released three times. test/package/released uses the same names. */
export const RELEASES = {
  '0.1.0-first': await load('0.1.0-first'), // d50ea5b
  '0.1.0-second': await load('0.1.0-second'), // fecbb361
  '0.1.0-third': await load('0.1.0-third'), // a482097b
  '0.2.0': await load('0.2.0'), // 1608f947
  '0.3.0': await load<ReleaseWithDropIn>('0.3.0'), // 86251ce0
  '0.4.0': await load<ReleaseWithDropIn>('0.4.0'), // c9c37eae
  '0.5.0': await load<ReleaseWithDropIn>('0.5.0'), // c7aeedb7
  '0.6.0': await load<ReleaseWithDropIn>('0.6.0'), // b6e6b712
  '0.7.0': await load<ReleaseWithDropIn>('0.7.0'), // 2397c39a
  '0.8.0': await load<ReleaseWithDropIn>('0.8.0'), // 1edd065e
  '0.9.0': await load<ReleaseWithDropIn>('0.9.0'), // 2ccf2a09
  '0.10.0': await load<ReleaseWithDropIn>('0.10.0'), // c2efc109
  '0.11.0': await load<ReleaseWithDropIn>('0.11.0'), // e4d96fe6
  '0.12.0': await load<ReleaseWithFence>('0.12.0'), // 90c62bc2
  '0.13.0': await load<ReleaseWithFence>('0.13.0'), // 9d2648b0
  '0.14.0': await load<ReleaseWithFence>('0.14.0'), // c7052e3b
  '0.15.0': await load<ReleaseWithFence>('0.15.0'), // d7226fda
  '0.16.0': await load<ReleaseWithFence>('0.16.0'),
};

/** The manual of 0.7 told operators to announce a move with this script. Its argument is a number of seconds. */
export const MOVE_SCRIPT_OF_0_7 =
  "local ms = redis.call('TIME')[1] + ARGV[1] .. '000' return redis.call('HSET', KEYS[1], 'since', ms, 'until', ms, 'why', 'replaced', 'token-term', '')";
