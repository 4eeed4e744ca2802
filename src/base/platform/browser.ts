/**
 * The browser replacement for node.ts. It exports the same names, but only implements what the keyspace, commands,
 * scripts and Lua VM use. The bundler must also inject `Buffer`, which is a global in Node.
 */
import { hmac } from '@noble/hashes/hmac.js';
import { sha1 } from '@noble/hashes/legacy.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { Buffer } from 'buffer/';

/** Methods of Node's Buffer that the `buffer` package doesn't implement. */
const BUFFER_POLYFILLS = {
  latin1Slice(this: Buffer, start?: number, end?: number) {
    return this.toString('latin1', start, end);
  },
  utf8Slice(this: Buffer, start?: number, end?: number) {
    return this.toString('utf8', start, end);
  },
  latin1Write(this: Buffer, text: string, offset = 0, length = text.length) {
    return this.write(text, offset, length, 'latin1');
  },
};
Object.assign(Buffer.prototype, BUFFER_POLYFILLS);

const DIGESTS = { sha1, sha256 };

class Hash {
  readonly #kind: keyof typeof DIGESTS;
  readonly #parts: Uint8Array[] = [];

  constructor(kind: keyof typeof DIGESTS) {
    this.#kind = kind;
  }

  update(part: string | Uint8Array, encoding?: BufferEncoding): this {
    this.#parts.push(typeof part === 'string' ? Buffer.from(part, encoding) : part);
    return this;
  }

  digest(encoding?: BufferEncoding): string | Buffer {
    const digest = Buffer.from(DIGESTS[this.#kind](Buffer.concat(this.#parts)));
    return encoding === undefined ? digest : digest.toString(encoding);
  }
}

function randomFillSync(buffer: Buffer): Buffer {
  buffer.set(globalThis.crypto.getRandomValues(new Uint8Array(buffer.length)));
  return buffer;
}

export const crypto = {
  randomFillSync,
  hash: (kind: keyof typeof DIGESTS, data: Uint8Array, encoding: BufferEncoding) =>
    new Hash(kind).update(data).digest(encoding),
  createHash: (kind: keyof typeof DIGESTS) => new Hash(kind),
  /** Compares HMACs of both inputs, so that the timing doesn't reveal where they differ. */
  timingSafeEqual(a: Uint8Array, b: Uint8Array): boolean {
    const key = randomFillSync(Buffer.alloc(32));
    return Buffer.from(hmac(sha256, key, a)).equals(Buffer.from(hmac(sha256, key, b)));
  },
};

/** Browsers don't report their memory, so pretend that there is always enough. */
const ASSUMED_MEMORY_BYTES = 2 ** 32;
export const os = { totalmem: () => ASSUMED_MEMORY_BYTES };
export const v8 = {
  getHeapStatistics: () => ({ heap_size_limit: ASSUMED_MEMORY_BYTES, used_heap_size: 0, total_heap_size: 0 }),
  getHeapSpaceStatistics: () => [],
  setFlagsFromString: () => {},
};

const clock = globalThis.performance;

/** Wraps a browser's numeric timer ID. `ref` and `unref` do nothing, since there is no process to keep alive. */
class Timeout {
  readonly id: number;

  constructor(id: number) {
    this.id = id;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

type Callback = () => void;
const { setTimeout: start, setInterval: repeat, clearTimeout: stop } = globalThis;
export const timers = {
  setTimeout: (callback: Callback, ms?: number) => new Timeout(Number(start(callback, ms))),
  setInterval: (callback: Callback, ms?: number) => new Timeout(Number(repeat(callback, ms))),
  clearTimeout: (timeout?: Timeout) => stop(timeout?.id),
  setImmediate: (callback: Callback) => void start(callback, 0),
};

export const process = {
  env: {} as Readonly<Record<string, string | undefined>>,
  platform: 'browser',
  arch: 'js',
  pid: 1,
  execPath: '',
  nextTick: (callback: (...values: unknown[]) => void, ...values: unknown[]) =>
    queueMicrotask(() => callback(...values)),
  hrtime: () => [Math.floor(clock.now() / 1000), (clock.now() % 1000) * 1e6],
  cpuUsage: () => ({ user: 0, system: 0 }),
  memoryUsage: Object.assign(() => ({ rss: 0, heapTotal: 0, heapUsed: 0, external: 0, arrayBuffers: 0 }), {
    rss: () => 0,
  }),
};

// Compiled Lua has to be evaluated. Indirect `eval` (called through another name) sees only global variables.
// biome-ignore lint/security/noGlobalEval: as above
const evaluate = eval;
export const vm = {
  Script: class {
    readonly #text: string;

    constructor(text: string, { filename }: { readonly filename?: string } = {}) {
      this.#text = filename === undefined ? text : `${text}\n//# sourceURL=${filename}`;
    }

    runInThisContext(): unknown {
      return evaluate(this.#text);
    }
  },
  compileFunction: (code: string, parameters: readonly string[]) => new Function(...parameters, code),
  runInNewContext: () => undefined,
};

export { Buffer };
