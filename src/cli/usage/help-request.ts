/** Refuses `-h host`. It names the server in redis-cli, and a job that only printed the help must not exit with 0. */
import type { Command } from 'commander';
import { findOption } from './find-option.ts';

/** Exits with an error if the help is about to be shown for a `-h` that is followed by a value. */
export function checkHelpRequest(command: Command): void {
  const { args } = command;
  if (!args.includes('-h') || args.includes('--help') || findOption(command, '-h')) return;
  // In `-h --ttl 5s`, the value belongs to another option.
  const values = args.filter(
    (arg, index) =>
      index > args.indexOf('-h') && !arg.startsWith('-') && !expectsValue(command, args[index - 1]),
  );
  if (isSubcommandPath(command, values)) return;
  const advice = findOption(command, '--url') ? ' To choose a server, write --url redis://host:port.' : '';
  command.error(`error: nothing was run, because -h asks for the help, and takes no value.${advice}`);
}

function expectsValue(command: Command, argument = ''): boolean {
  return !argument.includes('=') && findOption(command, argument)?.required === true;
}

/** True for no names, and for those in `tidelock -h lab run`. */
function isSubcommandPath(command: Command, [name, ...rest]: readonly string[]): boolean {
  if (name === undefined) return true;
  return command.commands.some((each) => each.name() === name && isSubcommandPath(each, rest));
}
