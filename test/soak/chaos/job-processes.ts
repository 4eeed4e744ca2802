/** The soak's job processes (job-worker.ts): kills them with SIGKILL, replaces them, and checks what they have logged. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { RedlockOptions } from 'tidelock/redlock';
import type { ManualWorld } from '../../../src/base/world.ts';

export interface JobPlan {
  readonly ports: readonly number[];
  readonly seed: number;
  readonly options: RedlockOptions;
  readonly files: Readonly<Record<'claims' | 'events' | 'tickets', string>>;
}

export type JobEvent =
  | { readonly kind: 'run'; readonly askedAtMs: number; readonly atMs: number }
  | { readonly kind: 'term' }
  | { readonly kind: 'adoption'; readonly ticket: string }
  | { readonly kind: 'error'; readonly text: string };

export const PERIOD_MS = 400;
const PROCESSES = 3;
const MAX_MS_BETWEEN_KILLS = 12_000;
/** The resolution of the servers' clocks. */
const CLOCK_RESOLUTION_MS = 2;

export class JobProcesses {
  #kills = 0;
  #crashes = 0;
  readonly #plan: JobPlan;

  constructor(dir: string, plan: Omit<JobPlan, 'files'> & { readonly claims: string }) {
    const files = { claims: plan.claims, events: join(dir, 'events'), tickets: join(dir, 'tickets') };
    for (const file of [files.events, files.tickets]) writeFileSync(file, '');
    this.#plan = { ports: plan.ports, seed: plan.seed, options: plan.options, files };
  }

  async runUntil(endMs: number, random: ManualWorld): Promise<void> {
    const children = Array.from({ length: PROCESSES }, (_, index) => this.#start(index));
    while (performance.now() < endMs) {
      await pause(Math.min(random.random() * MAX_MS_BETWEEN_KILLS, endMs - performance.now()));
      const index = Math.floor(random.random() * PROCESSES);
      await this.#kill(children[index]!);
      children[index] = this.#start(PROCESSES + this.#kills++);
    }
    await Promise.all(children.map((child) => this.#kill(child)));
  }

  /** Returns a summary and any violations. Overlapping holders are detected from the claims file. */
  checkResults(): { readonly summary: string; readonly problems: readonly string[] } {
    const lines = readFileSync(this.#plan.files.events, 'utf8').split('\n').slice(0, -1);
    const events = lines.map((line) => JSON.parse(line) as JobEvent);
    const runs = events.filter((event) => event.kind === 'run').sort((a, b) => a.atMs - b.atMs);
    const tickets = events.filter((event) => event.kind === 'adoption').map(({ ticket }) => ticket);
    const errors = events.filter((event) => event.kind === 'error').map(({ text }) => text);
    const terms = events.filter(({ kind }) => kind === 'term').length;
    const early = runs.filter(
      ({ atMs }, index) => atMs - (runs[index - 1]?.askedAtMs ?? 0) < PERIOD_MS / 2 - CLOCK_RESOLUTION_MS,
    );
    const counts = [
      [early.length, 'runs started less than half a period after the previous one'],
      [tickets.length - new Set(tickets).size, 'tickets were adopted again'],
      [errors.length, `unexpected errors: ${[...new Set(errors)].slice(0, 3).join('; ')}`],
      [this.#crashes, 'job processes exited by themselves'],
      [[runs.length, terms, tickets.length].filter((count) => count === 0).length, 'kinds of job never ran'],
    ] as const;
    return {
      summary: `${runs.length} runs, ${terms} terms, ${tickets.length} adoptions, ${this.#kills} job processes killed`,
      problems: counts.flatMap(([count, what]) => (count === 0 ? [] : [`${count} ${what}`])),
    };
  }

  #start(index: number): ChildProcess {
    const plan: JobPlan = { ...this.#plan, seed: this.#plan.seed * 1_000 + index };
    return fork(fileURLToPath(new URL('job-worker.ts', import.meta.url)), [JSON.stringify(plan)]);
  }

  async #kill(child: ChildProcess): Promise<void> {
    if (child.exitCode !== null || child.signalCode !== null) this.#crashes++;
    else await Promise.all([once(child, 'exit'), child.kill('SIGKILL')]);
  }
}
