import { expect, it } from 'vitest';
import { RealWorld } from '../../../src/base/world.ts';
import { UnwrittenRequests } from '../../../src/client/node-redis/outage.ts';

it("aborts a withdrawn request as soon as another user's newer request has been answered", async () => {
  const client = {
    abortSignal: undefined as AbortSignal | undefined,
    withCommandOptions: (options: object) => options,
  };
  const [closing, other] = [new UnwrittenRequests(client), new UnwrittenRequests(client)];
  let signal: AbortSignal | undefined;
  void closing.send(client, (view) => {
    signal = view.abortSignal;
    return new Promise(() => {});
  });
  let answer = () => {};
  const newer = other.send(
    client,
    () =>
      new Promise<void>((resolve) => {
        answer = resolve;
      }),
  );

  await closing.withdraw(new RealWorld());
  expect(signal?.aborted).toBe(false);
  answer();
  await newer;
  expect(signal?.aborted).toBe(true);
});
