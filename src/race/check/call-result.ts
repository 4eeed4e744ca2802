/** Turns what a caller returns into a string that can be compared between schedules. */
import { isError } from '../../base/error.ts';
import type { Ending } from '../runtime/actor.ts';
import { isPlainObject, OpaqueValue, showValue, showValueExactly } from '../runtime/value-text.ts';

/** The HTTP statuses which mean that a call was refused and did nothing: Conflict, Locked and Too Many Requests. */
const REFUSAL_STATUSES: ReadonlySet<unknown> = new Set([409, 423, 429]);
/** How deep arrays and objects are searched for HTTP responses. */
const MAX_DEPTH = 3;

export class CallResult {
  readonly value: unknown;
  readonly text: string;
  /** Describes the part of the value that can't be compared, such as a stream, if there is one. */
  readonly opaquePart: string | undefined;

  private constructor(value: unknown, comparable: unknown) {
    this.value = value;
    try {
      this.text = comparable instanceof HttpResult ? comparable.toJSON() : showValueExactly(comparable);
    } catch (error) {
      if (!(error instanceof OpaqueValue)) throw error;
      this.text = typeof value === 'function' ? 'a function' : showValue(comparable);
      this.opaquePart = error.message;
    }
  }

  /**
   * Reads the bodies of any HTTP responses in the value. It reads from clones, so that `finally` can read them again.
   */
  static async read(value: unknown): Promise<CallResult> {
    return new CallResult(value, await replaceResponses(value, MAX_DEPTH));
  }

  /** Whether the result looks like a refusal: `null`, `false`, `tryUsing`'s `{ ran: false }`, or HTTP 409, 423 or 429. */
  get looksRefused(): boolean {
    const { status, statusCode, ran } = Object(this.value) as AnyResponse & { readonly ran?: unknown };
    return (
      this.value === null ||
      this.value === false ||
      ran === false ||
      [this.value, status, statusCode].some((each) => REFUSAL_STATUSES.has(each))
    );
  }
}

class HttpResult {
  readonly #text: string;

  constructor(status: unknown, body: string) {
    this.#text = `HTTP ${status} ${body}`.trim();
  }

  toJSON(): string {
    return this.#text;
  }
}

/** The fields of a response from fetch, supertest, Fastify's `inject` or axios. */
interface AnyResponse extends Partial<Pick<Response, 'bodyUsed' | 'clone'>> {
  readonly status?: unknown;
  readonly statusCode?: unknown;
  readonly headers?: unknown;
  readonly text?: unknown;
  readonly body?: unknown;
  readonly data?: unknown;
}

async function replaceResponses(value: unknown, depth: number): Promise<unknown> {
  if (typeof value !== 'object' || value === null) return value;
  const response = value as AnyResponse;
  const status = response.status ?? response.statusCode;
  if (typeof status === 'number' && response.headers !== undefined) {
    const body = await readBody(response);
    if (body !== undefined) return new HttpResult(status, body);
  }
  if (depth === 0) return value;
  if (Array.isArray(value)) return Promise.all(value.map((item) => replaceResponses(item, depth - 1)));
  if (!isPlainObject(value) || 'toJSON' in value) return value;
  const entries = Object.entries(value).map(async ([name, item]) => [
    name,
    await replaceResponses(item, depth - 1),
  ]);
  return Object.fromEntries(await Promise.all(entries));
}

async function readBody(response: AnyResponse): Promise<string | undefined> {
  const { text, body } = response;
  if (typeof text === 'function' && response.clone !== undefined)
    return response.bodyUsed ? '' : response.clone().text();
  if (typeof text === 'string') return text;
  if (typeof body === 'string') return body;
  if ('data' in response) return showValue(response.data);
  return 'body' in response ? showValue(body) : undefined;
}

/** Describes how a call ended, such as `returns true` or `throws Error: no seats left`. */
export function describeEnding(ending: Ending): string {
  if (ending.kind === 'returned') return `returns ${(ending.value as CallResult).text}`;
  return `throws ${describeThrown(ending.error)}`;
}

export function describeThrown(error: unknown): string {
  return isError(error) ? `${error.name}: ${error.message}` : showValue(error);
}
