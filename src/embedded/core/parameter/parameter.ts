/**
 * Looks up, validates and applies parameters for CONFIG GET and SET, the command line and the configuration file. All
 * Redis 7.0 parameters are known, but a value is only accepted if it takes effect or equals the current value.
 */

import type { Config } from './config.ts';
import { FIXED_PARAMETERS, type FixedParameter } from './fixed.ts';
import { CHANNEL_MASK, formatEventClasses, parseEventClasses } from './keyspace-event.ts';
import { type ParameterValue, type ParseResult, parseValue, type ValueRule } from './parameter-type.ts';
import { STORE_ONLY_PARAMETERS } from './stored.ts';
import { SUPPORTED_PARAMETERS, type SupportedParameter } from './supported.ts';

export interface Parameter {
  readonly name: string;
  readonly rule: ValueRule;
  readonly mutability: SupportedParameter['mutability'] | 'always';
  readonly isProtected?: boolean;
  /** The only allowed value, for a parameter that isn't a field of Config. */
  readonly fixedValue?: string;
  /** Whether values other than `fixedValue` are accepted at startup, even though they have no effect. */
  readonly ignoresOtherValues?: boolean;
  /**
   * The default value as a string, for a parameter that has no field in Config until it is first set (see stored.ts).
   */
  readonly defaultValue?: string;
}

/** Old parameter names that Redis still accepts. */
const PARAMETER_NAMES_BY_ALIAS: Readonly<Record<string, string>> = {
  'cluster-slave-no-failover': 'cluster-replica-no-failover',
  'cluster-slave-validity-factor': 'cluster-replica-validity-factor',
  'hash-max-ziplist-entries': 'hash-max-listpack-entries',
  'hash-max-ziplist-value': 'hash-max-listpack-value',
  'list-max-ziplist-size': 'list-max-listpack-size',
  'lua-time-limit': 'busy-reply-threshold',
  'min-slaves-max-lag': 'min-replicas-max-lag',
  'min-slaves-to-write': 'min-replicas-to-write',
  'repl-ping-slave-period': 'repl-ping-replica-period',
  'slave-announce-ip': 'replica-announce-ip',
  'slave-announce-port': 'replica-announce-port',
  'slave-ignore-maxmemory': 'replica-ignore-maxmemory',
  'slave-lazy-flush': 'replica-lazy-flush',
  'slave-priority': 'replica-priority',
  'slave-read-only': 'replica-read-only',
  'slave-serve-stale-data': 'replica-serve-stale-data',
  slaveof: 'replicaof',
  'zset-max-ziplist-entries': 'zset-max-listpack-entries',
  'zset-max-ziplist-value': 'zset-max-listpack-value',
};

const PARAMETERS_BY_NAME: ReadonlyMap<string, Parameter> = indexParametersByName();

function indexParametersByName(): Map<string, Parameter> {
  const found = new Map<string, Parameter>();
  for (const [name, row] of Object.entries(SUPPORTED_PARAMETERS))
    found.set(name, { name, mutability: 'always', ...row });
  for (const [name, row] of Object.entries(FIXED_PARAMETERS))
    found.set(name, createFixedParameter(name, row));
  for (const [name, [rule, defaultValue, mutability = 'always']] of Object.entries(STORE_ONLY_PARAMETERS))
    found.set(name, { name, rule, mutability, defaultValue });
  for (const [alias, name] of Object.entries(PARAMETER_NAMES_BY_ALIAS))
    found.set(alias, found.get(name) as Parameter);
  return found;
}

export function createFixedParameter(name: string, [rule, fixedValue, ...marks]: FixedParameter): Parameter {
  const mutability = marks.includes('immutable') ? 'immutable' : 'never';
  return { name, rule, mutability, fixedValue, ignoresOtherValues: marks.includes('ignorable') };
}

/** Parameters that CONFIG GET only returns when asked for by exact name, not by pattern. */
const HIDDEN_PARAMETERS: ReadonlySet<string> = new Set([
  'key-load-delay',
  'loading-process-events-interval-bytes',
  'rdb-key-save-delay',
  'skip-unsupported-data',
  'use-exit-on-panic',
  'watchdog-period',
]);

const VISIBLE_PARAMETER_NAMES: readonly string[] = [...PARAMETERS_BY_NAME.keys()].filter(
  (name) => !HIDDEN_PARAMETERS.has(name),
);

/** Returns all names that a CONFIG GET pattern can match, including aliases. */
export function parameterNames(): readonly string[] {
  return VISIBLE_PARAMETER_NAMES;
}

/** Looks up a parameter by name or alias, ignoring case. */
export function findParameter(name: string): Parameter | undefined {
  return PARAMETERS_BY_NAME.get(name.toLowerCase());
}

/** Formats a parameter's current value for CONFIG GET. */
export function formatParameter(config: Config, { name, rule, fixedValue, defaultValue }: Parameter): string {
  if (fixedValue !== undefined) return fixedValue;
  const value = (config as unknown as Readonly<Record<string, ParameterValue>>)[name] ?? defaultValue ?? '';
  return rule.kind === 'events'
    ? formatEventClasses(parseEventClasses(String(value)) ?? 0, rule.letters)
    : formatValue(value);
}

/** Returns a parameter's current value, in the form that `applyParameter` takes. */
export function currentValue(config: Config, parameter: Parameter): ParameterValue {
  const parsed = parseValue(parameter.rule, formatParameter(config, parameter));
  return 'value' in parsed ? parsed.value : '';
}

export function formatValue(value: ParameterValue): string {
  return typeof value === 'boolean' ? (value ? 'yes' : 'no') : String(value);
}

/**
 * Returns the error message if CONFIG SET may not change this parameter at all because it is immutable or protected.
 * Otherwise returns undefined.
 */
export function immutabilityError(
  { mutability, isProtected = false }: Parameter,
  mayChangeProtected: boolean,
): string | undefined {
  if (mutability === 'immutable') return "can't set immutable config";
  return isProtected && !mayChangeProtected ? "can't set protected config" : undefined;
}

/** Parses a value, and checks that the parameter may be set to it, either at startup (`atStart`) or at runtime. */
export function parseParameterValue(
  config: Config,
  parameter: Parameter,
  { text, atStart }: { readonly text: string; readonly atStart: boolean },
): ParseResult {
  const parsed = parseValue(parameter.rule, text);
  if ('problem' in parsed) return parsed;
  const isFree = atStart
    ? parameter.ignoresOtherValues === true ||
      (parameter.fixedValue === undefined && parameter.mutability !== 'never')
    : parameter.mutability === 'always';
  const present = formatParameter(config, parameter);
  if (isFree || formatValue(parsed.value) === present) return parsed;
  return {
    problem:
      parameter.mutability === 'start'
        ? 'this parameter can only be set at startup'
        : `only the value '${present}' is supported`,
  };
}

/** Whether this value is accepted at startup but has no effect. */
export function isValueIgnored({ rule, fixedValue, ignoresOtherValues }: Parameter, text: string): boolean {
  const parsed = parseValue(rule, text);
  return ignoresOtherValues === true && 'value' in parsed && formatValue(parsed.value) !== fixedValue;
}

const MIN_BACKLOG_BYTES = 16 * 1024;

/** The parameters that MemoryLimits depends on. */
const MEMORY_LIMIT_PARAMETER_PATTERN =
  /^(maxmemory|maxmemory-policy|maxmemory-clients|client-output-buffer-limit)$/;

/** The parts of the engine that must be notified when a parameter changes. */
export interface ConfiguredEngine {
  readonly config: Config;
  readonly keyspace: { eventMask: number };
  readonly users: { setDefaultPassword(password: string): void };
  readonly observer: { refreshTimingSettings(): void };
  readonly tracking: { enforceMaxKeys(): void };
  readonly limits: { applyConfig(): void };
  readonly logSync: { onPolicyChange(): void };
  readonly cluster: { onConfigured(name: string): void } | undefined;
  readonly replication: {
    get(): { onConfigured(): void } | undefined;
    readonly ifCreated: { onConfigured(): void } | undefined;
  };
}

/** Stores a parameter's new value, and notifies the parts of the engine that depend on it. */
export function applyParameter(
  engine: ConfiguredEngine,
  { name, fixedValue }: Parameter,
  value: ParameterValue,
): void {
  if (fixedValue !== undefined) return;
  const { config, replication } = engine;
  Object.assign(config, { [name]: clampValue(name, value) });
  (name === 'min-replicas-to-write' ? replication.get() : replication.ifCreated)?.onConfigured();
  if (/^(slowlog|commandlog|latency)-/.test(name)) engine.observer.refreshTimingSettings();
  if (name === 'appendfsync') engine.logSync.onPolicyChange();
  if (name === 'tracking-table-max-keys') engine.tracking.enforceMaxKeys();
  if (MEMORY_LIMIT_PARAMETER_PATTERN.test(name)) engine.limits.applyConfig();
  if (name === 'port' || name.startsWith('cluster-announce-')) engine.cluster?.onConfigured(name);
  if (name === 'requirepass') engine.users.setDefaultPassword(config.requirepass);
  if (name !== 'notify-keyspace-events') return;
  const mask = parseEventClasses(config['notify-keyspace-events']) ?? 0;
  engine.keyspace.eventMask = (mask & CHANNEL_MASK) === 0 ? 0 : mask;
}

/** As in Redis, a few parameters clamp out-of-range values instead of rejecting them. */
function clampValue(name: string, value: ParameterValue): ParameterValue {
  if (name === 'hz') return Math.min(500, Math.max(1, Number(value)));
  return name === 'repl-backlog-size' ? Math.max(MIN_BACKLOG_BYTES, Number(value)) : value;
}
