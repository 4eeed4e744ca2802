import { describe, expect, it } from 'vitest';
import { ManualWorld } from '../../../../src/base/world.ts';
import { TokenHints } from '../../../../src/locks/redlock/fence/token-hint.ts';
import { Redlock } from '../../../../src/redlock.ts';
import { Network } from '../../../support/redlock/virtual-network.ts';

const DAY_MS = 86_400_000;

const createHints = () => new TokenHints(new ManualWorld({ startMs: DAY_MS + 1_800 }), true);

describe("a client's estimate of the servers' fencing counter", () => {
  it('starts at the current time minus one day, and follows the highest token', () => {
    const hints = createHints();
    expect(hints.highest).toBe(1_800);
    hints.recordToken(1_900);
    hints.recordToken(1_850);
    expect(hints.highest).toBe(1_900);
  });

  it('differs for requests that are in flight together', () => {
    const hints = createHints();
    expect([hints.next(), hints.next(), hints.next(), hints.next()]).toEqual([1_800, 1_801, 1_802, 1_803]);
    hints.recordToken(1_801);
    expect(hints.next()).toBe(1_804);
  });

  it('is not raised by a refused request', () => {
    const hints = createHints();
    hints.recordToken(hints.next());
    expect(hints.next()).toBe(1_800);
  });

  it('stays close to the granted tokens if requests get no answer', () => {
    const hints = createHints();
    for (let i = 0; i < 10_000; i++) hints.next();
    expect(hints.next()).toBe(1_800 + 256);
  });
});

describe('16 clients of a quorum that each take free locks for 20 ms', () => {
  async function run(distanceMs: readonly [number, number]) {
    const network = new Network(3, distanceMs, 1, distanceMs[0]);
    const grants: { token: number; atMs: number; wasRaised: boolean }[] = [];
    const serve = async (client: number) => {
      let wasRaised = false;
      const instances = network.connect().map((instance): typeof instance => ({
        ...instance,
        evaluate: (script, ...call) => {
          wasRaised ||= script.name === 'raise';
          return instance.evaluate(script, ...call);
        },
      }));
      const locks = new Redlock(instances, { world: network.world });
      for (let order = 0; order < 20; order++) {
        await network.sleep(5 * network.random());
        wasRaised = false;
        await locks.using(`order:${client}:${order}`, ({ token }) => {
          if (order >= 5) grants.push({ token, atMs: network.nowMs, wasRaised });
          return network.sleep(20);
        });
      }
    };
    await network.run(Promise.all(Array.from({ length: 16 }, (_, client) => serve(client))));
    return grants;
  }

  it('rarely need a third round trip to agree on a token', async () => {
    const grants = await run([0.5, 0.7]);
    expect(grants.filter(({ wasRaised }) => wasRaised).length / grants.length).toBeLessThan(0.2);
  });

  it("draw tokens at about a tenth of the token clock's rate, however their delays differ", async () => {
    const grants = await run([0.3, 15]);
    const [first, last] = [grants[0]!, grants.at(-1)!];
    expect((last.token - first.token) / (last.atMs - first.atMs)).toBeLessThan(12);
  });
});
