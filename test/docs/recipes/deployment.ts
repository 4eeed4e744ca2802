/** Runs a sample on two pods with five callers and slow work, lets something go wrong, and records what happens. */
import { onTestFinished, vi } from 'vitest';
import { manualClock } from '../../../src/index.ts';
import { createCachingEngine } from '../../support/compile-cache.ts';
import { readProjectFile } from '../../support/project-files.ts';
import { Pod, type PodOptions } from './pod.ts';

export interface Workload {
  /** The result of `compileSample`. */
  readonly code: string;
  readonly workMs: number;
  /** Whether the calls come from HTTP requests, rather than from a scheduler or a queue. */
  readonly isRequest: boolean;
  /** The application's own keys, for the ACL. */
  readonly keys?: string;
  readonly modules?: PodOptions['modules'];
}

/** One execution of the user's work. */
export interface Run {
  readonly name: string;
  readonly pod: Pod;
  /** How many runs of this name were in progress when it started, including itself. */
  readonly concurrency: number;
  state: 'running' | 'done' | 'threw' | 'aborted';
}

export interface Call {
  readonly id: number;
  readonly pod: Pod;
  readonly isDuringOutage: boolean;
  outcome?: { readonly value: unknown } | { readonly error: unknown };
}

export const WORK_ERROR = new Error('the database is busy');
const CALLERS = 5;
const OUTAGE_MS = 30_000;

export class Deployment {
  readonly clock;
  readonly engine;
  readonly runs: Run[] = [];
  readonly calls: Call[] = [];
  /** The warnings and errors that the pods have printed. */
  readonly printed: unknown[] = [];
  /** ioredis prints these itself, unless it has a listener. */
  readonly connectionErrors: Error[] = [];
  readonly #workload: Workload;
  #pods: (Pod | undefined)[] = [undefined, undefined];
  #credentials: PodOptions['credentials'] = {};
  #isOutage = false;
  #failuresLeft = 0;

  constructor(workload: Workload) {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date'] });
    const warnings = vi
      .spyOn(process, 'emitWarning')
      .mockImplementation((message) => void this.printed.push(message));
    this.#workload = workload;
    this.clock = manualClock({ fakeTimers: true });
    this.engine = createCachingEngine({ clock: this.clock });
    onTestFinished(async () => {
      for (const pod of this.#pods) pod?.kill();
      await this.engine.close();
      warnings.mockRestore();
      vi.useRealTimers();
    });
  }

  get pods(): readonly Pod[] {
    return this.#pods.filter((pod) => pod !== undefined);
  }

  /** The pod that was the first to work. */
  get busyPod(): Pod {
    return this.runs[0]!.pod;
  }

  /** Replaces the pods that have exited, sends five calls to those that are ready, and lets their work start. */
  async serve(): Promise<void> {
    this.#pods = this.#pods.map((pod) =>
      pod === undefined || pod.state === 'exited' ? this.#startPod() : pod,
    );
    await this.clock.advanceAsync(100);
    const ready = this.pods.filter(({ state }) => state === 'ready');
    for (let id = 0; id < CALLERS && ready.length > 0; id++) {
      const call: Call = { id, pod: ready[id % ready.length]!, isDuringOutage: this.#isOutage };
      const settle = (outcome: NonNullable<Call['outcome']>) => {
        if (call.pod.state !== 'exited') call.outcome = outcome;
      };
      this.calls.push(call);
      call.pod.call(id, this.#workload.isRequest).then(
        (value) => settle({ value }),
        (error) => settle({ error }),
      );
    }
    await this.clock.advanceAsync(300);
  }

  /** Starts the pods during a fault, which is mended after 30 seconds. */
  async serveDuringOutage(start: () => unknown, mend: () => unknown): Promise<void> {
    await start();
    this.#isOutage = true;
    await this.serve();
    await this.clock.advanceAsync(OUTAGE_MS);
    await mend();
    this.#isOutage = false;
  }

  useGuideAcl(): void {
    const [command = ''] =
      /^ACL SETUSER .*$/m.exec(readProjectFile('docs/reference/lock-permissions.md')) ?? [];
    this.engine.call(
      'ACL',
      ...command
        .replace('app:*', this.#workload.keys ?? 'app:*')
        .split(' ')
        .slice(1),
    );
    this.#credentials = { username: 'app', password: 'secret' };
  }

  failNextRun(): void {
    this.#failuresLeft++;
  }

  #startPod(): Pod {
    const { code, modules = {} } = this.#workload;
    return new Pod(code, {
      engine: this.engine,
      clock: this.clock,
      credentials: this.#credentials,
      modules,
      work: (...args) => this.#work(...args),
      onConnectionError: (error) => this.connectionErrors.push(error),
      onError: (error) => this.printed.push(error),
    });
  }

  /** Resolves to 5. Like Node's own APIs, it wraps its signal's reason in an AbortError. */
  #work(pod: Pod, name: string, signal: AbortSignal | undefined): Promise<number> {
    const others = this.runs.filter(
      (run) => run.name === name && run.state === 'running' && run.pod.state !== 'exited',
    );
    const run: Run = { name, pod, concurrency: others.length + 1, state: 'running' };
    const fails = this.#failuresLeft-- > 0;
    this.runs.push(run);
    return new Promise((resolve, reject) => {
      const finish = (state: Run['state'], error?: Error) => {
        if (run.state !== 'running' || pod.state === 'exited') return;
        run.state = state;
        if (error === undefined) resolve(5);
        else reject(error);
      };
      setTimeout(() => (fails ? finish('threw', WORK_ERROR) : finish('done')), this.#workload.workMs);
      signal?.addEventListener('abort', () =>
        finish(
          'aborted',
          Object.assign(new Error('aborted', { cause: signal.reason }), { name: 'AbortError' }),
        ),
      );
    });
  }
}
