/**
 * Reports command lines that parse, but don't do what they appear to ask for. The checks apply to every subcommand.
 *
 * Released command lines must keep their exit codes, so most checks print a warning. A correct command line must stay
 * silent, because cron mails every warning.
 */
import type { Command } from 'commander';
import { usageOf } from './declaration.ts';
import { checkHelpRequest } from './help-request.ts';
import { checkMisplacedOptions } from './misplaced-option.ts';
import { checkModes } from './mode.ts';
import { checkFirstOperand, checkValues } from './option-value.ts';
import { printQueuedWarnings, queueWarning } from './warning.ts';

/** Adds the checks to a program that already has its subcommands. */
export function addUsageChecks(program: Command): Command {
  // Wait with the warnings until the action starts, so that they don't distract from a syntax error.
  const valueWarnings: string[] = [];
  checkValues(program, (warning) => valueWarnings.push(warning));
  return program
    .on('beforeAllHelp', ({ command }: { command: Command }) => checkHelpRequest(command))
    .hook('preAction', (_, command) => {
      const misplaced = checkMisplacedOptions(command, program.args);
      const warnings = [
        ...valueWarnings,
        ...checkFirstOperand(command),
        ...misplaced,
        ...checkModes(command),
      ];
      for (const warning of warnings) queueWarning(warning);
      if (!usageOf(command).holdsBackWarnings?.(command.opts())) printQueuedWarnings();
    });
}
