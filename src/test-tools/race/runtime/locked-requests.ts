/**
 * Notices HTTP requests that a caller sends under a lock, unless they are part of a call to `steps`. No fence stops them, and the
 * default check forgives most of those that a failed caller has sent. Sockets don't show them all, because a mock may open none.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import http from 'node:http';
import https from 'node:https';
import type { Patches } from '../../intercept/base/patches.ts';
import type { RaceRuntime } from './race-runtime.ts';

/** These report the requests of a client that saved `fetch` or `http.request` before the exploration. */
const CHANNELS = ['undici:request:create', 'http.client.request.created', 'http.client.request.start'];
const FETCH_ADVICE = 'Add `steps: { fetch }`';
const CLIENT_ADVICE =
  'List the object whose method sends it, such as your service or axios instance: `steps: { payments }`';

export function watchLockedRequests(runtime: RaceRuntime, patches: Patches): void {
  let hasReported = false;
  const report = (method: string, url: string, advice: string) => {
    const actor = runtime.scheduledActor;
    if (hasReported || actor === undefined || actor !== runtime.originActor) return;
    if (runtime.locks.listHeldBy(actor).length === 0) return;
    hasReported = true;
    runtime.setAside({
      kind: 'other I/O',
      problem: `a caller sends ${method.toUpperCase()} ${removeSecrets(url)} under its lock. A lost lock may repeat that request, and the explorer can only judge that for a call to \`steps\``,
      remedy: advice,
    });
  };
  patches.intercept(globalThis, 'fetch', (original, self, args) => {
    const [input, init] = args as [Partial<Request>?, RequestInit?];
    report(init?.method ?? input?.method ?? 'GET', input?.url ?? String(input), FETCH_ADVICE);
    return original.apply(self, args);
  });
  const reportRequest = (request: unknown) => {
    // A mock may return anything.
    const {
      method = 'GET',
      host = '',
      origin = host,
      path = '/',
    }: Partial<Record<string, string>> = Object(request);
    report(method, origin + path, CLIENT_ADVICE);
  };
  for (const module of [http, https])
    for (const name of ['request', 'get'])
      patches.intercept(module, name, (original, self, args) => {
        const request = original.apply(self, args);
        reportRequest(request);
        return request;
      });
  const onMessage = (message: unknown) => reportRequest(Object(message).request);
  for (const channel of CHANNELS) {
    subscribe(channel, onMessage);
    patches.onUndo(() => unsubscribe(channel, onMessage));
  }
}

/** Removes the credentials and the query, because the report ends up in CI's log. */
function removeSecrets(url: string): string {
  return url.replace(/(?<=\/\/)[^/]*@|\?.*/g, '');
}
