/**
 * Reports a programming error in a lock or its adapter. To the checkers it is just a failed call, which violates
 * nothing, so a lock would pass although the rest of its code never ran.
 */
import type { BasicLock, LabAdapter, Level } from '../adapter/adapter.ts';
import { checkHistory } from '../check/check-run.ts';
import type { History } from '../history/history.ts';
import {
  type Crash,
  createInconclusiveError,
  createNotTestedError,
  formatFrames,
} from '../run/crash-report.ts';
import { type RunRequest, type RunResult, simulate } from '../run/run.ts';

const MAX_STACK_FRAMES = 20;

/** @throws Error if the library has used real time, or may have failed only because the lab refused it something */
export async function simulateOrReportGap(request: RunRequest): Promise<RunResult> {
  const result = await simulate(request);
  const { realTimeUse, caughtRefusal, wrongReply } = result;
  if (realTimeUse !== undefined) throw createNotTestedError(request.adapter.name, realTimeUse);
  if (caughtRefusal === undefined || wrongReply !== undefined) return result;
  const failure = describeFailure(result);
  if (failure !== undefined) throw createInconclusiveError(request.adapter.name, caughtRefusal, failure);
  return result;
}

function describeFailure({ crash, history }: RunResult): string | undefined {
  if (crash !== undefined) return String(crash.error);
  return checkHistory(history).violations.find(({ verdict }) => verdict === 'inside')?.sentence;
}

/**
 * @throws Error if a call of the adapter throws a programming error, uses something that isn't simulated, or gets a wrong
 * reply from its Redis client
 */
export async function runOrReportCrash(request: RunRequest): Promise<History> {
  const { history, crash, wrongReply } = await simulateOrReportGap(request);
  if (wrongReply !== undefined) throw new Error(describeWrongReply(request, wrongReply));
  if (crash !== undefined) throw new Error(await describeCrash(request, crash));
  return history;
}

/** @param command the command that resolved although it was never sent */
export function describeWrongReply({ adapter, seed }: RunRequest, command: string): string {
  return `node-redis gave ${command} the reply to another command, without ever sending it (seed ${seed}). That is a bug in node-redis, not in ${adapter.name}, so the lab didn't check that run. It can still give two clients the lock in production. Version 5 does this after a connection is reset, so upgrade to version 6.`;
}

/** Repeats the run with full stack traces, and describes its crash. */
export async function describeCrash(request: RunRequest, crash: Crash): Promise<string> {
  const { adapter, seed, sockets } = request;
  const { error, frames } = (await simulate(request, { stackTraceLimit: MAX_STACK_FRAMES })).crash ?? crash;
  return [
    `${adapter.name} crashed with seed ${seed}, so the code after this point wasn't tested:`,
    `${error.name}: ${error.message}`,
    ...formatFrames(frames),
    `Fix this error in your lock or its adapter.${suggestRealClients(adapter, sockets ? 'socket' : 'port')}`,
  ].join('\n');
}

/** Returns a line to add to an error that the stand-in clients may have caused, or an empty string. */
export function suggestRealClients(adapter: LabAdapter<BasicLock>, level: Level): string {
  return level === 'port' && 'client' in adapter
    ? "\nAt the port level, the clients only imitate ioredis's common commands. If your lock needs a real client, install ioredis and pass the option level: 'socket'"
    : '';
}
