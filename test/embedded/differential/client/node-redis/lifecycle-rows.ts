/** node-redis test cases for disconnections, flushed scripts and the client-side cache. */
import { once } from 'node:events';
import { BasicClientSideCache, defineScript } from 'redis';
import type { CallsByMethod } from '../../../../support/client/call-row.ts';
import { describeOutcome } from '../../../../support/client/reply.ts';
import type { Client } from './client.ts';

/** Opens a second client to the same server. */
async function openSecondClient(c: Client, options: object = {}): Promise<Client> {
  const other = c.duplicate(options) as Client;
  other.on('error', () => {});
  await other.connect();
  return other;
}

/** Records the names of the events that a client emits. */
function eventsOf(client: Client): string[] {
  const events: string[] = [];
  for (const name of ['connect', 'ready', 'reconnecting', 'end', 'error'])
    client.on(name, () => events.push(name));
  return events;
}

const disconnections: CallsByMethod<Client> = {
  'closes when the server drops the connection and reconnecting is disabled': (c) => [
    openSecondClient(c).then(async (other) => {
      const [events, id, failed] = [eventsOf(other), await other.clientId(), once(other, 'error')];
      await c.sendCommand(['CLIENT', 'KILL', 'ID', String(id)]);
      await failed;
      return [events, other.isOpen, await describeOutcome(other.get('text'))];
    }),
  ],
  'resolves commands sent before close(), and rejects later ones': (c) => [
    openSecondClient(c).then(async (other) => {
      const events = eventsOf(other);
      const replies = await Promise.all([other.get('text'), other.close()]);
      const after = await describeOutcome(other.get('text'));
      await other.connect();
      const again = await other.get('text');
      other.destroy();
      return [replies, after, again, events];
    }),
  ],
  'rejects pending commands on destroy()': (c) => [
    openSecondClient(c).then(async (other) => {
      const reply = describeOutcome(other.blPop('none', 0));
      other.destroy();
      return [await reply, other.isOpen, await describeOutcome(other.ping())];
    }),
  ],
};

const add = defineScript({
  NUMBER_OF_KEYS: 1,
  SCRIPT: "return redis.call('INCRBY', KEYS[1], ARGV[1])",
  parseCommand(parser, key: string, by: number) {
    parser.pushKey(key);
    parser.push(String(by));
  },
  transformReply: (sum: number) => `${sum} in all`,
});

/** The clients in these test cases must be created with these scripts. */
export const scripts = { add };

const modules: CallsByMethod<Client> = {
  'runs scripts from the scripts option, and reloads them after a flush': (c) => [
    openSecondClient(c).then(async (other) => {
      const scripted = other as unknown as { add(key: string, by: number): Promise<unknown> };
      const replies = [await scripted.add('number', 1), await scripted.add('number', 1)];
      await other.scriptFlush();
      replies.push(await scripted.add('number', 1));
      other.destroy();
      return replies;
    }),
  ],
  'accepts callbacks in legacy mode': (c) => {
    const legacy = c.legacy() as unknown as Record<string, (...args: unknown[]) => void>;
    const call = (name: string, ...args: string[]) =>
      new Promise((resolve) => legacy[name]?.(...args, (...heard: unknown[]) => resolve(heard)));
    return [
      call('set', 'text', '1'),
      call('get', 'text'),
      call('hGetAll', 'hash'),
      call('lPush', 'text', 'x'),
    ];
  },
};

const cache: CallsByMethod<Client> = {
  'caches replies until another client writes the key': (c) => {
    const clientSideCache = new BasicClientSideCache();
    const replies = async (): Promise<unknown> => {
      const other = await openSecondClient(c, { RESP: 3, clientSideCache });
      const all = [await other.get('text'), await other.get('text'), clientSideCache.stats().hitCount];
      const invalidated = once(clientSideCache, 'invalidate');
      await c.set('text', 'new');
      await invalidated;
      all.push(await other.get('text'), clientSideCache.stats().missCount);
      other.destroy();
      return all;
    };
    return [replies()];
  },
  'aborts a transaction after another client writes a watched key': (c) => [
    openSecondClient(c).then(async (other) => {
      await c.watch('text');
      await other.set('text', 'new');
      other.destroy();
      return c.multi().get('text').exec();
    }),
  ],
};

export const lifecycleRows: CallsByMethod<Client> = { ...disconnections, ...modules, ...cache };
