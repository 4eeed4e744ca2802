/**
 * Adapts a client of @upstash/redis or @vercel/kv to `Instance`. Scripts go straight to the client's HTTP layer,
 * because its `eval` parses replies as JSON, which would turn the string '101' into a number.
 */

import type { InternalInstance } from './internal-instance.ts';
import { rawTransport } from './transport/raw.ts';
import { createEvaluate, type Operand, type ScriptCall, type Transport } from './transport/sender.ts';

/** A client of @upstash/redis or @vercel/kv. */
export interface UpstashClient {
  eval(script: string, keys: string[], args: string[]): Promise<unknown>;
  evalsha(sha1: string, keys: string[], args: string[]): Promise<unknown>;
  createScript(script: string): unknown;
}

/** The SDK's `Requester`, which clients and pipelines keep in the undocumented property `client`. Without it, every call throws. */
interface Requester {
  readonly baseUrl?: string;
  readonly retry?: { backoff(retryCount: number): number };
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
export function upstashInstance(client: UpstashClient, name: string): InternalInstance {
  const { baseUrl = '' } = requesterOf(client);
  return {
    name: URL.canParse(baseUrl) ? new URL(baseUrl).host : name,
    host: () => (URL.canParse(baseUrl) ? new URL(baseUrl).hostname : undefined),
    evaluate: createEvaluate(upstashTransport(client)),
    // On Cloudflare Workers, this is all that one call remembers of the previous ones.
    lastSeenRestartRecords: new Map(),
  };
}

/** Each command is an HTTP request of its own, so there is no connection whose order a call could keep. */
export function upstashTransport(client: UpstashClient): Transport {
  const over = (requester: Requester) =>
    rawTransport(
      (command) => request(requester, buffersToStrings(command)),
      () => undefined,
    );
  return {
    ...over(requesterOf(client)),
    hidesResends: hidesRetries(requesterOf(client)),
    sendCall: (call) => call.sendThrough(over(withRetryWatch(requesterOf(client), call))),
  };
}

/** Whether this is the SDK's own HTTP client, but without the `retry.backoff` through which its retries are noticed. */
function hidesRetries({ baseUrl, retry }: Requester): boolean {
  return baseUrl !== undefined && typeof retry?.backoff !== 'function';
}

/** The SDK repeats a request after a network error, and calls `retry.backoff` before it does. */
function withRetryWatch(requester: Requester, call: ScriptCall): Requester {
  const { retry } = requester;
  if (typeof retry?.backoff !== 'function') return requester;
  const backoff = (retryCount: number) => {
    call.mayHaveRun = true;
    return retry.backoff(retryCount);
  };
  return new Proxy(requester, {
    get: (target, key) => (key === 'retry' ? { ...retry, backoff } : Reflect.get(target, key)),
  });
}

/**
 * Converts Buffers to strings for Upstash, whose JSON requests cannot carry arbitrary bytes. Throws unless they are
 * valid UTF-8.
 */
export function buffersToStrings(args: readonly Operand[]): string[] {
  const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  try {
    return args.map((arg) => (typeof arg === 'string' ? arg : decoder.decode(arg)));
  } catch (cause) {
    throw new TypeError(
      "Upstash's REST protocol cannot carry binary arguments: encode them, for example as base64",
      { cause },
    );
  }
}

/** Sends one command, and returns its reply without parsing it as JSON. */
export function sendToUpstash(client: UpstashClient, command: readonly string[]): Promise<unknown> {
  return request(requesterOf(client), command);
}

async function request(requester: Requester, body: readonly string[]): Promise<unknown> {
  const { result, error } = await requester.request({ body }).catch((thrown: Error) => {
    if (!ECHOED_REQUEST_PATTERN.test(thrown.message)) throw thrown;
    return { result: undefined, error: thrown.message.replace(ECHOED_REQUEST_PATTERN, '') };
  });
  if (error !== undefined) throw new Error(error);
  return result;
}

function requesterOf(client: UpstashClient): Requester {
  return (client as unknown as { readonly client: Requester }).client;
}
