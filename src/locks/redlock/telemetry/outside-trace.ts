/**
 * Takes long-running work out of the current OpenTelemetry trace. Instrumented Redis clients add spans even without the option
 * `telemetry`, so this uses the global symbols through which all 1.x copies of `@opentelemetry/api` share their state.
 */

const API_KEY = Symbol.for('opentelemetry.js.api.1');
const SPAN_KEY = Symbol.for('OpenTelemetry Context Key SPAN');

interface ContextManager {
  active(): { deleteValue(key: symbol): unknown };
  with<T>(context: unknown, run: () => T): T;
}

/** Calls `run` without an active span. The rest of the async context stays, because a wrapper may look up its Redis client there. */
export function runOutsideTrace<T>(run: () => T): T {
  const manager = (globalThis as { [API_KEY]?: { context?: ContextManager } })[API_KEY]?.context;
  return manager === undefined ? run() : manager.with(manager.active().deleteValue(SPAN_KEY), run);
}
