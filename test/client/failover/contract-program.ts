/**
 * The ordinary program of contract.slow.test.ts. It runs the same commands on each client of a deployment, with or without locks
 * around them, and prints what each client has shown it. At each step it waits for the test to cause or end a fault.
 */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redlock } from '../../../src/redlock.ts';
import { type ApplicationClient, type Deployment, OPENERS } from './contract-clients.ts';

export interface Plan {
  readonly deployment: Deployment;
  readonly port: number;
  readonly usesLocks: boolean;
}

/** By client and phase. `seen` must be the same with and without locks. `locks` is what the lock calls have done. */
export type Traces = Record<string, Record<string, { seen: string[]; locks: string[] }>>;

const { deployment, port, usesLocks }: Plan = JSON.parse(process.argv[2]!);
const traces: Traces = {};
let phase = 'start';

async function untilTestHasDone(step: string): Promise<void> {
  console.log(step);
  await once(process.stdin, 'data');
}

class Application {
  readonly #name: string;
  #client!: ApplicationClient;
  /** Two objects, so that one waits for the other in Redis, and subscribes. */
  #locks: readonly Redlock[] = [];

  constructor(name: string) {
    this.#name = name;
  }

  get #trace() {
    return ((traces[this.#name] ??= {})[phase] ??= { seen: [], locks: [] });
  }

  async start(
    open: (port: number, note: (event: string) => void) => Promise<ApplicationClient>,
  ): Promise<this> {
    this.#client = await open(port, (event) => this.#trace.seen.push(event));
    const options = { restart: 'nothing', ttlMs: 60_000, waitMs: 120_000, prefix: `${this.#name}:` } as const;
    if (usesLocks) this.#locks = [0, 1].map(() => new Redlock([this.#client.client], options));
    return this;
  }

  /** Two requests each read and write under a lock, with commands in flight together. */
  async serve(): Promise<void> {
    const work = async () => {
      await Promise.all([this.#send('INCR'), this.#send('GET'), this.#send('INCR')]);
      await sleep(100);
      await this.#send('LPUSH', 'wrong type');
    };
    if (usesLocks) await Promise.all(this.#locks.map((locks) => locks.using('job', work)));
    else await work().then(work);
  }

  /** Sends a write and then asks for a free lock, which must not arrive first. */
  async writeInStall(): Promise<void> {
    const { locks } = this.#trace;
    const write = this.#send('INCR').then(() => locks.push('write'));
    await Promise.all([write, this.#locks[0]?.using('free', () => locks.push('lock'))]);
  }

  /** How often a client fails while it reconnects depends on timing, so these attempts aren't recorded. */
  async untilWritable(): Promise<void> {
    const write = () =>
      this.#client.send(['SET', `{app}${this.#name}:ready`, '1']).then(Boolean, () => false);
    while (!(await write())) await sleep(100);
  }

  async writeAfterDemotion(): Promise<void> {
    await this.#send('INCR');
    const outcome = await this.#locks[0]
      ?.using('free', { waitMs: 4_000 }, () => 'granted')
      .catch(() => 'refused');
    if (outcome !== undefined) this.#trace.locks.push(outcome);
    await this.#send('INCR');
  }

  /** Only closes the client, while one lock is being renewed and another call waits for it. */
  async exit(): Promise<void> {
    await this.#locks[0]?.acquire('last', { renew: true, waitMs: 1 }).catch(() => {});
    this.#locks[1]?.acquire('last').catch(() => {});
    await sleep(300);
    await this.#client.close();
  }

  async #send(command: string, ...args: string[]): Promise<void> {
    const reply = await this.#client
      .send([command, `{app}${this.#name}:${usesLocks}`, ...args])
      .then(String, ({ message }: Error) => /WRONGTYPE|READONLY/.exec(message.toUpperCase())?.[0] ?? message);
    this.#trace.seen.push(`${command} ${reply}`);
  }
}

const applications = await Promise.all(
  Object.entries(OPENERS[deployment]()).map(([name, open]) => new Application(name).start(open)),
);
const inAll = (step: 'serve' | 'writeInStall' | 'untilWritable' | 'writeAfterDemotion' | 'exit') =>
  Promise.all(applications.map((application) => application[step]()));

await inAll('untilWritable');
for (const phases of Object.values(traces)) delete phases.start;
phase = 'no fault';
await inAll('serve');
phase = 'stall';
await untilTestHasDone('stall');
await inAll('writeInStall');
await inAll('serve');
phase = 'restart';
await untilTestHasDone('restart');
await inAll('untilWritable');
phase = 'changed password';
await untilTestHasDone('change the password');
await inAll('serve');
await untilTestHasDone('restore the password');
phase = 'failover';
await untilTestHasDone('fail over');
if (deployment === 'endpoint') await inAll('writeAfterDemotion');
else await inAll('untilWritable').then(() => inAll('serve'));
phase = 'exit';
await inAll('exit');
// Events that follow the closing are part of the trace.
process.on('exit', () => console.log(JSON.stringify(traces)));
