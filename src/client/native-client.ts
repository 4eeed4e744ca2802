/**
 * Sends commands through the two clients that are written in native code: Bun's built-in one and Valkey GLIDE. Typed
 * scripts and fences need no more than this. bun.ts and glide.ts add what the locks need.
 */
import { isError } from '../base/error.ts';
import type { Send } from './direct-command.ts';
import { currentConnection, replaceConnection } from './transport/connection.ts';
import { rawTransport, stringsToBuffers, toRawCommand } from './transport/raw.ts';
import type { Transport } from './transport/sender.ts';

/** Bun's built-in `RedisClient`, from Bun 1.3. */
export interface BunClient {
  readonly connected: boolean;
  send(command: string, args: string[]): Promise<unknown>;
  duplicate(): Promise<unknown>;
}

/** A `GlideClient` or `GlideClusterClient` of `@valkey/valkey-glide` 2. */
export interface GlideClient {
  customCommand(args: string[]): Promise<unknown>;
  invokeScript(script: never): Promise<unknown>;
}

interface GlideCommands {
  customCommand(args: readonly string[], options: CommandOptions): Promise<unknown>;
}

interface CommandOptions {
  /** 0 for Buffers, 1 for strings. */
  readonly decoder?: 0 | 1;
  readonly route?: 'allPrimaries' | { readonly type: 'primarySlotKey'; readonly key: string | undefined };
}

/** Matches the error code at the start of a server error, which GLIDE renames or follows with a colon. */
const ERROR_CODE_PATTERN = /^(?:An error was signalled by the server:? - (\w+?)(?:Error)?|([A-Z]+)): /;
/** The codes that aren't GLIDE's name in upper case. */
const ERROR_CODES: Readonly<Record<string, string>> = {
  Response: 'ERR',
  PermissionDenied: 'NOPERM',
  BusyLoading: 'LOADING',
};

export function isBunClient(client: unknown): client is BunClient {
  return 'onconnect' in Object(client) && 'send' in Object(client);
}

/** Sends commands on the client's own connection. */
export function bunSenderOf(client: BunClient): Send {
  return ([name = '', ...args]) => client.send(name, args);
}

/** Bun's only `onconnect` callback belongs to the user, so a reconnect is only noticed by a call during the outage. */
export function bunTransport(client: BunClient): Transport {
  let wasConnected = false;
  return rawTransport(bunSenderOf(client), () => {
    if (wasConnected && !client.connected) replaceConnection(client);
    wasConnected = client.connected;
    return currentConnection(client);
  });
}

export function isGlideClient(client: unknown): client is GlideClient {
  return 'invokeScript' in Object(client) && 'customCommand' in Object(client);
}

export function isGlideCluster(client: GlideClient): boolean {
  return 'invokeScriptWithRoute' in client;
}

/** Returns a sender whose errors have the server's own messages, and whose strings ignore `defaultDecoder`. */
export function glideSenderOf(client: GlideClient, options?: CommandOptions): Send {
  return (command) =>
    (client as GlideCommands).customCommand(command, { decoder: 1, ...options }).catch((error: unknown) => {
      if (isError(error))
        error.message = error.message.replace(
          ERROR_CODE_PATTERN,
          (_, kind = '', code = kind.toUpperCase()) => `${ERROR_CODES[kind] ?? code} `,
        );
      throw error;
    });
}

/** Converts GLIDE's maps, which are arrays of `{ key, value }`, to the flat arrays of RESP2. */
export function flattenMaps(reply: unknown): unknown {
  if (!Array.isArray(reply)) return reply;
  return reply.flatMap((item) =>
    (item?.key === undefined ? [item] : [item.key, item.value]).map(flattenMaps),
  );
}

/** GLIDE reports neither its reconnects nor which node owns a key, so the whole client counts as one connection. */
export function glideTransport(client: GlideClient): Transport {
  const [send, sendForBuffers] = [glideSenderOf(client), glideSenderOf(client, { decoder: 0 })];
  return {
    send: (command, target, operands) => {
      const raw = toRawCommand(command, target, operands);
      return operands.wantsBuffers ? sendForBuffers(raw).then(stringsToBuffers) : send(raw);
    },
    connectionFor: () => currentConnection(client),
    hidesResends: isGlideCluster(client),
  };
}
