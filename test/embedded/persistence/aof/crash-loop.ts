/**
 * Repeatedly kills a server under load with SIGKILL, and checks that every acknowledged write survives. In between, it
 * restores backups, and kills some of the restores too.
 */

import { spawn } from 'node:child_process';
import { cpSync, readdirSync, rmSync, watch } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type CommandLine, captureOutput, type RunningProcess } from '../../../support/cli/command-line.ts';
import { until } from '../../../support/until.ts';
import { RawConnection } from '../../../support/wire/raw-connection.ts';

const CLIENTS = 4;
/** The number of transactions that a client pipelines. */
const PIPELINE = 5;
/** Of this many rounds, the first ends with a backup, and the third begins by restoring it. */
const RESTORE_INTERVAL = 3;
const MAX_RESTORE_KILL_DELAY_MS = 40;

export interface CrashPlan {
  readonly tidelock: CommandLine;
  readonly dir: string;
  readonly kills: number;
  /** `default` runs `Engine.open({ dir })` instead of `tidelock serve`. */
  readonly appendfsync: 'always' | 'everysec' | 'no' | 'default';
  /** A uniform number in [0, 1). */
  readonly random: () => number;
}

/** How many transactions one client has sent, and how many were acknowledged. */
interface WriteTally {
  sent: number;
  confirmed: number;
}

/** Returns the number of acknowledged transactions that no restore has undone. @throws Error that describes the missing or partial writes */
export async function runCrashLoop(plan: CrashPlan): Promise<number> {
  const accounts: WriteTally[] = Array.from({ length: CLIENTS }, () => ({ sent: 0, confirmed: 0 }));
  const backup = `${plan.dir}-backup`;
  let backedUp: readonly WriteTally[] = [];
  for (let round = 0; round <= plan.kills; round++) {
    const restore = round % RESTORE_INTERVAL === 2 ? await runRestore(plan, backup) : 'none';
    const server = startServer(plan);
    const [, port] = await server.waitForOutput(/Ready to accept connections on \S+:(\d+)\n/);
    const candidates = { none: [accounts], done: [backedUp], killed: [accounts, backedUp] }[restore];
    const counts = await audit(Number(port), candidates);
    for (const [client, count] of counts.entries()) accounts[client] = { sent: count, confirmed: count };
    const audited = accounts.map(({ confirmed }) => confirmed);
    const clients = accounts.map((account, client) => load(Number(port), client, account));
    await until('an acknowledged write of each client', () =>
      accounts.every(({ confirmed }, client) => confirmed > audited[client]!),
    );
    await new Promise((resolve) => setTimeout(resolve, 20 + 150 * plan.random()));
    if (plan.random() < 0.3) {
      const other = await RawConnection.connect(Number(port));
      await other.call(plan.appendfsync === 'default' && round % 2 === 0 ? 'BGSAVE' : 'BGREWRITEAOF');
      other.close();
    }
    server.process.kill('SIGKILL');
    await Promise.all(clients);
    await server.waitForExit();
    if (round % RESTORE_INTERVAL === 0) {
      rmSync(backup, { recursive: true, force: true });
      cpSync(plan.dir, backup, { recursive: true });
      backedUp = structuredClone(accounts);
    }
  }
  rmSync(backup, { recursive: true, force: true });
  return accounts.reduce((sum, { confirmed }) => sum + confirmed, 0);
}

function startServer({ tidelock, dir, appendfsync }: CrashPlan): RunningProcess {
  if (appendfsync !== 'default')
    return tidelock.start([
      ...['serve', '--port', '0', '--dir', dir, '--appendonly', 'yes', '--save', ''],
      ...['--appendfsync', appendfsync],
    ]);
  const program = `
    const { Engine } = await import(${JSON.stringify(new URL('index.js', pathToFileURL(tidelock.path)))});
    const engine = await Engine.open({ dir: process.argv[1] });
    console.log('Ready to accept connections on localhost:' + (await engine.listen(0)).port);`;
  return captureOutput(spawn(process.execPath, ['--input-type=module', '--eval', program, dir]));
}

/** Restores the backup, and kills that process at a random time after it has begun to change the directory. */
async function runRestore({ tidelock, dir, random }: CrashPlan, backup: string): Promise<'done' | 'killed'> {
  for (const name of readdirSync(dir))
    if (name.startsWith('before-restore')) rmSync(join(dir, name), { recursive: true });
  const restore = tidelock.start(['restore', backup, '--dir', dir]);
  const delayMs = MAX_RESTORE_KILL_DELAY_MS * random();
  const watcher = watch(dir, (_event, name) => {
    if (name?.endsWith('.restore')) setTimeout(() => restore.process.kill('SIGKILL'), delayMs);
  });
  await restore.waitForExit().finally(() => watcher.close());
  if (restore.process.exitCode === 0) return 'done';
  if (restore.process.killed) return 'killed';
  throw new Error(`the restore of ${backup} failed with code ${restore.process.exitCode}`);
}

/** Each transaction increments a counter and stores the same number in a second key. */
async function load(port: number, client: number, account: WriteTally): Promise<void> {
  const connection = await RawConnection.connect(port);
  try {
    for (;;) {
      const numbers = Array.from({ length: PIPELINE }, (_, i) => account.sent + i + 1);
      account.sent += PIPELINE;
      const commands = numbers.flatMap((number) => [
        ['MULTI'],
        ['INCR', `count:${client}`],
        ['SET', `copy:${client}`, String(number)],
        ['EXEC'],
      ]);
      const replies = await connection.pipeline(commands);
      account.confirmed += replies.filter((reply) => reply.startsWith('*2')).length;
    }
  } catch {
    connection.close(); // The server was killed.
  }
}

/** Returns each client's count. @throws Error unless all of them match the same candidate */
async function audit(
  port: number,
  candidates: readonly (readonly WriteTally[])[],
): Promise<readonly number[]> {
  const connection = await RawConnection.connect(port);
  const found: { readonly count: number; readonly copy: number }[] = [];
  for (let client = 0; client < CLIENTS; client++) {
    const reply = await connection.call('MGET', `count:${client}`, `copy:${client}`);
    const [count = 0, copy = 0] = [...reply.matchAll(/\$\d+\r\n(\d+)\r\n/g)].map(([, digits]) =>
      Number(digits),
    );
    found.push({ count, copy });
  }
  connection.close();
  const matches = (accounts: readonly WriteTally[]): boolean =>
    found.every(
      ({ count, copy }, client) =>
        copy === count && count >= accounts[client]!.confirmed && count <= accounts[client]!.sent,
    );
  if (!candidates.some(matches))
    throw new Error(`found ${JSON.stringify(found)}, but expected one of ${JSON.stringify(candidates)}`);
  return found.map(({ count }) => count);
}
