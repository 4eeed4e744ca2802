/**
 * Inspects the call stack to find out who is opening a socket. This recognises a client library wherever it is
 * installed.
 */
import { dirname } from 'node:path';
import { mainGlobal } from './realm.ts';

/** `trusted` is Node itself, as in `http.get`, or tidelock, as in REPLICAOF. */
export type Caller = 'redis-client' | 'trusted' | 'unknown';

/** The files in which ioredis, iovalkey and node-redis 4 or later open sockets. */
const CONNECTING_FILE =
  /\/built\/connectors\/(StandaloneConnector|SentinelConnector\/index)\.js$|\/@(redis|node-redis|valkey)\/client\/dist\/lib\/client\/socket\.js$/;
/** The function in which node-redis 2 and 3 open sockets. */
const LEGACY_FUNCTION = /\bcreate_stream$/;
/**
 * Frames at which the search stops: here a library or Node has called into the application, so the socket is the
 * application's.
 */
const CALLING_FILE = /^node:|\/built\/|\/dist\/lib\//;
/** Leaves room for spies and instrumentation around `net.connect`. */
const MAX_FRAMES = 12;

/** @param hook the function that was called to open the socket */
export function identifyCaller(hook: CallableFunction): Caller {
  const frames = captureFrames(hook, MAX_FRAMES);
  for (const frame of frames) {
    const file = fileOf(frame);
    if (CONNECTING_FILE.test(file)) return 'redis-client';
    if (file.endsWith('/index.js') && LEGACY_FUNCTION.test(frame.getFunctionName() ?? ''))
      return 'redis-client';
    if (CALLING_FILE.test(file)) break;
  }
  const file = fileOf(frames[0]);
  const ownFile = fileOf(captureFrames(captureFrames, 1)[0]);
  return file.startsWith('node:') || dirname(file) === dirname(ownFile) ? 'trusted' : 'unknown';
}

function fileOf(frame: NodeJS.CallSite | undefined): string {
  return (frame?.getScriptNameOrSourceURL() ?? '').replaceAll('\\', '/');
}

/** Uses the main realm's `Error`, because the sandbox that loaded this file may have been torn down. */
function captureFrames(above: CallableFunction, limit: number): readonly NodeJS.CallSite[] {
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
