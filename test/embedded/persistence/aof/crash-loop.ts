/** Repeatedly kills a server under load with SIGKILL, and checks that every acknowledged write survives. */
import type { CommandLine } from '../../../support/cli/command-line.ts';
import { until } from '../../../support/until.ts';
import { RawConnection } from '../../../support/wire/raw-connection.ts';

const CLIENTS = 4;
/** The number of transactions that a client pipelines. */
const PIPELINE = 5;

export interface CrashPlan {
  readonly tidelock: CommandLine;
  readonly dir: string;
  readonly kills: number;
  readonly appendfsync: 'always' | 'everysec' | 'no';
  /** A uniform number in [0, 1). */
  readonly random: () => number;
}

/** How many transactions one client has sent, and how many were acknowledged. */
interface WriteTally {
  sent: number;
  confirmed: number;
}

/** Returns the number of acknowledged transactions. @throws Error that describes the missing or partial writes */
export async function runCrashLoop(plan: CrashPlan): Promise<number> {
  const accounts: WriteTally[] = Array.from({ length: CLIENTS }, () => ({ sent: 0, confirmed: 0 }));
  for (let round = 0; round <= plan.kills; round++) {
    const server = plan.tidelock.start([
      ...['serve', '--port', '0', '--dir', plan.dir, '--appendonly', 'yes', '--save', ''],
      ...['--appendfsync', plan.appendfsync],
    ]);
    const [, port] = await server.waitForOutput(/Ready to accept connections on \S+:(\d+)\n/);
    for (const [client, account] of accounts.entries()) await audit(Number(port), client, account);
    const audited = accounts.map(({ confirmed }) => confirmed);
    const clients = accounts.map((account, client) => load(Number(port), client, account));
    await until('an acknowledged write of each client', () =>
      accounts.every(({ confirmed }, client) => confirmed > audited[client]!),
    );
    await new Promise((resolve) => setTimeout(resolve, 20 + 150 * plan.random()));
    if (plan.random() < 0.3) {
      const other = await RawConnection.connect(Number(port));
      await other.call('BGREWRITEAOF');
      other.close();
    }
    server.process.kill('SIGKILL');
    await Promise.all(clients);
    await server.waitForExit();
  }
  return accounts.reduce((sum, { confirmed }) => sum + confirmed, 0);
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

async function audit(port: number, client: number, account: WriteTally): Promise<void> {
  const connection = await RawConnection.connect(port);
  const reply = await connection.call('MGET', `count:${client}`, `copy:${client}`);
  connection.close();
  const [count = 0, copy = 0] = [...reply.matchAll(/\$\d+\r\n(\d+)\r\n/g)].map(([, digits]) =>
    Number(digits),
  );
  const told = `client ${client}: ${account.confirmed} confirmed, ${account.sent} sent, ${count} found, copy ${copy}`;
  if (count < account.confirmed || count > account.sent || copy !== count) throw new Error(told);
  account.sent = account.confirmed = count;
}
