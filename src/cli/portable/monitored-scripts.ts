/**
 * Feeds MONITOR output to a UsageRecorder: each script call, and the commands that the script then runs. MONITOR doesn't
 * show line numbers, so a command's line is only known if the script names that command on a single line.
 */
import { type ByteString, bytes, EMPTY } from '../../base/bytes.ts';
import { findFunction } from '../../embedded/core/port/function-runner.ts';
import { Engine } from '../../embedded/engine/engine.ts';
import { parseScriptFlags } from '../../embedded/portable/triggered-rules.ts';
import { sha1Hex } from '../../embedded/scripting/redis-library.ts';
import type {
  RunningCall,
  ScriptUsageState,
  UsageRecorder,
} from '../../script-tools/portable/usage-recorder.ts';
import { findCommandLine } from './command-location.ts';
import type { MonitorLine } from './monitor-line.ts';

/** Looks up the source of a script that MONITOR only showed by SHA1. */
export type SourceLookup = (sha: ByteString) => Promise<ByteString | undefined>;

export class MonitoredScripts {
  readonly #recorder: UsageRecorder;
  readonly #lookUpSource: SourceLookup;
  readonly #scripts = new Map<ByteString, ScriptUsageState>();
  /**
   * A local engine that provides the command table. The monitored server's function libraries are also loaded into it,
   * to learn the names and flags of their functions.
   */
  readonly #core = new Engine().core;
  readonly #functions = this.#core.scripts.get()?.functions;
  readonly #commandLinesByScript = new Map<ScriptUsageState, Map<ByteString, number>>();
  #runningCall: RunningCall | undefined;

  constructor(recorder: UsageRecorder, lookUpSource: SourceLookup) {
    this.#recorder = recorder;
    this.#lookUpSource = lookUpSource;
  }

  async processLine({ isFromScript, argv }: MonitorLine): Promise<void> {
    if (isFromScript) return this.#recordCommand(argv);
    const [name = EMPTY, first = EMPTY, second = EMPTY] = argv;
    const command = name.toLowerCase();
    if (command === 'script' && first.toLowerCase() === 'load') this.#addScript(second);
    else if (command === 'function' && first.toLowerCase() === 'load') this.addLibrary(argv.at(-1) ?? second);
    else if (command.startsWith('eval') || command.startsWith('fcall'))
      await this.#handleScriptCall(command, argv);
  }

  addLibrary(source: ByteString): void {
    try {
      this.#functions?.load(source, { replace: true });
    } catch {
      // Ignore a library that fails to load here. Either the monitored server rejected it too, or it isn't written in
      // Lua.
    }
  }

  #addScript(text: ByteString, sha = sha1Hex(text)): ScriptUsageState {
    const script = this.#recorder.getScriptState(text, parseScriptFlags(text));
    this.#scripts.set(sha, script);
    return script;
  }

  async #handleScriptCall(command: string, argv: readonly ByteString[]): Promise<void> {
    this.#runningCall = undefined;
    const [, what = EMPTY, count = EMPTY] = argv;
    const declared = argv.slice(3, 3 + Number(count));
    const isFunction = command.startsWith('fcall');
    const script = isFunction ? this.#scriptOfFunction(what) : await this.#resolveScript(command, what);
    if (script === undefined || declared.length !== Number(count)) return;
    if (isFunction) this.#recorder.addFunction(script, what);
    const { source, flags } = script;
    const call = { declared, isFunction, hasShebang: source.startsWith('#!'), flags };
    this.#runningCall = { script, call };
    // If the script's source is unknown, this EVALSHA may have failed with NOSCRIPT. In that case, `#recordCommand` records
    // the call later, once the script runs a command.
    if (!isPlaceholderSource(source)) this.#recorder.addCall(script, call);
  }

  async #resolveScript(command: string, what: ByteString): Promise<ScriptUsageState> {
    if (!command.startsWith('evalsha')) return this.#addScript(what);
    const sha = bytes(what.toLowerCase());
    return (
      this.#scripts.get(sha) ??
      this.#addScript((await this.#lookUpSource(sha)) ?? placeholderSource(sha), sha)
    );
  }

  #scriptOfFunction(name: ByteString): ScriptUsageState | undefined {
    const found = findFunction(this.#functions, name);
    return found && this.#recorder.getScriptState(found.source, found.flags);
  }

  #recordCommand(argv: readonly ByteString[]): void {
    const [name] = argv;
    if (this.#runningCall === undefined || name === undefined) return;
    const { script, call } = this.#runningCall;
    if (isPlaceholderSource(script.source)) this.#recorder.addCall(script, call);
    const command = this.#core.commands.find(name);
    this.#recorder.addCommand(this.#runningCall, argv, command, this.#findCommandLine(script, name));
  }

  /**
   * Finds the line that calls a command. The result is cached, because a script may call a command thousands of times.
   */
  #findCommandLine(script: ScriptUsageState, command: ByteString): number {
    const known = this.#commandLinesByScript.getOrInsertComputed(script, () => new Map());
    return known.getOrInsertComputed(command, () => findCommandLine(script.source, command));
  }
}

/** Returns a placeholder for the source of a script that only the server has. */
function placeholderSource(sha: ByteString): ByteString {
  return bytes(`EVALSHA ${sha}`);
}

export function isPlaceholderSource(source: string): boolean {
  return /^EVALSHA \w+$/.test(source);
}
