/**
 * Sends the same requests in the same order over several connections to our engine and to redis-server, and compares
 * everything that each connection receives, in order. Use it for messages about other connections and for deferred
 * requests.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { splitArguments } from '../../../src/base/split-arguments.ts';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { type Oracle, oracleAvailable, RawConnection, requireOracle } from '../redis/oracle.ts';
import { REFERENCE_COMPAT } from '../redis/reference-server.ts';
import { encodeCall, FrameScanner } from '../wire/resp-frame.ts';
import { EngineConnection, splitRequests } from './differential.ts';

/** Each request starts with the name of its connection, as in `A GET key`. `%R` is the id of connection R. */
export type ConnectionScenario = readonly [title: string, requests: string];

interface ConnectionPair {
  readonly engineConnection: EngineConnection;
  readonly redisConnection: RawConnection;
  readonly ids: readonly [ours: string, theirs: string];
}

/** Runs every scenario on both servers. */
export function defineMultiConnectionTests(family: string, scenarios: readonly ConnectionScenario[]): void {
  describe.skipIf(!oracleAvailable)(`${family} (needs redis-server)`, () => {
    let oracle: Oracle;
    beforeAll(async () => {
      oracle = await requireOracle(['--enable-debug-command', 'yes']);
    });
    afterAll(() => oracle.stop());

    it.each(scenarios)('%s', async (_title, requests) => {
      const engine = new Engine({ compat: REFERENCE_COMPAT });
      const pairs = new Map<string, ConnectionPair>();
      const connect = async (name: string): Promise<ConnectionPair> => {
        const [engineConnection, redisConnection] = [
          new EngineConnection(engine),
          await RawConnection.connect(oracle.port),
        ];
        const id = /\d+/.exec(await redisConnection.call('CLIENT', 'ID'))?.[0] ?? '';
        const pair: ConnectionPair = {
          engineConnection,
          redisConnection,
          ids: [String(engineConnection.session.id), id],
        };
        pairs.set(name, pair);
        return pair;
      };
      await (await connect('-')).redisConnection.call('FLUSHALL');
      let isId = false;
      /** Replaces connection ids with their names. */
      const named = (frame: string, side: 0 | 1): string => {
        if (frame.includes('$5\r\nproto\r\n')) return 'HELLO';
        if (!/redir/i.test(frame) && !isId) return frame;
        return [...pairs].reduce(
          (text, [name, { ids }]) => text.replace(`:${ids[side]}\r\n`, `:%${name}\r\n`),
          frame,
        );
      };
      for (const request of splitRequests(requests)) {
        const { engineConnection: ours, redisConnection: theirs } =
          pairs.get(request.charAt(0)) ?? (await connect(request.charAt(0)));
        const argvOf = (side: 0 | 1) =>
          splitArguments(request.slice(2).replace(/%(.)/g, (_, name) => pairs.get(name)?.ids[side] ?? '')) ??
          [];
        ours.received.push(...splitFrames(ours.call(argvOf(0))));
        if (request.endsWith('QUIT')) engine.core.clients.close(ours.session);
        isId = request.endsWith('GETREDIR');
        theirs.send(encodeCall(argvOf(1)));
        await new Promise((resolve) => setImmediate(resolve));
        for (const [name, pair] of pairs)
          for (const frame of pair.engineConnection.received.splice(0))
            expect(`${name}: ${named(frame, 0)}`, request).toBe(
              `${name}: ${named(await pair.redisConnection.read(request), 1)}`,
            );
      }
      for (const [name, { engineConnection: ours, redisConnection: theirs }] of pairs) {
        if (!ours.session.isClosing)
          expect(ours.call(['PING']), `${name} gets nothing more`).toBe(await theirs.call('PING'));
        theirs.close();
      }
    });
  });
}

function splitFrames(raw: string): readonly string[] {
  const scanner = new FrameScanner();
  scanner.feed(raw);
  const frames: string[] = [];
  for (let frame = scanner.next(); frame !== undefined; frame = scanner.next()) frames.push(frame);
  return frames;
}
