/** The manifest of a log: which files belong to it, in the form of redis-server 7.0. */
import { bytes, fromText, toText } from '../../base/bytes.ts';
import { quoteWord, splitQuotedWords } from '../../base/quoted-words.ts';

export interface LogPart {
  readonly name: string;
  readonly sequence: number;
}

export interface Manifest {
  /** All data at one moment; undefined for a log that began empty. */
  readonly base: LogPart | undefined;
  /** What was written since, in order. */
  readonly increments: readonly LogPart[];
  /** Files that are no longer needed. */
  readonly history: readonly LogPart[];
}

/** Stands alone in a manifest while the first base is being written: there is no log yet. */
const UNFINISHED = '# tidelock: the first base is not written yet';
export const UNFINISHED_MANIFEST = `${UNFINISHED}\n`;

/** Ends a folder of logs: what stands there instead of the files. */
export function isUnfinished(text: string): boolean {
  return text.trim() === UNFINISHED;
}

export function formatManifest({ base, increments, history }: Manifest): string {
  const line = (type: string) => (part: LogPart) =>
    `file ${formatName(part.name)} seq ${part.sequence} type ${type}\n`;
  const bases = base === undefined ? [] : [base];
  return [...bases.map(line('b')), ...history.map(line('h')), ...increments.map(line('i'))].join('');
}

/** As `aofInfoFormat` (aof.c), which forgets the single quote, so that redis-server cannot read such a name again. */
function formatName(name: string): string {
  return /[^!-~]|["'\\]/.test(name) ? quoteWord(fromText(name)) : name;
}

/** The files that count, in order. */
export function partsOf({ base, increments }: Manifest): readonly LogPart[] {
  return base === undefined ? increments : [base, ...increments];
}

/** How this package used to write names with spaces and quotes, and redis-server those with a single quote. */
const UNQUOTED = /^file ([^"].*\.\d+\.(?:base\.(?:rdb|aof)|incr\.aof)) seq (\d+) type ([bhi])$/;

/** @returns what is wrong with it, as text */
export function parseManifest(text: string): Manifest | string {
  let base: LogPart | undefined;
  const increments: LogPart[] = [];
  const history: LogPart[] = [];
  for (const [index, line] of text.replace(/\n$/, '').split('\n').entries()) {
    if (line.startsWith('#')) continue;
    const found = parseLine(line);
    if (found === undefined) return `line ${index + 1} is not a valid manifest entry`;
    const { type, ...part } = found;
    if (type === 'h') history.push(part);
    else if (type === 'i') {
      if (part.sequence <= (increments.at(-1)?.sequence ?? 0)) return 'its files are out of order';
      increments.push(part);
    } else if (base === undefined) base = part;
    else return 'it lists two base files';
  }
  if (base === undefined && increments.length === 0) return 'it lists no files';
  return { base, increments, history };
}

function parseLine(line: string): (LogPart & { readonly type: string }) | undefined {
  const [, unquoted] = UNQUOTED.exec(line) ?? [];
  const words = splitQuotedWords(
    unquoted === undefined ? line : line.replace(unquoted, () => quoteWord(bytes(unquoted))),
  );
  if (words === undefined || words.length < 6 || words.length % 2 !== 0) return undefined;
  const pairs = new Map<string, string>();
  for (let i = 0; i < words.length; i += 2)
    pairs.set((words[i] as string).toLowerCase(), words[i + 1] as string);
  const name = toText(bytes(pairs.get('file') ?? ''));
  const type = pairs.get('type') ?? '';
  const sequence = Number(pairs.get('seq'));
  const isWhole = name !== '' && !/[\\/]/.test(name) && /^[bhi]$/.test(type) && sequence > 0;
  return isWhole && Number.isSafeInteger(sequence) ? { name, sequence, type } : undefined;
}
