/** Parses a command line with the real program and its usage checks, but runs no subcommand. */
import { type Command, CommanderError, type OptionValues } from 'commander';
import { vi } from 'vitest';
import { splitArguments } from '../../../src/base/split-arguments.ts';
import { createProgram } from '../../../src/cli/program.ts';

export interface ParseResult {
  /** Whether the subcommand would have run. */
  readonly runs: boolean;
  readonly code: number;
  /** The lines on standard error. */
  readonly stderr: readonly string[];
}

export const SILENT_RUN: ParseResult = { runs: true, code: 0, stderr: [] };

export function loadCommand(name: string): Command {
  return createProgram([name]).commands.find((each) => each.name() === name)!;
}

export function commandsBelow(parent: Command): readonly Command[] {
  return parent.commands.flatMap((command) => [command, ...commandsBelow(command)]);
}

/** Returns the names that select a subcommand, such as `lab run`. */
export function pathOf(command: Command): string {
  return command.parent?.parent ? `${pathOf(command.parent)} ${command.name()}` : command.name();
}

/**
 * @param line the text after `tidelock`, with shell quotes
 * @param onRun receives the options that the subcommand would run with
 */
export async function parseCommandLine(
  line: string,
  onRun?: (options: OptionValues) => void,
): Promise<ParseResult> {
  const args = splitArguments(line, { continuesAfterQuote: true });
  if (args === undefined) throw new Error(`unbalanced quotes: ${line}`);
  const stderr: string[] = [];
  const writeErr = (text: string): void => void stderr.push(...text.trimEnd().split('\n'));
  const spy = vi.spyOn(console, 'error').mockImplementation(writeErr);
  const program = createProgram(args);
  let runs = false;
  for (const each of [program, ...commandsBelow(program)]) {
    each.exitOverride().configureOutput({ writeErr, writeOut: () => {} });
    if (each.commands.length === 0)
      each.action(() => {
        runs = true;
        onRun?.(each.opts());
      });
  }
  try {
    await program.parseAsync(args, { from: 'user' });
    return { runs, code: 0, stderr };
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return { runs, code: error.exitCode, stderr };
  } finally {
    spy.mockRestore();
  }
}
