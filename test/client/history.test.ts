/**
 * Random histories for the parts of the adapters that remember something. The model checker doesn't run them, and a test of
 * one event can't see a mistake that only shows at the second.
 */
import { EventEmitter } from 'node:events';
import * as fc from 'fast-check';
import { Command } from 'ioredis';
import { expect, it } from 'vitest';
import { ManualWorld } from '../../src/base/world.ts';
import { connectionWatchOf } from '../../src/client/connection-watch.ts';
import { evalshaFactoryFor } from '../../src/client/ioredis/evalsha-command.ts';
import { createIoredisHandoffCounter } from '../../src/client/ioredis/handoff.ts';
import type { CommandClass } from '../../src/client/ioredis/internals.ts';
import { ScriptCall } from '../../src/client/transport/sender.ts';
import { createEvaluateOnDisk, withSingleConnection } from '../../src/client/wait-aof.ts';
import { SEED } from '../support/seed.ts';

const RUNS = { seed: Number(SEED), numRuns: 200 };
const historyOf = <T>(event: fc.Arbitrary<T>) => fc.array(event, { minLength: 2, maxLength: 12 });

it('a watch dates the latest lost connection, and reports each reconnect once', async () => {
  const events = historyOf(fc.constantFrom('close', 'reconnecting', 'ready'));
  const property = fc.property(events, (history) => {
    const [client, clock] = [new EventEmitter(), new ManualWorld()];
    const watch = connectionWatchOf(client);
    const expected = { lostAtMs: watch.lastDisconnectAtMs(clock), reconnects: 0 };
    let [reconnects, isUp] = [0, true];
    const listener = () => reconnects++;
    watch.reconnectListeners.add(listener);
    for (const event of history) {
      clock.advance(1_000);
      client.emit(event);
      if (isUp && event !== 'ready') expected.lostAtMs = clock.monotonicMs();
      if (!isUp && event === 'ready') expected.reconnects++;
      isUp = event === 'ready';
      expect({ lostAtMs: watch.lastDisconnectAtMs(clock), reconnects }).toEqual(expected);
    }
    // The watch only holds its listeners weakly, so this keeps ours alive until here.
    listener();
  });
  await fc.assert(property, RUNS);
});

it('a write only counts as on disk if its own connection has confirmed it, on a server that waits for its fsync', async () => {
  const change = fc.constantFrom('none', 'none', 'loss', 'handoff');
  const calls = historyOf(
    fc.record({ before: change, during: change, version: fc.constantFrom('8.0.2', '7.4.2') }),
  );
  const property = fc.property(calls, async (history) => {
    const client = Object.assign(new EventEmitter(), { status: 'ready', stream: {} });
    let [version, onScript] = ['8.0.2', () => {}];
    const reconnect = (kind: string, nextVersion: string) => {
      if (kind === 'none') return;
      [client.stream, version] = [{}, nextVersion];
      if (kind === 'loss') for (const event of ['close', 'connect']) client.emit(event);
    };
    const replies = () => ({
      INFO: `redis_version:${version}`,
      CONFIG: ['appendfsync', 'everysec'],
      WAITAOF: [1, 0],
    });
    const evaluateOnDisk = createEvaluateOnDisk({
      withConnection: withSingleConnection({
        evaluate: () => Promise.resolve().then(onScript),
        send: async ([name]) => replies()[name as 'INFO'],
      }),
      onLost: (callback) => client.on('close', callback),
      countHandoffs: createIoredisHandoffCounter(client),
    });
    for (const call of history) {
      reconnect(call.before, call.version);
      onScript = () => reconnect(call.during, call.version);
      const wait = { timeoutMs: 40, signal: new AbortController().signal };
      const isOnDisk = await evaluateOnDisk({ name: 'a', source: '', sha1: '' }, [], [], wait).then(
        () => true,
        () => false,
      );
      expect(isOnDisk).toBe(call.during === 'none' && version === '8.0.2');
    }
  });
  await fc.assert(property, RUNS);
});

it('a request that resembles recent ones is encoded with its own script, keys and arguments', async () => {
  const lists = fc.constantFrom(['a'], ['b'], ['a', 'b']);
  const property = fc.property(historyOf(fc.tuple(fc.constantFrom('s1', 's2'), lists, lists)), (history) => {
    const createCommand = evalshaFactoryFor(Command as unknown as CommandClass);
    const [socket, sent] = [{}, new Set<string>()];
    for (const [sha1, keys, args] of history) {
      const call = new ScriptCall({ name: 'a', source: `source ${sha1}`, sha1 }, keys, args);
      const [name, target] = sent.has(sha1) ? ['evalsha', sha1] : ['eval', call.script.source];
      expect(createCommand(call, {}, { replyEncoding: 'utf8' }, true).toWritable(socket)).toBe(
        new Command(name, [target, keys.length, ...keys, ...args]).toWritable(socket),
      );
      sent.add(sha1);
    }
  });
  await fc.assert(property, RUNS);
});
