/** FunctionRunner: the interface through which FUNCTION and FCALL use the Lua runtime. It is part of ScriptRunner. */
import type { ByteString } from '../../../base/bytes.ts';
import type { ScriptArguments } from '../../../base/script-call.ts';
import type { Outcome } from '../command/outcome.ts';

export interface FunctionRunner {
  /** The libraries, in the order in which they were loaded. */
  libraries(): Iterable<LibraryInfo>;
  /** For INFO: how many functions and libraries there are, and the bytes of the libraries' names and sources. */
  usage(): { readonly count: number; readonly libraries: number; readonly bytes: number };
  /** True when FCALL would find a function of this name. */
  has(name: ByteString): boolean;
  /** Implements FCALL and FCALL_RO. The function must exist. */
  call(name: ByteString, args: ScriptArguments, mode: ScriptMode): Outcome;
  /** Loads a library and returns its name. @throws ErrorReply, in which case nothing has changed */
  load(source: ByteString, options: { readonly replace: boolean }): ByteString;
  /** Removes a library. Returns false if it doesn't exist. */
  delete(name: ByteString): boolean;
  flush(): void;
  /** Serialises all libraries for FUNCTION DUMP. */
  dump(): ByteString;
  /** Loads a payload returned by `dump` on any engine. @throws ErrorReply, in which case nothing has changed */
  restore(
    payload: ByteString,
    policy: 'append' | 'replace' | 'flush',
    terms?: {
      /** Whether the libraries come from a snapshot, in which case they have no time limit. */
      readonly isStored?: boolean;
    },
  ): void;
  /** Replaces all libraries with those of another engine. */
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
  /** The flags that the function was registered with. */
  readonly flags: ReadonlySet<string>;
}

/** Looks up a function by name, like FCALL, and returns its flags and its library's source. */
export function findFunction(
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
  /** Whether the script has the allow-oom flag, which lets it write when memory is full. */
  readonly allowsOom?: boolean;
  /**
   * Whether, in a cluster, all of the script's keys must be in one slot. True if the script declares flags and
   * allow-cross-slot-keys isn't among them.
   */
  readonly staysInSlot?: boolean;
  /** The only keys that the script may access, if it has Upstash's allow-key-locking flag. */
  readonly lockedKeys?: readonly ByteString[];
}
