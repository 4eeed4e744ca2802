/** `tidelock locks`: finds lock keys with SCAN, and asks the servers who holds each lock. It never writes to Redis. */
import { parseLockKey } from '../../redlock/instance/key.ts';
import { inspect, type LockHolder } from '../../redlock/job/inspect.ts';
import { QuorumLocks } from '../../redlock/quorum-locks.ts';
import { type LockServer, type ServerOptions, serversOf } from './server.ts';

interface Row extends LockHolder {
  readonly name: string;
  /** The permit number, if the lock is a semaphore. */
  readonly slot?: number;
}

const KEYS_PER_SCAN = 1_000;
const LOCKS_PER_CALL = 100;

export async function listLocks(options: ServerOptions & { readonly json?: boolean }): Promise<void> {
  const { prefix } = options;
  const servers = serversOf(options);
  // Turn off restart detection, because it would write to the servers.
  const locks = new QuorumLocks(
    servers.map(({ instance }) => instance),
    { prefix, restart: 'nothing' },
  );
  try {
    const found = (await scanQuorum(servers, prefix, locks.quorum.votes)).flatMap(
      (key) => parseLockKey(prefix, key) ?? [],
    );
    const rows: Row[] = [];
    for (let from = 0; from < found.length; from += LOCKS_PER_CALL) {
      const looks = found.slice(from, from + LOCKS_PER_CALL).map(async ({ name, ...permit }) => {
        const holder = await inspect(locks, name, permit);
        return holder === undefined ? [] : [{ name, ...permit, ...holder }];
      });
      rows.push(...(await Promise.all(looks)).flat());
    }
    console.log(options.json === true ? JSON.stringify(rows, undefined, 2) : formatTable(rows));
  } finally {
    await locks.close();
    for (const server of servers) server.close();
  }
}

/**
 * Returns the sorted union of the lock keys on all servers.
 * @throws Error if fewer than `votes` servers can be read
 */
async function scanQuorum(
  servers: readonly LockServer[],
  prefix: string,
  votes: number,
): Promise<readonly string[]> {
  const scans = await Promise.allSettled(servers.map((server) => scan(server, prefix)));
  const problems = scans.flatMap((one) => (one.status === 'rejected' ? [String(one.reason?.message)] : []));
  if (servers.length - problems.length < votes) throw new Error(problems.join('\n'));
  for (const problem of problems) console.error(`Warning: ${problem}`);
  return [...new Set(scans.flatMap((one) => (one.status === 'fulfilled' ? one.value : [])))].sort();
}

async function scan(server: LockServer, prefix: string): Promise<readonly string[]> {
  // After the prefix, a lock key continues with `{`, `:`, `;` or `permit`. This excludes counters and tombstones.
  const pattern = `${prefix.replace(/[\\*?[\]]/g, '\\$&')}[{:;p]*`;
  const keys: string[] = [];
  for (const node of await mastersOf(server)) {
    let cursor = '0';
    do {
      const words = ['SCAN', cursor, 'MATCH', pattern, 'COUNT', String(KEYS_PER_SCAN)];
      const [next, some] = (await server.call(words, node)) as [string, string[]];
      for (const key of some) keys.push(key);
      cursor = next;
    } while (cursor !== '0');
  }
  return keys;
}

/** Returns the addresses of a cluster's masters, or `[undefined]` for a standalone server. */
async function mastersOf(server: LockServer): Promise<readonly (string | undefined)[]> {
  await server.call(['PING']);
  const ranges = (await server.call(['CLUSTER', 'SLOTS']).catch(() => [])) as [
    number,
    number,
    [string | null, number],
  ][];
  const masters = new Set(ranges.map(([, , [host, port]]) => `${host ?? ''}:${port}`));
  return masters.size === 0 ? [undefined] : [...masters];
}

function formatTable(rows: readonly Row[]): string {
  if (rows.length === 0) return 'No locks are held.';
  const lines = [
    ['NAME', 'HOLDER', 'TOKEN', 'EXPIRES IN'],
    ...rows.map(({ name, slot, label, readers, token, remainingMs }) => [
      printable(name) + (slot === undefined ? '' : ` (permit ${slot})`),
      (printable(label) || '-') +
        (readers === 0 ? '' : ` (${readers} ${readers === 1 ? 'reader' : 'readers'})`),
      String(token),
      Number.isFinite(remainingMs) ? `${(remainingMs / 1_000).toFixed(1)} s` : 'never',
    ]),
  ];
  const widths = [0, 1, 2].map((column) =>
    lines.reduce((most, cells) => Math.max(most, cells[column]?.length ?? 0), 0),
  );
  return lines
    .map((cells) => cells.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('  '))
    .join('\n');
}

/** Escapes the characters that a terminal would act on. */
function printable(text: string): string {
  return text.replace(
    /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
