/** Lists the subcommands and options that newer servers have added to the commands of Redis 7.0, as a user types them. */
import { ADDED_OPTIONS, type AddedOptions } from '../../src/embedded/compat/added-options.ts';
import { type IntroducedIn, includesFeature } from '../../src/embedded/compat/release.ts';
import type { Command } from '../../src/embedded/core/command/command.ts';
import { type Argument, parseSyntax } from '../../src/embedded/core/command/syntax.ts';

export interface NewerOption {
  /** The command in upper case, followed by its subcommand if the option belongs to one. */
  readonly command: string;
  /** The option's keywords, such as `AGGREGATE COUNT`. */
  readonly keywords: string;
  readonly origin: IntroducedIn;
}

/** New values of existing arguments, which the notation doesn't mention. */
const NEWER_VALUES: Readonly<Record<string, readonly [flag: keyof AddedOptions, ...values: string[]]>> = {
  'client|kill': ['killsSeveralIds', 'TYPE PRIMARY'],
  xread: ['readsLastEntry', '+'],
};

/** Lists the additions to a command, which has the subcommands in `known` in Redis 7.0. */
export function listNewerOptions(command: Command, known: readonly string[]): readonly NewerOption[] {
  const name = command.fullName.replace('|', ' ').toUpperCase();
  const own = [...newerKeywords(parseSyntax(command)), ...newerValues(command)];
  return [
    ...own.map((option) => ({ command: name, ...option })),
    ...(command.subcommands ?? []).flatMap((each) =>
      known.includes(each.name)
        ? listNewerOptions(each, [])
        : [{ command: name, keywords: each.name.toUpperCase(), origin: each }],
    ),
  ];
}

type OwnOption = Omit<NewerOption, 'command'>;

function newerValues({ fullName }: Command): readonly OwnOption[] {
  const [flag, ...values] = NEWER_VALUES[fullName] ?? [];
  if (flag === undefined) return [];
  const [since, valkeySince] = ADDED_OPTIONS[flag];
  return values.map((keywords) => ({ keywords, origin: { since, valkeySince } }));
}

/** Finds the arguments that Redis 7.0 lacks. `before` contains the keywords that must precede them. */
function newerKeywords(args: readonly Argument[], before: readonly string[] = []): readonly OwnOption[] {
  return args.flatMap((each) => {
    const { token, parts = [] } = each;
    if (includesFeature({ product: 'redis', version: [7, 0] }, each))
      return newerKeywords(parts, token === undefined ? before : [...before, token]);
    return firstKeywords(each).map((keyword) => ({ keywords: [...before, keyword].join(' '), origin: each }));
  });
}

/** Lists the keywords with which an argument can start. An argument's name is internal, so users can't type that. */
function firstKeywords({ name, type, token, parts = [] }: Argument): readonly string[] {
  if (token !== undefined) return [token];
  if (parts.length === 0) throw new Error(`the newer argument ${name} has no keyword`);
  return (type === 'oneof' ? parts : parts.slice(0, 1)).flatMap(firstKeywords);
}
