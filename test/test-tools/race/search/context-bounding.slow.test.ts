/** The reductions skip schedules, but never an outcome: the search is compared with running every interleaving. */
import * as fc from 'fast-check';
import type { Redis } from 'ioredis';
import { expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { toPlainText } from '../../../../src/base/plain/plain-reply.ts';
import type { Reply } from '../../../../src/base/reply.ts';
import type { Session } from '../../../../src/embedded/core/client/session.ts';
import { createSynchronousSession } from '../../../../src/embedded/engine/synchronous-session.ts';
import { Engine } from '../../../../src/index.ts';
import { explore } from '../../../../src/race.ts';
import {
  asCaller,
  KEYS,
  type Program,
  program,
  type Request,
  requestsOf,
} from '../../../support/race/program.ts';

/** Returns the outcome (results and data) of every interleaving. */
function bruteForceOutcomes(programs: readonly Program[]): ReadonlySet<string> {
  const engine = new Engine();
  const { executor, commands } = engine.core;
  /** Runs a request on the caller's own session, so that it can WATCH keys. */
  const call = (session: Session, args: Request): unknown => {
    const argv = args.map(bytes);
    const reply = executor.execute(session, commands.find(argv[0]!), argv) as Reply;
    return toPlainText(reply);
  };
  const ends = new Set<string>();
  const visit = (order: readonly number[]): void => {
    engine.call('FLUSHALL');
    const callers = programs.map((start) => {
      const own = start();
      return { own, at: own.next(), session: createSynchronousSession(engine.core) };
    });
    for (const index of order) {
      const caller = callers[index]!;
      const requests = requestsOf(caller.at.value as Request);
      const [first = []] = requests;
      const send = (args: Request) => call(caller.session, args);
      if (requests.length === 1) caller.at = caller.own.next(send(first));
      else {
        for (const args of [['MULTI'], ...requests]) send(args);
        const replies = send(['EXEC']) as readonly unknown[] | null;
        caller.at = caller.own.next(replies?.at(-1) ?? null);
      }
    }
    const open = [...callers.keys()].filter((index) => callers[index]?.at.done !== true);
    for (const index of open) visit([...order, index]);
    if (open.length > 0) return;
    const data = KEYS.map((key) =>
      engine.call(key === 'list' ? 'LRANGE' : 'GET', key, ...(key === 'list' ? ['0', '-1'] : [])),
    );
    ends.add(JSON.stringify([callers.map(({ at }) => at.value), data]));
  };
  visit([]);
  return ends;
}

/** Returns the outcomes that the search finds. */
async function searchOutcomes(programs: readonly Program[]): Promise<ReadonlySet<string>> {
  const ends = new Set<string>();
  const { summary } = await explore({
    clients: programs.map(asCaller),
    schedules: 100_000,
    sharesMemory: false,
    finally: async (redis: Redis, results) => {
      const data = [await redis.get('x'), await redis.get('y'), await redis.lrange('list', 0, -1)];
      ends.add(JSON.stringify([results, data]));
    },
  });
  // The search must finish. Its only other complaint may be that the generated programs share no data.
  expect(summary).toMatch(/^all orders|^no caller writes anything [^\n]* to `steps`\.?$/);
  return ends;
}

it('the search finds the same outcomes as running every interleaving', async () => {
  await fc.assert(
    fc.property(fc.array(program, { minLength: 2, maxLength: 3 }), async (programs) => {
      const [all, seen] = [bruteForceOutcomes(programs), await searchOutcomes(programs)];
      expect([...seen].sort()).toEqual([...all].sort());
    }),
    { numRuns: Number(process.env.RUNS ?? 10) },
  );
});
