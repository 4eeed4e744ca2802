/**
 * Adapts a client of @upstash/redis or @vercel/kv to `Instance`. Scripts go straight to the client's HTTP layer,
 * because its `eval` parses replies as JSON, which would turn the string '101' into a number.
 */

import { evaluateWith } from './eval-command.ts';
import type { Instance, Script } from './instance.ts';

/** A client of @upstash/redis or @vercel/kv. */
export interface UpstashClient {
  eval(script: string, keys: string[], args: string[]): Promise<unknown>;
  evalsha(sha1: string, keys: string[], args: string[]): Promise<unknown>;
  createScript(script: string): unknown;
}

/** The SDK's `Requester`, which clients and pipelines keep in the property `client`. */
interface Requester {
  readonly baseUrl?: string;
  request(request: {
    readonly body: readonly string[];
  }): Promise<{ readonly result?: unknown; readonly error?: string }>;
}

/**
 * Matches the copy of the request that the SDK appends to a server error. It is stripped, because it contains the whole
 * script and the lock's secret value.
 */
const ECHOED_REQUEST_PATTERN = /, command was: \[.*$/s;

/** Whether this is a client or a pipeline of the SDK. */
export function isUpstash(client: unknown): client is UpstashClient {
  return (
    typeof (client as { readonly client?: Partial<Requester> } | undefined)?.client?.request === 'function'
  );
}

/**
 * Adapts an Upstash client. The adapter has no `subscribe`, so it keeps no connection open, and waiting callers poll.
 */
export function upstashInstance(client: UpstashClient, name: string): Instance {
  const { baseUrl = '' } = requesterOf(client);
  return {
    name: URL.canParse(baseUrl) ? new URL(baseUrl).host : name,
    evaluate: (script, keys, args) => evaluateOnUpstash(client, script, [keys, args]),
    // On Cloudflare Workers, this is all that one call remembers of the previous ones.
    lastSeenRestartRecords: new Map(),
  };
}

/** Runs a script by its digest, and sends its source if the server doesn't have it. */
export function evaluateOnUpstash(
  client: UpstashClient,
  script: Script,
  [keys, args]: readonly [keys: readonly string[], args: readonly string[]],
): Promise<unknown> {
  return evaluateWith((command) => send(client, command), script, keys, args);
}

/** Sends one command, and returns its reply without parsing it as JSON. */
export async function send(client: UpstashClient, body: readonly string[]): Promise<unknown> {
  const { result, error } = await requesterOf(client)
    .request({ body })
    .catch((thrown: Error) => {
      if (!ECHOED_REQUEST_PATTERN.test(thrown.message)) throw thrown;
      return { result: undefined, error: thrown.message.replace(ECHOED_REQUEST_PATTERN, '') };
    });
  if (error !== undefined) throw new Error(error);
  return result;
}

function requesterOf(client: UpstashClient): Requester {
  return (client as unknown as { readonly client: Requester }).client;
}
