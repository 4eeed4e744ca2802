/** Builds the command that runs a test file again, with the test runner and the Node flags of this process. */
import { tmpdir } from 'node:os';
import { join, relative, sep } from 'node:path';
import { quoteForSh, quoteShellWord } from '../../base/shell-word.ts';

export type RunningProcess = Pick<NodeJS.Process, 'argv' | 'env' | 'execArgv' | 'platform'>;

const LONG_NAMES: Readonly<Record<string, string>> = {
  '-r': '--require',
  '-C': '--conditions',
  '-e': '--eval',
  '-p': '--print',
};

/** The flags of the test runner that select tests or decide their result. */
const TEST_FLAG_PATTERN = /^--test-(name-pattern|skip-pattern|only|force-exit|global-setup|timeout=[1-9])/;

/** Flags that watch, inspect, measure or tune a run, or that replace its file. */
const OMITTED_FLAG_PATTERN =
  /^--(test\b|watch|inspect|report-|trace-event|heap|cpu-prof|secure-heap|use-largepages|v8-pool-size|node-snapshot|tls-cipher-list|eval|print|experimental-test-coverage)/;

/** `node --test` also passes its children the options that nobody has set. */
const DEFAULT_FLAGS: readonly string[] = [
  '--experimental-addon-modules',
  '--stack-trace-limit=10',
  '--max-http-header-size=16384',
  '--network-family-autoselection-attempt-timeout=500',
];

/** Matches the guard and its rule, which only apply to one run. */
const GUARD_FLAG_PATTERN = /^--conditions=tidelock-|^--import=data:|[\\/]guard\.cjs$/;

/**
 * @param variables the environment variables that make the test replay its failure
 * @param file an absolute path. Without it, the command runs all tests
 */
export function formatRerunCommand(
  variables: Readonly<Record<string, string>>,
  file: string | undefined,
  { argv, env, execArgv, platform }: RunningProcess = process,
): string {
  const isWindows = platform === 'win32';
  const quote = (word: string) => quoteShellWord(word, isWindows);
  const inherited = parseFlags(splitNodeOptions(env.NODE_OPTIONS ?? ''));
  // Vitest starts its workers with flags of its own.
  const given = env.VITEST === undefined ? parseFlags(execArgv) : [];
  const ownFlags = inherited.filter(isAddedByTidelock);
  const flags = [...new Set([...inherited, ...given])].filter(
    (flag) => !ownFlags.includes(flag) && affectsResult(flag),
  );
  const path = file === undefined ? [] : [quote(relative(process.cwd(), file).replaceAll(sep, '/'))];
  const runner =
    env.VITEST !== undefined ? 'npx vitest run' : env.JEST_WORKER_ID !== undefined ? 'npx jest' : undefined;
  if (runner !== undefined) {
    const options = flags.filter((flag) => process.allowedNodeEnvironmentFlags.has(flag));
    const NODE_OPTIONS = options
      .map((flag) => formatFlag(flag, (value) => (/[\s"]/.test(value) ? JSON.stringify(value) : value)))
      .join(' ');
    return [
      formatVariables({ ...variables, ...(NODE_OPTIONS && { NODE_OPTIONS }) }, isWindows),
      runner,
      ...path,
    ].join(' ');
  }
  const isTestRun = file === undefined || env.NODE_TEST_CONTEXT !== undefined || given.includes('--test');
  const target = isTestRun
    ? ['--test', ...path]
    : [...path, ...(argv[1] === file ? argv.slice(2).map(quote) : [])];
  return [
    formatVariables(variables, isWindows),
    'node',
    ...flags.map((flag) => formatFlag(flag, quote)),
    ...target,
  ].join(' ');
}

/** Windows gets PowerShell's syntax. */
export function formatVariables(
  variables: Readonly<Record<string, string>>,
  isWindows = process.platform === 'win32',
): string {
  const format = ([name, value]: readonly [string, string]) =>
    isWindows
      ? `$env:${name}='${value.replaceAll("'", "''")}';`
      : `${name}=${/^[\w.-]+$/.test(value) ? value : quoteForSh(value)}`;
  return Object.entries(variables).map(format).join(' ');
}

function affectsResult(flag: string): boolean {
  return TEST_FLAG_PATTERN.test(flag) || !(OMITTED_FLAG_PATTERN.test(flag) || DEFAULT_FLAGS.includes(flag));
}

/** tidelock's commands preload files from a temporary directory, which is gone after the run. */
function isAddedByTidelock(flag: string): boolean {
  return GUARD_FLAG_PATTERN.test(flag) || flag.startsWith(`--require=${join(tmpdir(), 'tidelock-')}`);
}

/** Splits at spaces outside double quotes, inside which a backslash escapes the next character. */
function splitNodeOptions(text: string): readonly string[] {
  const unquote = (_: string, quoted: string) => quoted.replace(/\\(.)/g, '$1');
  return (text.match(/(?:[^ "]|"(?:[^"\\]|\\.)*")+/g) ?? []).map((word) =>
    word.replace(/"((?:[^"\\]|\\.)*)"?/g, unquote),
  );
}

/** Returns each flag as one word, `--name` or `--name=value`. Node doesn't take a word that starts with a dash for a value. */
function parseFlags(words: readonly string[]): readonly string[] {
  return words.flatMap((word, index) => {
    if (!word.startsWith('-')) return [];
    const [name, next] = [LONG_NAMES[word] ?? word, words[index + 1]];
    return next === undefined || next.startsWith('-') ? name : `${name}=${next}`;
  });
}

function formatFlag(flag: string, quote: (value: string) => string): string {
  return flag.replace(/=(.*)/s, (_, value: string) => `=${quote(value)}`);
}
