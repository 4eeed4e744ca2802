/**
 * Makes the text of the members that are added to a collection. A loop may stop at the first member that satisfies the
 * call, or at the first that doesn't, so copies come in several variants.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import type { ScratchEngine } from './scratch-engine.ts';

/** How copies differ from their original, besides being unique. */
type Alteration = 'renamed' | 'lower' | 'higher';

export interface Variant {
  /** The members to copy: several in turn, or only the one that a search from that end meets first. */
  readonly originals: 'several' | 'first' | 'last';
  readonly alteration?: Alteration;
  /** Whether the copies lack the keys of their original, and stay out of the other collections that contain it. */
  readonly isOrphan?: boolean;
  /** Whether the copies get the keys that the call looks for and their original lacks, such as a job's lock. */
  readonly addsMissingKeys?: boolean;
  /** If set, only the copies at this end of a list differ from their original. The other half are plain. */
  readonly onlyAt?: 'head' | 'tail';
}

/** Decides the contents of the added members. */
export interface CopyOptions {
  readonly variant: Variant;
  /** The call's arguments. */
  readonly args: readonly ByteString[];
  readonly firstId: number;
}

export const PLAIN_COPIES: Variant = { originals: 'several' };

export const VARIANTS: readonly Variant[] = [
  PLAIN_COPIES,
  { originals: 'several', alteration: 'lower' },
  { originals: 'several', alteration: 'higher' },
  { originals: 'first' },
  { originals: 'last' },
  { originals: 'several', alteration: 'renamed' },
  { originals: 'several', isOrphan: true },
];

/** If all members take the same branch, a search finds each at once. With these, it has to pass the half that the loop skips. */
export const MIXED_VARIANTS: readonly Variant[] = (['head', 'tail'] as const).flatMap((onlyAt) =>
  [
    ...VARIANTS.filter(({ alteration, isOrphan }) => alteration ?? isOrphan),
    { ...PLAIN_COPIES, addsMissingKeys: true },
  ].map((variant) => ({ ...variant, onlyAt })),
);

/** The smallest ID of a copy. IDs have nine digits, so they fit in packed strings, and don't look like timestamps. */
export const FIRST_COPY_ID = 100_000_000;
/** Stands for a copy's ID in a template. */
const ID = '918273645';
/** The MessagePack header of a string of nine bytes. */
const PACKED_ID_HEADER = '\xa9';
/** A longer number is a timestamp, which a copy keeps so that it is due when its original is. */
const MAX_ID_DIGITS = 9;
const MAX_DOCUMENT_DEPTH = 20;

export type Json = string | number | boolean | null | readonly Json[] | { readonly [name: string]: Json };

/** A decoded JSON or MessagePack table. */
export interface Document {
  readonly value: Json;
  encode(value: Json): ByteString;
}

const isPacked = (text: string): boolean => /^[\x80-\x9f\xdc-\xdf]|[^\t-\r -\xff]/.test(text);

function encodeJson(value: Json): ByteString {
  const toEscape = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return bytes(JSON.stringify(value).replace(/[\u0100-\uffff]/g, toEscape));
}

/** Returns undefined if the text is neither a JSON nor a MessagePack table. */
export function decodeDocument(text: string, scratch: ScratchEngine): Document | undefined {
  const convert = (code: string, input: string) => scratch.send('EVAL', `return ${code}`, 0, input);
  const json = isPacked(text) ? convert('cjson.encode((cmsgpack.unpack(ARGV[1])))', text) : text;
  if (typeof json !== 'string' || !/^\s*[[{]/.test(json)) return undefined;
  const pack = (value: Json) =>
    bytes(String(convert('cmsgpack.pack(cjson.decode(ARGV[1]))', encodeJson(value))));
  try {
    return { value: JSON.parse(json), encode: json === text ? encodeJson : pack };
  } catch {
    // It only starts like JSON.
    return undefined;
  }
}

/** Returns a template's text for one copy. */
export const fillTemplate = (template: string, id: number): ByteString =>
  bytes(template.replaceAll(ID, String(id)));

/** Returns a template for unique copies of a member, which a script can still decode. */
export function markUnique(member: string): string {
  if (member.includes(ID)) return member;
  // Unpacking returns a trailing value separately, or ignores it.
  if (isPacked(member)) return `${member}${PACKED_ID_HEADER}${ID}`;
  if (/^\{\s*".*\}$/s.test(member)) return `${member.slice(0, -1)},"_":${ID}}`;
  if (/^\[.+\]$/s.test(member)) return `${member.slice(0, -1)},${ID}]`;
  const number = [...member.matchAll(/\d+/g)].findLast(([digits]) => digits.length <= MAX_ID_DIGITS);
  if (number) return member.slice(0, number.index) + ID + member.slice(number.index + number[0].length);
  return /[a-z]/i.test(member) ? member.replace(/[a-z](?=[^a-z]*$)/i, `$&${ID}`) : `${member}.${ID}`;
}

/** Alters members, values and scores as a variant says. */
export class Alterer {
  readonly #scratch: ScratchEngine;
  readonly #alteration: Alteration | undefined;
  /** The largest number in the call's arguments, any of which may be a threshold. */
  readonly #largestArgument: number;

  constructor(scratch: ScratchEngine, { alteration }: Variant, args: readonly string[]) {
    this.#scratch = scratch;
    this.#alteration = alteration;
    this.#largestArgument = args.map(Number).reduce((max, n) => (n > max && n < Infinity ? n : max), 0);
  }

  /** Returns a template for a value. */
  alterText(text: string): string {
    if (this.#alteration === undefined) return text;
    const document = decodeDocument(text, this.#scratch);
    if (document !== undefined) return document.encode(this.alterJson(document.value));
    return isPacked(text) ? text : this.#alterWords(text);
  }

  alterNumber(n: number): number {
    if (this.#alteration === 'lower') return n > 1 ? 1 : n - 1;
    return this.#alteration === 'higher' ? Math.ceil(2 * Math.max(n, this.#largestArgument)) + 1000 : n;
  }

  alterJson(value: Json, depth = 0): Json {
    if (this.#alteration === undefined || value === null || depth > MAX_DOCUMENT_DEPTH) return value;
    if (typeof value === 'string') return this.#alterWords(value);
    if (typeof value === 'boolean') return this.#alteration === 'renamed' ? !value : value;
    if (typeof value === 'number') return Number(this.#alterDigits(String(value)));
    if (Array.isArray(value)) return value.map((each) => this.alterJson(each, depth + 1));
    return Object.fromEntries(
      Object.entries(value).map(([name, each]) => [name, this.alterJson(each, depth + 1)]),
    );
  }

  #alterWords(text: string): string {
    return text.replace(/\d+(?:\.\d+)?|[a-z]+/gi, (word) => {
      if (/^\d/.test(word)) return this.#alterDigits(word);
      return this.#alteration === 'renamed' ? `${word}x` : word;
    });
  }

  #alterDigits(number: string): string {
    if (this.#alteration !== 'renamed') return String(this.alterNumber(Number(number)));
    return number.length <= MAX_ID_DIGITS ? ID : number;
  }
}

/** Returns the members that a variant copies. */
export function chooseOriginals<Member>(
  members: readonly Member[],
  { originals }: Variant,
  maxCount: number,
): readonly Member[] {
  if (originals !== 'several') return originals === 'first' ? members.slice(0, 1) : members.slice(-1);
  const count = Math.min(maxCount, members.length);
  return Array.from({ length: count }, (_, i) => members[Math.floor((i * members.length) / count)]!);
}
