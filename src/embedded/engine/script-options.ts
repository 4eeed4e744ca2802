/** The options of `engine.eval` and `engine.evalAsync`, and their validation. */
import { checkPositive } from '../../base/input/option-value.ts';
import { checkOptions } from '../../base/option-name.ts';
import type { ScriptLimits } from '../../base/script-call.ts';

/** Options for {@link Engine.evalAsync}. */
export interface ScriptOptions extends ScriptLimits {
  /** Stops the script. The promise then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

const LIMIT_NAMES = ['timeoutMs', 'maxSteps', 'maxMemoryBytes'] as const;
const SCRIPT_OPTION_NAMES = [...LIMIT_NAMES, 'signal'] as const;
const SCRIPT_OPTIONS_BY_ALIAS = { timeLimit: 'timeoutMs', steps: 'maxSteps', memory: 'maxMemoryBytes' };

/** Checks the limits of `eval` and `evalsha`. @throws TypeError for an unknown name, RangeError for an invalid value */
export function parseScriptLimits(limits: ScriptLimits): ScriptLimits {
  const aliases = { ...SCRIPT_OPTIONS_BY_ALIAS, signal: 'only evalAsync can be interrupted' };
  checkOptions(limits, LIMIT_NAMES, { ownerName: 'a script', aliases });
  return checkLimits(limits);
}

/** Checks the options of `evalAsync`. @throws TypeError for an unknown name, RangeError for an invalid value */
export function readScriptOptions(options: ScriptOptions): ScriptOptions {
  checkOptions(options, SCRIPT_OPTION_NAMES, { ownerName: 'a script', aliases: SCRIPT_OPTIONS_BY_ALIAS });
  checkLimits(options);
  return options;
}

function checkLimits(limits: ScriptLimits): ScriptLimits {
  for (const name of LIMIT_NAMES) {
    const value = limits[name];
    if (value !== undefined) checkPositive(name, value);
  }
  return limits;
}
