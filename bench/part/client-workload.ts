/** Workloads for an ioredis-like client, and a comparison that tolerates a busy machine. */
import { median } from './table.ts';

export interface Client {
  get(key: string): Promise<unknown>;
  set(key: string, value: string): Promise<unknown>;
  pipeline(commands: string[][]): { exec(): Promise<unknown> };
}

export const VALUE = 'sixteen bytes...';
const KEYS = Array.from({ length: 10_000 }, (_, index) => `user:${index}`);
const BATCH_SIZE = 100;
const ROUNDS = 31;

export interface Workload {
  readonly what: string;
  readonly command: 'get' | 'set';
  /** Commands in each write to the connection. */
  readonly commandsPerWrite: number;
  /** Sends one command for each key. */
  run(client: Client): Promise<void>;
}

/** The number of commands in one run of a workload. */
export const COMMANDS_PER_RUN = KEYS.length;

export const WORKLOADS: readonly Workload[] = (['set', 'get'] as const).flatMap((command): Workload[] => {
  const args = (key: string): string[] => (command === 'get' ? [command, key] : [command, key, VALUE]);
  return [
    {
      what: `${command.toUpperCase()}, awaited one by one`,
      command,
      commandsPerWrite: 1,
      async run(client) {
        for (const key of KEYS) await (command === 'get' ? client.get(key) : client.set(key, VALUE));
      },
    },
    {
      what: `${command.toUpperCase()}, pipelines of ${BATCH_SIZE}`,
      command,
      commandsPerWrite: BATCH_SIZE,
      async run(client) {
        for (let at = 0; at < KEYS.length; at += BATCH_SIZE)
          await client.pipeline(KEYS.slice(at, at + BATCH_SIZE).map(args)).exec();
      },
    },
  ];
});

/** Runs the contenders in turns, and returns each one's median rate in operations per second of CPU time. */
export async function measureInterleavedRates(
  contenders: readonly (readonly [operations: number, run: () => Promise<unknown>])[],
): Promise<number[]> {
  const rates = contenders.map((): number[] => []);
  for (let round = 0; round < ROUNDS; round++)
    for (const [index, [operations, run]] of contenders.entries()) {
      const before = process.cpuUsage();
      await run();
      const { user, system } = process.cpuUsage(before);
      rates[index]?.push((operations / (user + system)) * 1e6);
    }
  return rates.map(median);
}
