/**
 * Links that hold everything: the input, compressed, behind the #, which browsers send to nobody. `1.` before it is the version of
 * this format. A newer one may have more fields, so that what is known of it can still be opened.
 */
import type { Input } from '../protocol.ts';

/** What a link opens. */
export interface Saved extends Input {
  /** The moment that is shown; undefined: the end. */
  readonly step?: number | undefined;
  /** The example that it began with, for its lesson. */
  readonly example?: string | undefined;
  /** What the first client types at the beginning, one command a line. */
  readonly typed?: string | undefined;
  /** The file of a project that is open. */
  readonly file?: string | undefined;
}

export interface Opened {
  /** Undefined if nothing can be read. */
  readonly saved?: Saved;
  /** What is wrong with the link. */
  readonly problem?: string;
}

const VERSION = 1;
const LINK = /^#(\d{1,9})\.([\w-]+)$/;
/** A link that would unpack to more is none of ours. */
const MOST_CHARACTERS = 20_000_000;

const BROKEN = 'This link is broken. Check that you copied all of it.';
const NEWER = 'This link is from a newer version of the playground, so some of its settings were ignored.';

export function isLink(text: string): boolean {
  return LINK.test(text);
}

export async function linkOf(saved: Saved): Promise<string> {
  const packed = await throughStream(
    new TextEncoder().encode(JSON.stringify(saved)),
    new CompressionStream('deflate-raw'),
  );
  return `#${VERSION}.${toBase64(packed)}`;
}

/** Never rejects. @param servers those that can be chosen here */
export async function openLink(link: string, servers: readonly string[]): Promise<Opened> {
  const { 1: version, 2: text = '' } = LINK.exec(link) ?? [];
  if (version === undefined) return { problem: BROKEN };
  const isNewer = Number(version) > VERSION;
  const found = await unpack(text).catch(() => undefined);
  const saved = savedFrom(found, servers);
  if (saved === undefined)
    return {
      problem: isNewer
        ? 'This link is from a newer version of the playground. Update tidelock to open it.'
        : BROKEN,
    };
  const isLess = found?.server !== undefined && found.server !== saved.server;
  return { saved, ...((isNewer || isLess) && { problem: NEWER }) };
}

type Fields = Readonly<Record<string, unknown>>;

async function unpack(text: string): Promise<Fields | undefined> {
  const bytes = await throughStream(fromBase64(text), new DecompressionStream('deflate-raw'));
  const found: unknown = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  return typeof found === 'object' && found !== null ? (found as Fields) : undefined;
}

function savedFrom(fields: Fields | undefined, servers: readonly string[]): Saved | undefined {
  if (typeof fields?.script !== 'string') return undefined;
  const text = (name: string): string => (typeof fields[name] === 'string' ? fields[name] : '');
  const count = (name: string): number | undefined => {
    const value = fields[name];
    return Number.isSafeInteger(value) && Number(value) >= 0 ? Number(value) : undefined;
  };
  const server = text('server');
  return {
    script: fields.script,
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
  };
}

async function throughStream(
  bytes: Uint8Array<ArrayBuffer>,
  stream: CompressionStream | DecompressionStream,
): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  const reader = new Blob([bytes]).stream().pipeThrough(stream).getReader();
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    chunks.push(next.value);
    length += next.value.length;
    if (length > MOST_CHARACTERS) throw new RangeError('the link is too large after decompression');
  }
  const whole = new Uint8Array(length);
  let at = 0;
  for (const chunk of chunks) {
    whole.set(chunk, at);
    at += chunk.length;
  }
  return whole;
}

/** With the letters that an address may have. */
function toBase64(bytes: Uint8Array): string {
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
  return btoa(text).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

function fromBase64(text: string): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (char) => char.charCodeAt(0));
}
