/**
 * Hands a script or function call from an engine to the parent `tidelock debug` process (see
 * call-directory.ts). A ForwardedCall contains everything that the debugger needs to run the call on a copy.
 *
 * The debugger returns the reply and the effects, which the engine applies. So clients, replicas and the AOF get
 * exactly what the user saw, including any changes made while debugging.
 */
import { type ByteString, EMPTY } from '../../base/bytes.ts';
import { type ScriptCaller, takeRecordedCaller } from '../../base/debug/script-caller.ts';
import type { Reply } from '../../base/reply.ts';
import type { CompatServer } from '../../embedded/compat/compat.ts';
import type { User } from '../../embedded/core/acl/user.ts';
import type { Effect } from '../../embedded/core/command/effect.ts';
import type { Core } from '../../embedded/core/core.ts';
import type { Config } from '../../embedded/core/parameter/config.ts';
import { findFunction } from '../../embedded/core/port/function-runner.ts';
import type { CalledScript, ScriptObserver } from '../../embedded/engine/script/observer.ts';
import { RdbEncoder } from '../../embedded/persistence/snapshot/rdb-encoder.ts';
import { ReplyDecoder } from '../../embedded/wire/reply-decoder.ts';
import { applyEffects } from './apply-effects.ts';
import type { CallContext } from './call-context.ts';
import { CallDirectory } from './call-directory.ts';
import { readRestrictions } from './restriction.ts';

export interface ForwardedCall {
  readonly kind: CalledScript['kind'];
  readonly name: ByteString;
  /** The script, or the library of the function. */
  readonly source: ByteString;
  readonly keys: readonly ByteString[];
  readonly args: readonly ByteString[];
  readonly context: CallContext;
  /** The PID of the engine's process, which waits for the result. */
  readonly process: number;
  readonly caller?: ScriptCaller;
  readonly nowMs: number;
  /**
   * The server version that the engine emulates. If undefined, the engine behaves like Redis 7.0, and also has the
   * commands of newer versions.
   */
  readonly compat?: CompatServer;
}

export interface CallOutcome {
  /** The reply, encoded as RESP3. */
  readonly reply: ByteString;
  readonly effects: readonly Effect[];
}

/**
 * Overrides for the debugger's copy of the engine, which must not inherit the original's persistence settings or
 * passwords.
 */
const DEBUG_COPY_SETTINGS: Partial<Config> = { appendonly: false, dir: '', requirepass: '', masterauth: '' };

/** Returns an observer that passes a call to the `tidelock debug` process, if that process wants to debug the script. */
export function forwardCallsTo(path: string, core: Core): ScriptObserver {
  const directory = new CallDirectory(path);
  const onCall: ScriptObserver['onCall'] = (call) => {
    // Taken even for a call that the debugger doesn't want, so that no later call gets its note.
    const caller = takeRecordedCaller(call.scriptArgs.argv.slice(call.scriptArgs.firstKeyIndex));
    if (!directory.shouldIntercept(call.name)) return undefined;
    const forwarded = { ...toForwardedCall(core, call), caller };
    const outcome = directory.sendCallAndWait<CallOutcome>(forwarded, writeCallData(core));
    if (outcome === undefined) return undefined;
    return { reply: applyEffects(core, outcome.effects) ?? decodeReply(outcome.reply) };
  };
  return { onCall };
}

export function toForwardedCall(
  core: Core,
  { kind, name, scriptArgs, mode, random }: CalledScript,
): ForwardedCall {
  const { argv, firstKeyIndex, firstArgIndex } = scriptArgs;
  const { ctx } = core.executor;
  const { release, server } = core.compat;
  return {
    ...{ kind, name, source: sourceOf(core, kind, name), process: process.pid },
    keys: argv.slice(firstKeyIndex, firstArgIndex),
    args: argv.slice(firstArgIndex),
    nowMs: core.keyspace.nowMs(),
    context: {
      isReadonly: mode.readonly,
      db: ctx.db.index,
      resp: ctx.client.resp,
      user: describeUser(ctx.session.user),
      isUpstash: ctx.client.isUpstash,
      random: random.state,
      config: { ...core.config, ...DEBUG_COPY_SETTINGS },
      restrictions: readRestrictions(core),
    },
    ...(release !== undefined && { compat: server }),
  };
}

/**
 * Returns an RDB file that loads with the keys in their present order. An ordinary snapshot reverses it, so KEYS and SCAN
 * would reply differently in the debugger.
 */
export function writeCallData(core: Core): Uint8Array {
  const encoder = new RdbEncoder(core);
  encoder.begin();
  for (const db of core.keyspace.databases)
    for (let slot = 0; slot < db.size; slot++) encoder.writeKey(db.index, db.keyInSlot(slot));
  encoder.end();
  return encoder.take() as Buffer;
}

function describeUser(user: User | undefined): CallContext['user'] {
  if (user === undefined || user.isUnrestricted) return undefined;
  const [own = '', ...others] = user.selectors.map((selector) => selector.describe());
  return {
    name: user.name,
    rules: ['resetchannels', ...own.split(' '), ...others.map((each) => `(${each})`)],
  };
}

function sourceOf({ scripts }: Core, kind: CalledScript['kind'], name: ByteString): ByteString {
  const runner = scripts.get();
  const source =
    kind === 'script' ? runner?.sources().get(name) : findFunction(runner?.functions, name)?.source;
  return source ?? EMPTY;
}

function decodeReply(reply: ByteString): Reply {
  const decoder = new ReplyDecoder();
  decoder.feed(Buffer.from(reply, 'latin1'));
  return decoder.next() ?? null;
}
