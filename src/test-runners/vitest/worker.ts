/** Preloaded into Vitest's workers, which run a custom environment before any setup file. */
import { redirectVitestWorker } from '../../test-tools/testing/redirect.ts';
import { resolveTidelockFile } from '../../test-tools/testing/tidelock-file.ts';

// The processes that tests fork would inherit the flag, and each would get empty servers of its own.
const index = process.execArgv.indexOf(`--require=${resolveTidelockFile('vitest-worker.cjs')}`);
if (index >= 0) process.execArgv.splice(index, 1);

redirectVitestWorker(process.env);
