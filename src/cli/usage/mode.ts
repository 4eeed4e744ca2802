/** Finds the options that have no effect in the way that a subcommand was called. */
import type { Command } from 'commander';
import { type Mode, usageOf } from './declaration.ts';

/** Returns a warning for each declared mode that ignores something. An option is only named in the first one. */
export function checkModes(command: Command): readonly string[] {
  const invocation = { options: command.opts(), operands: command.args };
  const reported = new Set<string>();
  return (usageOf(command).modes ?? []).flatMap((mode) => {
    const ignored = mode.when(invocation)
      ? listIgnored(command, mode).filter((each) => !reported.has(each))
      : [];
    for (const each of ignored) reported.add(each);
    if (ignored.length === 0) return [];
    return `${ignored.join(' and ')} ${ignored.length === 1 ? 'is' : 'are'} ignored, because ${mode.because}.`;
  });
}

function listIgnored(command: Command, mode: Mode): readonly string[] {
  const given = command.options
    .filter((option) => command.getOptionValueSource(option.attributeName()) === 'cli')
    .flatMap(({ long }) => long ?? []);
  if ('ignores' in mode) return given.filter((flag) => mode.ignores.includes(flag));
  // Don't quote the operand, because it may contain a password.
  const operands = command.args.length > 0 ? [`the ${command.registeredArguments[0]?.name()}`] : [];
  return [...given.filter((flag) => !mode.usesOnly.includes(flag)), ...operands];
}
