/** Errors suggest a wrong setup until a client has run a script, and not afterwards. */
import { describe, expect, it } from 'vitest';
import { serviceFixture } from '../../../support/redlock/quorum.ts';

const failWith = (message: string, code?: string) => () =>
  Promise.reject(Object.assign(new Error(message), { code }));

describe.each<[string, () => unknown, string]>([
  ['ECONNRESET', failWith('read ECONNRESET', 'ECONNRESET'), 'requires a password'],
  ['EPIPE', failWith('write EPIPE', 'EPIPE'), 'requires a password'],
  ['a closed socket', failWith('Socket closed unexpectedly'), 'requires a password'],
  ['a reply without a tag', () => 1, 'a fake or a mock'],
])('the error for %s', (_name, fault, hint) => {
  it.each([false, true])(
    `only says "${hint}" before the first reply (has replied: %s)`,
    async (hasReplied) => {
      let isFaulty = false;
      const locks = serviceFixture().pod({}, (instance) => ({
        ...instance,
        evaluate: (...call) => (isFaulty ? fault() : instance.evaluate(...call)),
      }));
      if (hasReplied) await locks.acquire('other');
      isFaulty = true;
      const message = String(await locks.tryAcquire('job').catch(String));
      expect([message.startsWith('LockUnavailable'), message.includes(hint)]).toEqual([true, !hasReplied]);
    },
  );
});
