/**
 * Parses the arguments of `tidelock serve` as redis-server does: each `--name value …` acts as an extra line of the
 * configuration file. So any directive can be an option, and repeating an option is like repeating a line.
 */
import { type ByteString, EMPTY, fromText, toLower } from '../../base/bytes.ts';
import { nearestName } from '../../base/input/name-suggestion.ts';
import { splitArguments } from '../../base/split-arguments.ts';
import { findSetting, settingNames } from '../../embedded/core/parameter/other-server-settings.ts';
import { COMMAND_LINE_LOCATION, type Directive } from './config-file.ts';
import { adviceForUnsupported, isDirectiveName } from './setting.ts';

interface OptionDirective extends Directive {
  readonly args: ByteString[];
}

/**
 * Parses `--name value …`, `--name=value`, and `"--name value …"` as a single argument, which is common in Compose
 * files.
 * @param ownOptions other option names to suggest for a typo, besides the settings
 * @throws Error for an unknown name, which suggests the closest known one
 */
export function parseOptionDirectives(
  args: readonly string[],
  ownOptions: readonly string[],
): readonly Directive[] {
  const lines: OptionDirective[] = [];
  for (const argument of args) {
    const line = parseOption(argument);
    const last = lines.at(-1);
    if (line !== undefined) lines.push(line);
    else if (last === undefined && isDirectiveName(argument))
      // The first setting may omit its dashes, because redis-server accepts that too.
      lines.push({ name: toLower(fromText(argument)), args: [], location: COMMAND_LINE_LOCATION });
    else if (last === undefined || (argument.startsWith('--') && !acceptsDashedValue(last)))
      throw unknownOptionError(argument, ownOptions);
    else last.args.push(fromText(argument));
  }
  for (const { name, args: values } of lines)
    if (values.length === 0 && findSetting(name) !== undefined) values.push(EMPTY);
  return lines;
}

/** Returns undefined if the argument isn't the name of a known setting or directive. */
function parseOption(argument: string): OptionDirective | undefined {
  const [, name = '', value, rest = ''] = /^--([^=\s]+)(?:=(.*)|(\s.*))?$/s.exec(argument) ?? [];
  if (!isDirectiveName(name)) return undefined;
  const args = value === undefined ? splitArguments(fromText(rest)) : [fromText(value)];
  if (args === undefined) throw new Error(`--${name}: a quote is not closed`);
  return { name: toLower(fromText(name)), args, location: COMMAND_LINE_LOCATION };
}

/** Whether the next argument can be this setting's value even if it starts with dashes, as a password might. */
function acceptsDashedValue({ name, args }: OptionDirective): boolean {
  return args.length === 0 && findSetting(name)?.rule.kind === 'text';
}

function unknownOptionError(argument: string, ownOptions: readonly string[]): Error {
  const [, name] = /^--([^=\s]+)/.exec(argument) ?? [];
  if (name === undefined) return new Error(`unknown option '${argument}'`);
  const advice = adviceForUnsupported(name);
  if (advice !== undefined) return new Error(`unknown option '--${name}': ${advice}`);
  const nearest = nearestName(name, [...ownOptions, ...settingNames()]);
  return new Error(
    `unknown option '--${name}'${nearest === undefined ? '' : `\n(Did you mean --${nearest}?)`}`,
  );
}
