/**
 * Guards the real globals during a run. The adapter, its mocks and whatever the test file has imported run in a simulated
 * process's turns, but don't see that process's globals.
 */
import { format } from 'node:util';
import { createNetworkGlobals } from '../../simulation/builtin/network-globals.ts';
import type { Timeline } from './timeline.ts';

const CONSOLE_METHODS = ['log', 'info', 'debug', 'warn', 'error'] as const;

type Callable = (...args: unknown[]) => unknown;

/**
 * Refuses network access during turns, until the returned function is called. That function also prints what was
 * logged in turns: a test runner's console starts real timers, which would be attributed to the process.
 */
export function guardHostGlobals(timeline: Timeline): () => void {
  const host = globalThis.console;
  const lines: (readonly [(typeof CONSOLE_METHODS)[number], string])[] = [];
  const restorers = [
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
  Reflect.set(target, name, diverted);
  return () => {
    if (Reflect.get(target, name) === diverted) Reflect.set(target, name, original);
  };
}
