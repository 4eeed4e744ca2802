/**
 * Fuzzes the request decoder against the model, using valid streams with a few corruptions, split into random chunks
 * and read with random pauses.
 * Run: npm run ts -- test/embedded/wire/fuzz-decoder.ts [--chunks 1000000] [--seconds 600] [--seed 1]
 */
import { argv, memoryUsage } from 'node:process';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { ManualWorld } from '../../../src/base/world.ts';
import { SEED } from '../../support/seed.ts';
import { decodeInPieces } from './decode-in-chunks.ts';
import { decodeModel } from './request-model.ts';

/** The fuzzer stops at whichever limit it reaches first. */
export interface FuzzBudget {
  readonly seed: number;
  readonly chunks: number;
  readonly seconds: number;
}

export interface FuzzResult {
  readonly streams: number;
  readonly chunks: number;
  readonly requests: number;
  readonly violations: number;
  /** Peak memory use above the level at the start. */
  readonly peakGrowthBytes: number;
}

const WORDS = [
  'GET',
  'get',
  'gEt',
  'SET',
  'ping',
  'ECHO',
  'nothing',
  '',
  'a',
  'key:000000000001',
  '10',
  '\0',
  '\r\n',
  '*1\r\n',
];
const CORRUPTIONS = [
  '*',
  '$',
  '\r',
  '\n',
  '\0',
  '-',
  '0',
  '1',
  '9',
  '"',
  "'",
  '\\',
  ' ',
  '*0\r\n',
  '$-1\r\n',
  '*2147483648\r\n',
  '$99\r\n',
  '\xff',
];

/** Larger than any buffer that the decoder keeps, to exercise both growing and releasing buffers. */
const BIG_ARGUMENT_BYTES = 100_000;

/** A leak of one small buffer per stream would exceed this within a million chunks. */
const GROWTH_LIMIT_BYTES = 256 * 1024 * 1024;

/** Throws at the first mismatch. The message includes the seed and the stream. */
export function fuzzDecoder({ seed, chunks, seconds }: FuzzBudget): FuzzResult {
  const world = new ManualWorld({ seed });
  const pick = (count: number) => Math.floor(world.random() * count);
  const deadlineMs = performance.now() + seconds * 1000;
  const startBytes = heldBytes();
  const sum = { streams: 0, chunks: 0, requests: 0, violations: 0, peakGrowthBytes: 0 };
  while (sum.chunks < chunks && performance.now() < deadlineMs) {
    const stream = corrupt(validStream(pick), pick);
    const pieces = splitIntoChunks(stream, pick);
    const stopOneIn = 1 + pick(4);
    const found = decodeInPieces(pieces, () => pick(stopOneIn) === 1);
    let end = 0;
    const ends = pieces.map((piece) => (end += piece.length));
    const expected = decodeModel(stream, ends);
    if (!isDeepStrictEqual(found, expected))
      throw new Error(
        `seed ${seed}, stream ${sum.streams}: ${JSON.stringify({ found, expected, pieces }, shortened).slice(0, 4000)}`,
      );
    sum.streams++;
    sum.chunks += pieces.length;
    sum.requests += found.requests.length;
    if (found.violation !== undefined) sum.violations++;
    if (sum.streams % 1000 === 0)
      sum.peakGrowthBytes = Math.max(sum.peakGrowthBytes, heldBytes() - startBytes);
    if (sum.peakGrowthBytes > GROWTH_LIMIT_BYTES)
      throw new Error(`seed ${seed}: ${sum.peakGrowthBytes} bytes retained`);
  }
  return sum;
}

/** Truncates long strings, which would otherwise hide the difference. */
function shortened(_: string, value: unknown): unknown {
  return typeof value === 'string' && value.length > 200
    ? `${value.slice(0, 80)}… (${value.length} bytes) …${value.slice(-80)}`
    : value;
}

type Pick = (count: number) => number;

function validStream(pick: Pick): string {
  let stream = '';
  for (let left = 1 + pick(8); left > 0; left--) stream += pick(6) === 0 ? inline(pick) : multibulk(pick);
  return stream;
}

function multibulk(pick: Pick): string {
  const count = pick(20) === 0 ? pick(150) : pick(6);
  let text = `*${count}\r\n`;
  for (let i = 0; i < count; i++) {
    const arg =
      pick(400) === 0
        ? 'x'.repeat(pick(BIG_ARGUMENT_BYTES))
        : pick(5) === 0
          ? 'y'.repeat(pick(300))
          : oneOf(WORDS, pick);
    text += `$${arg.length}\r\n${arg}\r\n`;
  }
  return text;
}

function inline(pick: Pick): string {
  const args = Array.from(
    { length: pick(4) },
    () => ['GET', 'key', '"a b"', "'c\\'d'", '"\\x41"', ''][pick(6)],
  );
  return `${args.join(' ')}${pick(2) === 0 ? '\r\n' : '\n'}`;
}

function corrupt(stream: string, pick: Pick): string {
  let text = stream;
  for (let left = pick(4); left > 0; left--) {
    const at = pick(text.length + 1);
    const removed = pick(3) === 0 ? pick(8) : 0;
    text = text.slice(0, at) + (pick(4) === 0 ? '' : oneOf(CORRUPTIONS, pick)) + text.slice(at + removed);
  }
  return text;
}

function splitIntoChunks(stream: string, pick: Pick): string[] {
  const max = [3, 40, stream.length][pick(3)] ?? 1;
  const pieces: string[] = [];
  for (let at = 0; at < stream.length; at += pieces.at(-1)?.length ?? 0) {
    const step = stream.length > 5000 ? 500 + pick(40_000) : 1 + pick(max);
    pieces.push(stream.slice(at, at + step));
  }
  return pieces;
}

function oneOf(list: readonly string[], pick: Pick): string {
  return list[pick(list.length)] ?? '';
}

function heldBytes(): number {
  const { heapUsed, arrayBuffers } = memoryUsage();
  return heapUsed + arrayBuffers;
}

if (argv[1] !== undefined && import.meta.url === pathToFileURL(argv[1]).href) {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({ options: { chunks: text, seconds: text, seed: text } });
  const seed = Number(values.seed ?? SEED);
  console.log(`seed ${seed}`);
  console.log(
    fuzzDecoder({ seed, chunks: Number(values.chunks ?? 1_000_000), seconds: Number(values.seconds ?? 600) }),
  );
}
