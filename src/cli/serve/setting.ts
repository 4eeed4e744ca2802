/**
 * Parses and applies a server's start-up settings, which come from the configuration file and then the command line. If
 * a setting appears more than once, the last value wins.
 */
import { type ByteString, EMPTY, toText } from '../../base/bytes.ts';
import { nearestName } from '../../base/input/name-suggestion.ts';
import { splitArguments } from '../../base/split-arguments.ts';
import { describeNewest } from '../../embedded/compat/known-releases.ts';
import type { Core } from '../../embedded/core/core.ts';
import { Config } from '../../embedded/core/parameter/config.ts';
import {
  findOlderValue,
  findSetting,
  settingNames,
} from '../../embedded/core/parameter/other-server-settings.ts';
import {
  applyParameter,
  isValueIgnored,
  type Parameter,
  parseParameterValue,
} from '../../embedded/core/parameter/parameter.ts';
import { findParameterForVersion } from '../../embedded/core/parameter/parameter-table.ts';
import type { ParameterValue } from '../../embedded/core/parameter/parameter-type.ts';
import { COMMAND_LINE_LOCATION, type Directive } from './config-file.ts';

export interface Setting {
  /** The name and location to show in messages, such as `--maxclients` or `redis.conf:12: maxclients`. */
  readonly name: string;
  readonly parameter: Parameter;
  readonly value: ByteString;
  /** Whether `value` replaces one that only a newer server has. */
  readonly isReplaced?: boolean;
}

/** Settings whose values accumulate when they appear on several lines. */
const ACCUMULATING_SETTINGS: ReadonlySet<string> = new Set(['save', 'client-output-buffer-limit']);

/** Parameters whose value may have several words. */
const MULTI_VALUE_SETTINGS: ReadonlySet<string> = new Set([
  'bind',
  'client-output-buffer-limit',
  'cluster-slot-stats-enabled',
  'latency-tracking-info-percentiles',
  'oom-score-adj-values',
  'priority-subnets',
  'rdma-bind',
  'replicaof',
  'save',
  'shutdown-on-sigint',
  'shutdown-on-sigterm',
  'tls-protocols',
]);

/** Patterns for unsupported setting names, each with advice for the user. */
const UNSUPPORTED_SETTINGS: readonly (readonly [name: RegExp, advice: string])[] = [
  [/^sentinel$/, "use 'tidelock sentinel' to run sentinels"],
  [/\u00a0/, 'it contains a no-break space; replace that with a normal space'],
  [/^(search|ts|bf|cf)-|\./, 'it belongs to a module, and tidelock does not support modules'],
];

/** Directives that aren't settings. */
const NON_SETTING_DIRECTIVES: ReadonlySet<string> = new Set([
  'include',
  'loadmodule',
  'rename-command',
  'user',
]);

/** Whether a configuration file may have a line that begins with this word. */
export function isDirectiveName(name: string): boolean {
  return NON_SETTING_DIRECTIVES.has(name.toLowerCase()) || findSetting(name) !== undefined;
}

/**
 * Converts configuration lines to settings.
 * @throws Error with the location of an unknown or malformed setting
 */
export function settingsOf(directives: readonly Directive[]): readonly Setting[] {
  const settings = new Map<Parameter, Setting>();
  for (const { name, args: written, location } of directives) {
    const parameter = findSetting(name);
    if (parameter === undefined) {
      const shown = toText(name as ByteString);
      throw new Error(`${location}: unknown setting '${shown}'${adviceForUnknown(shown)}`);
    }
    const label = location === COMMAND_LINE_LOCATION ? `--${name}` : `${location}: ${name}`;
    const args = splitValues(parameter, written);
    checkValueCount(label, parameter, args);
    const before =
      ACCUMULATING_SETTINGS.has(parameter.name) && args[0] !== ''
        ? settings.get(parameter)?.value
        : undefined;
    const value = [...(before ? [before] : []), ...args].join(' ') as ByteString;
    const older = findOlderValue(parameter, value) as ByteString | undefined;
    settings.set(parameter, {
      name: label,
      parameter,
      value: older ?? value,
      ...(older && { isReplaced: true }),
    });
  }
  return [...settings.values()];
}

/** Returns advice for an unknown setting that belongs to Sentinel or a module, or contains a no-break space. */
export function adviceForUnsupported(name: string): string | undefined {
  return UNSUPPORTED_SETTINGS.find(([pattern]) => pattern.test(name))?.[1];
}

function adviceForUnknown(name: string): string {
  const advice = adviceForUnsupported(name);
  if (advice !== undefined) return `: ${advice}`;
  const nearest = nearestName(name, settingNames());
  if (nearest !== undefined) return `: did you mean ${nearest}?`;
  return `: if it is for a server newer than ${describeNewest('redis', 'documented')} or ${describeNewest('valkey', 'documented')}, remove it or upgrade tidelock`;
}

/**
 * Splits a single argument into words for a multi-word setting, as redis-server does. Compose files rely on this for
 * `--save '""'`.
 */
function splitValues({ name }: Parameter, args: readonly ByteString[]): readonly ByteString[] {
  const [arg, ...others] = args;
  if (arg === undefined || others.length > 0 || !MULTI_VALUE_SETTINGS.has(name)) return args;
  const within = splitArguments(arg) ?? args;
  return within.length === 0 ? [EMPTY] : within;
}

/** @throws Error if the number of values is wrong. The message omits them, because they may be a password. */
function checkValueCount(name: string, parameter: Parameter, args: readonly string[]): void {
  if (args.length === 1 || MULTI_VALUE_SETTINGS.has(parameter.name)) return;
  if (args.length === 0) throw new Error(`${name} has no value: for an empty value, write ""`);
  throw new Error(`${name} takes one value: put quotes around a value that contains spaces`);
}

/** Returns a setting's effective value, or undefined if it isn't set. */
export function settingText(settings: readonly Setting[], name: string): string | undefined {
  const setting = settings.findLast(({ parameter }) => parameter.name === name);
  return setting === undefined ? undefined : toText(setting.value);
}

/**
 * Validates the settings before an engine is created or the data directory is opened.
 * @throws Error for the first invalid setting
 */
export function checkSettings(settings: readonly Setting[]): void {
  for (const setting of lastSettingPerName(settings)) readSetting(new Config(), setting);
}

/**
 * Applies settings to an engine that has no clients yet.
 * @param used the names of settings that have already taken effect
 * @throws Error for the first invalid setting
 */
export function applySettings(
  core: Core,
  settings: readonly Setting[],
  used: ReadonlySet<string> = new Set(),
): void {
  for (const each of lastSettingPerName(settings)) {
    const setting = resolveForEmulatedVersion(core, each);
    const value = readSetting(core.config, setting);
    if (!used.has(setting.parameter.name)) applyParameter(core, setting.parameter, value);
  }
}

/** Returns one warning for all settings that were accepted but have no effect. It omits values, which may be passwords. */
export function describeIgnoredSettings(core: Core, settings: readonly Setting[]): string | undefined {
  const names = [...lastSettingPerName(settings)]
    .map((setting) => resolveForEmulatedVersion(core, setting))
    .filter(({ parameter, value, isReplaced }) => isReplaced || isValueIgnored(parameter, value))
    .map(({ name, value, isReplaced }) => (isReplaced ? `${name} (using '${value}' instead)` : name));
  return names.length === 0 ? undefined : `These settings have no effect in tidelock: ${names.join(', ')}`;
}

/**
 * Looks up a setting again for the server version being emulated. A setting that Redis 7.0 lacks is normally ignored,
 * but may take effect when a newer server is emulated.
 */
function resolveForEmulatedVersion(core: Core, setting: Setting): Setting {
  const own = findParameterForVersion(core, setting.parameter.name);
  const isFollowed =
    own !== undefined && own.fixedValue === undefined && setting.parameter.fixedValue !== undefined;
  return isFollowed ? { ...setting, parameter: own } : setting;
}

function lastSettingPerName(settings: readonly Setting[]): Iterable<Setting> {
  return new Map(settings.map((setting) => [setting.parameter, setting])).values();
}

function readSetting(config: Config, { name, parameter, value }: Setting): ParameterValue {
  const parsed = parseParameterValue(config, parameter, { text: value, atStart: true });
  if ('problem' in parsed) throw new Error(`${name} ${toText(value) || "''"}: ${parsed.problem}`);
  return parsed.value;
}
