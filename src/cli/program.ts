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

type Subcommand = readonly [summary: string, add: (program: Command) => void];

/** The subcommands by help heading. The arrow functions let the build load each module on first use. */
const SUBCOMMANDS_BY_HEADING: Readonly<Record<string, Readonly<Record<string, Subcommand>>>> = {
  'Write and debug Lua scripts:': {
    eval: ['Run a script and print its reply', (program) => addEvalCommand(program)],
    debug: ['Step through a script, forwards and backwards', (program) => addDebugCommand(program)],
    explain: ['Find the line of Lua behind a production error', (program) => addExplainCommand(program)],
    play: ['Edit, run and debug scripts in your browser', (program) => addPlayCommand(program)],
    bundle: [
      'Generate typed JavaScript or TypeScript functions from scripts',
      (program) => addBundleCommand(program),
    ],
    lsp: ['Start the language server', (program) => addLspCommand(program)],
    definitions: [
      'Write Redis type definitions for lua-language-server',
      (program) => addDefinitionsCommand(program),
    ],
  },
  'Check Lua scripts:': {
    lint: ['Find mistakes in scripts without running them', (program) => addLintCommand(program)],
    fuzz: ['Find bugs in scripts by replaying the calls of your tests', (program) => addFuzzCommand(program)],
    coverage: ['Report which lines of your scripts the tests ran', (program) => addCoverageCommand(program)],
    portable: [
      'Check whether scripts work on a cluster or hosted service',
      (program) => addPortableCommand(program),
    ],
    profile: [
      'Estimate what scripts cost on Redis, and how that grows',
      (program) => addProfileCommand(program),
    ],
  },
  'Use distributed locks:': {
    lock: ['Run a command while holding a lock', (program) => addLockCommand(program)],
    locks: ['List the locks that are currently held', (program) => addLocksCommand(program)],
    'pause-locks': [
      'Stop a server from granting new locks for a while',
      (program) => addPauseLocksCommand(program),
    ],
    'resume-locks': ['End a pause or grace period early', (program) => addResumeLocksCommand(program)],
  },
  'Run Redis:': {
    exec: [
      'Run a command, such as npm test, with a temporary Redis server',
      (program) => addExecCommand(program),
    ],
    serve: ['Start a Redis server', (program) => addServeCommand(program)],
    cluster: ['Start a Redis Cluster', (program) => addClusterCommand(program)],
    sentinel: ['Start a master with replicas and sentinels', (program) => addSentinelCommand(program)],
  },
  'Find concurrency bugs:': {
    race: ['Find race conditions in code that uses Redis', (program) => addRaceCommand(program)],
    lab: ['Test a lock library under simulated faults', (program) => addLabCommand(program)],
  },
  'Inspect and restore data:': {
    dump: ['List the keys in an RDB file or AOF', (program) => addDumpCommand(program)],
    check: ['Check an RDB file or AOF for damage, and repair an AOF', (program) => addCheckCommand(program)],
    restore: ['Restore a backup into a data directory', (program) => addRestoreCommand(program)],
  },
};

/**
 * Creates the program. Given a command line, it only loads the subcommand named there, because some of them load much of
 * the engine. The others get just a name and a summary, so that commander can list them or suggest a correction.
 * @param args the arguments after `tidelock`; leave them out to load every subcommand
 */
export function createProgram(args?: readonly string[]): Command {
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
  const called = args?.find((each) => !each.startsWith('-') && each !== 'help');
  for (const [heading, group] of Object.entries(SUBCOMMANDS_BY_HEADING)) {
    program.commandsGroup(heading);
    for (const [name, [summary, add]] of Object.entries(group)) {
      if (args === undefined || name === called) add(program);
      else program.command(name);
      program.commands.at(-1)?.summary(summary);
    }
  }
  return addUsageChecks(program)
    .commandsGroup('Get help:')
    .helpCommand('help [command]', "Show a command's options and examples");
}
