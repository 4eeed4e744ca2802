/** The interface through which tools, and the engine's own `coverage` and `like` options, observe scripts and functions. */
import type { ByteString } from '../../../base/bytes.ts';
import type { Reply } from '../../../base/reply.ts';
import type { ScriptArguments } from '../../../base/script-call.ts';
import type { Random } from '../../../vm/stdlib/random.ts';
import type { RunningScript } from '../../core/command/outcome.ts';
import type { ScriptMode } from '../../core/port/function-runner.ts';
import type { VmOptions } from '../../scripting/sandbox.ts';

/** A script or function that has passed all checks and is about to run. */
export interface CalledScript {
  readonly kind: RunningScript['kind'];
  /** The SHA1 of a script, or the name of a function. */
  readonly name: ByteString;
  readonly scriptArgs: ScriptArguments;
  readonly mode: ScriptMode;
  /** The generator of math.random. */
  readonly random: Random;
}

/** Observes one core. Each call triggers `onCall`, then `wrapCommand` for each of its commands, and finally `onEnd`. */
export interface ScriptObserver
  extends Pick<VmOptions, 'onVmCreated' | 'onCompileError' | 'onRestart' | 'onEnd'> {
  /** May answer the call by returning a reply. The script then doesn't run, and `onEnd` isn't called. */
  readonly onCall?: (call: CalledScript) => { readonly reply: Reply } | undefined;
  /** Returns the reply to a command that the script calls, usually that of `run`. */
  readonly wrapCommand?: ((argv: readonly ByteString[], run: () => Reply) => Reply) | undefined;
}

/** Combines observers. Each wraps those before it, so the last one is the first to see a call or a command. */
export function combineObservers(...observers: readonly ScriptObserver[]): ScriptObserver {
  if (observers.length < 2) return observers[0] ?? {};
  const [inner, outer] = [combineObservers(...observers.slice(0, -1)), observers.at(-1)!];
  const [wrapInner, wrapOuter] = [inner.wrapCommand, outer.wrapCommand];
  return {
    onVmCreated: callBoth(inner.onVmCreated, outer.onVmCreated),
    onCompileError: callBoth(inner.onCompileError, outer.onCompileError),
    onCall: (call) => outer.onCall?.(call) ?? inner.onCall?.(call),
    wrapCommand:
      wrapInner && wrapOuter
        ? (argv, run) => wrapOuter(argv, () => wrapInner(argv, run))
        : (wrapInner ?? wrapOuter),
    onRestart: callBoth(inner.onRestart, outer.onRestart),
    onEnd: callBoth(inner.onEnd, outer.onEnd),
  };
}

function callBoth<Args extends unknown[]>(first?: (...args: Args) => void, second?: (...args: Args) => void) {
  return (...args: Args): void => {
    first?.(...args);
    second?.(...args);
  };
}
