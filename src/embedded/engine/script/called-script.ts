/**
 * Looks up the source, flags and declared keys of a script or function call, for tools that check calls against them.
 */
import { type ByteString, EMPTY } from '../../../base/bytes.ts';
import type { Core } from '../../core/core.ts';
import { findFunction } from '../../core/port/function-runner.ts';
import { parseScriptFlags, type ScriptCall } from '../../portable/triggered-rules.ts';
import type { CalledScript } from './observer.ts';

interface ScriptSource {
  readonly source: ByteString;
  readonly flags: readonly string[];
}

interface ResolvedCall<Cached extends ScriptSource> {
  readonly script: Cached;
  readonly call: ScriptCall;
}

/**
 * Returns a function that takes a script or function call, and returns its source and flags together with a description
 * of the call.
 * @param keep builds the object that is returned for a source and its flags. That object is cached for scripts, but not
 * for functions
 */
export function createCallResolver<Cached extends ScriptSource>(
  { scripts }: Core,
  keep: (source: ByteString, flags: readonly string[]) => Cached,
): (called: CalledScript) => ResolvedCall<Cached> | undefined {
  const known = new Map<ByteString, Cached>();
  const scriptNamed = (sha: ByteString): Cached => {
    let text = known.get(sha);
    if (text === undefined) {
      // The lookup always succeeds, because a script is cached before it is called.
      const source = scripts.get()?.sources().get(sha) ?? EMPTY;
      known.set(sha, (text = keep(source, parseScriptFlags(source))));
    }
    return text;
  };
  const ofFunction = (name: ByteString): Cached | undefined => {
    const found = findFunction(scripts.get()?.functions, name);
    return found && keep(found.source, found.flags);
  };
  return ({ kind, name, scriptArgs: { argv, firstKeyIndex, firstArgIndex } }) => {
    const isFunction = kind === 'function';
    const script = isFunction ? ofFunction(name) : scriptNamed(name);
    if (script === undefined) return undefined;
    const { source, flags } = script;
    const hasShebang = source.startsWith('#!');
    return {
      script,
      call: { declared: argv.slice(firstKeyIndex, firstArgIndex), isFunction, hasShebang, flags },
    };
  };
}
