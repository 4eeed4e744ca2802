/**
 * Encodes and decodes playground links. The whole input is stored as compressed JSON in the URL fragment, which
 * browsers never send to a server. The fragment starts with a format version, such as `1.`. Newer versions may only add
 * fields, so an older page can still open the fields it knows.
 */
import type { CallContext } from '../../../debugger/call-context.ts';
import type { Dataset, Input } from '../../protocol.ts';

/** The state that a link contains. */
export interface LinkState extends Input {
  /** The step to show. Undefined means the end of the script. */
  readonly step?: number | undefined;
  /** The id of the example whose lesson is shown. */
  readonly example?: string | undefined;
  /** Commands to run in the console when the link opens, one per line. */
  readonly typed?: string | undefined;
  /** The path of the open file, when `tidelock play` serves a project. */
  readonly file?: string | undefined;
  /** The id of the tab that has that file open. */
  readonly tab?: string | undefined;
  /** The id of the project whose page has written this URL. Other links don't run on a recorded call's data. */
  readonly project?: string | undefined;
}

export interface DecodedLink {
  /** Undefined if the link can't be decoded. */
  readonly state?: LinkState;
  /** A message for the visitor, if the link is broken or only partly understood. */
  readonly problem?: string;
}

/**
 * Version 2 added `dataset`. Version 3 added `context`, and keys outside database 0. A link is written in the oldest
 * version that replays it correctly, because an older page warns about a newer one.
 */
const LINK_FORMAT_VERSION = 3;
const LINK_PATTERN = /^#(\d{1,9})\.([\w-]+)$/;
/** The limit for a decompressed link, which guards against decompression bombs. */
const MAX_DECOMPRESSED_BYTES = 20_000_000;

class LinkTooLargeError extends Error {
  override readonly message =
    `The script and its data are too large for a link: the limit is ${MAX_DECOMPRESSED_BYTES / 1e6} MB.`;
}

const BROKEN_LINK_MESSAGE = 'This link is broken. Check that you copied all of it.';
const NEWER_VERSION_MESSAGE =
  'This link is from a newer version of the playground, so some of its settings were ignored.';

export function isLink(text: string): boolean {
  return LINK_PATTERN.test(text);
}

/** @throws Error with a message for the visitor, if the link would be too large to open */
export async function encodeLink(saved: LinkState): Promise<string> {
  return `#${versionFor(saved)}.${await compressFields(saved)}`;
}

function versionFor({ dataset, context }: LinkState): number {
  if (context !== undefined || dataset?.keys.some(({ db, isInLastMs }) => db || isInLastMs)) return 3;
  return dataset === undefined ? 1 : 2;
}

/**
 * Decodes a link. Never rejects: errors are reported in `problem`.
 *
 * @param servers the server versions that this page offers
 */
export async function decodeLink(link: string, servers: readonly string[]): Promise<DecodedLink> {
  const { 1: version, 2: text = '' } = LINK_PATTERN.exec(link) ?? [];
  if (version === undefined) return { problem: BROKEN_LINK_MESSAGE };
  const isNewer = Number(version) > LINK_FORMAT_VERSION;
  const found = await decompressFields(text).catch((error) =>
    error instanceof LinkTooLargeError ? error : undefined,
  );
  if (found instanceof LinkTooLargeError) return { problem: found.message };
  const state = stateFromFields(found, servers);
  if (state === undefined)
    return {
      problem: isNewer
        ? 'This link is from a newer version of the playground. Update tidelock to open it.'
        : BROKEN_LINK_MESSAGE,
    };
  const isLess = found?.server !== undefined && found.server !== state.server;
  if (isNewer || isLess) return { state, problem: NEWER_VERSION_MESSAGE };
  const problem = describeOmittedData(state);
  return problem === undefined ? { state } : { state, problem };
}

export function describeOmittedData({ omittedKeyCount }: Partial<Input>): string | undefined {
  if (!omittedKeyCount) return undefined;
  return "This link doesn't contain the data that the script started with, so the sender may have seen another reply.";
}

type LinkFields = Readonly<Record<string, unknown>>;

/** @throws Error with a message for the visitor, if the result would be too large to open */
export async function compressFields(fields: object): Promise<string> {
  const json = new TextEncoder().encode(JSON.stringify(fields));
  if (json.length > MAX_DECOMPRESSED_BYTES) throw new LinkTooLargeError();
  return toBase64(await transformBytes(json, new CompressionStream('deflate-raw')));
}

export async function decompressFields(text: string): Promise<LinkFields | undefined> {
  const bytes = await transformBytes(fromBase64(text), new DecompressionStream('deflate-raw'));
  const found: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  return typeof found === 'object' && found !== null ? (found as LinkFields) : undefined;
}

function stateFromFields(fields: LinkFields | undefined, servers: readonly string[]): LinkState | undefined {
  if (typeof fields?.script !== 'string') return undefined;
  const { dataset, context, breakpoints } = fields;
  if (dataset !== undefined && !isDataset(dataset)) return undefined;
  if (context !== undefined && !isContext(context)) return undefined;
  const text = (name: string): string => (typeof fields[name] === 'string' ? fields[name] : '');
  const count = (name: string): number | undefined => {
    const value = fields[name];
    return isCount(value) ? value : undefined;
  };
  const server = text('server');
  return {
    script: fields.script.replace(/\r\n?/g, '\n'),
    lineEnding: /^\r\n?$/.exec(text('lineEnding'))?.[0],
    functionName: text('functionName'),
    keys: text('keys'),
    args: text('args'),
    data: text('data'),
    server: servers.includes(server) ? server : '',
    nowMs: count('nowMs') ?? 0,
    step: count('step'),
    example: text('example') || undefined,
    typed: text('typed') || undefined,
    file: text('file') || undefined,
    tab: text('tab') || undefined,
    project: text('project') || undefined,
    omittedKeyCount: count('omittedKeyCount'),
    dataset,
    context,
    ignoresProjectData: fields.ignoresProjectData === true || undefined,
    breakpoints: Array.isArray(breakpoints) ? breakpoints.filter(isCount) : undefined,
  };
}

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && Number(value) >= 0;

function isContext(value: unknown): value is CallContext {
  if (typeof value !== 'object' || value === null) return false;
  const { db = 0, resp = 2, user = { name: '', rules: [] }, config } = value as LinkFields;
  const { name, rules } = Object(user) as LinkFields;
  const { databases = 16 } = Object(config) as LinkFields;
  const isUser = typeof name === 'string' && Array.isArray(rules);
  return isUser && isCount(db) && isCount(databases) && db < databases && (resp === 2 || resp === 3);
}

function isDataset(value: unknown): value is Dataset {
  const { keys, functions } = Object(value) as LinkFields;
  const isKey = ({ name, payload, ttlMs }: LinkFields) =>
    typeof name === 'string' && typeof payload === 'string' && typeof ttlMs === 'number';
  return typeof functions === 'string' && Array.isArray(keys) && keys.map(Object).every(isKey);
}

async function transformBytes(
  bytes: Uint8Array<ArrayBuffer>,
  stream: CompressionStream | DecompressionStream,
): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  const reader = new Blob([bytes]).stream().pipeThrough(stream).getReader();
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    chunks.push(next.value);
    length += next.value.length;
    if (length > MAX_DECOMPRESSED_BYTES) throw new LinkTooLargeError();
  }
  const whole = new Uint8Array(length);
  let at = 0;
  for (const chunk of chunks) {
    whole.set(chunk, at);
    at += chunk.length;
  }
  return whole;
}

/** Encodes bytes as base64url, without padding. */
function toBase64(bytes: Uint8Array): string {
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
  return btoa(text).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

function fromBase64(text: string): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (char) => char.charCodeAt(0));
}
