/** Applies the engine's `config` option. */
import { type ByteString, fromText, toText } from '../../../base/bytes.ts';
import { nearestName } from '../../../base/input/name-suggestion.ts';
import type { Core } from '../../core/core.ts';
import {
  applyParameter,
  findParameter,
  formatValue,
  type Parameter,
  parameterNames,
  parseParameterValue,
} from '../../core/parameter/parameter.ts';
import { findParameterForVersion, parameterNamesForVersion } from '../../core/parameter/parameter-table.ts';

/** Server settings, by their names in redis.conf. */
export type ConfigOption = Readonly<Record<string, string | number | boolean>>;

const OPEN_HINT = 'pass it to Engine.open()';
const LISTEN_HINT = 'pass it to engine.listen()';
/** Settings that `config` doesn't accept, each with a hint on how to set it instead. */
const HINTS_BY_SETTING: ReadonlyMap<string, string> = new Map([
  ['databases', "pass it as an engine option, next to 'config'"],
  ['dir', OPEN_HINT],
  ['dbfilename', OPEN_HINT],
  ['save', OPEN_HINT],
  ['appendonly', OPEN_HINT],
  ['port', LISTEN_HINT],
  ['bind', LISTEN_HINT],
  ['unixsocket', LISTEN_HINT],
  ['tls-port', LISTEN_HINT],
  ['replicaof', "call engine.call('REPLICAOF', host, port)"],
]);

/**
 * Settings that redis-server only accepts at startup. `config` can set them, because the engine opens its files
 * and ports afterwards.
 */
const STARTUP_ONLY_SETTINGS: ReadonlySet<string> = new Set([
  'appenddirname',
  'appendfilename',
  'enable-debug-command',
  'enable-protected-configs',
]);

/**
 * Applies any setting that CONFIG SET accepts, plus those in STARTUP_ONLY_SETTINGS. @throws TypeError for an unknown name or an
 * invalid value
 */
export function applyConfig(core: Core, config: ConfigOption): void {
  for (const [name, value] of Object.entries(config)) {
    const parameter = findParameterForVersion(core, name);
    if (parameter === undefined)
      throw new TypeError(`config has no setting '${name}'${suggestSetting(core, name)}`);
    const hint = HINTS_BY_SETTING.get(parameter.name);
    if (hint !== undefined) throw new TypeError(`config cannot set '${name}': ${hint}`);
    setParameter(core, parameter, {
      text: fromText(formatValue(value)),
      atStart: STARTUP_ONLY_SETTINGS.has(parameter.name),
    });
  }
}

/** Sets parameters from strings while an engine is being opened. @throws TypeError for an invalid value */
export function setParameters(core: Core, texts: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(texts))
    setParameter(core, findParameter(name) as Parameter, { text: fromText(text), atStart: true });
}

/** Returns an error hint for each option name that is really a server setting, and so belongs in `config`. */
export function buildSettingHints(names: readonly string[]): Readonly<Record<string, string>> {
  const hints: Record<string, string> = {};
  for (const name of names) {
    const setting = parameterNames().find((each) => normaliseName(each) === normaliseName(name));
    if (setting !== undefined && !HINTS_BY_SETTING.has(setting))
      hints[name] = `it is a server setting, so pass it as config: { '${setting}': … }`;
  }
  return hints;
}

function setParameter(
  core: Core,
  parameter: Parameter,
  value: { readonly text: ByteString; readonly atStart: boolean },
): void {
  const parsed = parseParameterValue(core.config, parameter, value);
  if ('problem' in parsed)
    throw new TypeError(`${parameter.name} '${toText(value.text)}': ${parsed.problem}`);
  applyParameter(core, parameter, parsed.value);
}

function suggestSetting(core: Core, name: string): string {
  const nearest = nearestName(name, parameterNamesForVersion(core));
  return nearest === undefined ? '' : `: did you mean '${nearest}'?`;
}

/** Normalises a name, so that `maxmemoryPolicy` matches `maxmemory-policy`. */
function normaliseName(name: string): string {
  return name.replace(/[^a-z0-9]/gi, '').toLowerCase();
}
