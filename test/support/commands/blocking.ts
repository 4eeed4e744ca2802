/**
 * Differential tests for blocking commands. Several connections send the same requests in the same order to our engine
 * and to redis-server. Replies are compared byte for byte, including what blocked connections receive and after which
 * request.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../src/embedded/engine/engine.ts';
import { type Oracle, oracleAvailable, RawConnection, startOracle } from '../redis/oracle.ts';
import { REFERENCE_COMPAT } from '../redis/reference-server.ts';
import { encodeCall } from '../wire/resp-frame.ts';
import { EngineConnection } from './differential.ts';

/**
 * Each request starts with the name of its connection, as in `A XADD s 1-1 f v`. A connection that is first used as `A3
 * …` speaks RESP3.
 */
export type BlockingScenario = readonly [title: string, ...requests: string[]];

interface ConnectionPair {
  readonly engineConnection: EngineConnection;
  readonly redisConnection: RawConnection;
  comparedReplyCount: number;
}

/** Runs every scenario against both servers. */
export function defineBlockingComparisons(family: string, scenarios: readonly BlockingScenario[]): void {
  describe.skipIf(!oracleAvailable)(
    `${family} blocks and unblocks clients as redis-server does (needs redis-server)`,
    () => {
      let oracle: Oracle | undefined;
      beforeAll(async () => {
        oracle = await startOracle();
      });
      afterAll(() => oracle?.stop());
      for (const [title, ...requests] of scenarios)
        it(title, async () => {
          const stage = await BlockingComparison.open((oracle as Oracle).port);
          try {
            for (const request of requests) await stage.runRequest(request);
            await stage.finish();
          } finally {
            stage.close();
          }
        });
    },
  );
}

class BlockingComparison {
  readonly #engine = new Engine({ compat: REFERENCE_COMPAT });
  readonly #peers = new Map<string, ConnectionPair>();
  readonly #port: number;
  readonly #control: RawConnection;

  private constructor(port: number, control: RawConnection) {
    this.#port = port;
    this.#control = control;
  }

  static async open(port: number): Promise<BlockingComparison> {
    const control = await RawConnection.connect(port);
    await control.call('FLUSHALL');
    return new BlockingComparison(port, control);
  }

  async runRequest(request: string): Promise<void> {
    const [who = '', ...argv] = request.split(' ');
    const peer = await this.#peer(who);
    const reply = peer.engineConnection.call(argv);
    if (reply === '') {
      peer.redisConnection.send(encodeCall(argv));
      await this.#waitForSameBlockedCount();
    } else {
      expect(reply, request).toEqual(await peer.redisConnection.call(...argv));
    }
    for (const [name, each] of this.#peers) await compareReceived(each, `${name} after ${request}`);
  }

  /** Checks that no redis-server connection has received more than its counterpart on our engine. */
  async finish(): Promise<void> {
    await this.#waitForSameBlockedCount();
    for (const [name, { engineConnection, redisConnection }] of this.#peers)
      if (!engineConnection.session.isWaiting)
        expect(await redisConnection.call('ECHO', name)).toBe(`$1\r\n${name.charAt(0)}\r\n`);
  }

  close(): void {
    for (const { redisConnection } of this.#peers.values()) redisConnection.close();
    this.#control.close();
    void this.#engine.close();
  }

  async #peer(who: string): Promise<ConnectionPair> {
    const name = who.charAt(0);
    const known = this.#peers.get(name);
    if (known !== undefined) return known;
    const redisConnection = await RawConnection.connect(this.#port);
    const peer = {
      engineConnection: new EngineConnection(this.#engine),
      redisConnection,
      comparedReplyCount: 0,
    };
    this.#peers.set(name, peer);
    if (!who.endsWith('3')) return peer;
    peer.engineConnection.call(['HELLO', '3']);
    await redisConnection.call('HELLO', '3');
    return peer;
  }

  async #waitForSameBlockedCount(): Promise<void> {
    const waiting = [...this.#peers.values()].filter(
      ({ engineConnection }) => engineConnection.session.isWaiting,
    ).length;
    await expect
      .poll(() => this.#control.call('INFO', 'clients'), { interval: 1 })
      .toContain(`blocked_clients:${waiting}\r\n`);
  }
}

async function compareReceived(peer: ConnectionPair, purpose: string): Promise<void> {
  for (; peer.comparedReplyCount < peer.engineConnection.received.length; peer.comparedReplyCount++)
    expect(peer.engineConnection.received[peer.comparedReplyCount], purpose).toEqual(
      await peer.redisConnection.read(purpose),
    );
}
