/** Finds the values that an unset shell variable leaves behind, and those that a repeated option discards. */
import { isDeepStrictEqual } from 'node:util';
import type { Command, Option } from 'commander';
import { usageOf } from './declaration.ts';
import { findOption, withoutValue } from './find-option.ts';

const UNSET_VARIABLE_ADVICE = 'If the value comes from a shell variable, set that variable.';

/** Calls `warn` while commander parses the command or one of its subcommands. */
export function checkValues(command: Command, warn: (warning: string) => void): void {
  for (const subcommand of command.commands) checkValues(subcommand, warn);
  for (const option of command.options.filter(({ required }) => required)) {
    let earlier: unknown;
    // Commander's own listener runs first, and has stored the parsed value.
    command.on(`option:${option.name()}`, (text: string) => {
      const value: unknown = command.getOptionValue(option.attributeName());
      const warning = checkText(command, option, text) ?? checkRepetition(option, earlier, value);
      if (warning !== undefined) warn(warning);
      earlier = value;
    });
  }
}

/** Returns a warning if the first operand is empty. Later ones may be data for a script or a command. */
export function checkFirstOperand({ args, registeredArguments: [first] }: Command): readonly string[] {
  return args[0] === '' && first ? [`the argument <${first.name()}> is empty. ${UNSET_VARIABLE_ADVICE}`] : [];
}

function checkText(command: Command, { long = '' }: Option, text: string): string | undefined {
  if (text === '' && !usageOf(command).mayBeEmpty?.includes(long))
    return `the value of ${long} is empty. ${UNSET_VARIABLE_ADVICE} Otherwise, pass a value or leave the option out.`;
  const isOwnArgument = text === '--' || findOption(command, text) !== undefined;
  if (!isOwnArgument || command.parent?.args.includes(`${long}=${text}`)) return undefined;
  return `${long} takes the next argument, ${withoutValue(text)}, as its value. ${UNSET_VARIABLE_ADVICE} Otherwise, write ${long}=VALUE.`;
}

/**
 * An option is a list if its parser returns an array. A single value may be overridden on purpose, as in
 * `npm run lint -- --format json`. The exception is `--url`, because the lock commands let you repeat it.
 */
function checkRepetition({ long }: Option, earlier: unknown, value: unknown): string | undefined {
  if (Array.isArray(earlier) && Array.isArray(value))
    return earlier.every((item) => value.some((kept) => isDeepStrictEqual(item, kept)))
      ? undefined
      : `only the last ${long} is used. To use several values, separate them with commas.`;
  return long === '--url' && earlier !== undefined && earlier !== value
    ? 'only the last --url is used. Run the command once for each server.'
    : undefined;
}
