/**
 * Runs a sample as one pod of a service, inside the test's process and on its clock. The sample gets its own `process`,
 * `console` and HTTP server, and its Redis clients connect to the test's engine.
 */
import { EventEmitter } from 'node:events';
import { STATUS_CODES } from 'node:http';
import { transformSync } from 'esbuild';
import { Redis } from 'ioredis';
import type { Engine, manualClock } from '../../../src/index.ts';
import * as redlock from '../../../src/redlock.ts';

export interface PodOptions {
  readonly engine: Engine;
  readonly clock: ReturnType<typeof manualClock>;
  readonly credentials: { readonly username?: string; readonly password?: string };
  /** Replaces each function that the sample marks with "your work goes here". */
  readonly work: (pod: Pod, name: string, signal: AbortSignal | undefined) => Promise<unknown>;
  /** Receives what the sample prints with `console.error`, and the error that crashes it. */
  readonly onError: (error: unknown) => void;
  readonly onConnectionError: (error: Error) => void;
  readonly modules: Readonly<Record<string, object>>;
}

interface ShutdownOptions {
  readonly timeout: number;
  readonly onShutdown: () => Promise<void>;
}

type Handler = (request: object, response: object) => void;
type Call = (id: number) => Promise<unknown>;

const AsyncFunction = (async () => {}).constructor as FunctionConstructor;

/** Turns a sample, which must define `call`, into the body of an async function. */
export function compileSample(source: string): string {
  const body = source
    .replace(/^import (\{.*\}) from ('.*');$/gm, (_, names: string, module: string) =>
      module.startsWith("'.")
        ? ''
        : `var ${names.replace(/type \w+,?/g, '').replaceAll(' as ', ': ')} = modules[${module}];`,
    )
    .replace(/^import (\w+) from ('.*');$/gm, 'var $1 = modules[$2].default;')
    .replace(/^export /gm, '')
    .replace(
      /^const (\w+) = .*\/\/ your work goes here$/gm,
      "const $1 = (...args) => work('$1', args.at(-1));",
    );
  const tsconfigRaw = { compilerOptions: { experimentalDecorators: true } };
  return `${transformSync(body, { loader: 'ts', tsconfigRaw }).code}\nreturn call;`;
}

export class Pod {
  state: 'starting' | 'ready' | 'stopping' | 'exited' = 'starting';
  readonly #options: PodOptions;
  readonly #process = Object.assign(new EventEmitter(), {
    env: { REDIS_URL: 'redis://cache' },
    exit: () => this.kill(),
  });
  readonly #cleanUps: (() => void)[] = [];
  readonly #requests = new Set<Promise<unknown>>();
  #call: Call | undefined;

  constructor(code: string, options: PodOptions) {
    this.#options = options;
    const names = this.#createNames();
    new AsyncFunction(...Object.keys(names), code)(...Object.values(names)).then(
      (call: Call) => {
        this.#call = call;
        if (this.state === 'starting') this.state = 'ready';
      },
      (error: unknown) => {
        names.console.error(error);
        this.kill();
      },
    );
  }

  /** @param isRequest whether the HTTP server waits for the call when it closes, which it doesn't for a timer or a worker */
  call(id: number, isRequest: boolean): Promise<unknown> {
    const result = this.#call!(id);
    if (isRequest) this.#requests.add(result);
    return result;
  }

  /** Sends SIGTERM, which kills a process that doesn't handle it. */
  terminate(): void {
    this.state = 'stopping';
    if (!this.#process.emit('SIGTERM')) this.kill();
  }

  kill(): void {
    this.state = 'exited';
    for (const cleanUp of this.#cleanUps.splice(0)) cleanUp();
  }

  #createNames() {
    const { engine, clock, credentials, work, onError, onConnectionError, modules } = this.#options;
    const cleanUps = this.#cleanUps;
    let handler: Handler;
    const server = { listen: () => {} };
    /** shutdown.slow.test.ts runs the real library, which needs real sockets and signals. */
    const gracefulShutdown = (_: unknown, { timeout, onShutdown }: ShutdownOptions) =>
      this.#process.once('SIGTERM', async () => {
        await Promise.race([Promise.allSettled(this.#requests), clock.sleep(timeout)]);
        await onShutdown();
        this.kill();
      });
    const createServer = (given: Handler) => {
      handler = given;
      return server;
    };
    class PodRedis extends Redis {
      constructor() {
        super({ ...engine.ioredis(), ...credentials });
        this.on('error', onConnectionError);
        cleanUps.push(() => this.disconnect());
      }
    }
    class PodRedlock extends redlock.Redlock {
      constructor(clients: readonly Redis[], options: redlock.RedlockOptions) {
        super(clients, { ...options, clock });
        // The clients are gone by then, so this stops the timers and releases nothing.
        cleanUps.push(() => void this.close({ timeoutMs: 3_600_000 }));
      }
    }
    return {
      modules: {
        ioredis: { Redis: PodRedis },
        tidelock: {},
        'tidelock/redlock': { ...redlock, Redlock: PodRedlock },
        'node:http': { createServer, STATUS_CODES },
        'http-graceful-shutdown': { default: gracefulShutdown },
        'node:timers/promises': { setTimeout: (ms: number) => clock.sleep(ms) },
        ...modules,
      },
      globalThis: {},
      process: this.#process,
      console: {
        log: () => {},
        error: (...args: unknown[]) => this.state === 'exited' || onError(args.at(-1)),
      },
      work: (name: string, signal?: AbortSignal) => work(this, name, signal),
      podServer: server,
      put: (url: string) =>
        new Promise((writeHead) => handler({ method: 'PUT', url }, { writeHead, end: () => {} })),
    };
  }
}
