/** `LockLost.from` finds a loss in the errors that wrap it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { LockLost } from '../../../../src/redlock.ts';

const createLoss = (name: string) => new LockLost({ resources: [name], reason: 'lost', atMs: 0 });
const loss = createLoss('a');

it.each<[string, () => unknown]>([
  ['itself', () => loss],
  [
    "Node's AbortError",
    () => sleep(1, 0, { signal: AbortSignal.abort(loss) }).catch((error: unknown) => error),
  ],
  ['a chain of causes', () => new Error('outer', { cause: new Error('inner', { cause: loss }) })],
  ['a disposal after another error', () => new SuppressedError(loss, new Error('body'))],
  ['a disposal before another that fails', () => new SuppressedError(new Error('file'), loss)],
])('finds a loss in %s', async (_, wrap) => {
  expect(LockLost.from(await wrap())).toBe(loss);
});

it('tells nested locks apart by name', () => {
  const error = new SuppressedError(createLoss('b'), loss);
  expect([LockLost.from(error, 'a'), LockLost.from(error, 'c')]).toEqual([loss, undefined]);
});

it('returns undefined for anything else, even if its causes never end', () => {
  const cycle = new Error('cycle');
  cycle.cause = cycle;
  const createEndless = (): object => ({
    get cause() {
      return createEndless();
    },
  });
  for (const error of [undefined, null, 'lost', cycle, createEndless()])
    expect(LockLost.from(error)).toBeUndefined();
});
