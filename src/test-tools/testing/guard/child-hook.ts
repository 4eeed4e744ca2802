/** Edits the `NODE_OPTIONS` of child processes and worker threads, even of those that are given their own `env`. */
import { promisify } from 'node:util';
import { mainGlobal } from '../../intercept/base/realm.ts';
import { patchBuiltIn } from './built-in.ts';

export interface Child {
  readonly nodeOptions: string;
  /** An object that the calling code has created, if it passed one. */
  readonly argument: unknown;
  /** The module that it runs, if it is started with `fork`. */
  readonly forkedFile: string | undefined;
  /** Whether it may run under Node's permission model, and so be unable to read our files. */
  readonly mayBeRestricted: boolean;
}

/** Returns the child's new `NODE_OPTIONS`. */
type EditOptions = (child: Child) => string;
type Start = ((...args: unknown[]) => unknown) & { readonly [promisify.custom]?: Start };
type StartOptions = {
  readonly env?: NodeJS.ProcessEnv | symbol | null;
  readonly execArgv?: readonly string[];
};

/** The flags that can turn on the permission model. A configuration file can, too. */
export const PERMISSION_FLAGS = [
  '--permission',
  '--experimental-permission',
  '--config-file',
  '--experimental-config-file',
  '--experimental-default-config-file',
];

const START_FUNCTIONS = [
  'spawn',
  'spawnSync',
  'fork',
  'exec',
  'execSync',
  'execFile',
  'execFileSync',
] as const;

export function hookChildProcesses(edit: EditOptions): void {
  const wrap = (start: Start, name: string): Start => {
    const promisified = start[promisify.custom];
    return Object.defineProperties(
      (...args: unknown[]) => start(...editArguments(args, edit, name === 'fork')),
      {
        name: { value: start.name },
        // Once `promisify` has returned a function, that function is its own promisified form.
        ...(promisified &&
          promisified !== start && { [promisify.custom]: { value: wrap(promisified, name) } }),
      },
    );
  };
  patchBuiltIn('child_process', (childProcess) => {
    for (const name of START_FUNCTIONS)
      Reflect.set(childProcess, name, wrap(childProcess[name] as Start, name));
  });
}

export function hookThreads(edit: EditOptions): void {
  patchBuiltIn('worker_threads', (threads) => {
    threads.Worker = new Proxy(threads.Worker, {
      construct: (target, args, newTarget) => Reflect.construct(target, editArguments(args, edit), newTarget),
    });
  });
}

/** Appends the flags that are missing. */
export function addFlags(nodeOptions: string, flags: readonly string[]): string {
  const missing = flags.filter((flag) => !` ${nodeOptions} `.includes(` ${flag} `));
  return [nodeOptions, ...missing].filter(Boolean).join(' ');
}

/** @param words a command's arguments, or whole command lines */
export function mentionsPermission(words: readonly unknown[]): boolean {
  return words.some(
    (each) =>
      typeof each === 'string' && each.split(/[\s"'=]/).some((word) => PERMISSION_FLAGS.includes(word)),
  );
}

/** All these functions take a program, then optionally an array of arguments, options and a callback. */
function editArguments(args: readonly unknown[], edit: EditOptions, isFork = false): readonly unknown[] {
  const at = args.findIndex(
    (arg, index) => index > 0 && arg && typeof arg === 'object' && !Array.isArray(arg),
  );
  const options = args[at] as StartOptions | undefined;
  const given = options?.env ?? mainGlobal.process.env;
  // A symbol makes a worker share this thread's environment.
  if (typeof given === 'symbol') return args;
  const nodeOptions = given.NODE_OPTIONS ?? '';
  const edited = edit({
    nodeOptions,
    argument: options ?? args[1],
    forkedFile: isFork ? String(args[0]) : undefined,
    mayBeRestricted: mentionsPermission([args[0], args[1], options?.execArgv, nodeOptions].flat()),
  });
  if (edited === nodeOptions) return args;
  const env: NodeJS.ProcessEnv = {};
  // Like Node, include inherited properties.
  for (const name in given) env[name] = given[name];
  env.NODE_OPTIONS = edited;
  if (options !== undefined) return args.with(at, { ...options, env });
  const callbacks = args.filter((arg) => typeof arg === 'function');
  return [args[0], ...args.filter(Array.isArray), { env }, ...callbacks];
}
