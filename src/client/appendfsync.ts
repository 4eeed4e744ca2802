/**
 * Whether a server has each write on its disk before it answers: then a process that loads its log has lost nothing. The
 * answer is for one run of the server, because the next one may have other settings.
 */
import type { Instance } from './instance.ts';

/** Sends one command, without any change. */
export type Send = (words: readonly string[]) => Promise<unknown>;

/** The settings with which that is so. */
const SYNCED: Readonly<Record<string, string>> = {
  appendonly: 'yes',
  appendfsync: 'always',
  'no-appendfsync-on-rewrite': 'no',
};

/** The Instance methods that query the server directly instead of through a script. */
export function factsOf(send: Send): Required<Pick<Instance, 'syncedRun' | 'info'>> {
  return { syncedRun: () => syncedRunOf(send), info: async () => String(await send(['INFO'])) };
}

/** The run id of such a server; undefined for others, and if this user may not ask. */
export async function syncedRunOf(send: Send): Promise<string | undefined> {
  try {
    // By one connection: both answers are from one process, or the script that gets the run id finds another one.
    const [info, answer] = await Promise.all([send(['INFO', 'server']), send(['CONFIG', 'GET', '*append*'])]);
    const settings = settingsIn(answer);
    const isSynced = Object.entries(SYNCED).every(([name, value]) => settings.get(name) === value);
    return isSynced ? /^run_id:([0-9a-f]+)/m.exec(String(info))?.[1] : undefined;
  } catch {
    return undefined;
  }
}

/** The reply to CONFIG GET: a list in RESP2, a map in RESP3, which clients convert in different ways. */
export function settingsIn(answer: unknown): ReadonlyMap<string, string> {
  const words = Array.isArray(answer)
    ? answer
    : [...(answer instanceof Map ? answer : Object.entries(Object(answer)))].flat();
  const settings = new Map<string, string>();
  for (let i = 0; i < words.length; i += 2) settings.set(String(words[i]), String(words[i + 1]));
  return settings;
}
