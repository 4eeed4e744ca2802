/**
 * Parses a request in Upstash's REST protocol into Redis commands. This module is independent of sockets and the
 * engine.
 */
import { type ByteString, bytes, fromBuffer, fromText } from '../../base/bytes.ts';
import { ErrorReply } from '../../base/reply.ts';
import { JsonArray } from './json-array.ts';
import { RestError } from './limit.ts';

export interface RestRequest {
  /** The path and the query, still percent-encoded. */
  readonly target: string;
  /** The request headers, keyed by lower-case name. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly body: Buffer;
}

/** A command's name and arguments, or the error reply for a command that couldn't be parsed. */
export type RestCommand = readonly ByteString[] | ErrorReply;
export type ReplyFormat = 'json' | 'base64' | 'resp2';

export type RestCall =
  | { readonly kind: 'stream'; readonly argv: readonly ByteString[] }
  | {
      readonly kind: 'command' | 'pipeline' | 'multi-exec';
      /** A long pipeline is parsed while it is iterated. */
      readonly commands: Iterable<RestCommand>;
      readonly format: ReplyFormat;
    };

const ALLOWED_METHODS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'POST', 'PUT']);
export const STREAMING_COMMAND_PATTERN = /^(p?subscribe|monitor)$/i;

/** @throws RestError */
export function checkMethod(method: string): void {
  if (!ALLOWED_METHODS.has(method))
    throw new RestError(405, 'ERR method not allowed: use GET, HEAD, POST or PUT');
}

/** @throws RestError */
export function parseRequest({ target, headers, body }: RestRequest): RestCall {
  const format = parseFormat(headers);
  const [path, query] = splitTarget(target);
  if (path === '/pipeline') return { kind: 'pipeline', commands: parseCommands(new JsonArray(body)), format };
  if (path === '/multi-exec') {
    const array = new JsonArray(body);
    array.checkHeapForAllSections();
    // Upstash always answers a transaction in JSON.
    return {
      kind: 'multi-exec',
      commands: parseCommands(array),
      format: format === 'resp2' ? 'json' : format,
    };
  }
  const command = path === '' ? parseBodyCommand(body) : parsePathCommand(path, query, body);
  const isStream = !(command instanceof ErrorReply) && STREAMING_COMMAND_PATTERN.test(command[0] ?? '');
  return isStream ? { kind: 'stream', argv: command } : { kind: 'command', commands: [command], format };
}

/** Splits a request target into the path, without a trailing slash, and the query. */
export function splitTarget(target: string): readonly [path: string, query: string] {
  const at = target.indexOf('?');
  const path = at < 0 ? target : target.slice(0, at);
  return [path.endsWith('/') ? path.slice(0, -1) : path, at < 0 ? '' : target.slice(at + 1)];
}

function parseFormat(headers: RestRequest['headers']): ReplyFormat {
  const { 'upstash-encoding': encoding, 'upstash-response-format': format = 'json' } = headers;
  if (format !== 'json' && format !== 'resp2')
    throw new RestError(400, 'ERR Upstash-Response-Format must be json or resp2');
  if (encoding !== 'base64') return format;
  if (format === 'resp2')
    throw new RestError(400, 'ERR the resp2 format cannot be combined with base64 encoding');
  return 'base64';
}

/** Validates the whole body first, so that no command of an invalid one runs. */
function parseCommands(array: JsonArray): Iterable<RestCommand> {
  for (const section of array.sections())
    if (section.length === 0 || !section.every(isCommandArray))
      throw new RestError(400, 'ERR expected a JSON array of commands, such as [["GET", "key"]]');
  return {
    *[Symbol.iterator]() {
      for (const section of array.sections())
        for (const parts of section) yield toCommand(parts as readonly unknown[]);
    },
  };
}

function parseBodyCommand(body: Buffer): RestCommand {
  const [parts = []] = new JsonArray(body, Number.POSITIVE_INFINITY).sections();
  if (parts.length === 0) throw new RestError(400, 'ERR empty command');
  return toCommand(parts);
}

/** `/set/key?EX=100` with the body `value` is `SET key value EX 100`. */
function parsePathCommand(path: string, query: string, body: Buffer): RestCommand {
  const parts = path.slice(1).split('/').map(percentDecode);
  // Ignore the body of a streaming command such as SUBSCRIBE, because the SDK sends `[]` there.
  if (body.length > 0 && !STREAMING_COMMAND_PATTERN.test(parts[0] ?? '')) parts.push(fromBuffer(body));
  for (const [name, value] of new URLSearchParams(query))
    if (name !== '_token') parts.push(fromText(name), ...(value === '' ? [] : [fromText(value)]));
  return parts;
}

/**
 * Decodes a percent-encoded string. Unlike decodeURIComponent, it accepts bytes that aren't valid UTF-8, and keeps a
 * stray `%`, which older SDKs send.
 */
function percentDecode(segment: string): ByteString {
  return bytes(
    segment.replace(/%([0-9a-f]{2})/gi, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16))),
  );
}

function isCommandArray(value: unknown): value is readonly unknown[] {
  return Array.isArray(value) && value.length > 0;
}

function toCommand(parts: readonly unknown[]): RestCommand {
  const argv: ByteString[] = [];
  for (const arg of parts) {
    if (typeof arg === 'object')
      return new ErrorReply(`ERR unsupported arg type: ${arg === null ? 'null' : 'array or object'}`);
    argv.push(fromText(String(arg)));
  }
  return argv;
}
