/** Answers the REST requests of `@upstash/redis` from the embedded server. Their commands are scheduled like any others. */
import type { Reply } from '../../../base/reply.ts';
import type { SendCommands } from '../../../embedded/upstash/dialect.ts';
import { readCall, toResponse } from '../../../embedded/upstash/fetch.ts';
import { failureResponse } from '../../../embedded/upstash/rest-session.ts';
import { runCall } from '../../../embedded/upstash/run-call.ts';
import type { Patches } from '../../intercept/base/patches.ts';
import { interceptFetch } from '../../intercept/fetch-hook.ts';
import type { Step } from '../runtime/actor.ts';
import type { RedisHost } from './host.ts';
import type { Argv } from './server.ts';
import { SessionPeer } from './session-peer.ts';

export function patchUpstash(host: RedisHost, environment: NodeJS.ProcessEnv, patches: Patches): void {
  const handle = (request: Request) => handleRestRequest(host, request);
  patches.wrap(globalThis, 'fetch', (original) =>
    interceptFetch(original as typeof fetch, environment, () => handle),
  );
}

async function handleRestRequest(host: RedisHost, request: Request): Promise<Response> {
  const { core } = host.server.engine;
  const call = await readCall(request).catch((error: unknown) => failureResponse(core, error));
  if (!('kind' in call)) return toResponse(call, 0);
  if (call.kind === 'stream')
    throw new TypeError("explore doesn't support subscriptions over Upstash's REST protocol");
  return toResponse(await runCall(call, createSender(host)), 0);
}

/**
 * Returns a function that runs the commands of one REST request. Each request gets its own session, because the
 * protocol is stateless.
 */
function createSender(host: RedisHost): SendCommands {
  return (commands) =>
    new Promise((resolve, reject) => {
      const { runtime, server } = host;
      const peer = new SessionPeer(server);
      peer.session.isUpstash = true;
      const replies: Reply[] = [];
      let isLost = false;
      const finish = () => {
        peer.disconnect();
        if (isLost) reject(new TypeError('fetch failed'));
        else resolve(replies);
      };
      const run = (argv: Argv, step: Step | undefined) => {
        isLost ||= step?.fault === 'lost reply';
        peer.run({ argv, command: server.findCommand(argv) }, step, (reply) => {
          if (replies.push(reply) === commands.length) runtime.lateReplies.deliver(step, finish);
        });
      };
      const actor = runtime.scheduledActor;
      for (const argv of commands)
        if (actor === undefined) run(argv, runtime.context.step);
        else {
          const parts = { queueOwner: peer, run: (step: Step) => run(argv, step) };
          actor.addPending(host.createOperation(actor, argv, parts));
        }
      if (commands.length === 0) finish();
      runtime.recordActivity();
    });
}
