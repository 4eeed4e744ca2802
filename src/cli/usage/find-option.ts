/** Recognises a subcommand's options among arguments that commander hasn't parsed. */
import type { Command, Option } from 'commander';

/** Returns the option that `--name`, `--name=value` or `-n` stands for. */
export function findOption(command: Command, argument: string): Option | undefined {
  return command.options.find(({ long, short }) => withoutValue(argument) === long || argument === short);
}

/** Returns the `--name` in `--name=value`. Messages leave the value out, because it may be a password. */
export function withoutValue(argument: string): string {
  return argument.replace(/=.*/s, '');
}
