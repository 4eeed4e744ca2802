/**
 * Reads the suite's environment variables, and builds the command that reproduces a run. A user's adapter exists only
 * in their test file, so the command reruns that file with the replay token in an environment variable.
 */

import { fileURLToPath } from 'node:url';
import { parseStackLine } from '../../../base/debug/stack-line.ts';
import { formatRerunCommand } from '../../simulation/rerun-command.ts';
import { type Replay, readToken } from '../search/replay-token.ts';
import type { ReplayCommand } from '../story/replay-command.ts';

/** Holds a replay token. If it is set, the suite replays that run instead of searching. */
export const REPLAY_TOKEN_ENV_VAR = 'TIDELOCK_REPLAY';
/** Holds the path for the HTML report. */
export const HTML_REPORT_ENV_VAR = 'TIDELOCK_HTML';
/** The file name that the printed replay command gives to the HTML report. */
const REPLAY_REPORT_FILE = 'replay.html';

/** The settings from environment variables. Usually none are set. */
export interface EnvironmentSettings {
  readonly replay?: Replay;
  readonly html?: string;
}

/** @throws TokenError if TIDELOCK_REPLAY is not a valid replay token */
export function readEnvironment(): EnvironmentSettings {
  const { [REPLAY_TOKEN_ENV_VAR]: token = '', [HTML_REPORT_ENV_VAR]: html = '' } = process.env;
  return { ...(token !== '' && { replay: readToken(token) }), ...(html !== '' && { html }) };
}

/**
 * Builds the command that reruns the current test file with a replay token.
 * @param caller the function that the test file called, used to find that file in the stack trace
 */
export function createTestReplayCommand(caller: (...given: never[]) => unknown): ReplayCommand {
  const file = findTestFile(caller);
  return (token) =>
    formatRerunCommand({ [REPLAY_TOKEN_ENV_VAR]: token, [HTML_REPORT_ENV_VAR]: REPLAY_REPORT_FILE }, file);
}

/**
 * Returns the first file in the stack trace that is named like a test. If there is none, returns undefined, and the
 * command runs all tests.
 */
function findTestFile(caller: (...given: never[]) => unknown): string | undefined {
  const here: { stack?: string } = {};
  Error.captureStackTrace(here, caller);
  const files = (here.stack ?? '').split('\n').flatMap((line) => parseStackLine(line)?.location ?? []);
  const found = files.find((file) => /[./\\_-](test|spec)s?[./\\_]/i.test(file));
  return found?.startsWith('file:') ? fileURLToPath(found) : found;
}
