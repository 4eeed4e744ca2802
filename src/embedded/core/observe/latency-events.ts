/** The latency monitor: for each event type, records the events that reached `latency-monitor-threshold`. */
import type { Config } from '../parameter/config.ts';

/** One sample of the latency monitor: the duration of the longest event that occurred during the second `atSeconds`. */
export interface LatencySample {
  readonly atSeconds: number;
  readonly durationMs: number;
}

export interface LatencySeries {
  /** Up to MAX_LATENCY_SAMPLES samples, oldest first. */
  readonly samples: readonly LatencySample[];
  /** The all-time maximum latency. */
  readonly maxMs: number;
  /** The number of events. `sumMs` is their total duration. */
  readonly count: number;
  readonly sumMs: number;
}

const MAX_LATENCY_SAMPLES = 160;
const EMPTY_SERIES: LatencySeries = { samples: [], maxMs: 0, count: 0, sumMs: 0 };

export class LatencyEvents {
  readonly #config: Config;
  readonly #seriesByEvent = new Map<string, LatencySeries>();

  constructor(config: Config) {
    this.#config = config;
  }

  get isOn(): boolean {
    return this.#config['latency-monitor-threshold'] > 0;
  }

  /** The recorded series, by event name. */
  get series(): ReadonlyMap<string, LatencySeries> {
    return this.#seriesByEvent;
  }

  /** Records an event if it reached the threshold. `nowMs` is the wall clock time. */
  add(event: string, ms: number, nowMs: number): void {
    const threshold = this.#config['latency-monitor-threshold'];
    const whole = Math.floor(ms);
    if (threshold === 0 || whole < threshold) return;
    const { samples, maxMs, count, sumMs } = this.#seriesByEvent.get(event) ?? EMPTY_SERIES;
    const atSeconds = Math.floor(nowMs / 1000);
    const last = samples.at(-1);
    const isSameSecond = last?.atSeconds === atSeconds;
    const others = isSameSecond ? samples.slice(0, -1) : samples.slice(1 - MAX_LATENCY_SAMPLES);
    const longest = isSameSecond ? Math.max(last.durationMs, whole) : whole;
    this.#seriesByEvent.set(event, {
      samples: [...others, { atSeconds, durationMs: longest }],
      maxMs: Math.max(maxMs, whole),
      count: count + 1,
      sumMs: sumMs + whole,
    });
  }

  /** Clears the series with this name, or all series. Returns the number of series cleared. */
  reset(name?: string): number {
    const names = [...this.#seriesByEvent.keys()].filter((each) => name === undefined || each === name);
    for (const each of names) this.#seriesByEvent.delete(each);
    return names.length;
  }
}
