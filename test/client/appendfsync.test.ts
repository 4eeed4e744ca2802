/** Detecting `appendfsync always` from a server's settings, in every format in which clients return them. */
import { expect, it } from 'vitest';
import { fetchRunIdIfFsyncAlways } from '../../src/client/appendfsync.ts';

const RUN = '0123456789abcdef0123456789abcdef01234567';
const INFO = `# Server\r\nredis_version:8.0.2\r\nrun_id:${RUN}\r\n`;
const ALWAYS = { appendonly: 'yes', appendfsync: 'always', 'no-appendfsync-on-rewrite': 'no' };
const SYNCED = { ...ALWAYS, 'io-threads': '1' };

it.each<[string, unknown, string | undefined]>([
  ['settings as an array, as in RESP2', Object.entries(SYNCED).flat(), RUN],
  ['settings as a Map', new Map(Object.entries(SYNCED)), RUN],
  ['settings as an object', SYNCED, RUN],
  ['appendfsync everysec', { ...SYNCED, appendfsync: 'everysec' }, undefined],
  ['appendonly no', { ...SYNCED, appendonly: 'no' }, undefined],
  ['no-appendfsync-on-rewrite yes', { ...SYNCED, 'no-appendfsync-on-rewrite': 'yes' }, undefined],
  ['I/O threads', { ...SYNCED, 'io-threads': '4' }, undefined],
  ["a server that doesn't report io-threads", ALWAYS, undefined],
  ['an empty reply', [], undefined],
  ['an error', new Error('NOPERM'), undefined],
])(
  "the durability check returns the server's run_id only if every write is fsynced to the AOF: %s",
  async (_, settings, run) => {
    const sent: string[] = [];
    const send = async (command: readonly string[]) => {
      sent.push(command.join(' '));
      if (command[0] === 'INFO') return INFO;
      if (settings instanceof Error) throw settings;
      return settings;
    };
    expect(await fetchRunIdIfFsyncAlways(send)).toBe(run);
    expect(sent).toEqual(['INFO server', 'CONFIG GET *append*', 'CONFIG GET io-threads']);
  },
);
