/**
 * Detects whether a server syncs every write to disk before it replies, in which case a restart from its AOF loses
 * nothing. The result is only valid until the server restarts, because it may come back with different settings.
 */
import type { Send } from './direct-command.ts';
import type { Instance } from './instance.ts';
import { MismatchedReply } from './mismatched-reply.ts';

/** The settings under which every write is synced before its reply. An I/O thread can send a reply before the AOF is written. */
const FSYNC_ALWAYS_CONFIG: Readonly<Record<string, string>> = {
  appendonly: 'yes',
  appendfsync: 'always',
  'no-appendfsync-on-rewrite': 'no',
  'io-threads': '1',
};

/** The Instance methods that query the server directly instead of through a script. */
export function createServerQueries(send: Send): Required<Pick<Instance, 'syncedRun' | 'info'>> {
  return { syncedRun: () => fetchRunIdIfFsyncAlways(send), info: () => fetchInfo(send) };
}

/** INFO can't repeat a tag as scripts do, so only its format is checked. @throws MismatchedReply */
export async function fetchInfo(send: Send): Promise<string> {
  const reply = await send(['INFO']);
  // A hand-built engine may have no way to send the command.
  if (reply === undefined) return '';
  if (!/^\w+:.*\r?\n/m.test(String(reply))) throw new MismatchedReply();
  return String(reply);
}

/**
 * Returns the server's run ID if it syncs every write. Returns undefined if it doesn't, or if its settings can't be
 * read, for example because an ACL forbids CONFIG GET.
 */
export async function fetchRunIdIfFsyncAlways(send: Send): Promise<string | undefined> {
  try {
    // The commands use one connection, so all replies come from the same process. If the server restarted in between,
    // check.lua notices that the run ID is out of date. Before Redis 7, CONFIG GET only takes one pattern.
    const [info, ...answers] = await Promise.all([
      send(['INFO', 'server']),
      send(['CONFIG', 'GET', '*append*']),
      send(['CONFIG', 'GET', 'io-threads']),
    ]);
    const isSynced = syncsBeforeReply(new Map(answers.flatMap((answer) => [...parseConfigReply(answer)])));
    return isSynced ? /^run_id:([0-9a-f]+)/m.exec(String(info))?.[1] : undefined;
  } catch {
    return undefined;
  }
}

/** Whether a server with these settings syncs every write before it replies. A missing setting counts against that. */
export function syncsBeforeReply(settings: ReadonlyMap<string, string>): boolean {
  return Object.entries(FSYNC_ALWAYS_CONFIG).every(([name, value]) => settings.get(name) === value);
}

/** Parses the reply to CONFIG GET: an array in RESP2, or a map in RESP3, which each client converts differently. */
export function parseConfigReply(answer: unknown): ReadonlyMap<string, string> {
  const args = Array.isArray(answer)
    ? answer
    : [...(answer instanceof Map ? answer : Object.entries(Object(answer)))].flat();
  const settings = new Map<string, string>();
  for (let i = 0; i < args.length; i += 2) settings.set(String(args[i]), String(args[i + 1]));
  return settings;
}
