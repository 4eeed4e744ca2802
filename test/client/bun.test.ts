/** Bun's own client runs in test/package/runtimes.test.ts, and in the table of lock setups. */
import { expect, it } from 'vitest';
import { bunInstance } from '../../src/client/bun.ts';
import { loadScripts } from '../../src/locks/redlock/core/script.ts';
import { until } from '../support/until.ts';

it('rejects a command that Bun leaves unanswered when its connection is discarded', async () => {
  const sent: string[] = [];
  const client = {
    connected: true,
    send: (command: string) => new Promise(() => sent.push(command)),
    duplicate: async () => ({ ...client, connect: async () => {}, close() {} }),
  };
  const instance = bunInstance(client, 'bun');
  const reply = instance.evaluate(loadScripts().unlock, [], [], new AbortController().signal);
  await until('the command', () => sent.length > 0);
  instance.leaveReplica?.(0);
  await expect(reply).rejects.toThrow('the connection was lost');
});
