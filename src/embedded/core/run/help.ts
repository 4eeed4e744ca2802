/** The subcommand HELP that every container command has: it lists the subcommands and what they do. */
import { bytes } from '../../../base/bytes.ts';
import { Status } from '../../../base/reply.ts';
import type { Command, Group } from '../command/command.ts';
import { command } from './handler.ts';

/** The metadata that differs between HELP subcommands. */
export interface HelpSpec {
  readonly group: Group;
  readonly acl: string;
  readonly since: string;
  readonly valkeySince?: string;
}

/** Builds the reply to HELP. `lines` contains each subcommand's usage, followed by its indented description. */
export function helpText(container: string, lines: readonly string[]): readonly Status[] {
  return [
    `${container} <subcommand> [<arg> [value] [opt] ...]. Subcommands are:`,
    ...lines,
    'HELP',
    '    Print this help.',
  ].map((line) => new Status(bytes(line)));
}

/** Declares a container's HELP subcommand. See `helpText` for the format of `lines`. */
export function helpCommand(container: string, spec: HelpSpec, lines: readonly string[]): Command {
  const text = helpText(container, lines);
  return command(
    {
      ...spec,
      name: 'help',
      summary: 'Lists the subcommands and what they do.',
      complexity: 'O(1)',
      arity: 2,
      flags: 'loading stale',
      syntax: '',
    },
    () => text,
  );
}
