/** Runs a command, such as `npm test`, and captures its last failed script call, or its last call if none failed. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { ErrorReply } from '../../base/reply.ts';
import type { ForwardedCall } from '../../script-tools/debugger/forwarded-call.ts';
import type { ScriptDebugger } from '../../script-tools/debugger/script-debugger.ts';
import type { Project } from '../../script-tools/playground/protocol.ts';
import type { WaitingCall } from '../debug/application/call-queue.ts';
import type { CallListener, DebuggerFrontEnd } from '../debug/application/call-sessions.ts';
import type { CallSource } from '../debug/application/call-source.ts';
import { runDebugged } from '../debug/application/debug-application.ts';
import { Breakpoints } from '../debug/target/breakpoints.ts';
import { describeCaller } from '../debug/terminal/view.ts';
import { projectOf } from './recorded-project.ts';

interface CapturedCall {
  readonly call: ForwardedCall;
  readonly source: CallSource;
  readonly snapshotBytes: Uint8Array;
  readonly hasFailed: boolean;
}

/** A debugger front end that runs each script to its end, and remembers the call to open in the playground. */
class CallCapturer implements DebuggerFrontEnd {
  readonly breakpoints = new Breakpoints();
  capturedCall: CapturedCall | undefined;

  beginCall(call: WaitingCall, source: CallSource): CallListener {
    return {
      print: () => {},
      onStopped: async (script) => {
        runToEnd(script, source.label);
        const hasFailed = script.reply === undefined || script.reply instanceof ErrorReply;
        if (hasFailed || this.capturedCall?.hasFailed !== true)
          this.capturedCall = { call, source, snapshotBytes: readFileSync(call.snapshotPath), hasFailed };
        return 'continue';
      },
    };
  }
}

const SLOW_SCRIPT_MS = 1000;

function runToEnd(script: ScriptDebugger, label: string): void {
  const slices = script.runForwardInSlices(Number.POSITIVE_INFINITY);
  let reportAtMs = performance.now() + SLOW_SCRIPT_MS;
  while (slices.next().done !== true) {
    if (performance.now() < reportAtMs) continue;
    console.error(`Waiting for ${label}, which has run for over a second. It may contain an infinite loop.`);
    reportAtMs = Number.POSITIVE_INFINITY;
  }
}

/** The file in which the captured call is saved for `tidelock play --last`. */
const LAST_CALL_FILE = join('node_modules', '.cache', 'tidelock', 'last-call.json');

export interface CaptureOptions {
  /** Selects the scripts to capture, as in `tidelock debug`. */
  readonly script?: string;
  readonly redirect?: boolean;
}

/**
 * @param root the project directory
 * @throws Error if the command called no script
 */
export async function captureLastCall(
  command: readonly string[],
  root = '.',
  { script, redirect }: CaptureOptions = {},
): Promise<Project> {
  const watcher = new CallCapturer();
  const { explanation } = await runDebugged(command, watcher, {
    cwd: root,
    script,
    servers: { redirect, lacksPortOption: true },
  });
  const { capturedCall } = watcher;
  if (capturedCall === undefined) throw new Error(explanation ?? 'No script was called.');
  console.log(
    capturedCall.hasFailed
      ? 'Opening the last script call that failed.'
      : 'No script call failed, so opening the last one.',
  );
  const name = capturedCall.source.isOutsideProject
    ? undefined
    : relative(root, capturedCall.source.label).replaceAll('\\', '/');
  const project = {
    ...(await projectOf(capturedCall.call, capturedCall.snapshotBytes)),
    ...(name && { name }),
    caller: describeCaller(capturedCall.call.caller, root),
  };
  const file = join(root, LAST_CALL_FILE);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify(project));
  return project;
}

export function readSavedCall(root = '.'): Project {
  try {
    return JSON.parse(readFileSync(join(root, LAST_CALL_FILE), 'utf8')) as Project;
  } catch {
    throw new Error('no script call has been captured in this directory: run tidelock play npm test first');
  }
}
