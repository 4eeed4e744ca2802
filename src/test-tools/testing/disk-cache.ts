/**
 * Stores Lua bytecode on disk, so that a test suite parses each script once instead of once per file or test. Parsing
 * BullMQ's scripts in a new process takes tens of milliseconds.
 *
 * The cache is direct-mapped: a key's hash picks one of 4,096 files, and a new entry replaces the old one. So it never
 * needs cleaning up. An entry is only used if its checksum, its build and its whole key match; anything else is a miss.
 */
import crypto from 'node:crypto';
import fs from 'node:fs';
import { basename, isAbsolute, join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import type { CompileCache } from '../../base/script-call.ts';

/** A hash of the compiler's sources, inserted by the build. */
declare const __COMPILER_DIGEST__: string | undefined;

// Captured during setup, because tests may spy on these functions or replace them.
const { accessSync, mkdirSync, readFileSync, writeFileSync } = fs;
const { createHash } = crypto;

/** The number of hexadecimal digits in a file's name. */
const FILE_NAME_HEX_DIGITS = 3;
const CHECKSUM_BYTES = 20;
/** Longer keys aren't cached. BullMQ's largest script has 40 kB. */
const MAX_KEY_LENGTH = 2 ** 17;
/** Limits the writes of one process, in case its scripts are generated and never repeat. */
const MAX_WRITES_PER_PROCESS = 100;
/** Limits the total length of the keys whose entries also stay in memory. All of BullMQ's scripts have 400 kB. */
const MAX_IN_MEMORY_LENGTH = 2 ** 21;

type Entry = readonly [build: string, key: string, compiled: unknown];

export class DiskCache implements CompileCache {
  readonly #directory: string;
  readonly #buildId: string;
  readonly #memoryCache = new Map<string, unknown>();
  #cachedKeysLength = 0;
  #writesLeft = MAX_WRITES_PER_PROCESS;

  /** @param buildId identifies the compiler. Entries that another compiler wrote are ignored. */
  constructor(directory: string, buildId: string) {
    this.#directory = directory;
    this.#buildId = buildId;
  }

  get<Compiled>(key: string, compile: () => Compiled): Compiled {
    if (key.length > MAX_KEY_LENGTH) return compile();
    if (this.#memoryCache.has(key)) return this.#memoryCache.get(key) as Compiled;
    const compiled = this.#readOrCompile(key, compile);
    this.#cachedKeysLength += key.length;
    if (this.#cachedKeysLength <= MAX_IN_MEMORY_LENGTH) this.#memoryCache.set(key, compiled);
    return compiled;
  }

  #readOrCompile<Compiled>(key: string, compile: () => Compiled): Compiled {
    const path = `${this.#directory}/${hash(key).toString('hex').slice(0, FILE_NAME_HEX_DIGITS)}`;
    const [buildId, storedKey, stored] = readEntry(path) ?? [];
    if (buildId === this.#buildId && storedKey === key) return stored as Compiled;
    const compiled = compile();
    if (this.#writesLeft-- > 0) this.#write(path, [this.#buildId, key, compiled]);
    return compiled;
  }

  /** The write needn't be atomic: a process that reads half a file finds the wrong checksum. */
  #write(path: string, entry: Entry): void {
    try {
      // Throws under mock-fs, whose directories belong to the test.
      accessSync(process.execPath);
      const payload = serialize(entry);
      mkdirSync(this.#directory, { recursive: true });
      writeFileSync(path, Buffer.concat([payload, hash(payload)]));
    } catch {
      // The cache is optional, and the directory may be read-only.
      this.#writesLeft = 0;
    }
  }
}

/** Returns undefined if the file is missing or damaged, or if this V8 can't read it. */
function readEntry(path: string): Entry | undefined {
  try {
    const contents = readFileSync(path);
    const payload = contents.subarray(0, -CHECKSUM_BYTES);
    return hash(payload).equals(contents.subarray(-CHECKSUM_BYTES)) ? deserialize(payload) : undefined;
  } catch {
    return undefined;
  }
}

function hash(data: string | Buffer): Buffer {
  return createHash('sha1').update(data).digest();
}

/**
 * Returns the cache in node_modules/.cache, or undefined if caching is turned off or tidelock doesn't run from
 * node_modules. Anyone who can write to that directory could also change the package itself.
 */
export function findDiskCache(): DiskCache | undefined {
  if (process.env.NODE_DISABLE_COMPILE_CACHE || typeof __COMPILER_DIGEST__ !== 'string') return undefined;
  // In the build for Node, this is the path of a file in node_modules/tidelock/dist/part.
  const packages = join(import.meta.url ?? '', '../../../..');
  if (!isAbsolute(packages) || basename(packages) !== 'node_modules') return undefined;
  return new DiskCache(join(packages, '.cache', 'tidelock-lua'), `${__COMPILER_DIGEST__} ${process.version}`);
}
