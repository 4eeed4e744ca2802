/**
 * Lets a test declare the process warnings that it causes. In `npm test`, any other warning fails the test.
 *
 * Test files share a process, so a client that an earlier test has left running can warn at any time. Each warning
 * therefore belongs to the test in whose async context it is emitted, and not to whichever test is running.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { getCallSites } from 'node:util';
import { forgetWarnings, warnOnce } from '../../src/base/input/warning.ts';
import { IS_SOAK } from './effort.ts';

/** Other seeds and the full searches run other cases, whose warnings nobody has declared. */
export const CHECKS_WARNINGS = process.env.TEST_SUITE === 'quick' && !IS_SOAK && !process.env.SEED;

/** These report that something takes long, so a slow machine can cause them in any test that uses the real clock. */
const TIMEOUT_CODES: readonly unknown[] = ['TIDELOCK_PAUSE', 'TIDELOCK_SLOW_JOB', 'TIDELOCK_FENCE'];
/** Node and libraries emit most warnings once per process, so the order of the files decides which test gets them. */
const FOREIGN_FILE = /^node:|node_modules/;

interface Declaration {
  /** Undefined matches every warning. */
  readonly code: string | undefined;
  readonly isRequired: boolean;
  readonly messages: string[];
}

interface CheckedTest {
  readonly errors: Error[];
  isOver: boolean;
}

const origin = new AsyncLocalStorage<CheckedTest>();
const printWarning = process.emitWarning;
/** The running test's declarations, and the messages of all its warnings. */
let declarations: Declaration[] = [];
let emitted: string[] = [];

/** Asserts that this test causes a warning with this code, at least once. */
export function expectWarning(code: string): void {
  declarations.push({ code, isRequired: true, messages: [] });
}

/** Accepts warnings with this code, for a table or a search in which only some cases cause one. */
export function allowWarning(code: string): void {
  captureWarnings(code);
}

/** Accepts the warnings with this code, or all of them, and returns an array that receives their messages. */
export function captureWarnings(code?: string): readonly string[] {
  const messages: string[] = [];
  declarations.push({ code, isRequired: false, messages });
  return messages;
}

/** Drops the last test's declarations, and lets the warnings that are only emitted once be emitted again. */
export function resetWarnings(): void {
  declarations = [];
  emitted = [];
  forgetWarnings();
}

/** Runs a test with its hooks, and throws if its warnings differ from those that it has declared. */
export async function checkWarnings(runTest: () => Promise<void>): Promise<void> {
  const test: CheckedTest = { errors: [], isOver: false };
  await origin.run(test, runTest).finally(() => (test.isOver = true));
  for (const { code, isRequired, messages } of declarations)
    if (isRequired && messages.length === 0) test.errors.push(new Error(`Expected the warning ${code}.`));
  if (test.errors.length > 0) throw test.errors[0];
}

function receiveWarning(...args: [string | Error, (string | { code?: string })?, string?]): void {
  const [warning, options, positionalCode] = args;
  const code = typeof options === 'object' ? options.code : positionalCode;
  const isExempt = TIMEOUT_CODES.includes(code) || FOREIGN_FILE.test(getCallSites(2)[1]?.scriptName ?? '');
  const test = origin.getStore();
  if (test?.isOver) forgetOtherTestsWarnings();
  else if (recordWarning(String(warning), code)) return;
  else if (test !== undefined && !isExempt) {
    const advice = 'Remove its cause, or declare it with expectWarning (see test/README.md).';
    test.errors.push(new Error(`Unexpected warning ${code ?? 'without a code'}: ${warning}\n${advice}`));
    return;
  }
  Reflect.apply(printWarning, process, args);
}

/** Returns whether the running test has declared the warning. */
function recordWarning(message: string, code: string | undefined): boolean {
  emitted.push(message);
  const matching = declarations.filter((each) => each.code === undefined || each.code === code);
  for (const { messages } of matching) messages.push(message);
  return matching.length > 0;
}

/** Makes `warnOnce` remember only the running test's warnings. Otherwise a late one would suppress an equal one of that test. */
function forgetOtherTestsWarnings(): void {
  const { emitWarning } = process;
  forgetWarnings();
  process.emitWarning = () => {};
  for (const message of emitted) warnOnce('', message);
  process.emitWarning = emitWarning;
}

process.emitWarning = receiveWarning as typeof process.emitWarning;
