/** Builds the commander program for `tidelock`. Each subcommand is defined in its own directory. */

import { Command } from 'commander';
import { VERSION } from '../base/package-version.ts';
import { addBundleCommand } from './bundle/command.ts';
import { addClusterCommand } from './cluster/command.ts';
import { addCoverageCommand } from './coverage/command.ts';
import { addDebugCommand } from './debug/command.ts';
import { addDefinitionsCommand } from './definitions/command.ts';
import { addCheckCommand, addDumpCommand } from './dump/command.ts';
import { addEvalCommand } from './eval/command.ts';
import { addExecCommand } from './exec/command.ts';
import { addExplainCommand } from './explain/command.ts';
import { addFuzzCommand } from './fuzz/command.ts';
import { addLabCommand } from './lab/command.ts';
import { addLintCommand } from './lint/command.ts';
import {
  addLockCommand,
  addLocksCommand,
  addPauseLocksCommand,
  addResumeLocksCommand,
} from './lock/command.ts';
import { addLspCommand } from './lsp/command.ts';
import { addPlayCommand } from './play/command.ts';
import { addPortableCommand } from './portable/command.ts';
import { addProfileCommand } from './profile/command.ts';
import { addRaceCommand } from './race/command.ts';
import { addRestoreCommand } from './restore/command.ts';
import { addSentinelCommand } from './sentinel/command.ts';
import { addServeCommand } from './serve/command.ts';
import { hideSecrets } from './terminal/output.ts';
import { addUsageChecks } from './usage/check-usage.ts';

type Subcommands = Readonly<Record<string, (program: Command) => void>>;

/** The subcommands by help heading. The arrow functions let the build load each module on first use. */
const SUBCOMMANDS_BY_HEADING: Readonly<Record<string, Subcommands>> = {
  'Write and debug Lua scripts:': {
    eval: (program) => addEvalCommand(program),
    debug: (program) => addDebugCommand(program),
    explain: (program) => addExplainCommand(program),
    play: (program) => addPlayCommand(program),
    bundle: (program) => addBundleCommand(program),
    lsp: (program) => addLspCommand(program),
    definitions: (program) => addDefinitionsCommand(program),
  },
  'Check Lua scripts:': {
    lint: (program) => addLintCommand(program),
    fuzz: (program) => addFuzzCommand(program),
    coverage: (program) => addCoverageCommand(program),
    portable: (program) => addPortableCommand(program),
    profile: (program) => addProfileCommand(program),
  },
  'Use distributed locks:': {
    lock: (program) => addLockCommand(program),
    locks: (program) => addLocksCommand(program),
    'pause-locks': (program) => addPauseLocksCommand(program),
    'resume-locks': (program) => addResumeLocksCommand(program),
  },
  'Run Redis:': {
    exec: (program) => addExecCommand(program),
    serve: (program) => addServeCommand(program),
    cluster: (program) => addClusterCommand(program),
    sentinel: (program) => addSentinelCommand(program),
  },
  'Find concurrency bugs:': {
    race: (program) => addRaceCommand(program),
    lab: (program) => addLabCommand(program),
  },
  'Inspect and restore data:': {
    dump: (program) => addDumpCommand(program),
    check: (program) => addCheckCommand(program),
    restore: (program) => addRestoreCommand(program),
  },
};

/**
 * Creates the program. If `called` names a subcommand, only that one is added, because some of them load much of the
 * engine. Otherwise all are added, so that commander can list them or suggest a correction.
 */
export function createProgram(called = ''): Command {
  const program = new Command('tidelock')
    .description('Redis Lua scripting and distributed locks for Node, with the server in the box.')
    .usage('<command> [options]')
    .version(VERSION, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'show this help')
    .enablePositionalOptions()
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .configureOutput({ outputError: (text, write) => write(hideSecrets(text)) })
    .showHelpAfterError('(add --help for usage and examples)')
    .addHelpText(
      'after',
      `
Examples:
  npx tidelock lint
  npx tidelock lock nightly-report -- node report.js
  npx tidelock exec --redirect -- npm test`,
    );
  const isKnown = Object.values(SUBCOMMANDS_BY_HEADING).some((group) => Object.hasOwn(group, called));
  for (const [heading, group] of Object.entries(SUBCOMMANDS_BY_HEADING)) {
    program.commandsGroup(heading);
    for (const [name, add] of Object.entries(group)) if (name === called || !isKnown) add(program);
  }
  return addUsageChecks(program)
    .commandsGroup('Get help:')
    .helpCommand('help [command]', "Show a command's options and examples");
}
