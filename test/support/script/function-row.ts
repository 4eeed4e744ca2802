/** Builds differential test scenarios for Redis functions, turning Lua bodies into FUNCTION LOAD requests. */
import { exact, type Request, type Scenario, type Step } from '../commands/differential.ts';

/** Loads a library with a shebang line, replacing any library of the same name. */
export function library(body: string, name = 'mylib'): Step {
  return exact('FUNCTION', 'LOAD', 'REPLACE', `#!lua name=${name}\n${body}`);
}

/** Loads a library with one function `f`, and calls it. */
export function loadAndCall(body: string, ...args: readonly (string | number)[]): readonly Step[] {
  const load = library(`redis.register_function('f', function(keys, args) ${body} end)`);
  return [load, exact('FCALL', 'f', ...(args.length > 0 ? args : [0]))];
}

/** A scenario that begins without libraries. */
export function withoutLibraries(title: string, ...requests: readonly Request[]): Scenario {
  return [title, 'FUNCTION FLUSH', ...requests];
}

/** A scenario in which each body is loaded as a library and its function called. */
export function loadAndCallScenario(title: string, ...bodies: readonly string[]): Scenario {
  return withoutLibraries(title, ...bodies.flatMap((body) => loadAndCall(body)));
}

/** A scenario in which each body is loaded as a library, and then looked up. */
export function loadScenario(title: string, ...bodies: readonly string[]): Scenario {
  return withoutLibraries(
    title,
    ...bodies.flatMap((body) => [library(body), 'FUNCTION LIST', 'FUNCTION FLUSH']),
  );
}
