#!/usr/bin/env node
/** The entry point of the `tidelock` command. */
import { retainPackageFiles } from '../base/package-files.ts';
import { runLauncher } from './lock/job/launcher.ts';
import { runWatchdog } from './lock/job/watchdog-process.ts';
import { createProgram } from './program.ts';
import { exitAfterOutput, handleClosedOutput, reportFatalError } from './terminal/output.ts';

const subcommandName = process.argv[2] ?? '';
const isServer = ['serve', 'cluster', 'sentinel', 'play'].includes(subcommandName);
if (isServer) retainPackageFiles();
handleClosedOutput({ isServer });
// `tidelock lock` starts its watchdog and its launcher as copies of this program.
if (subcommandName === 'lock-watchdog' && process.send !== undefined) runWatchdog();
else if (subcommandName === 'lock-launcher' && process.platform === 'win32')
  runLauncher(process.argv.slice(3)).catch(reportFatalError);
// VS Code starts programs with `node -e 'require(…)'`, for which commander would otherwise guess a different argv
// layout.
else
  createProgram(process.argv.slice(2))
    .parseAsync(process.argv, { from: 'node' })
    // Commit hooks run the linter all the time, and it leaves nothing running.
    .then(() => (subcommandName === 'lint' ? exitAfterOutput() : undefined))
    .catch(reportFatalError);
