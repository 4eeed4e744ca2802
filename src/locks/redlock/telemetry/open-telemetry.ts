/**
 * Reports spans and metrics through the user's own `@opentelemetry/api`. This module never imports that package; it
 * only declares the parts that it uses.
 */
import { toError } from '../../../base/error.ts';
import type { LockEvent, LockSubject } from './event.ts';
import type { LockSpan, LockTelemetry } from './event-reporter.ts';

/** The value of a span or metric attribute. */
export type TelemetryValue = string | number | boolean;

type Attributes = Record<string, TelemetryValue>;

/** The methods of an OpenTelemetry span that tidelock uses. */
export interface TelemetrySpan {
  setAttribute(name: string, value: TelemetryValue): unknown;
  setStatus(status: { code: number; message?: string }): unknown;
  recordException(error: Error): void;
  end(): void;
}

/** The methods of an OpenTelemetry tracer that tidelock uses. */
export interface TelemetryTracer {
  startActiveSpan<T>(name: string, options: { attributes: Attributes }, run: (span: TelemetrySpan) => T): T;
}

type InstrumentOptions = {
  description: string;
  unit: string;
  advice?: { explicitBucketBoundaries: number[] };
};

/** The methods of an OpenTelemetry meter that tidelock uses. */
export interface TelemetryMeter {
  createCounter(name: string, options: InstrumentOptions): { add(n: number, attributes?: Attributes): void };
  createUpDownCounter(
    name: string,
    options: InstrumentOptions,
  ): { add(n: number, attributes?: Attributes): void };
  createHistogram(
    name: string,
    options: InstrumentOptions,
  ): { record(value: number, attributes?: Attributes): void };
}

/** The exports of `@opentelemetry/api` that tidelock uses. */
export interface OpenTelemetryApi {
  readonly trace: { getTracer(name: string): TelemetryTracer };
  readonly metrics: { getMeter(name: string): TelemetryMeter };
}

/** Options for {@link openTelemetry}. */
export interface OpenTelemetryOptions {
  /**
   * Returns the attribute `redlock.group` for a lock's name, or for the first in alphabetical order if it has several. Return only a
   * few different values, because each creates its own time series, and always the same one for a name. It isn't called for probes.
   */
  readonly group?: ((resource: string) => string | undefined) | undefined;
}

const INSTRUMENTATION_SCOPE = 'tidelock';
/** `SpanStatusCode.ERROR` of the API. */
const SPAN_STATUS_ERROR = 2;
const MS_IN_SECOND = 1_000;
/** OpenTelemetry's default buckets start at 5, and would put nearly every duration in seconds into the first. */
const HISTOGRAM_BUCKETS_SECONDS = [
  0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300,
];

/**
 * Reports locks to OpenTelemetry. Pass the result as the option `telemetry`.
 *
 * - Spans: `redlock acquire`, with a child `redlock round` for each attempt, `redlock extend` and `redlock release`.
 * - Counters: `redlock.rounds`, `redlock.grants`, `redlock.refusals`, `redlock.extensions`, `redlock.losses` and
 *   `redlock.releases`, with the outcome as an attribute, and `redlock.pauses`.
 * - Up-down counters: `redlock.held` and `redlock.waiting`.
 * - Histograms, in seconds: `redlock.acquire.duration`, `redlock.hold.duration` and `redlock.pause.duration`.
 *
 * Spans carry the resource names in `redlock.resources`. Metrics don't, because each name would create its own time
 * series. Instead, spans and all metrics but those of pauses carry the lock's {@link LockSubject.purpose} in `redlock.purpose`, and
 * `redlock.group` if you pass the option `group`.
 *
 * @param api The module `@opentelemetry/api`, version 1.3 or later.
 * @throws TypeError if the module is older than that.
 * @example
 * ```ts
 * import * as api from '@opentelemetry/api';
 *
 * const locks = new Redlock([redis], { telemetry: openTelemetry(api, { group: (name) => name.split(':')[0] }) });
 * ```
 */
export function openTelemetry(api: OpenTelemetryApi, options: OpenTelemetryOptions = {}): LockTelemetry {
  if (api.metrics === undefined)
    throw new TypeError('openTelemetry() requires @opentelemetry/api 1.3 or later, which exports `metrics`.');
  const { group, ...unknown } = options;
  if (Object.keys(unknown).length > 0 || (group !== undefined && typeof group !== 'function'))
    throw new TypeError(
      "The only option of openTelemetry() is group, a function such as (name) => name.split(':')[0].",
    );
  const classify = ({ resources, purpose }: LockSubject): Attributes => {
    const name = purpose === 'probe' ? undefined : group?.(resources[0]!);
    return { 'redlock.purpose': purpose, ...(name !== undefined && { 'redlock.group': name }) };
  };
  const tracer = api.trace.getTracer(INSTRUMENTATION_SCOPE);
  const meter = api.metrics.getMeter(INSTRUMENTATION_SCOPE);
  const waiting = meter.createUpDownCounter('redlock.waiting', {
    description: 'Calls waiting for a lock',
    unit: '{call}',
  });
  const countWhile = <T>(run: () => Promise<T>, attributes: Attributes) => {
    waiting.add(1, attributes);
    return run().finally(() => waiting.add(-1, attributes));
  };
  return {
    span: (span, run) => {
      const attributes = classify(span);
      return tracer.startActiveSpan(
        `redlock ${span.operation}`,
        { attributes: { ...attributes, 'redlock.resources': span.resources.join(' ') } },
        (open) =>
          runInSpan(open, span, span.operation === 'acquire' ? () => countWhile(run, attributes) : run),
      );
    },
    record: createMetricsRecorder(meter, classify),
  };
}

async function runInSpan<T>(open: TelemetrySpan, span: LockSpan<T>, run: () => Promise<T>): Promise<T> {
  try {
    const result = await run();
    for (const [name, value] of Object.entries(span.describe(result)))
      open.setAttribute(`redlock.${name}`, value);
    return result;
  } catch (error) {
    const told = toError(error);
    open.recordException(told);
    open.setStatus({ code: SPAN_STATUS_ERROR, message: told.message });
    throw error;
  } finally {
    open.end();
  }
}

/** Creates the metrics, and returns a function that records each event in them. */
function createMetricsRecorder(
  meter: TelemetryMeter,
  classify: (lock: LockSubject) => Attributes,
): (event: LockEvent) => void {
  const count = (name: string, description: string) =>
    meter.createCounter(`redlock.${name}`, { description, unit: '{count}' });
  const seconds = (name: string, description: string) =>
    meter.createHistogram(`redlock.${name}.duration`, {
      description,
      unit: 's',
      advice: { explicitBucketBoundaries: [...HISTOGRAM_BUCKETS_SECONDS] },
    });
  const rounds = count('rounds', 'Attempts to acquire a lock');
  const grants = count('grants', 'Locks acquired');
  const refusals = count('refusals', 'Calls that did not get their lock');
  const extensions = count('extensions', 'Attempts to extend a lock');
  const losses = count('losses', 'Locks that expired or were lost before they were released');
  const releases = count('releases', 'Locks released');
  const pauses = count('pauses', 'Grace periods and outages that held up lock calls');
  const held = meter.createUpDownCounter('redlock.held', { description: 'Locks held', unit: '{lock}' });
  const acquiring = seconds('acquire', 'Time spent waiting for a lock');
  const holding = seconds('hold', 'Time for which a lock was held');
  const pausing = seconds('pause', 'Time for which lock calls were held up');
  return (event) => {
    if (event.kind === 'pause') return pauses.add(1);
    if (event.kind === 'resume') return pausing.record(event.pausedMs / MS_IN_SECOND);
    const lock = classify(event);
    const outcome = (name: string) => ({ ...lock, 'redlock.outcome': name });
    switch (event.kind) {
      case 'round':
        return rounds.add(1, outcome(event.outcome));
      case 'grant':
        grants.add(1, lock);
        held.add(1, lock);
        return acquiring.record(event.waitedMs / MS_IN_SECOND, outcome('granted'));
      case 'refusal':
        refusals.add(1, outcome(event.reason));
        return acquiring.record(event.waitedMs / MS_IN_SECOND, outcome(event.reason));
      case 'extension':
        return extensions.add(1, outcome(event.outcome));
      case 'loss':
        losses.add(1, outcome(event.reason));
        held.add(-1, lock);
        return holding.record(event.heldMs / MS_IN_SECOND, outcome(event.reason));
      case 'release':
        if (!event.hadEnded) {
          held.add(-1, lock);
          holding.record(event.heldMs / MS_IN_SECOND, outcome('released'));
        }
        return releases.add(1, { ...lock, 'redlock.was_held': event.wasHeld });
    }
  };
}
