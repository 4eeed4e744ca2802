/** The function libraries of an engine (FUNCTION LOAD, FCALL and so on). Every change is atomic. */
import type { ByteString } from '../../../base/bytes.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import type { ScriptArguments, ScriptRunOptions } from '../../../base/script-call.ts';
import type { Random } from '../../../vm/stdlib/random.ts';
import type { ScriptHost } from '../host.ts';
import type { SlicedRun } from '../run/sliced-run.ts';
import type { VmOptions } from '../sandbox.ts';
import type { FunctionLibrary, LibraryFunction } from './library.ts';
import { parseLibraryShebang } from './library-shebang.ts';
import { LibraryStore } from './library-store.ts';
import { type LibraryLoadOptions, LibraryVm } from './library-vm.ts';

export const NO_FUNCTIONS_REGISTERED = new ErrorReply('ERR No functions registered');

/** What FUNCTION RESTORE does with existing libraries. */
export type RestorePolicy = 'append' | 'replace' | 'flush';

export class FunctionRegistry {
  readonly #compat: ScriptHost['compat'];
  readonly #createVm: () => LibraryVm;
  #cachedVm: LibraryVm | undefined;
  #store = new LibraryStore();

  constructor(host: ScriptHost, random: Random, options?: VmOptions) {
    this.#compat = host.compat;
    this.#createVm = () => new LibraryVm(host, random, options);
  }

  /** The Lua VM that runs the libraries. It is created when the first library is loaded. */
  get #vm(): LibraryVm {
    this.#cachedVm ??= this.#createVm();
    return this.#cachedVm;
  }

  /** The libraries in load order. */
  get libraries(): Iterable<FunctionLibrary> {
    return this.#store.libraries.values();
  }

  /** The number of functions in all libraries. */
  get count(): number {
    return this.#store.functionCount;
  }

  /** Finds a function by name, ignoring case. */
  find(name: ByteString): LibraryFunction | undefined {
    return this.#store.find(name);
  }

  /**
   * Calls a function and returns its reply or error. Returns a `SlicedRun` instead if the call is slow and `options`
   * allow pausing.
   */
  call(fn: LibraryFunction, args: ScriptArguments, options: ScriptRunOptions): Reply | SlicedRun {
    return this.#vm.call(fn, args, options);
  }

  /**
   * Loads a library and returns its name.
   * @throws ErrorReply if the library is invalid or conflicts with a loaded one
   */
  load(
    source: ByteString,
    { replace, ...terms }: LibraryLoadOptions & { readonly replace: boolean },
  ): ByteString {
    const library = this.#load(source, replace ? undefined : this.#store, terms);
    this.#store.add([library]);
    return library.name;
  }

  /** Removes a library. Returns false if it doesn't exist. */
  delete(name: ByteString): boolean {
    return this.#store.delete(name);
  }

  flush(): void {
    this.#store = new LibraryStore();
  }

  /**
   * Loads the libraries of a FUNCTION RESTORE payload.
   * @throws ErrorReply if any of them is invalid or conflicts with a loaded one
   */
  restore(sources: Iterable<ByteString>, policy: RestorePolicy, options: LibraryLoadOptions = {}): void {
    const restored = new LibraryStore();
    for (const source of sources) restored.add([this.#load(source, restored, options)]);
    if (policy === 'flush') this.#store = restored;
    else this.#mergeRestored(restored, policy);
  }

  #mergeRestored(restored: LibraryStore, policy: 'append' | 'replace'): void {
    for (const name of restored.libraries.keys())
      if (policy === 'append' && this.#store.libraries.has(name))
        throw new ErrorReply(`ERR Library ${name} already exists`);
    this.#store.add([...restored.libraries.values()]);
  }

  /** Compiles and runs a library. Throws if `others` already contains a library with its name. */
  #load(source: ByteString, others: LibraryStore | undefined, options: LibraryLoadOptions): FunctionLibrary {
    const { name, body } = parseLibraryShebang(source, this.#compat);
    if (others?.libraries.has(name)) throw new ErrorReply(`ERR Library '${name}' already exists`);
    const functions = this.#vm.load(body, options);
    if (functions.length === 0) throw NO_FUNCTIONS_REGISTERED;
    return { name, source, functions };
  }
}
