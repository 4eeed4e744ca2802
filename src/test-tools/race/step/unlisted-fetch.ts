/**
 * Makes the requests of the global `fetch` steps, although the test hasn't listed it in `steps`. Such a request may be safe to
 * repeat, so it is recorded as an uncertain call. A test with faults doesn't use this, so that it has no verdict on a real
 * service: the default check forgives most uncertain calls of a caller that a fault has stopped.
 *
 * Requests to a server in this process are left to unlisted-requests.ts, because its handlers may have steps. Only a
 * request shows whether this process serves a port, so the first one to each port runs unscheduled.
 */
import { upstashUrlOf } from '../../../embedded/upstash/detect-request.ts';
import type { Method } from '../../intercept/base/patches.ts';
import type { RaceRuntime } from '../runtime/race-runtime.ts';
import type { RealIo } from '../runtime/real-io.ts';
import { describeCall } from './call-description.ts';
import type { StepInstrumenter } from './instrument.ts';
import { ScheduledCall } from './scheduled-call.ts';

interface Host {
  readonly runtime: RaceRuntime;
  readonly io: RealIo;
  readonly stepInstrumenter: StepInstrumenter;
}

export class UnlistedFetch {
  readonly #host: Host;
  readonly #environment: NodeJS.ProcessEnv;
  /** The ports on which another process or a mock has answered. */
  readonly #externalPorts = new Set<number>();

  constructor(host: Host, environment: NodeJS.ProcessEnv) {
    this.#host = host;
    this.#environment = environment;
  }

  /** Does nothing if `fetch` is a step already. Call this after each `setup`, which may have replaced it with a mock. */
  instrument(): void {
    this.#host.stepInstrumenter.replaceMethod(globalThis, 'fetch', (original, self, args) =>
      this.#send(original.bind(self) as Method, args),
    );
  }

  #send(send: Method, args: unknown[]): unknown {
    const { runtime, io } = this.#host;
    const actor = runtime.scheduledActor;
    // Upstash's requests are scheduled as Redis commands.
    if (actor === undefined || upstashUrlOf(args as Parameters<typeof fetch>, this.#environment))
      return send(...args);
    const port = readPort(args[0]);
    if (this.#externalPorts.has(port))
      return new ScheduledCall(runtime, actor, {
        name: 'fetch',
        queueOwner: globalThis,
        description: describeCall('fetch', args),
        isUnordered: true,
        store: 'memory',
        isUncertain: true,
        isUnlisted: true,
        args,
        invoke: (given) => send(...given),
      }).promise;
    if (io.servedPorts.has(port)) return send(...args);
    return Promise.resolve(send(...args)).finally(() => {
      if (io.servedPorts.has(port) || this.#externalPorts.has(port)) return;
      this.#externalPorts.add(port);
      runtime.needsRestart = true;
    });
  }
}

/** Returns 0 for a relative URL, which a mock may accept. */
function readPort(input: unknown): number {
  const url = String((Object(input) as Partial<Request>).url ?? input);
  if (!URL.canParse(url)) return 0;
  const { port, protocol } = new URL(url);
  return Number(port || (protocol === 'https:' ? 443 : 80));
}
