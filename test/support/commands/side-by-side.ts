/**
 * Opens several connections to both our engine and redis-server, and compares after every step what each has received.
 * Use it for the order in which clients are unblocked, and for keyspace events.
 */
import { expect } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { type Oracle, RawConnection } from '../redis/oracle.ts';
import { REFERENCE_COMPAT } from '../redis/reference-server.ts';
import { encodeCall } from '../wire/resp-frame.ts';
import { differsOnlyByTime, EngineConnection } from './differential.ts';

/** The name of a connection (opened on first use), and its request, which is split at spaces. */
export type ConnectionRequest = readonly [connection: string, request: string];

/** How long to wait at the end for an unexpected reply, in ms. */
const QUIET_MS = 20;
/** The connection that prepares and observes the server. */
const CONTROL = '';

interface ConnectionPair {
  readonly engineConnection: EngineConnection;
  readonly redisConnection: RawConnection;
  /** Whether our connection is blocked in a command. */
  waits: boolean;
}

/**
 * Sends the requests one by one to both servers. Every reply and push message must be the same and arrive after the
 * same request.
 */
export async function expectSameOnBothServers(
  oracle: Oracle,
  moves: readonly ConnectionRequest[],
): Promise<void> {
  const engine = new Engine({ compat: REFERENCE_COMPAT });
  const pairs = new Map<string, ConnectionPair>();
  const startMs = performance.now();
  try {
    for (const [name, request] of [[CONTROL, 'FLUSHALL'] as const, ...moves]) {
      const mover = pairs.get(name) ?? (await connect(engine, oracle, pairs, name));
      const argv = request.split(' ');
      const reply = mover.engineConnection.call(argv);
      mover.waits = reply === '';
      const received = [...pairs].flatMap(([other, pair]) => takeReceived(other, pair));
      if (mover.waits) mover.redisConnection.send(encodeCall(argv));
      else {
        const expected = await mover.redisConnection.call(...argv);
        if (!differsOnlyByTime(argv, [reply, expected], performance.now() - startMs))
          expect(normalizeReply(reply, request), request).toBe(normalizeReply(expected, request));
      }
      for (const { pair, other, frame } of received)
        expect(`${other}: ${frame}`, `after ${request}`).toBe(
          `${other}: ${await pair.redisConnection.read(request)}`,
        );
      if (mover.waits) await waitUntilBlocked(pairs);
    }
    for (const [name, pair] of pairs) await expectSilence(name, pair);
  } finally {
    for (const { redisConnection } of pairs.values()) redisConnection.close();
  }
}

/** Keeps only the type of replies with connection ids or idle times, which differ between servers. */
function normalizeReply(reply: string, request: string): string {
  return /^(HELLO|OBJECT IDLETIME)/.test(request) ? reply.slice(0, 1) : reply;
}

async function connect(
  engine: Engine,
  oracle: Oracle,
  pairs: Map<string, ConnectionPair>,
  name: string,
): Promise<ConnectionPair> {
  const redisConnection = await RawConnection.connect(oracle.port);
  const pair = { engineConnection: new EngineConnection(engine), redisConnection, waits: false };
  pairs.set(name, pair);
  return pair;
}

function takeReceived(
  other: string,
  pair: ConnectionPair,
): { pair: ConnectionPair; other: string; frame: string }[] {
  const frames = pair.engineConnection.received.splice(0);
  if (frames.length > 0) pair.waits = false;
  return frames.map((frame) => ({ pair, other, frame }));
}

/** Waits until redis-server has blocked as many clients as our engine, because it may read two sockets in any order. */
async function waitUntilBlocked(pairs: Map<string, ConnectionPair>): Promise<void> {
  const count = [...pairs.values()].filter(({ waits }) => waits).length;
  await expect
    .poll(() => pairs.get(CONTROL)?.redisConnection.call('INFO', 'clients'), { interval: 1 })
    .toContain(`blocked_clients:${count}\r\n`);
}

async function expectSilence(name: string, { redisConnection, waits }: ConnectionPair): Promise<void> {
  if (!waits) {
    expect(await redisConnection.call('PING'), `${name} has received more than we say`).toMatch(/PONG|pong/);
    return;
  }
  const silence = new Promise<string>((resolve) => setTimeout(() => resolve('silence'), QUIET_MS));
  const early = redisConnection.read('silence').catch(() => 'silence');
  expect(await Promise.race([silence, early]), `${name} should wait`).toBe('silence');
}
