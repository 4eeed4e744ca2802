/** Answers a `fetch` request in Upstash's REST protocol without a socket. Any token is accepted. */
import { whenAborted } from '../../base/event-loop.ts';
import type { Core } from '../core/core.ts';
import { MAX_BODY_BYTES, requestTooLargeError } from './limit.ts';
import { checkMethod, parseRequest, type RestCall } from './request.ts';
import { type RestResponse, responseHeaders, STREAM_HEADERS } from './response.ts';
import { failureResponse, openEventStream, RestSession } from './rest-session.ts';

/**
 * Answers a request from the engine. Like `fetch`, it reports errors in the response. The promise rejects only if the
 * request's signal aborts, or a test loses its reply.
 */
export async function fetchFromEngine(core: Core, request: Request): Promise<Response> {
  const session = new RestSession(core);
  const response = await answerRequest(core, session, request);
  if (session.replyLoss !== undefined) throw new TypeError('fetch failed', { cause: session.replyLoss });
  return response;
}

async function answerRequest(core: Core, session: RestSession, request: Request): Promise<Response> {
  const respond = (response: RestResponse) => toResponse(response, core.stats.commandsProcessed);
  try {
    const call = await readCall(request);
    request.signal.throwIfAborted();
    if (call.kind === 'stream') return streamResponse(core, call, request.signal);
    // A stalled or paused server may hold the request up.
    return respond(await Promise.race([session.run(call), whenAborted(request.signal)]));
  } catch (error) {
    request.signal.throwIfAborted();
    return respond(failureResponse(core, error));
  }
}

/** @throws RestError */
export async function readCall(request: Request): Promise<RestCall> {
  checkMethod(request.method);
  const body = Buffer.from(await request.arrayBuffer());
  if (body.length > MAX_BODY_BYTES) throw requestTooLargeError();
  const { pathname, search } = new URL(request.url);
  return parseRequest({ target: pathname + search, headers: Object.fromEntries(request.headers), body });
}

export function toResponse(response: RestResponse, syncToken: number): Response {
  const body = Buffer.concat(
    response.body.map((fragment) => (typeof fragment === 'string' ? Buffer.from(fragment) : fragment)),
  );
  return new Response(body, { status: response.status, headers: responseHeaders(response, syncToken) });
}

function streamResponse(
  core: Core,
  { argv }: Extract<RestCall, { kind: 'stream' }>,
  signal: AbortSignal,
): Response {
  let close = (): void => {};
  const start = (controller: ReadableStreamDefaultController<Uint8Array>): void => {
    const abort = (): void => {
      close();
      controller.error(signal.reason);
    };
    close = openEventStream(core, argv, {
      write: (event) => controller.enqueue(event),
      unreadBytes: () => -(controller.desiredSize ?? 0),
      end: () => controller.close(),
    });
    signal.addEventListener('abort', abort, { once: true });
  };
  const strategy = new ByteLengthQueuingStrategy({ highWaterMark: 0 });
  return new Response(new ReadableStream({ start, cancel: () => close() }, strategy), {
    headers: STREAM_HEADERS,
  });
}
