/**
 * Engine: the embedded Redis. Core, commands, scripts and server are wired together here.
 */
import { type ByteString, fromText, isAscii } from '../base/bytes.ts';
import { checkOptions } from '../base/option-name.ts';
import { retainPackageFiles } from '../base/package-files.ts';
import type { Reply } from '../base/reply.ts';
import type { ScriptLimits } from '../base/script-call.ts';
import type { World } from '../base/world.ts';
import { commandTable } from '../commands/table.ts';
import type { Session } from '../core/client/session.ts';
import type { EffectGroup } from '../core/command/effect.ts';
import { Core } from '../core/core.ts';
import { Config } from '../core/parameter/config.ts';
import type { LogLine } from '../core/parameter/log.ts';
import { DEFAULT_SAVE } from '../core/parameter/save-point.ts';
import { defaultsOf } from '../core/parameter/version-default.ts';
import type { FolderLock } from '../persistence/disk/folder-lock.ts';
import type { LoadOptions } from '../persistence/load/load.ts';
import { joinPayloads } from '../persistence/value/payload.ts';
import { ScriptCounter } from '../script/coverage/script-counter.ts';
import type { ScriptCoverage } from '../script/coverage/script-coverage.ts';
import type { SocketlessOptions } from '../server/ioredis-connector.ts';
import type { ListenOptions, Server } from '../server/server.ts';
import { type EvaluationTail, evaluation, optionsOf } from './eval-arguments.ts';
import {
  atExit,
  listen,
  listenHttp,
  loadInto,
  openFolder,
  ReplicationNode,
  realDisk,
  remoteCalls,
  Snapshots,
  scriptRunner,
  socketless,
} from './node-environment.ts';
import { applyConfig, setParameters } from './option/config-option.ts';
import {
  advanceClock,
  behaviourFor,
  checkEngineOptions,
  type EngineOptions,
  worldOf,
} from './option/engine-option.ts';
import { readListenOptions } from './option/listen-option.ts';
import { checkOpenOptions, type StorageOptions } from './option/open-option.ts';
import { PendingCalls } from './pending-calls.ts';
import { type Plain, toPlainBuffer, toPlainText, toWord, type Word } from './plain-reply.ts';
import type { CallReply, CommandName } from './reply-type.ts';
import { readLimits, readScriptOptions, type ScriptOptions } from './script-options.ts';
import { answerSentRequests } from './sent-requests.ts';
import { contentsOf, copyInto, type Snapshot, snapshotOf } from './snapshot.ts';
import { RUN_THROUGH, synchronousSession } from './synchronous-session.ts';

/** Options of `Engine.open`: those of an engine, and how its data are stored. */
export interface OpenOptions extends EngineOptions, LoadOptions, StorageOptions {
  /**
   * Called with the engine before its data are loaded. If it opens a server, clients get the error LOADING until then.
   */
  readonly onLoading?: (engine: Engine) => void | Promise<void>;
}

/** The clock of an engine. */
export interface Clock {
  /** Wall clock, ms since the epoch. */
  nowMs(): number;
  /**
   * Moves the time forward, for everything in the engine: expiry, TIME, stream ids, timeouts of blocking commands.
   * @throws TypeError when the engine's clock is real
   */
  advance(ms: number): void;
}

type EngineListener =
  | readonly [event: 'log', listener: (line: LogLine) => void]
  | readonly [event: 'effect', listener: (group: EffectGroup) => void];

/**
 * An embedded Redis.
 *
 * @example
 * const engine = new Engine();
 * engine.call('SET', 'greeting', 'hello');
 * engine.eval("return redis.call('GET', KEYS[1])", ['greeting']); // 'hello'
 * const redis = new Redis(engine.ioredis()); // a real ioredis client, no socket
 * const server = await engine.listen({ port: 6379 }); // any client
 */
export class Engine {
  /** The clock; `advance` needs `clock: 'manual'`. */
  readonly clock: Clock;
  readonly #core: Core;
  readonly #digests = new Set<string>();
  readonly #session: Session;
  readonly #options: EngineOptions;
  readonly #servers = new Set<Server>();
  readonly #pending: PendingCalls;
  readonly #counter: ScriptCounter | undefined;
  #lock: FolderLock | undefined;
  /** Nothing is saved any more when the process ends. */
  #forgetExit = (): void => {};
  #closing: Promise<void> | undefined;

  constructor(options: EngineOptions = {}) {
    checkEngineOptions(options);
    this.#options = options;
    const world = worldOf(options);
    const compat = behaviourFor(options);
    const config = new Config();
    if (compat.server !== 'redis-7.0') Object.assign(config, defaultsOf(compat));
    config.databases = options.databases ?? config.databases;
    config.requirepass = fromText(options.password ?? '');
    const { release } = compat;
    const commands = release === undefined ? commandTable : commandTable.ofRelease(release);
    this.#core = new Core(world, commands, config, compat);
    this.#counter = options.coverage === true ? new ScriptCounter() : undefined;
    this.#core.scripts.make = () => scriptRunner(this.#core, this.#counter, options);
    // An unknown name is an error at once.
    if (options.like) this.#core.scripts.get();
    this.#core.serializer = joinPayloads(this.#core);
    this.#core.callRemote = (...call) => remoteCalls(world)(...call);
    this.#core.persistence.make = () => new Snapshots(this.#core, { disk: realDisk });
    this.#core.replication.make = () => new ReplicationNode(this.#core);
    if (options.config !== undefined) applyConfig(this.#core, options.config);
    this.#core.onShutDown = () => {
      this.#snapshots.settle();
      this.#forgetExit();
      void this.halt();
    };
    this.clock = clockOf(world);
    this.#session = synchronousSession(this.#core);
    this.#pending = new PendingCalls(this.#core);
  }

  /**
   * Makes an engine with the data of an RDB file, given by its path or its bytes. All versions since Redis 2.4 can be
   * read, also compressed with gzip. The file is not changed; later writes are only in memory.
   * @throws RdbFileError that says why the file cannot be loaded, where, and what can be done
   * @example
   * const engine = await Engine.load('dump.rdb');
   */
  static async load(source: string | Uint8Array, options: EngineOptions & LoadOptions = {}): Promise<Engine> {
    const { skipModules, checksum, onProgress, onLoaded, ...engineOptions } = options;
    const engine = new Engine(engineOptions);
    try {
      await loadInto(engine.#core, source, options);
      return engine;
    } catch (error) {
      await engine.close();
      throw error;
    }
  }

  /**
   * Opens an engine whose data are stored in a folder. It reads existing data, writes snapshots as `save` says, and
   * writes all data when it is closed, or when the process ends by itself.
   * @throws FolderInUse when another engine or server uses the folder
   * @throws RdbFileError or LogFileError when the data cannot be read; then they are unchanged
   * @example
   * const engine = await Engine.open({ dir: 'data' });
   */
  static async open(options: OpenOptions): Promise<Engine> {
    checkOpenOptions(options);
    const {
      dir,
      save = DEFAULT_SAVE,
      dbfilename = 'dump.rdb',
      onLog,
      onLoading,
      appendonly,
      ...others
    } = options;
    const { skipModules, checksum, onProgress, onLoaded, ...engineOptions } = others;
    const engine = new Engine(engineOptions);
    const core = engine.#core;
    try {
      const folder = await openFolder(dir);
      retainPackageFiles();
      engine.#lock = folder.lock;
      setParameters(core, { save, dbfilename, dir: folder.path });
      const snapshots = new Snapshots(core, {
        folder: folder.path,
        disk: realDisk,
        log: (message, level = 'notice') => {
          core.log.write(level, message);
          onLog?.(message);
        },
      });
      core.persistence.set(snapshots);
      await snapshots.load({ ...options, appendonly }, () => onLoading?.(engine));
      engine.#forgetExit = atExit(() => {
        const problem = snapshots.saveAtExit();
        void folder.lock.release();
        return problem;
      });
      return engine;
    } catch (error) {
      engine.#snapshots.settle();
      await engine.close();
      throw error;
    }
  }

  /** @internal The part that runs commands, for the server, lock clients, the lab and tests. */
  get core(): Core {
    return this.#core;
  }

  /**
   * Runs one command and returns its reply. Text is UTF-8; maps become objects, doubles numbers.
   * A blocking command returns at once, as after its timeout.
   * @throws CommandError when the reply is an error
   */
  call<Name extends CommandName>(name: Name, ...args: readonly Word[]): CallReply<Name>;
  call(name: string, ...args: readonly Word[]): Plain<string>;
  call(...words: Word[]): Plain<string> {
    return toPlainText(this.#run(words));
  }

  /** As `call`, with Buffers for bulk strings. The names of fields in an object are text, from which no two become one. */
  callBuffer(name: string, ...args: readonly Word[]): Plain<Buffer> {
    return toPlainBuffer(this.#run([name, ...args]));
  }

  /**
   * Runs a Lua script as one unit. It is compiled only once. The arguments may also have the form of the command EVAL.
   * @throws CommandError for an error reply, and for a script that does not compile or fails
   */
  eval(
    script: string | Uint8Array,
    keys?: readonly Word[],
    args?: readonly Word[],
    limits?: ScriptLimits,
  ): Plain<string>;
  eval(script: string | Uint8Array, numkeys: number, ...keysAndArgs: readonly Word[]): Plain<string>;
  eval(script: string | Uint8Array, ...tail: EvaluationTail): Plain<string> {
    return this.#runScript(evaluation('EVAL', script, tail), 1, optionsOf(tail));
  }

  /** As `eval`, for a cached script by its SHA1. @throws CommandError `NOSCRIPT` when it is not cached */
  evalsha(sha1: string, keys?: readonly Word[], args?: readonly Word[], limits?: ScriptLimits): Plain<string>;
  evalsha(sha1: string, numkeys: number, ...keysAndArgs: readonly Word[]): Plain<string>;
  evalsha(sha1: string, ...tail: EvaluationTail): Plain<string> {
    const ready = this.#isKnownDigest(sha1) ? 2 : 1;
    return this.#runScript(evaluation('EVALSHA', sha1, tail), ready, optionsOf(tail));
  }

  /**
   * As `eval`, for a script that may take long: it runs in slices of a few ms. Between them the event loop can work, but
   * other clients wait, and get the error BUSY after `busy-reply-threshold` ms. `options.signal` stops the script.
   */
  evalAsync(
    script: string | Uint8Array,
    keys?: readonly Word[],
    args?: readonly Word[],
    options?: ScriptOptions,
  ): Promise<Plain<string>>;
  evalAsync(
    script: string | Uint8Array,
    numkeys: number,
    ...keysAndArgs: readonly Word[]
  ): Promise<Plain<string>>;
  async evalAsync(script: string | Uint8Array, ...tail: EvaluationTail): Promise<Plain<string>> {
    const argv = evaluation('EVAL', script, tail).map(toWord);
    const limits = readScriptOptions(optionsOf(tail) ?? {});
    return toPlainText(await this.#pending.run(argv, { limits, signal: limits.signal }));
  }

  /**
   * Options for `new Redis(…)` of ioredis 5 or 6, which connect the client to this engine inside the process.
   * `duplicate()`, subscriptions, blocking commands and pipelines work as over a socket.
   */
  ioredis(): SocketlessOptions {
    return socketless(this.#core);
  }

  /**
   * Opens a server on TCP or a unix socket; resolves when it accepts connections.
   * `listen(6379)` and `listen(6379, host)` are short for `listen({ port: 6379, host })`.
   */
  listen(options?: ListenOptions): Promise<Server>;
  listen(port: number, host?: string): Promise<Server>;
  async listen(...given: readonly [(ListenOptions | number)?, string?]): Promise<Server> {
    const options = readListenOptions(given);
    const server = await (options.http ? listenHttp : listen)(this.#core, options);
    this.#servers.add(server);
    return server;
  }

  /** What has run of each script and library, with the option `coverage`. `tidelock coverage` does it for whole projects. */
  get coverage(): readonly ScriptCoverage[] {
    if (this.#counter === undefined) throw new TypeError('construct the engine with { coverage: true }');
    return this.#counter.scripts;
  }

  /**
   * Adds a listener, and returns a function that removes it. `effect`: the changes of one command, script or transaction,
   * as commands that repeat them. `log`: each line that the server would log, from `loglevel` up.
   */
  on(event: 'log', listener: (line: LogLine) => void): () => void;
  on(event: 'effect', listener: (group: EffectGroup) => void): () => void;
  on(...given: EngineListener): () => void {
    const [event, listener] = given;
    if (event === 'effect') return this.#core.effects.listen(listener);
    if (event === 'log') return this.#core.log.listen(listener);
    throw new TypeError(`an engine has the events 'effect' and 'log', not ${JSON.stringify(event)}`);
  }

  /**
   * Makes a new engine with a copy of the data, the parameters and the scripts. O(n) in the data.
   * @throws CommandError `OOM` when memory is not enough; so do `snapshot` and `restore`, which then change nothing
   */
  fork(...none: readonly never[]): Engine {
    checkOptions(none[0], [], { what: 'engine.fork' });
    this.#checkFree();
    const copy = new Engine({
      ...this.#options,
      ...(this.#options.clock === 'manual' && { startMs: this.clock.nowMs() }),
    });
    copyInto(copy.#core, this.#core);
    return copy;
  }

  /** Makes a copy of the data, the parameters and the scripts, for `restore`. O(n) in the data. */
  snapshot(...none: readonly never[]): Snapshot {
    checkOptions(none[0], [], { what: 'engine.snapshot' });
    this.#checkFree();
    return snapshotOf(this.#core);
  }

  /** Restores a snapshot, which can be used again. Clients stay connected; keys that they WATCH count as changed. */
  restore(snapshot: Snapshot): void {
    const contents = contentsOf(snapshot);
    this.#checkFree();
    copyInto(this.#core, contents);
    this.#core.persistence.used?.dataReplaced();
    this.#core.logSync.beforeReplies?.();
  }

  /**
   * Writes all current data to an RDB file, which redis-server 7.0 can read. Other calls can run meanwhile. The file
   * gets its name only when it is complete and on the disk: after a crash there is either the old file or the new one.
   * @param path default: the snapshot in the folder of the engine
   * @throws Error of the disk
   */
  async save(path: string | undefined = this.#snapshots.path): Promise<void> {
    if (typeof path !== 'string')
      throw new TypeError("an engine without a folder needs a path: save('dump.rdb')");
    this.#checkFree();
    await this.#snapshots.saveTo(path);
  }

  /**
   * Answers the requests that clients have already sent, closes all servers and connections, and stops all timers.
   * An engine with a folder also writes the data that are not written yet, and refuses writes from then on. The engine must not be used afterwards.
   * @throws Error when the data cannot be written. They stay in memory: `close` tries again, `save(path)` saves a copy
   */
  close(): Promise<void> {
    if (this.#closing !== undefined || this.#core.clients.sessions.size === 0) return this.halt();
    return answerSentRequests(this.#core).then(() => this.halt());
  }

  /** Like `close`, but drops requests that are on their way, as after SHUTDOWN or a crash. @internal */
  halt(): Promise<void> {
    this.#closing ??= this.#end().finally(() => (this.#closing = undefined));
    return this.#closing;
  }

  /** For `await using engine = …`: as `close`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** An engine in memory only has them when a command or `save` has asked for them. */
  get #snapshots(): Snapshots {
    const persistence = this.#core.persistence.get();
    if (persistence instanceof Snapshots) return persistence;
    throw new TypeError('the persistence of an engine must be Snapshots');
  }

  async #end(): Promise<void> {
    await Promise.all([...this.#servers].map((server) => server.close()));
    try {
      this.#core.replication.used?.settle();
      if (this.#core.persistence.used !== undefined) await this.#snapshots.close();
    } finally {
      // Even where data are left: nothing else of the engine may keep the process running.
      this.#core.close();
      this.#pending.close();
    }
    this.#forgetExit();
    await this.#lock?.release();
    this.#lock = undefined;
  }

  /** Checks that no script runs in slices: between two slices, the data would be incomplete. */
  #checkFree(): void {
    if (this.#core.executor.slices.isActive)
      throw new Error('a script is running: wait for its end, or kill it');
  }

  /** Whether this SHA1 was checked to be ASCII before. Checking it again takes as long as a short script. */
  #isKnownDigest(sha1: string): boolean {
    const digests = this.#digests;
    if (digests.has(sha1)) return true;
    if (typeof sha1 === 'string' && sha1.length === DIGEST_LENGTH && isAscii(sha1)) {
      if (digests.size === KNOWN_DIGESTS) digests.clear();
      digests.add(sha1);
    }
    return false;
  }

  #runScript(words: Word[], ready: number, limits: ScriptLimits | undefined): Plain<string> {
    if (limits === undefined) return toPlainText(this.#run(words, ready));
    this.#session.terms = { maySuspend: false, limits: readLimits(limits) };
    try {
      return toPlainText(this.#run(words, ready));
    } finally {
      this.#session.terms = RUN_THROUGH;
    }
  }

  /** Runs a command. The words from index `ready` on are converted in place, so the array must belong to the caller. */
  #run(words: Word[], ready = 0): Reply {
    if (words.length === 0) throw new TypeError('a call needs the name of a command');
    const core = this.#core;
    // The name is often half of the text of a request, and one that is known needs no encoding.
    const known = typeof words[0] === 'string' ? core.commands.findSpelled(words[0]) : undefined;
    for (let i = known === undefined ? ready : ready || 1; i < words.length; i++)
      words[i] = toWord(words[i] as Word);
    const argv = words as ByteString[];
    const found = known ?? core.commands.find(argv[0] as ByteString);
    const reply = core.executor.execute(this.#session, found, argv) as Reply;
    return core.logSync.beforeReplies === undefined ? reply : (core.logSync.beforeReplies() ?? reply);
  }
}

const DIGEST_LENGTH = 40;
const KNOWN_DIGESTS = 1024;

function clockOf(world: World): Clock {
  return { nowMs: () => world.nowMs(), advance: (ms) => advanceClock(world, ms) };
}
