/**
 * Fuzzes the RDB readers with valid files that have a few mutations, fed in chunks of any size with checksums disabled.
 * Each file must either load into data that can be used and saved again, or fail with a corruption error, and must not
 * use much more memory than its size. Run: npm run fuzz -- rdb [--files 100000] [--seconds 600] [--seed 1]
 */
import { argv } from 'node:process';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { ManualWorld } from '../../../../src/base/world.ts';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { DatasetLoader } from '../../../../src/embedded/persistence/load/dataset-loader.ts';
import { UnloadableContentError } from '../../../../src/embedded/persistence/load/unloadable-content-error.ts';
import { RdbParser } from '../../../../src/embedded/rdb/file/file-parser.ts';
import { RdbCorruptionError } from '../../../../src/embedded/rdb/rdb-corruption-error.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { SEED } from '../../../support/seed.ts';
import { everyValue } from '../value/every-value.ts';

/** When to stop: whichever comes first. */
export interface FuzzBudget {
  readonly seed: number;
  readonly files: number;
  readonly seconds: number;
}

export interface FuzzResult {
  readonly files: number;
  readonly loaded: number;
  readonly refused: number;
}

/** Larger values are slow and add no new kinds of bytes. */
const LARGEST = 6000;
const MAX_MUTATIONS = 3;
/** Bytes with a special meaning: lengths, encodings, opcodes and terminators. */
const SIGNIFICANT_BYTES = [
  0, 1, 2, 0x3f, 0x40, 0x7f, 0x80, 0x81, 0xc0, 0xc3, 0xf0, 0xf4, 0xf7, 0xfa, 0xfc, 0xfe, 0xff,
];

/** Returns a file for each sample value that is not too large. */
function samples(): readonly Buffer[] {
  const files: Buffer[] = [];
  for (const { requests } of everyValue) {
    const ours = new EngineConnection(new Engine());
    for (const request of requests) ours.call(request);
    const payload = ours.call(['DUMP', 'k']);
    if (payload.length > LARGEST) continue;
    files.push(fileOf(payload.slice(payload.indexOf('\r\n') + 2, -2)));
  }
  return files;
}

/** Builds a file with one key from the DUMP payload of its value. */
function fileOf(payload: string): Buffer {
  const [type, content] = [payload.slice(0, 1), payload.slice(1, -10)];
  return Buffer.from(
    `REDIS0010\xfe\x00\xfc${'\xff'.repeat(6)}\x00\x00${type}\x01k${content}\xff${'\0'.repeat(8)}`,
    'latin1',
  );
}

/** @throws any error other than a corruption error */
export function fuzzLoading({ seed, files, seconds }: FuzzBudget): FuzzResult {
  const world = new ManualWorld({ seed });
  const pick = (count: number): number => Math.floor(world.random() * count);
  const good = samples();
  const untilMs = performance.now() + seconds * 1000;
  const result = { files: 0, loaded: 0, refused: 0 };
  while (result.files < files && performance.now() < untilMs) {
    const file = mutate(good[pick(good.length)]!, pick);
    try {
      if (load(file, 1 + pick(100))) result.loaded++;
      else result.refused++;
    } catch (error) {
      throw new Error(`seed ${seed}, file ${result.files}: ${file.toString('hex')}`, { cause: error });
    }
    result.files++;
  }
  return result;
}

function mutate(file: Buffer, pick: (count: number) => number): Buffer {
  let content = Buffer.from(file);
  for (let left = pick(MAX_MUTATIONS + 1); left > 0; left--) {
    const at = 9 + pick(content.length - 9);
    const byte = pick(2) === 0 ? SIGNIFICANT_BYTES[pick(SIGNIFICANT_BYTES.length)]! : pick(256);
    const how = pick(8);
    if (how === 0) content = Buffer.concat([content.subarray(0, at), content.subarray(at + 1 + pick(4))]);
    else if (how === 1)
      content = Buffer.concat([content.subarray(0, at), Buffer.of(byte), content.subarray(at)]);
    else content[at] = byte;
  }
  return content;
}

/** Returns false if the file is rejected. Loaded data must be readable, and must survive being saved and loaded again. */
function load(file: Buffer, pieceSize: number): boolean {
  const engine = new Engine({ clock: 'manual' });
  const loader = new DatasetLoader(engine.core);
  try {
    const parser = new RdbParser(loader, { checksum: false, skipModules: true, size: file.length });
    for (let at = 0; at < file.length; at += pieceSize) parser.push(file.subarray(at, at + pieceSize));
    parser.end();
    loader.finish();
  } catch (error) {
    if (error instanceof RdbCorruptionError || error instanceof UnloadableContentError) return false;
    throw error;
  }
  const digest = engine.call('DEBUG', 'DIGEST');
  engine.call('DEBUG', 'RELOAD');
  if (engine.call('DEBUG', 'DIGEST') !== digest)
    throw new Error('the data changed when it was saved and loaded again');
  return true;
}

if (import.meta.url === pathToFileURL(argv[1] ?? '').href) {
  const { values } = parseArgs({
    options: {
      files: { type: 'string', default: '1000000000' },
      seconds: { type: 'string', default: '60' },
      seed: { type: 'string', default: SEED },
    },
  });
  const budget = { seed: Number(values.seed), files: Number(values.files), seconds: Number(values.seconds) };
  console.log(`seed ${budget.seed}:`, fuzzLoading(budget));
}
