/**
 * `tidelock debug npm test`: runs a command, and debugs its script calls one at a time. The command is paused during
 * each session, and then resumes with the reply and the writes from that session.
 */
import { assertCanObserve, explainNothingRan, runTests, type TestRunOptions } from '../../exec/test-run.ts';
import { LineReader } from '../terminal/line-reader.ts';
import { BufferedOutput } from './buffered-output.ts';
import { CallQueue } from './call-queue.ts';
import { CallSessions, type DebuggerFrontEnd } from './call-sessions.ts';
import { TerminalFrontEnd } from './terminal-front-end.ts';

export interface ProgramOptions extends Pick<TestRunOptions, 'servers'> {
  /** Selects which scripts to debug, by file, function name or text. */
  readonly script?: string | undefined;
}

export async function debugProgram(command: readonly string[], options: ProgramOptions): Promise<void> {
  const output = new BufferedOutput();
  const lines = new LineReader(process.stdin, process.stdout);
  lines.releaseTerminal();
  const isColoured = process.stdout.isTTY === true && !process.env.NO_COLOR;
  try {
    const { code, explanation } = await runDebugged(command, new TerminalFrontEnd(lines, output), {
      ...options,
      environment: isColoured ? { FORCE_COLOR: '1' } : {},
      onOutput: output.write,
    });
    process.exitCode = code;
    if (explanation !== undefined) console.error(explanation);
  } finally {
    lines.close();
  }
}

interface RunOptions extends ProgramOptions, TestRunOptions {
  readonly environment?: Readonly<Record<string, string>>;
}

interface ProgramExit {
  readonly code: number;
  /** A message that explains why no script paused, or why some breakpoints were never hit. */
  readonly explanation: string | undefined;
}

/**
 * Runs the user's shell command, and passes the Redis script calls that it makes to a debugger front end.
 * @throws Error if the command can't be started
 */
export async function runDebugged(
  command: readonly string[],
  frontEnd: DebuggerFrontEnd,
  { script, environment, signal, cwd = '.', ...options }: RunOptions,
): Promise<ProgramExit> {
  assertCanObserve('debug');
  const queue = new CallQueue();
  const sessionEnd = new AbortController();
  const sessions = new CallSessions({ queue, frontEnd, script, root: cwd });
  const signals = AbortSignal.any([sessionEnd.signal, ...(signal === undefined ? [] : [signal])]);
  const all = { ...queue.environment, ...environment };
  const hasConnected = () => sessions.hasDebuggedCall || sessions.skippedScripts.size > 0;
  const ended = runTests(command, all, { ...options, cwd, hasConnected, signal: signals });
  const closed = ended.finally(() => queue.close());
  const over = closed.catch(() => undefined); // `await closed` below rethrows the error.
  try {
    const how = await sessions.run();
    if (how === 'quit') sessionEnd.abort();
    const code = await closed;
    if (!sessions.hasDebuggedCall)
      return { code, explanation: explainNoStop(sessions, { script, servers: options.servers }) };
    return {
      code,
      explanation: how === 'continue' ? explainUnmatchedBreakpoints(sessions, script) : undefined,
    };
  } finally {
    queue.close();
    void over.then(() => queue.removeDirectory());
  }
}

function explainUnmatchedBreakpoints(
  { unmatchedBreakpoints }: CallSessions,
  script?: string,
): string | undefined {
  const none = script === undefined ? 'No script' : `No script matching ${script}`;
  return unmatchedBreakpoints.length === 0
    ? undefined
    : `${none} that ran has code at ${unmatchedBreakpoints.join(', ')}, so the debugger never stopped there.`;
}

function explainNoStop(sessions: CallSessions, { script, servers }: ProgramOptions): string {
  const { skippedScripts } = sessions;
  if (skippedScripts.size === 0) return explainNothingRan(servers);
  const called = `These scripts ran: ${[...skippedScripts].join(', ')}`;
  const unmet = script === undefined ? explainUnmatchedBreakpoints(sessions) : undefined;
  if (unmet !== undefined) return `${unmet} ${called}`;
  return script === undefined
    ? `No script from this directory ran. To debug one from elsewhere, select it with --script. ${called}`
    : `No script matching ${script} ran. ${called}`;
}
