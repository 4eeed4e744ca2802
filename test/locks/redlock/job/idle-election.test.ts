/** The traces and the traffic of an election that runs for a long time. */
import { AsyncLocalStorage } from 'node:async_hooks';
import * as api from '@opentelemetry/api';
import { expect, it, onTestFinished } from 'vitest';
import { advanceTime, serviceFixture } from '../../../support/redlock/quorum.ts';

it("leaves the trace of the request that started it, but keeps the application's own context", async () => {
  const contexts = new AsyncLocalStorage<api.Context>();
  api.context.setGlobalContextManager({
    active: () => contexts.getStore() ?? api.ROOT_CONTEXT,
    with: (context: api.Context, run: () => unknown) => contexts.run(context, run),
    disable: () => {},
  } as unknown as api.ContextManager);
  onTestFinished(() => api.context.disable());
  const tenant = new AsyncLocalStorage<string>();
  const seen = new Map<string, unknown>();
  const note = (step: string) => seen.set(step, [api.trace.getActiveSpan(), tenant.getStore()]);
  const { trueClock, pod } = serviceFixture();
  const locks = pod({
    telemetry: { span: ({ operation }, run) => note(operation) && run(), record: () => {} },
  });
  const span = api.trace.wrapSpanContext(api.INVALID_SPAN_CONTEXT);
  api.context.with(api.trace.setSpan(api.ROOT_CONTEXT, span), () =>
    tenant.run('acme', () => {
      locks.elect('scheduler', () => note('callback'));
      note('request');
    }),
  );
  await advanceTime(trueClock, 0);
  const outside = [undefined, 'acme'];
  expect(Object.fromEntries(seen)).toEqual({
    request: [span, 'acme'],
    acquire: outside,
    round: outside,
    callback: outside,
  });
});

it('sends as many commands a day as the manual says', async () => {
  const { trueClock, node, pod } = serviceFixture();
  const addProcess = async () => {
    pod().elect('scheduler', () => {});
    await trueClock.advanceAsync(1_000);
    node.receivedScriptNames.length = 0;
    await trueClock.advanceAsync(86_400);
    return node.receivedScriptNames.length * 1_000;
  };
  expect([await addProcess(), await addProcess()]).toEqual([68_000, 154_000]);
});
