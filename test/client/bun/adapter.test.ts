/** Bun's own client runs in test/package/runtimes.test.ts, and in the table of lock setups. */
import { expect, it } from 'vitest';
import { bunInstance } from '../../../src/client/bun/adapter.ts';
import { loadScripts } from '../../../src/locks/redlock/script/scripts.ts';
import { until } from '../../support/until.ts';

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

it('stops connecting when the user closes their client, until they connect it again', async () => {
  let stopConnecting: ((error: Error) => void) | undefined;
  const duplicate = {
    connect: () => new Promise((_, reject) => (stopConnecting = reject)),
    close: () => stopConnecting?.(new Error('Connection closed')),
  };
  const client = { connected: false, send: async () => {}, duplicate: async () => duplicate, close() {} };
  const instance = bunInstance(client, 'bun');
  const evaluate = () => instance.evaluate(loadScripts().unlock, [], [], new AbortController().signal);
  const reply = evaluate();
  await until('the attempt to connect', () => stopConnecting !== undefined);
  client.close();
  await expect(reply).rejects.toThrow('Connection closed');
  await expect(evaluate()).rejects.toThrow('the Redis client is closed');
  client.connected = true;
  expect(instance.isClosed?.()).toBe(false);
});
