/**
 * Guards the real globals during a run. The adapter, its mocks and whatever the test file has imported run in a simulated
 * process's turns, but don't see that process's globals.
 */
import { Agent } from 'node:http';
import { Socket } from 'node:net';
import { format } from 'node:util';
import { runInThisContext } from 'node:vm';
import { createNetworkGlobals } from '../../simulation/builtin/network-globals.ts';
import { NotSimulated } from '../../simulation/builtin/not-simulated.ts';
import type { Timeline } from './timeline.ts';

const CONSOLE_METHODS = ['log', 'info', 'debug', 'warn', 'error'] as const;

/** The globals in which undici keeps the dispatcher that sends the requests of `fetch`. */
const DISPATCHER_KEYS = [1, 2].map((version) => Symbol.for(`undici.globalDispatcher.${version}`));

const NETWORK_ADVICE =
  "No request was sent. Replace the module that needs the network with a mock, in the second argument of the adapter's require. If that is your Redis client, as with Upstash, forward its commands to clients[0].";

type Callable = (...args: unknown[]) => unknown;

/**
 * Blocks network access during turns, until the returned function is called. That function also prints what was
 * logged in turns: a test runner's console starts real timers, which would be attributed to the process.
 */
export function guardHostGlobals(timeline: Timeline, onBlocked: (error: NotSimulated) => void): () => void {
  const host = globalThis.console;
  const lines: (readonly [(typeof CONSOLE_METHODS)[number], string])[] = [];
  const restorers = [
    ...listTransports(onBlocked).map((diversion) => divertDuringTurns(timeline, diversion)),
    ...Object.entries(createNetworkGlobals()).map(([name, stub]) =>
      divertDuringTurns(timeline, { target: globalThis, name, substitute: stub as Callable }),
    ),
    ...CONSOLE_METHODS.map((name) =>
      divertDuringTurns(timeline, {
        target: host,
        name,
        substitute: (...args) => void lines.push([name, format(...args)]),
      }),
    ),
  ];
  return () => {
    for (const restore of restorers) restore();
    for (const [name, text] of lines) host[name](text);
  };
}

/**
 * Lists the functions that real requests pass through, so that a test's own stub of `fetch` works, but no wrapper or
 * earlier reference gets out. A blocked request never settles: after an error, its caller might retry on a real timer.
 */
function listTransports(onBlocked: (error: NotSimulated) => void): readonly Diversion[] {
  const block = (feature: string) => () => {
    onBlocked(new NotSimulated(`the lab does not simulate ${feature}`, NETWORK_ADVICE));
    return true;
  };
  const dispatch = (request: unknown) => block(Object(request).upgrade ? 'WebSocket' : 'fetch')();
  function connect(this: Socket): Socket {
    block('real sockets')();
    return Object.assign(this, { connecting: true });
  }
  return [
    ...findFetchDispatchers().map((target) => ({ target, name: 'dispatch', substitute: dispatch })),
    // An agent may reuse an open connection.
    { target: Agent.prototype, name: 'addRequest', substitute: block('HTTP requests') },
    { target: Socket.prototype, name: 'connect', substitute: connect },
  ];
}

function findFetchDispatchers(): readonly object[] {
  // Node's fetch uses the main realm's globals, even under Jest. Reading `Request` makes it create its dispatcher.
  const main = runInThisContext('globalThis.Request, globalThis') as Record<symbol, object | undefined>;
  return [
    ...new Set(
      [main, globalThis].flatMap((realm) => DISPATCHER_KEYS.flatMap((key) => Reflect.get(realm, key) ?? [])),
    ),
  ];
}

interface Diversion {
  readonly target: object;
  readonly name: string;
  readonly substitute: Callable;
}

/** Returns the function that undoes the diversion. A reference that outlives the run calls the original again. */
function divertDuringTurns(timeline: Timeline, { target, name, substitute }: Diversion): () => void {
  const original: unknown = Reflect.get(target, name);
  if (typeof original !== 'function') return () => {};
  const diverted = new Proxy(original, {
    apply: (real, self, args) => Reflect.apply(timeline.isInTurn ? substitute : real, self, args),
    construct: (real, args, subclass) =>
      Reflect.construct(timeline.isInTurn ? substitute : real, args, subclass),
  });
  const isInherited = !Object.hasOwn(target, name);
  Reflect.set(target, name, diverted);
  return () => {
    if (Reflect.get(target, name) !== diverted) return;
    if (isInherited) Reflect.deleteProperty(target, name);
    else Reflect.set(target, name, original);
  };
}
