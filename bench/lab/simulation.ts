/** Runs the lab for its benchmarks, and measures each run's real time and CPU time. */
const builtLabUrl = new URL('../../dist/lab.js', import.meta.url).href;
export const lab = (await import(builtLabUrl)) as typeof import('../../src/lab.ts');
type Lab = typeof lab;
export type Plan = ReturnType<Lab['planOf']>;
export type History = Awaited<ReturnType<Lab['run']>>;

/** A library and its Redis client. There is no client at the port level. */
export interface Subject {
  readonly library: string;
  readonly client?: 'ioredis' | 'ioredis6' | 'redis';
}

export const SUBJECTS: readonly Subject[] = [
  { library: 'tidelock' },
  { library: 'redlock@5' },
  { library: 'tidelock', client: 'ioredis' },
  { library: 'redlock@5', client: 'ioredis' },
];

export function nameOf({ library, client }: Subject): string {
  return client === undefined ? `${library}, Instance port` : `${library} on real ${client}`;
}

export interface Measurement {
  readonly history: History;
  readonly acquisitions: number;
  readonly cpuSeconds: number;
  readonly wallSeconds: number;
  readonly simulatedSeconds: number;
}

const pool = new lab.EnginePool();
const compiledScripts = new Map();

/** One run, measured. */
export async function simulate({ library, client }: Subject, seed: number, plan: Plan): Promise<Measurement> {
  const adapter = lab.libraryOf(library).open();
  const packages = { compiled: compiledScripts };
  const level = client === undefined ? { packages } : { sockets: { client, ...packages } };
  const cpu = process.cpuUsage();
  const beganAtMs = performance.now();
  const history = await lab.run({ seed, plan, adapter, pool, ...level });
  const wallSeconds = (performance.now() - beganAtMs) / 1e3;
  const { user, system } = process.cpuUsage(cpu);
  return {
    history,
    acquisitions: history.events.filter(({ kind }) => kind === 'acquire').length,
    cpuSeconds: (user + system) / 1e6,
    wallSeconds,
    simulatedSeconds: (history.events.at(-1)?.at ?? 0) / 1e6,
  };
}

/** A search makes thousands of runs, so those before V8 has optimised the code are ignored. */
const WARM_UPS = 10;
const RUNS = 9;

/** Returns the best of several runs, because other load on the machine can only make a run slower. */
export async function measureBestRate(
  subject: Subject,
  plan: Plan,
  rateOf: (measured: Measurement) => number,
): Promise<number> {
  const rates: number[] = [];
  for (let seed = 0; seed < WARM_UPS + RUNS; seed++) rates.push(rateOf(await simulate(subject, seed, plan)));
  return Math.max(...rates.slice(WARM_UPS));
}

/** Returns a continuous series of every kind of fault that a run can survive. */
export function createFaults(ms: number, { clients, instances }: { clients: number; instances: number }) {
  return Array.from({ length: Math.min(1_000, Math.floor(ms / 100)) }, (_, index) => {
    const on = { client: `c${(index % clients) + 1}`, instance: `i${(index % instances) + 1}` };
    const atMs = 100 * (index + 1);
    const row = [
      { kind: 'reset', ...on, atMs },
      { kind: 'slow', ...on, atMs, forMs: 50, byMs: 5 },
      { kind: 'partition', ...on, atMs, forMs: 20, way: 'both' },
      { kind: 'pause', node: on.client, atMs, forMs: 20 },
      { kind: 'loss', ...on, atMs, forMs: 50, share: 0.1 },
    ] as const;
    return row[index % row.length]!;
  });
}
