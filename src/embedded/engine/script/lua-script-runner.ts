/**
 * The ScriptRunner for Lua. It connects the engine (see embedded/core/port/script-runner.ts) with the Lua side (see
 * embedded/scripting/host.ts), so that neither depends on the other.
 */

import { type ByteString, EMPTY } from '../../../base/bytes.ts';
import { OUT_OF_MEMORY } from '../../../base/error-reply.ts';
import { omitUndefined } from '../../../base/input/optional.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import type { ScriptArguments } from '../../../base/script-call.ts';
import { FLAGS } from '../../core/command/command.ts';
import { type Outcome, type RunningScript, UnfinishedCommand } from '../../core/command/outcome.ts';
import type { Core } from '../../core/core.ts';
import type { FunctionRunner, ScriptMode } from '../../core/port/function-runner.ts';
import type { ScriptRunner } from '../../core/port/script-runner.ts';
import type { Context } from '../../core/run/context.ts';
import { ScriptCommandRunner } from '../../core/run/script-command-runner.ts';
import type { Server } from '../../core/run/server.ts';
import { dialectForRestore, dialectOf } from '../../persistence/value/rdb-version.ts';
import { createLibraryWriter, type LibraryWriter, readLibraries } from '../../rdb/file/function-payload.ts';
import { clusterPolicyOf, oomPolicyOf } from '../../scripting/flag.ts';
import { FunctionRegistry } from '../../scripting/function/function-registry.ts';
import type { FunctionLibrary, LibraryFunction } from '../../scripting/function/library.ts';
import { wrapCommands } from '../../scripting/host.ts';
import { ScriptRegistry } from '../../scripting/run/script-registry.ts';
import { SlicedRun } from '../../scripting/run/sliced-run.ts';
import type { VmOptions } from '../../scripting/sandbox.ts';
import type { Script } from '../../scripting/script-cache.ts';
import { unexpectedFlagError } from '../../scripting/shebang.ts';
import { debugOnCopy } from './copy-debug-session.ts';
import { debugInPlace } from './ldb-debug-session.ts';
import type { CalledScript, ScriptObserver } from './observer.ts';

const WRITE_FLAG_IN_READ_ONLY_CALL = new ErrorReply(
  'ERR Can not execute a script with write flag using *_ro command.',
);
const READ_ONLY_MODE: ScriptMode = { readonly: true };
const NO_CLUSTER_FLAG_ERROR = new ErrorReply("ERR Can not run script on cluster, 'no-cluster' flag is set.");

export type RunnerOptions = VmOptions & ScriptObserver;

/** Creates the runner for an engine's scripts and functions. */
export function luaScriptRunner(core: Core, given?: RunnerOptions): ScriptRunner {
  const options = {
    acceptsKeyLocking: () => acceptsKeyLocking(core),
    compileCache: core.compileCache,
    ...omitUndefined(given),
  };
  const { ctx } = core.executor;
  const caller = new ScriptCommandRunner(core, ctx);
  const host = options.wrapCommand === undefined ? caller : wrapCommands(caller, options.wrapCommand);
  const scripts = new ScriptRegistry(host, core.compat.keptEvalScripts, options);
  const { random } = scripts;
  const { onCall } = options;

  function run(script: Script, scriptArgs: ScriptArguments, mode: ScriptMode): Outcome {
    const { scriptRunOptions } = ctx.session;
    // Check `allow-key-locking` on every run, because an Upstash client may have cached a script that this client isn't
    // allowed to use.
    if (script.locksKeys && !options.acceptsKeyLocking()) return unexpectedFlagError('allow-key-locking');
    const refusal = enterScript(caller, script, scriptArgs, mode);
    if (refusal !== undefined) return refusal;
    let outcome: Reply | SlicedRun;
    try {
      const taken = onCall?.({ kind: 'script', name: script.sha(), scriptArgs, mode, random });
      outcome = taken === undefined ? scripts.run(script, scriptArgs, scriptRunOptions) : taken.reply;
    } catch (defect) {
      caller.leaveScript();
      throw defect;
    }
    if (outcome instanceof SlicedRun)
      return toUnfinishedCommand(caller, { kind: 'script', name: script.sha(), run: outcome });
    leaveScript(caller, scriptArgs.argv);
    return outcome;
  }

  const functions = new FunctionRegistry(host, scripts.random, options);
  return {
    functions: createFunctionRunner(core, caller, functions, (call) => onCall?.({ ...call, random })),
    eval: (source, args, mode) => run(scripts.getOrCompile(source), args, mode),
    evalSha: (sha, args, mode) => run(scripts.fromSha(sha), args, mode),
    debug(argv, args, mode) {
      const refusal = checkBeforeDebugging(ctx, () => scripts.getOrCompile(argv[1] ?? EMPTY));
      if (refusal !== undefined) return refusal;
      if (ctx.session.scriptDebugMode === 'copy') return debugOnCopy(core, argv, luaScriptRunner);
      return debugInPlace(caller, () => {
        const called = args();
        const script = scripts.getOrCompile(argv[1] ?? EMPTY);
        const refusal = enterScript(caller, script, called, mode);
        if (refusal !== undefined) throw refusal;
        return { source: script.source, args: called, random: scripts.random.state };
      });
    },
    findDeclaredFlags({ name }, argv) {
      const called = argv[1]!;
      if (name.startsWith('fcall')) return functions.find(called)?.flags;
      return name.startsWith('evalsha') ? scripts.findFlagsBySha(called) : scripts.findFlagsInSource(called);
    },
    load: (source) => scripts.load(source).sha(),
    exists: (sha) => scripts.has(sha),
    flush: () => scripts.flush(),
    flushKeepingCompiledCode: () => scripts.flushKeepingCompiledCode(),
    sources: () => scripts.sources(),
    usage: () => scripts.usage,
    resetStats: () => scripts.resetStats(),
  };
}

/** Gives a core a new runner whose only observer is `observer`, and keeps its function libraries. */
export function setScriptObserver(core: Core, observer: ScriptObserver): void {
  const runner = luaScriptRunner(core, observer);
  const { functions } = core.scripts.ifCreated ?? {};
  if (functions !== undefined) runner.functions.copyFrom(functions);
  core.scripts.set(runner);
}

/**
 * Whether scripts may use Upstash's `allow-key-locking` flag. Like redis-server, an engine rejects it from a Redis
 * client. It accepts the flag over HTTP, and in scripts that were accepted earlier and now come from a snapshot
 * (including DEBUG RELOAD), the AOF or a master.
 */
function acceptsKeyLocking({ executor: { client }, keyspace }: Core): boolean {
  if (client === undefined || client.isUpstash) return true;
  return keyspace.isLoading || keyspace.isApplyingFromMaster || client.lastCommand === 'debug';
}

function withLockedKeys(
  mode: ScriptMode,
  { argv, firstKeyIndex, firstArgIndex }: ScriptArguments,
): ScriptMode {
  return { ...mode, lockedKeys: argv.slice(firstKeyIndex, firstArgIndex) };
}

/** Prepares `caller` to run a script. Returns an error if the script isn't allowed to run. */
function enterScript(
  caller: ScriptCommandRunner,
  script: Script,
  args: ScriptArguments,
  mode: ScriptMode,
): ErrorReply | undefined {
  const { ctx } = caller;
  const { server } = ctx;
  if (server.cluster !== undefined && script.clusterPolicy === 'refuse') return NO_CLUSTER_FLAG_ERROR;
  if (script.oomPolicy === 'refuse' && !server.memory.tryReserveForRequest(args.argv)) return OUT_OF_MEMORY;
  const refusal = checkFlagsForRole(server, script);
  if (refusal !== undefined) return refusal;
  if (mode.readonly && script.mayWrite) return WRITE_FLAG_IN_READ_ONLY_CALL;
  const own = script.isReadonly ? READ_ONLY_MODE : withOomPolicy(script.oomPolicy, mode);
  caller.enterScript(
    withSlotRestriction(server, script.clusterPolicy, script.locksKeys ? withLockedKeys(own, args) : own),
  );
  return undefined;
}

/**
 * Returns the error if the script's flags don't allow it to run on a replica, or on a master with too few replicas. The
 * request check has covered declared flags, unless the script's own transaction has loaded it or changed the server's state.
 */
function checkFlagsForRole(
  { executor: { mayRejectRequests }, replication: { ifCreated: replication } }: Server,
  script: Pick<Script, 'mayWrite' | 'allowsStale'>,
): ErrorReply | undefined {
  if (!mayRejectRequests || replication === undefined) return undefined;
  const mask = (script.mayWrite ? FLAGS.write : 0) | (script.allowsStale ? FLAGS.stale : 0);
  return replication.checkCommandAllowed(mask);
}

/**
 * Runs the `checkFlagsForRole` check before a debugging session starts. Compile errors are left for the debugger to report.
 */
function checkBeforeDebugging({ server }: Context, find: () => Script): ErrorReply | undefined {
  if (!server.executor.mayRejectRequests) return undefined;
  try {
    return checkFlagsForRole(server, find());
  } catch (thrown) {
    if (thrown instanceof ErrorReply) return undefined;
    throw thrown;
  }
}

function withOomPolicy(oomPolicyOf: Script['oomPolicy'], mode: ScriptMode): ScriptMode {
  return oomPolicyOf === 'allow' ? { ...mode, allowsOom: true } : mode;
}

/** Cleans up after a script that finished without being suspended, and reports its duration if it was timed. */
function leaveScript(caller: ScriptCommandRunner, argv: readonly ByteString[]): void {
  caller.leaveScript();
  const { ctx } = caller;
  if (ctx.scriptStartedAtMs !== undefined)
    ctx.server.observer.recordScriptDuration(ctx, argv, ctx.scriptStartedAtMs);
}

/** Restricts the script to one hash slot on a cluster, unless its flags allow more. */
function withSlotRestriction(
  { cluster }: Server,
  allowed: Script['clusterPolicy'],
  mode: ScriptMode,
): ScriptMode {
  return cluster !== undefined && allowed === 'one slot' ? { ...mode, staysInSlot: true } : mode;
}

function createFunctionRunner(
  core: Core,
  caller: ScriptCommandRunner,
  functions: FunctionRegistry,
  takeOver: (call: Omit<CalledScript, 'random'>) => { readonly reply: Reply } | undefined,
): FunctionRunner {
  let write: LibraryWriter | undefined;
  return {
    libraries: () => functions.libraries,
    usage: () => ({ count: functions.count, ...measureLibraries(functions.libraries) }),
    has: (name) => functions.find(name) !== undefined,
    call(name, scriptArgs, mode) {
      const { ctx } = caller;
      const fn = functions.find(name) as LibraryFunction;
      const isReadonly = fn.flags.has('no-writes');
      const whenShort = oomPolicyOf(fn.flags);
      const slots = clusterPolicyOf(fn.flags);
      if (core.cluster !== undefined && slots === 'refuse') return NO_CLUSTER_FLAG_ERROR;
      if (whenShort === 'refuse' && !core.memory.tryReserveForRequest(scriptArgs.argv)) return OUT_OF_MEMORY;
      const refusal = checkFlagsForRole(core, {
        mayWrite: !isReadonly,
        allowsStale: fn.flags.has('allow-stale'),
      });
      if (refusal !== undefined) return refusal;
      // Upstash runs any function with FCALL_RO, and rejects only its writes.
      if (mode.readonly && !isReadonly && !ctx.session.isUpstash) return WRITE_FLAG_IN_READ_ONLY_CALL;
      const { scriptRunOptions } = ctx.session;
      const own = isReadonly ? READ_ONLY_MODE : withOomPolicy(whenShort, mode);
      caller.enterScript(
        withSlotRestriction(
          core,
          slots,
          fn.flags.has('allow-key-locking') ? withLockedKeys(own, scriptArgs) : own,
        ),
      );
      let outcome: Reply | SlicedRun | undefined;
      try {
        const taken = takeOver({ kind: 'function', name: fn.name, scriptArgs, mode });
        outcome = taken === undefined ? functions.call(fn, scriptArgs, scriptRunOptions) : taken.reply;
        if (!(outcome instanceof SlicedRun)) return outcome;
        return toUnfinishedCommand(caller, { kind: 'function', name: fn.name, run: outcome });
      } finally {
        if (!(outcome instanceof SlicedRun)) leaveScript(caller, scriptArgs.argv);
      }
    },
    load: (source, options) =>
      functions.load(source, { ...options, wasAlreadyAccepted: core.keyspace.isReplaying }),
    delete: (name) => functions.delete(name),
    flush: () => functions.flush(),
    dump: () => (write ??= createLibraryWriter(dialectOf(core)))(sourcesOf(functions.libraries)),
    restore: (payload, policy, { isStored = core.keyspace.isReplaying } = {}) =>
      functions.restore(readLibraries(payload, dialectForRestore(core)), policy, {
        wasAlreadyAccepted: isStored,
      }),
    copyFrom: (other) =>
      functions.restore(sourcesOf(other.libraries()), 'flush', { wasAlreadyAccepted: true }),
  };
}

function measureLibraries(libraries: Iterable<FunctionLibrary>): { libraries: number; bytes: number } {
  let count = 0;
  let size = 0;
  for (const { name, source } of libraries) {
    count++;
    size += name.length + source.length;
  }
  return { libraries: count, bytes: size };
}

/**
 * Wraps a long-running script as a command that runs in time slices. Between slices, the command context keeps using
 * the script's own session, until the script finishes.
 */
function toUnfinishedCommand(
  caller: ScriptCommandRunner,
  { kind, name, run }: Pick<RunningScript, 'kind' | 'name'> & { readonly run: SlicedRun },
): UnfinishedCommand {
  const script: RunningScript = {
    kind,
    name,
    startedAtMs: run.startedAtMs,
    hasWritten: () => caller.hasWritten,
    stop: (message) => run.stop(message),
  };
  return new UnfinishedCommand(script, () => {
    try {
      const reply = run.step();
      if (reply !== undefined) caller.leaveScript();
      return reply;
    } catch (defect) {
      caller.leaveScript();
      throw defect;
    }
  });
}

function* sourcesOf(libraries: Iterable<{ readonly source: ByteString }>): Iterable<ByteString> {
  for (const { source } of libraries) yield source;
}
