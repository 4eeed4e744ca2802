/**
 * Reads the suite's environment variables, and builds the command that reproduces a run. A user's adapter exists only
 * in their test file, so the command reruns that file with the replay token in an environment variable.
 */
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseStackLine } from '../../../base/debug/stack-line.ts';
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
  const command = [detectRunnerCommand(), findTestFile(caller)]
    .filter((word) => word !== undefined)
    .join(' ');
  return (token) => {
    const variables = { [REPLAY_TOKEN_ENV_VAR]: token, [HTML_REPORT_ENV_VAR]: REPLAY_REPORT_FILE };
    const words = Object.entries(variables).map(([name, value]) =>
      process.platform === 'win32' ? `$env:${name}='${value}';` : `${name}=${value}`,
    );
    return [...words, command].join(' ');
  };
}

/** Returns the command for the current test runner, which is detected from its environment variables. */
function detectRunnerCommand(): string {
  const { VITEST, JEST_WORKER_ID } = process.env;
  if (VITEST !== undefined) return 'npx vitest run';
  if (JEST_WORKER_ID !== undefined) return 'npx jest';
  return ['node', ...pickPreloadOptions(process.execArgv), '--test'].join(' ');
}

/** Picks out the Node options that preload code, such as a TypeScript loader. */
function pickPreloadOptions(options: readonly string[]): readonly string[] {
  const isLoader = (option: string) => /^(--import|--require|-r|--loader)(=|$)/.test(option);
  const isValue = (place: number) => /^(--import|--require|-r|--loader)$/.test(options[place - 1] ?? '');
  return options.filter((option, place) => isLoader(option) || isValue(place));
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
  if (found === undefined) return undefined;
  const path = relative(process.cwd(), found.startsWith('file:') ? fileURLToPath(found) : found);
  return /\s/.test(path) ? `"${path}"` : path;
}
