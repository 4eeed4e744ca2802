/**
 * Turns the functions of a Redis function library into typed functions that load the library when it is missing.
 * `tidelock bundle` and `.lua` imports generate these definitions, and give each version of a library its own names.
 */

import { findObserver } from '../../base/debug/observer.ts';
import { isError } from '../../base/error.ts';
import { stripVersionSuffix } from '../../base/library-version.ts';
import { optionNames, warnOfUnknownOptions } from '../../base/option-name.ts';
import type { CommandArgument } from '../../base/plain/plain-reply.ts';
import type { Send } from '../../client/direct-command.ts';
import { checkKeyCount, splitKeysAndArguments } from '../../client/script/argument.ts';
import {
  type BufferReply,
  getTransport,
  type ScriptClient,
  type ScriptPipeline,
  toTypedReply,
} from '../../client/script/call.ts';
import { type Connection, markSent, wasSent } from '../../client/transport/connection.ts';
import type { Transport } from '../../client/transport/sender.ts';
import type { ScriptDefinition } from './define-script.ts';
import { type FilePart, withSourcePositions } from './error-location.ts';
import { type Master, queueFunctionCall, withMasters } from './function-client.ts';

/** Describes a function library for `defineLibrary`. */
export interface LibraryDefinition extends Pick<ScriptDefinition, 'name' | 'files'> {
  /** The Lua source code, starting with `#!lua name=…`. It is loaded as it is, and never replaces a library. */
  readonly source: string;
}

/** Describes one function of a library. */
export interface FunctionDefinition extends Pick<ScriptDefinition, 'keys' | 'requiredArgs' | 'argNames'> {
  /** The name that the library's source registers. */
  readonly name: string;
}

/** A Redis function library that your application ships. */
export interface ClientLibrary {
  /** The library's name on the server. In generated code, it ends in a hash of the source. */
  readonly name: string;
  /** The Lua source code, as the server receives it. */
  readonly source: string;
  /**
   * Loads the library on every master that doesn't have it. Calls do this by themselves, so you only need it before
   * `addTo`, or to deploy with another user than the application's.
   *
   * @throws The client's own error if a master refuses the library or can't be reached.
   */
  load(client: ScriptClient): Promise<void>;
  /**
   * Deletes the other generated versions of this library from every master. A service that still runs one of them
   * loads it again with its next call.
   *
   * @returns The names of the deleted libraries.
   */
  deleteOtherVersions(client: ScriptClient): Promise<string[]>;
  /**
   * Returns a typed function that calls one of the library's functions.
   *
   * @throws TypeError if `keys` is neither a non-negative integer nor `'list'`.
   */
  defineFunction<Args extends readonly unknown[] = readonly CommandArgument[], Reply = unknown>(
    definition: FunctionDefinition,
  ): ClientFunction<Args, Reply>;
}

/**
 * A function of a Redis library. Pass the client first, then the keys, then the arguments.
 *
 * @typeParam Args The types of the keys and arguments.
 * @typeParam Reply The type of the reply.
 */
export interface ClientFunction<
  Args extends readonly unknown[] = readonly CommandArgument[],
  Reply = unknown,
> {
  /**
   * Calls the function with `FCALL`. The first call on each connection sends `FUNCTION LOAD` ahead of it, so the function
   * runs in order with your other commands. If the library is deleted later, the call loads it and tries again.
   *
   * @throws The client's own error if the function fails, with `user_function:N` replaced by your file and line.
   * @throws TypeError if a key or a required argument is missing, or isn't a string, a number or bytes.
   */
  (client: ScriptClient, ...args: Args): Promise<Reply>;
  /**
   * Calls the function, and returns every string in the reply as a `Buffer`.
   *
   * @throws TypeError if the client can't return Buffers, which is the case for `@upstash/redis`.
   */
  buffer(client: ScriptClient, ...args: Args): Promise<BufferReply<Reply>>;
  /**
   * Adds the call to a pipeline or transaction of ioredis or node-redis. A queued call can't load the library, so await
   * `library.load(client)` first.
   */
  addTo(pipeline: ScriptPipeline, ...args: Args): void;
  /** The library that contains this function. */
  readonly library: ClientLibrary;
}

/** How often one call may load the library. It takes a second time if somebody deletes the library in between. */
const MAX_LOAD_ATTEMPTS = 2;
const LIBRARY_FIELD_NAMES = optionNames<LibraryDefinition>({ name: true, source: true, files: true });
const FUNCTION_FIELD_NAMES = optionNames<FunctionDefinition>({
  name: true,
  keys: true,
  requiredArgs: true,
  argNames: true,
});

/**
 * Defines a function library by hand. Unlike generated code, it keeps the names in your source, so a server that already
 * has a library of that name keeps running its own version.
 *
 * @throws TypeError if the source doesn't start with `#!lua name=…`.
 *
 * @example
 * ```ts
 * import { Redis } from 'ioredis';
 * import { defineLibrary } from 'tidelock/scripts';
 *
 * const shop = defineLibrary({
 *   name: 'shop.lua',
 *   source: "#!lua name=shop_v1\nredis.register_function('stock_v1', function(keys) return redis.call('GET', keys[1]) end)",
 * });
 * const stock = shop.defineFunction<[item: string], string | null>({ name: 'stock_v1', keys: 1 });
 * await stock(new Redis(), 'stock:7');
 * ```
 */
export function defineLibrary(definition: LibraryDefinition): ClientLibrary {
  warnOfUnknownOptions(definition, LIBRARY_FIELD_NAMES, { ownerName: 'defineLibrary' });
  const { name: file, source, files = [{ from: 1, file, line: 1 }] } = definition;
  const name = /^#![^\n]*?[ \t]["']?name=["']?(\w+)/i.exec(source)?.[1];
  if (name === undefined) throw new TypeError(`${file}: a library must start with #!lua name=…`);
  /** Concurrent calls that miss the library share one load. */
  const loading = new WeakMap<ScriptClient, Promise<void>>();
  const library: ClientLibrary = {
    name,
    source,
    async load(client) {
      const load =
        loading.get(client) ??
        withMasters(client, (masters) => loadOnMasters(masters, library)).finally(() =>
          loading.delete(client),
        );
      loading.set(client, load);
      await load.catch((error: unknown) => Promise.reject(withSourcePositions(error, files)));
    },
    async deleteOtherVersions(client) {
      const deleted = await withMasters(client, (masters) =>
        Promise.all(masters.map(({ send }) => deleteOtherVersions(send, name))),
      );
      return [...new Set(deleted.flat())].sort();
    },
    defineFunction: (each) => createLibraryFunction(library, each, files),
  };
  return library;
}

function createLibraryFunction<Args extends readonly unknown[], Reply>(
  library: ClientLibrary,
  definition: FunctionDefinition,
  files: readonly FilePart[],
): ClientFunction<Args, Reply> {
  warnOfUnknownOptions(definition, FUNCTION_FIELD_NAMES, { ownerName: 'defineFunction' });
  const { name } = definition;
  const expected = { ...definition, name: stripVersionSuffix(name) ?? name };
  checkKeyCount(expected);
  const send = async (client: ScriptClient, args: Args, wantsBuffers: boolean): Promise<unknown> => {
    const operands = { ...splitKeysAndArguments(expected, args), wantsBuffers };
    const transport = getTransport(client);
    const callOn = async ({ send, connectionFor }: Transport, owner: object) => {
      const awaitInstallation = loadAhead(owner as ScriptClient, connectionFor(operands.keys), library);
      const reply = await send('FCALL', name, operands);
      if (awaitInstallation !== undefined) await awaitInstallation(connectionFor(operands.keys));
      return reply;
    };
    let loadError: unknown;
    for (let loads = 0; ; loads++) {
      try {
        const reply = transport.isWrapped?.('FCALL', wantsBuffers)
          ? await transport.send('FCALL', name, operands)
          : await (transport.borrow?.(callOn) ?? callOn(transport, client));
        return toTypedReply(client, reply, wantsBuffers);
      } catch (error) {
        if (!isMissingFunction(error)) throw withSourcePositions(error, files);
        if (loads === MAX_LOAD_ATTEMPTS) throw loadError ?? error;
      }
      // A master that is down must not fail calls for keys on the others, so a load error only counts if it mattered.
      loadError = await library.load(client).catch((error: unknown) => error);
    }
  };
  const run = (client: ScriptClient, ...args: Args) => send(client, args, false);
  const buffer = (client: ScriptClient, ...args: Args) => send(client, args, true);
  const addTo = (pipeline: ScriptPipeline, ...args: Args): void =>
    queueFunctionCall(pipeline, name, splitKeysAndArguments(expected, args));
  return Object.assign(run, { buffer, addTo, library, files }) as unknown as ClientFunction<Args, Reply>;
}

const hasMessage = (error: unknown, message: string): boolean => isError(error) && error.message === message;

/** Whether the server refused the call before running any code, so that it is safe to send it again. */
const isMissingFunction = (error: unknown): boolean => hasMessage(error, 'ERR Function not found');

/**
 * Sends the library ahead of the first call on a connection, and to the other masters that haven't received it. FCALL
 * must not wait for the replies, or later commands would overtake it.
 * @returns a function to await after the call's reply. If the call has installed the library, it waits for every master
 */
function loadAhead(client: ScriptClient, connection: Connection | undefined, library: ClientLibrary) {
  if (connection === undefined || wasSent(connection, library.name)) return undefined;
  // A schedule and its replay token must not depend on what a connection has sent in earlier schedules.
  if (findObserver() !== undefined) return undefined;
  let loads: readonly { readonly master: Master; readonly wasMissing: Promise<boolean> }[] = [];
  const loadIfNew = async (master: Master) =>
    !(master.connection && wasSent(master.connection, library.name)) &&
    loadOnMaster({ ...master, send: master.sendQuietly ?? master.send }, library);
  // An error only matters if the function is missing. The call then loads the library again, and reports it.
  const finished = withMasters(client, (masters) => {
    loads = masters.map((master) => ({ master, wasMissing: loadIfNew(master).catch(() => false) }));
    return Promise.all(loads.map(({ wasMissing }) => wasMissing));
  }).catch(() => {});
  markSent(connection, library.name);
  return async (used: Connection | undefined) => {
    // The master that ran the call has already answered the load. If the client can't name it, the first answer decides.
    const own = loads.find(({ master }) => master.connection === used);
    const answers = (own === undefined ? loads : [own]).map(({ wasMissing }) => wasMissing);
    if (answers.length > 0 && (await Promise.race(answers))) await finished;
  };
}

/** Waits for every master, and then throws the first error. */
async function loadOnMasters(masters: readonly Master[], library: ClientLibrary): Promise<void> {
  const results = await Promise.allSettled(masters.map((master) => loadOnMaster(master, library)));
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}

/** Resolves to whether the library was missing. */
async function loadOnMaster({ send, connection }: Master, { name, source }: ClientLibrary): Promise<boolean> {
  if (connection !== undefined) markSent(connection, name);
  try {
    await send(['FUNCTION', 'LOAD', source]);
    return true;
  } catch (error) {
    if (hasMessage(error, `ERR Library '${name}' already exists`)) return false;
    throw error;
  }
}

async function deleteOtherVersions(send: Send, name: string): Promise<readonly string[]> {
  const stem = stripVersionSuffix(name);
  if (stem === undefined) return [];
  const listed = (await send([
    'FUNCTION',
    'LIST',
    'LIBRARYNAME',
    `${stem}__*`,
  ])) as readonly LibraryListEntry[];
  const others = listed
    .map(libraryNameOf)
    .filter((other) => other !== name && stripVersionSuffix(other) === stem);
  for (const other of others)
    await send(['FUNCTION', 'DELETE', other]).catch((error: unknown) => {
      if (!hasMessage(error, 'ERR Library not found')) throw error;
    });
  return others;
}

/** An entry of FUNCTION LIST, which is an array of names and values in RESP2, and a map or an object in RESP3. */
type LibraryListEntry =
  | readonly unknown[]
  | ReadonlyMap<string, unknown>
  | { readonly library_name: unknown };

function libraryNameOf(listed: LibraryListEntry): string {
  if ('library_name' in listed) return String(listed.library_name);
  return String('get' in listed ? listed.get('library_name') : listed[1]);
}
