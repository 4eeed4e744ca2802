/**
 * FunctionRunner: what FUNCTION and FCALL need of the Lua side. A part of ScriptRunner.
 */
import type { ByteString } from '../../base/bytes.ts';
import type { ScriptWords } from '../../base/script-call.ts';
import type { Outcome } from '../command/outcome.ts';

export interface FunctionRunner {
  /** The libraries, in the order in which they were loaded. */
  libraries(): Iterable<LibraryInfo>;
  /** For INFO: how many functions and libraries there are, and the bytes of the libraries' names and sources. */
  usage(): { readonly count: number; readonly libraries: number; readonly bytes: number };
  /** True when FCALL would find a function of this name. */
  has(name: ByteString): boolean;
  /** FCALL and FCALL_RO of a function that exists. */
  call(name: ByteString, words: ScriptWords, mode: ScriptMode): Outcome;
  /** Loads a library and returns its name. @throws ErrorReply; then nothing has changed */
  load(source: ByteString, options: { readonly replace: boolean }): ByteString;
  /** Removes a library; false if there is none of that name. */
  delete(name: ByteString): boolean;
  flush(): void;
  /** Every library, as RESTORE takes it. */
  dump(): ByteString;
  /** Loads what `dump` returned, here or in another engine. @throws ErrorReply; then nothing has changed */
  restore(payload: ByteString, policy: 'append' | 'replace' | 'flush'): void;
  /** Replaces all libraries by those of another engine. */
  copyFrom(other: FunctionRunner): void;
}

export interface LibraryInfo {
  readonly name: ByteString;
  readonly source: ByteString;
  readonly functions: readonly FunctionInfo[];
}

export interface FunctionInfo {
  readonly name: ByteString;
  readonly description: ByteString | undefined;
  /** The flags it declared. */
  readonly flags: ReadonlySet<string>;
}

/** The function that FCALL finds by this name, and the source of its library. */
export function functionNamed(
  runner: FunctionRunner | undefined,
  name: ByteString,
): { readonly source: ByteString; readonly flags: readonly string[] } | undefined {
  const wanted = name.toLowerCase();
  for (const { source, functions } of runner?.libraries() ?? []) {
    const found = functions.find((each) => each.name.toLowerCase() === wanted);
    if (found !== undefined) return { source, flags: [...found.flags] };
  }
  return undefined;
}

export interface ScriptMode {
  readonly readonly: boolean;
  /** The script has declared that it may write when memory is short (flag allow-oom). */
  readonly allowsOom?: boolean;
  /** In a cluster, all its keys must be in one slot: it has declared flags, and allow-cross-slot-keys is not one. */
  readonly staysInSlot?: boolean;
  /** The only keys that it may use, if it has Upstash's flag allow-key-locking. */
  readonly lockedKeys?: readonly ByteString[];
}
