/** Compiles, caches and runs EVAL scripts. They share one Lua VM, which is created on first use. */

import { type ByteString, bytes } from '../../../base/bytes.ts';
import { noScript, replaceLineBreaks } from '../../../base/error-reply.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import type { ScriptArguments, ScriptRunOptions } from '../../../base/script-call.ts';
import { LuaError, type LuaVm, NONE, withValkeyTables } from '../../../vm/index.ts';
import { Random } from '../../../vm/stdlib/random.ts';
import { clusterPolicyOf, oomPolicyOf, type ScriptFlag } from '../flag.ts';
import type { ScriptHost } from '../host.ts';
import { createRedisLibrary, EVAL_ONLY_REDIS_MEMBERS, type RunState, sha1Hex } from '../redis-library.ts';
import { makeSandbox, type Sandbox, type VmOptions } from '../sandbox.ts';
import { type Script, ScriptCache, type UsedGlobals } from '../script-cache.ts';
import { hasShebang, type ParsedShebang, parseShebang } from '../shebang.ts';
import { buildArgvTable, buildKeysTable } from '../to-lua.ts';
import { type Callee, LuaRunner } from './lua-runner.ts';
import { ReplyLog } from './reply-log.ts';
import type { SlicedRun } from './sliced-run.ts';

/** Chunk name of scripts, which appears in error messages. */
const SCRIPT_CHUNK = '@user_script';

interface ScriptCall {
  readonly script: Script;
  readonly args: ScriptArguments;
}

/** The sandboxed VM and its runner. */
interface ScriptVm extends Sandbox {
  readonly runner: LuaRunner<ScriptCall>;
}

export class ScriptRegistry {
  /** The generator behind `math.random`. As in redis-server, functions share it and SCRIPT FLUSH doesn't reset it. */
  readonly random = new Random();
  readonly #host: ScriptHost;
  readonly #options: VmOptions;
  readonly #state: RunState = { resp: 2 };
  #scriptVm: ScriptVm | undefined;
  readonly #cache: ScriptCache;

  /** @param keptEvalScripts maximum number of cached scripts that were sent with EVAL but not SCRIPT LOAD */
  constructor(host: ScriptHost, keptEvalScripts: number, options: VmOptions = {}) {
    this.#host = host;
    this.#options = options;
    this.#cache = new ScriptCache(keptEvalScripts);
  }

  /**
   * Returns the cached script for this source, compiling it if necessary.
   * @throws ErrorReply if it doesn't compile
   */
  getOrCompile(source: ByteString): Script {
    try {
      return (
        this.#cache.fromSource(source) ?? this.#withServerTableImplementation(() => this.#compile(source))
      );
    } catch (thrown) {
      if (thrown instanceof ErrorReply) this.#options.onCompileError?.(source);
      throw thrown;
    }
  }

  /** Like `getOrCompile`, but the script is never evicted (SCRIPT LOAD). */
  load(source: ByteString): Script {
    const script = this.getOrCompile(source);
    this.#cache.pin(script);
    return script;
  }

  /**
   * Returns the cached script with this SHA1, ignoring case.
   * @throws ErrorReply NOSCRIPT if it isn't cached
   */
  fromSha(sha: ByteString): Script {
    const script = this.#cache.fromSha(sha);
    if (script === undefined) throw noScript(this.#host.compat);
    return script;
  }

  has(sha: ByteString): boolean {
    return this.#cache.has(sha);
  }

  /** Returns the flags of a cached script, or undefined if it has no shebang or isn't cached. */
  findFlagsBySha(sha: ByteString): ReadonlySet<ScriptFlag> | undefined {
    return this.#cache.fromSha(sha)?.declaredFlags;
  }

  /** Returns the flags in a source's shebang, or undefined if it has no valid one. */
  findFlagsInSource(source: ByteString): ReadonlySet<ScriptFlag> | undefined {
    if (!hasShebang(source)) return undefined;
    try {
      return this.#cache.fromSource(source)?.declaredFlags ?? this.#parseShebang(source).flags;
    } catch (thrown) {
      if (thrown instanceof ErrorReply) return undefined;
      throw thrown;
    }
  }

  /**
   * Runs a script and returns its reply or error. Returns a `SlicedRun` instead if the script is slow and `options` allow
   * pausing.
   */
  run(script: Script, args: ScriptArguments, options: ScriptRunOptions): Reply | SlicedRun {
    return this.#getScriptVm().runner.run(script.body, { script, args }, options);
  }

  /** Removes all scripts, and the state that they have left in the VM. */
  flush(): void {
    this.#cache.clear();
    this.#scriptVm = undefined;
  }

  /**
   * Empties the script cache as far as clients can tell. Unlike `flush`, this keeps the VM and the compiled code, so a
   * script that is sent again isn't recompiled.
   */
  flushKeepingCompiledCode(): void {
    this.#cache.clearKeepingCompiledCode();
  }

  /** The cached sources by SHA1, in load order. */
  sources(): ReadonlyMap<ByteString, ByteString> {
    return new Map([...this.#cache.scripts()].map(({ sha, source }) => [sha(), source]));
  }

  /** The number of cached scripts, their total size, and the number of evictions. */
  get usage(): { readonly count: number; readonly sourceBytes: number; readonly evictedCount: number } {
    return this.#cache;
  }

  resetStats(): void {
    this.#cache.resetStats();
  }

  #parseShebang(source: ByteString): ParsedShebang {
    const { product, joinsQuotedWords } = this.#host.compat;
    const acceptsKeyLocking = this.#options.acceptsKeyLocking?.() === true;
    return parseShebang(source, { product, joinsQuotedWords, acceptsKeyLocking });
  }

  #compile(source: ByteString): Script {
    const head = this.#parseShebang(source);
    const { body, strings } = this.#compileBody(head.body);
    const isReadonly = head.flags.has('no-writes');
    const mayWrite = !head.lacksShebang && !isReadonly;
    let sha: ByteString | undefined;
    const script: Script = {
      sha: () => (sha ??= sha1Hex(source)),
      source,
      body,
      declaredFlags: head.lacksShebang ? undefined : head.flags,
      isReadonly,
      mayWrite,
      oomPolicy: head.lacksShebang ? 'per-command' : oomPolicyOf(head.flags),
      locksKeys: head.flags.has('allow-key-locking'),
      allowsStale: head.flags.has('allow-stale'),
      clusterPolicy: head.lacksShebang ? 'any slots' : clusterPolicyOf(head.flags),
      usedGlobals: usedGlobalsOf(strings),
    };
    this.#cache.add(script);
    return script;
  }

  #compileBody(body: ByteString): ReturnType<LuaVm['compileLazily']> {
    try {
      return this.#getScriptVm().vm.compileLazily(body, SCRIPT_CHUNK, this.#options.compileCache);
    } catch (error) {
      if (!(error instanceof LuaError)) throw error;
      throw new ErrorReply(replaceLineBreaks(`ERR Error compiling script (new function): ${error.message}`));
    }
  }

  #getScriptVm(): ScriptVm {
    this.#scriptVm ??= this.#withServerTableImplementation(() => this.#createScriptVm());
    return this.#scriptVm;
  }

  #withServerTableImplementation<Result>(action: () => Result): Result {
    return withValkeyTables(this.#host.compat.product === 'valkey', action);
  }

  #createScriptVm(): ScriptVm {
    const log = new ReplyLog(this.#host);
    const sandbox = makeSandbox({
      compat: this.#host.compat,
      clockMs: () => log.clockMs(),
      redis: { ...createRedisLibrary(log, this.#state), ...EVAL_ONLY_REDIS_MEMBERS },
      random: this.random,
      exposesErrorHandler: true,
    });
    const setKeys = sandbox.vm.declareTableGlobal(bytes('KEYS'));
    const setArgv = sandbox.vm.declareTableGlobal(bytes('ARGV'));
    sandbox.vm.freezeGlobals();
    this.#options.onVmCreated?.(sandbox.vm);
    const prepare = ({ script, args }: ScriptCall): typeof NONE => {
      this.#state.resp = 2;
      if (script.usedGlobals.keys) setKeys(buildKeysTable(args));
      if (script.usedGlobals.args) setArgv(buildArgvTable(args));
      return NONE;
    };
    const calleeOf = ({ script }: ScriptCall): Callee => ({ name: script.sha(), body: script.body });
    const adapter = { prepare, calleeOf, state: this.#state };
    return { ...sandbox, runner: new LuaRunner(sandbox, log, adapter, this.#options) };
  }
}

/** Functions and tables through which a script can access a global variable without naming that variable. */
const INDIRECT_GLOBAL_ACCESSORS = ['_G', 'load', 'loadstring'];

/** Whether a script may use KEYS and ARGV, judging by its string constants, which include the names of globals. */
function usedGlobalsOf(strings: ReadonlySet<string>): UsedGlobals {
  const isRoundabout = INDIRECT_GLOBAL_ACCESSORS.some((way) => strings.has(way));
  const may = (name: string): boolean => isRoundabout || strings.has(name);
  return { keys: may('KEYS'), args: may('ARGV') };
}
