#!/usr/bin/env node
/** The entry point of the `tidelock` command. */
import { retainPackageFiles } from '../base/package-files.ts';
import { createProgram } from './program.ts';
import { endWithReader, fail } from './terminal/output.ts';

const called = process.argv[2] ?? '';
const program = createProgram(called);

const isServer = ['serve', 'cluster', 'sentinel', 'play'].includes(called);
if (isServer) retainPackageFiles();
endWithReader({ isServer });
// VS Code starts programs with `node -e 'require(…)'`, for which commander would otherwise guess a different argv
// layout.
program.parseAsync(process.argv, { from: 'node' }).catch(fail);
