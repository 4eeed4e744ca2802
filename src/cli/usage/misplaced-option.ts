/** Finds tidelock's options after a script or a command, which receives them instead. */
import { basename } from 'node:path';
import type { Command } from 'commander';
import { usageOf } from './declaration.ts';
import { findOption, withoutValue } from './find-option.ts';

/** Test runners and servers have these options too, so after a command they are probably meant for it. */
const SHARED_FLAGS: ReadonlySet<string> = new Set(
  'all config debug exclude format ignore include output port reporter root seed'
    .split(' ')
    .map((name) => `--${name}`),
);
/** Options have a clear receiver after these words, as in `npm test -- --strict` and `npx c8 --lines 80 mocha`. */
const RECEIVERS: ReadonlySet<string> = new Set(['--', 'tidelock', 'c8', 'nyc']);
/** These name a server or ask for the help, even in a subcommand that has no such option. */
const FLAGS_AFTER_SCRIPT: ReadonlySet<string> = new Set(['-h', '-u', '--url', '--help']);
/** redis-cli accepts these after `--eval script.lua`, so they aren't meant as keys. After the comma, they are data. */
const FLAGS_AMONG_KEYS: ReadonlySet<string> = new Set(['-p', '-s', '-a', '-n', '--']);
const URL_OPTION_PATTERN = /^(?:--url=|-u)(?:rediss?(?:\+sentinel)?|unix):\/\//i;

/**
 * Returns a warning for the first misplaced option, or exits with an error. A `--` before the script or the command
 * says that all arguments are meant for it.
 * @param typed the whole command line
 */
export function checkMisplacedOptions(command: Command, typed: readonly string[]): readonly string[] {
  const passedOn: unknown = command.processedArgs.at(-1);
  if (!Array.isArray(passedOn) || findArgumentBeforeOperands(command.args, typed) === '--') return [];
  const [first = ''] = command.args;
  const isScript = usageOf(command).isScript?.(first) === true;
  const misplaced = isScript ? findAfterScript(command, passedOn) : findAfterCommand(command, passedOn);
  if (misplaced === undefined) return [];
  const receiver = isScript ? 'the script' : 'the command';
  const fix = misplaced === '--' ? 'Remove it' : `Put tidelock's options before ${receiver}`;
  return [
    `${withoutValue(misplaced)} is passed to ${receiver}, and tidelock ignores it. ${fix}, or put -- before ${receiver} to hide this warning.`,
  ];
}

/** Returns the last argument that commander has consumed. */
function findArgumentBeforeOperands(
  operands: readonly string[],
  typed: readonly string[],
): string | undefined {
  return typed.findLast((argument, index) => argument !== operands.at(index - typed.length));
}

function findAfterScript(command: Command, args: readonly string[]): string | undefined {
  const namesServer = args.some((each, index) =>
    URL_OPTION_PATTERN.test(each === '--url' || each === '-u' ? `--url=${args[index + 1]}` : each),
  );
  // Obeying the option would turn a dry run into a write to a real server.
  if (namesServer && findOption(command, '--url') && command.getOptionValue('url') === undefined)
    command.error(
      'error: nothing was run, because --url comes after the script, which would then run on a temporary server. Put --url before the script. If it is an argument of the script, put -- before the script.',
    );
  const comma = args.includes(',') ? args.indexOf(',') : args.length;
  return args.find(
    (each, index) =>
      findOption(command, each) ||
      FLAGS_AFTER_SCRIPT.has(withoutValue(each)) ||
      (index < comma && FLAGS_AMONG_KEYS.has(each)),
  );
}

/** Skips short options, because every program has its own `-p` or `-t`. */
function findAfterCommand(command: Command, [program = '', ...args]: readonly string[]): string | undefined {
  const refused = args.find((each) => isRefused(command, each));
  if (refused !== undefined)
    command.error(
      `error: '${withoutValue(refused)}' could be meant for tidelock or for ${program}. Put tidelock's options first, then --, then the command.`,
    );
  const end = [program, ...args].findIndex((each) => RECEIVERS.has(basename(each)));
  return args
    .slice(0, end < 0 ? undefined : end)
    .filter((each, index) => each.startsWith('--') && !repeatsOwnOption(command, each, args[index + 1]))
    .find((each) => findOption(command, each) && !SHARED_FLAGS.has(withoutValue(each)));
}

/** Whether tidelock got the same option with the same value, as in `portable --url $URL ./app --url $URL`. */
function repeatsOwnOption(command: Command, argument: string, next: string | undefined): boolean {
  const name = findOption(command, argument)?.attributeName();
  if (name === undefined || command.getOptionValueSource(name) !== 'cli') return false;
  const own: unknown = command.getOptionValue(name);
  return typeof own === 'boolean' || String(own) === (/=(.*)/s.exec(argument)?.[1] ?? next);
}

/** A short option also counts at the start of a group, such as `-nv`. */
function isRefused(command: Command, argument: string): boolean {
  const { long = argument } =
    findOption(command, argument) ?? findOption(command, argument.replace(/^(-\w).*/s, '$1')) ?? {};
  return usageOf(command).refusedAfterCommand?.includes(long) === true;
}
