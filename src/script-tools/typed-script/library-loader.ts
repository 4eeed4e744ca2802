/**
 * Gets a function library onto a client's masters. Only an explicit load waits for all of them: a call must not depend on
 * a master that doesn't own its keys.
 */

import { isError } from '../../base/error.ts';
import { findInstalledHost } from '../../base/host/host.ts';
import { stripVersionSuffix } from '../../base/library-version.ts';
import { hasPendingMulti } from '../../client/ioredis/internals.ts';
import type { ScriptClient } from '../../client/script/call.ts';
import { type Connection, markSent, wasSent } from '../../client/transport/connection.ts';
import { type Master, withMasters } from './function-client.ts';

/** The errors with which a server refuses FUNCTION LOAD before it looks for the library. */
const WRITE_REFUSED_PATTERN = /^(?:READONLY|OOM|NOREPLICAS|MISCONF|NOPERM) /;

/** The sources that each client sends again after a reconnect, by the library's name. */
const keptSourcesByClient = new WeakMap<object, Map<string, string>>();

export const hasMessage = (error: unknown, message: string): boolean =>
  isError(error) && error.message === message;

const remembersLoads = (): boolean => findInstalledHost()?.resetsServers !== true;

export class LibraryLoader {
  readonly #name: string;
  readonly #source: string;
  /** The unanswered load on each connection, which concurrent callers share. */
  readonly #pendingLoads = new WeakMap<object, Promise<void>>();

  constructor(name: string, source: string) {
    this.#name = name;
    this.#source = source;
  }

  /** Waits for every master, and then throws the first error. */
  async loadEverywhere(client: ScriptClient): Promise<void> {
    const results = await withMasters(client, (masters) =>
      Promise.allSettled(masters.map((master) => this.#keepLoaded(client, master))),
    );
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  /**
   * Sends the library ahead of the first call on a connection, and to the other masters that haven't received it. The
   * call must not wait for the replies, or later commands would overtake it. An error only matters if the function is
   * missing, and then the call itself fails.
   */
  sendAhead(client: ScriptClient, connection: Connection | undefined): void {
    if (connection === undefined || wasSent(connection, this.#name) || !remembersLoads()) return;
    withMasters(client, (masters) =>
      Promise.all(
        masters
          .filter((master) => !(master.connection && wasSent(master.connection, this.#name)))
          .map((master) => this.#send({ ...master, send: master.sendQuietly ?? master.send })),
      ),
    ).catch(() => {});
    markSent(connection, this.#name);
  }

  /** Sends the library ahead of an ioredis pipeline, unless it would join a transaction and shift EXEC's replies. */
  sendAheadOfPipeline(client: ScriptClient, connection: Connection | undefined): void {
    if (connection !== undefined && !wasSent(connection, this.#name) && !hasPendingMulti(client))
      this.sendAhead(client, connection);
  }

  /**
   * Sends the library to every master, after a call has missed it on `connection`. Yields whenever the call is worth
   * repeating: once that master has answered or, if the client can't name it, after each master's answer.
   * @returns the error of each such answer, or undefined for a success
   */
  async *reload(client: ScriptClient, connection: Connection | undefined): AsyncGenerator<unknown> {
    const masters = await withMasters(client, async (all) => all);
    const own = masters.find((master) => master.connection === connection);
    const answers = new Map<Master, Promise<readonly [Master, unknown]>>();
    for (const master of masters) {
      const outcome = this.#sendShared(client, master).catch((error: unknown) => error);
      if (own === undefined || master === own)
        answers.set(
          master,
          outcome.then((error) => [master, error]),
        );
    }
    while (answers.size > 0) {
      const [master, error] = await Promise.race(answers.values());
      answers.delete(master);
      yield error;
    }
  }

  async #keepLoaded(client: ScriptClient, master: Master): Promise<void> {
    try {
      await this.#sendShared(client, master);
    } catch (error) {
      const isRefused = isError(error) && WRITE_REFUSED_PATTERN.test(error.message);
      if (!isRefused || !(await this.#isListed(master))) throw error;
    }
    if (remembersLoads()) getKeptSources(master)?.set(this.#name, this.#source);
  }

  #isListed(master: Master): Promise<boolean> {
    return listLibraries(master, this.#name).then(
      (servers) => servers.every((names) => names.includes(this.#name)),
      () => false,
    );
  }

  #sendShared(client: ScriptClient, master: Master): Promise<void> {
    const key = master.connection ?? client;
    const load =
      this.#pendingLoads.get(key) ?? this.#send(master).finally(() => this.#pendingLoads.delete(key));
    this.#pendingLoads.set(key, load);
    return load;
  }

  async #send({ send, connection }: Master): Promise<void> {
    if (connection !== undefined) markSent(connection, this.#name);
    try {
      await send(['FUNCTION', 'LOAD', this.#source]);
    } catch (error) {
      if (!hasMessage(error, `ERR Library '${this.#name}' already exists`)) throw error;
    }
  }
}

/** Returns the sources that a master receives after each reconnect, or undefined if its client doesn't report reconnects. */
function getKeptSources({ findReconnecting }: Master): Map<string, string> | undefined {
  const reconnecting = findReconnecting?.();
  if (reconnecting === undefined) return undefined;
  const { identity, onReconnect } = reconnecting;
  const known = keptSourcesByClient.get(identity);
  if (known !== undefined) return known;
  const sources = new Map<string, string>();
  keptSourcesByClient.set(identity, sources);
  onReconnect((send) => {
    // The server usually still has the library, and answers with an error.
    for (const source of sources.values()) send(['FUNCTION', 'LOAD', source]).catch(() => {});
  });
  return sources;
}

/** Deletes the other generated versions of a library from one master, and returns their names. */
export async function deleteOtherVersions(master: Master, name: string): Promise<readonly string[]> {
  const stem = stripVersionSuffix(name);
  if (stem === undefined) return [];
  const others = (await listLibraries(master, `${stem}__*`))
    .flat()
    .filter((other) => other !== name && stripVersionSuffix(other) === stem);
  for (const other of others) {
    getKeptSources(master)?.delete(other);
    await master.send(['FUNCTION', 'DELETE', other]).catch((error: unknown) => {
      if (!hasMessage(error, 'ERR Library not found')) throw error;
    });
  }
  return others;
}

/** Returns the matching names on each server that a `Master` reaches. */
async function listLibraries(
  { send, sendToEach }: Master,
  pattern: string,
): Promise<readonly (readonly string[])[]> {
  const command = ['FUNCTION', 'LIST', 'LIBRARYNAME', pattern];
  const replies = sendToEach === undefined ? [await send(command)] : await sendToEach(command);
  return replies.map((listed) => (listed as readonly LibraryListEntry[]).map(libraryNameOf));
}

/** An entry of FUNCTION LIST, which is an array of names and values in RESP2, and a map or an object in RESP3. */
type LibraryListEntry =
  readonly unknown[] | ReadonlyMap<string, unknown> | { readonly library_name: unknown };

function libraryNameOf(listed: LibraryListEntry): string {
  if ('library_name' in listed) return String(listed.library_name);
  return String('get' in listed ? listed.get('library_name') : listed[1]);
}
