/**
 * Inspects the call stack to find out who is opening a socket. This recognises a client library wherever it is
 * installed.
 */
import { dirname } from 'node:path';
import { mainGlobal } from './base/realm.ts';
import { CLIENT_LIBRARIES } from './redis/libraries.ts';

/**
 * The kind of code that opens a socket. `trusted` means Node itself (for example `http.get`) or tidelock (for example
 * REPLICAOF).
 */
export type Caller = 'redis-client' | 'trusted' | 'unknown';

/**
 * Matches the files of Node and of client libraries, at which the search through the call stack stops. Reaching such a
 * frame without having found a client's connection code means that Node or the library called application code, so the
 * application opened the socket.
 */
const STACK_SEARCH_STOP_PATTERN = /^node:|\/built\/|\/dist\/lib\//;
/** The number of stack frames to inspect. It leaves room for spies and instrumentation that wrap `net.connect`. */
const MAX_FRAMES = 12;

/** @param hook the function that was called to open the socket */
export function identifyCaller(hook: CallableFunction): Caller {
  const frames = captureFrames(hook, MAX_FRAMES);
  for (const frame of frames) {
    const file = fileOf(frame);
    const name = frame.getFunctionName() ?? '';
    if (CLIENT_LIBRARIES.some((library) => library.isConnectFrame(file, name))) return 'redis-client';
    if (STACK_SEARCH_STOP_PATTERN.test(file)) break;
  }
  const file = fileOf(frames[0]);
  const ownFile = fileOf(captureFrames(captureFrames, 1)[0]);
  return file.startsWith('node:') || dirname(file) === dirname(ownFile) ? 'trusted' : 'unknown';
}

function fileOf(frame: NodeJS.CallSite | undefined): string {
  return (frame?.getScriptNameOrSourceURL() ?? '').replaceAll('\\', '/');
}

/**
 * Captures the call stack. Uses the main realm's `Error`, because the test sandbox that loaded this file may have been
 * torn down.
 */
export function captureFrames(above: CallableFunction, limit: number): readonly NodeJS.CallSite[] {
  const { Error: MainError, Object: MainObject } = mainGlobal;
  const { prepareStackTrace, stackTraceLimit } = MainError;
  try {
    MainError.prepareStackTrace = (_error, frames) => frames;
    MainError.stackTraceLimit = limit;
    const holder: { stack?: readonly NodeJS.CallSite[] } = new MainObject();
    MainError.captureStackTrace(holder, above);
    return holder.stack ?? [];
  } finally {
    Object.assign(MainError, { prepareStackTrace, stackTraceLimit });
  }
}
