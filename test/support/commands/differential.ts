/**
 * Differential tests: runs the same scenario on our engine and on redis-server, and compares the replies byte for byte.
 * A scenario is a list of requests on one connection after FLUSHALL. It runs in RESP2 and in RESP3.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ByteString, bytes } from '../../../src/base/bytes.ts';
import type { CompatServer } from '../../../src/embedded/compat/compat.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { ReplyWriter } from '../../../src/embedded/wire/encoder.ts';
import {
  canonicalizeReply,
  isInstalled,
  type Oracle,
  RawConnection,
  type ReplyOrdering,
  type ServerName,
  startOracle,
} from '../redis/oracle.ts';
import { REFERENCE_BINARY, REFERENCE_COMPAT } from '../redis/reference-server.ts';
import { FrameScanner } from '../wire/resp-frame.ts';

/** How a request's replies are compared. */
export interface Step {
  readonly argv: readonly (string | number)[];
  /** The reply's order is unspecified, so its elements are sorted before comparing. */
  readonly unordered?: ReplyOrdering;
  /** Compares only the first byte (the type) of the replies, for random values and clocks. */
  readonly sameShape?: boolean;
}

export type Request = string | Step;
export type Scenario = readonly [title: string, ...requests: Request[]];

/**
 * Marks a request whose reply has no defined order. The string is split at spaces, and '' stands for an empty argument.
 */
export function unordered(request: string, kind: ReplyOrdering = 'unordered'): Step {
  return { argv: words(request), unordered: kind };
}

/** Marks a request for which only the reply's type can be compared. */
export function sameShape(request: string): Step {
  return { argv: words(request), sameShape: true };
}

/** Builds a request from separate arguments, which may contain spaces or arbitrary bytes. */
export function exact(...argv: readonly (string | number)[]): Step {
  return { argv };
}

/** Splits a string into requests at ` | ` and line breaks, which keeps long scenarios compact. */
export function splitRequests(text: string): readonly string[] {
  return text.split(/\s*(?: \| |\n)\s*/).filter((request) => request.trim() !== '');
}

function words(request: string): string[] {
  return request.split(' ').map((arg) => (arg === "''" ? '' : arg));
}

/** The default pair: the reference server for all differential tests, and the matching `compat` setting. */
const REFERENCE_PAIR: ServerPair = { server: REFERENCE_BINARY, compat: REFERENCE_COMPAT };
/** For features that only Redis 8 has. */
export const REDIS_8: ServerPair = { server: 'redis-server-8', compat: 'redis-8.0' };
/** For the commands and options that were added after Redis 8.0. */
export const REDIS_8_8: ServerPair = { server: 'redis-server-8.8', compat: 'redis-8.8' };

interface ServerPair {
  /** The server's executable on the PATH. */
  readonly server: ServerName;
  /** The server that our engine emulates. */
  readonly compat: CompatServer;
}

/** Runs every scenario against both servers, in both protocols. */
export function differential(family: string, scenarios: readonly Scenario[], pair = REFERENCE_PAIR): void {
  const { server, compat } = pair;
  describe.skipIf(!isInstalled(server))(`${family} matches redis-server's replies (needs ${server})`, () => {
    let oracle: Oracle | undefined;
    beforeAll(async () => {
      oracle = await startOracle(['--enable-debug-command', 'yes'], { server });
    });
    afterAll(() => oracle?.stop());
    for (const [title, ...requests] of scenarios)
      for (const resp of [2, 3] as const)
        it(`${title} (RESP${resp})`, async () => {
          const theirs = await RawConnection.connect((oracle as Oracle).port);
          try {
            await compareAll(theirs, requests, { resp, compat });
          } finally {
            theirs.close();
          }
        });
  });
}

async function compareAll(
  theirs: RawConnection,
  requests: readonly Request[],
  { resp, compat }: { readonly resp: 2 | 3; readonly compat: CompatServer },
): Promise<void> {
  const engine = new Engine({ compat });
  const ours = new EngineConnection(engine);
  // The server may not have noticed yet that the previous test's connection has closed.
  await theirs.pipeline([['CLIENT', 'KILL', 'TYPE', 'normal'], ['FLUSHALL']]);
  if (resp === 3) {
    await theirs.call('HELLO', '3');
    ours.call(['HELLO', '3']);
  }
  const startMs = performance.now();
  for (const request of requests) {
    const step: Step = typeof request === 'string' ? { argv: words(request) } : request;
    const argv = step.argv.map(String);
    const actual = await ours.callAndAwaitReply(argv);
    let expected = await theirs.call(...argv);
    for (let more = frameCount(actual) - 1; more > 0; more--) expected += await theirs.read(argv.join(' '));
    if (differsOnlyByTime(argv, [actual, expected], performance.now() - startMs)) continue;
    expect(normalizeReply(actual, step), argv.join(' ')).toEqual(normalizeReply(expected, step));
  }
}

/** Both servers use the real clock, so replies in whole seconds can differ by the time that the scenario has taken. */
export function differsOnlyByTime(
  argv: readonly string[],
  replies: readonly string[],
  elapsedMs: number,
): boolean {
  const request = argv.join(' ').toUpperCase();
  // An idle time counts ticks of the clock. A TTL is rounded, so it first changes after half a second.
  const headStartMs = request.startsWith('OBJECT IDLETIME ')
    ? 1_100
    : request.startsWith('TTL ')
      ? 500
      : undefined;
  if (headStartMs === undefined) return false;
  const [ours, theirs] = replies.map((reply) => Number(/^:(\d+)\r\n$/.exec(reply)?.[1])) as [number, number];
  return Math.abs(ours - theirs) <= Math.floor((elapsedMs + headStartMs) / 1_000);
}

/** Counts the replies to one request. SUBSCRIBE, for example, confirms each channel separately. */
function frameCount(raw: string): number {
  const scanner = new FrameScanner();
  scanner.feed(raw);
  let count = 0;
  while (scanner.rest !== '' && scanner.next() !== undefined) count++;
  return count;
}

function normalizeReply(raw: string, step: Step): string {
  if (step.sameShape) return raw.slice(0, 1);
  return step.unordered ? canonicalizeReply(raw, step.unordered) : raw;
}

/** A session on our engine, whose replies are encoded as they would be on the wire. */
export class EngineConnection {
  readonly #engine: Engine;
  readonly #writer: ReplyWriter;
  readonly session;
  /** Encoded push messages and deferred replies, in order. */
  readonly received: string[] = [];

  constructor(engine: Engine) {
    this.#engine = engine;
    this.#writer = new ReplyWriter({ shortens: engine.core.compat.shortensDoubles });
    this.session = engine.core.clients.open({
      push: (reply) => this.received.push(this.#encode(reply)),
      answer: (reply) => this.received.push(this.#encode(reply)),
      close: () => {},
      describe: () => ({ addr: '127.0.0.1:1', laddr: '127.0.0.1:2', fd: 1, inputBytes: 0, outputBytes: 0 }),
    });
  }

  /** Runs a request and returns the raw reply, or '' if it blocks. */
  call(argv: readonly string[]): string {
    const args = argv.map(bytes) as ByteString[];
    const found = this.#engine.core.commands.get((args[0] as string).toLowerCase());
    const reply = this.#engine.core.executor.execute(this.session, found, args);
    return reply === undefined ? '' : this.#encode(reply);
  }

  /** Runs a request and resolves with its reply, even if its script runs long enough to be suspended. */
  async callAndAwaitReply(argv: readonly string[]): Promise<string> {
    const before = this.received.length;
    const reply = this.call(argv);
    const { busyScripts } = this.#engine.core.executor;
    if (!busyScripts.isActive) return reply;
    while (busyScripts.isActive) await new Promise((resolve) => setImmediate(resolve));
    return this.received.splice(before).join('');
  }

  #encode(reply: Parameters<ReplyWriter['write']>[0]): string {
    this.#writer.reset();
    this.#writer.write(reply, this.session.resp);
    return this.#writer.view().latin1Slice();
  }
}
