/**
 * Keeps the flag of `--redirect` in the `NODE_OPTIONS` of child processes and worker threads that are given their own
 * `env`. They would otherwise connect to the real server.
 */
import childProcess from 'node:child_process';
import { writeSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { promisify } from 'node:util';
import threads from 'node:worker_threads';

type Start = ((...args: unknown[]) => unknown) & { readonly [promisify.custom]?: Start };
type StartOptions = {
  readonly env?: NodeJS.ProcessEnv | symbol | null;
  readonly execArgv?: readonly string[];
};

const PERMISSION_FLAG_PATTERN = /(?:^| )--(?:experimental-)?permission(?: |$)/;
const UNPROTECTED_CHILD_WARNING =
  "Warning: a child process with --permission and its own env can't load tidelock, so its Redis clients reach real servers.\n";

const isString = (value: unknown) => typeof value === 'string';

const START_FUNCTIONS = [
  'spawn',
  'spawnSync',
  'fork',
  'exec',
  'execSync',
  'execFile',
  'execFileSync',
] as const;

export function passFlagToChildren(flag: string): void {
  const wrap = (start: Start): Start => {
    const promisified = start[promisify.custom];
    return Object.defineProperties((...args: unknown[]) => start(...addFlag(args, flag)), {
      name: { value: start.name },
      ...(promisified && { [promisify.custom]: { value: wrap(promisified) } }),
    });
  };
  for (const name of START_FUNCTIONS) Reflect.set(childProcess, name, wrap(childProcess[name] as Start));
  threads.Worker = new Proxy(threads.Worker, {
    construct: (target, args, newTarget) => Reflect.construct(target, addFlag(args, flag), newTarget),
  });
  syncBuiltinESMExports();
}

/** All these functions take a program, then optionally an array of arguments, options and a callback. */
function addFlag(args: readonly unknown[], flag: string): readonly unknown[] {
  const at = args.findIndex(
    (arg, index) => index > 0 && arg && typeof arg === 'object' && !Array.isArray(arg),
  );
  const options = args[at] as StartOptions | undefined;
  const given = options?.env ?? process.env;
  // A symbol makes a worker share this thread's environment.
  if (typeof given === 'symbol' || given.NODE_OPTIONS?.includes(flag)) return args;
  if (
    PERMISSION_FLAG_PATTERN.test(
      [args[0], args[1], options?.execArgv, given.NODE_OPTIONS].flat().filter(isString).join(' '),
    )
  ) {
    // The parent may exit before a process warning would be printed.
    writeSync(2, UNPROTECTED_CHILD_WARNING);
    return args;
  }
  const env: NodeJS.ProcessEnv = {};
  // Like Node, include inherited properties.
  for (const name in given) env[name] = given[name];
  env.NODE_OPTIONS = `${given.NODE_OPTIONS ?? ''} ${flag}`.trim();
  if (options !== undefined) return args.with(at, { ...options, env });
  const callbacks = args.filter((arg) => typeof arg === 'function');
  return [args[0], ...args.filter(Array.isArray), { env }, ...callbacks];
}
