/** Edits the environment of child processes and worker threads, even of those that are given their own `env`. */
import type { spawnSync } from 'node:child_process';
import { promisify } from 'node:util';
import { mainGlobal, oncePerProcess } from '../../intercept/base/realm.ts';
import { loadBuiltIn, patchBuiltIn } from './built-in.ts';

export interface Child {
  readonly nodeOptions: string;
  /** An object that the calling code has created, if it passed one. */
  readonly argument: unknown;
  readonly path: string | undefined;
  /** The program that it runs, unless a shell starts that. */
  readonly program: string | undefined;
  readonly args: readonly string[];
  /** The module that it runs, if it is a thread or is started with `fork`. */
  readonly moduleFile: string | undefined;
  readonly isThread: boolean;
  /** Whether it may run under Node's permission model, and so be unable to read our files. */
  readonly mayBeRestricted: boolean;
}

export interface ChildChanges {
  readonly env?: Readonly<Record<string, string>>;
  readonly program?: string;
}

type Edit = (child: Child) => ChildChanges;
type StartName = (typeof START_FUNCTIONS)[number] | 'Worker';
type Start = ((...args: unknown[]) => unknown) & { readonly [promisify.custom]?: Start };
type StartOptions = {
  readonly env?: NodeJS.ProcessEnv | symbol | null;
  readonly execArgv?: readonly string[];
  readonly shell?: boolean | string;
};

/** The flags that can turn on the permission model. A configuration file can, too. */
export const PERMISSION_FLAGS = [
  '--permission',
  '--experimental-permission',
  '--config-file',
  '--experimental-config-file',
  '--experimental-default-config-file',
];

/** Matches a flag with its value, and captures its name. */
const FLAG_PATTERN = /(--[\w-]+)(?:(?:=| +(?=[^ -]))(?:"[^"]*"|\S*))?/g;

const START_FUNCTIONS = [
  'spawn',
  'spawnSync',
  'fork',
  'exec',
  'execSync',
  'execFile',
  'execFileSync',
] as const;

const hooks = oncePerProcess(
  'child hooks',
  (): { arePaused: boolean; originalSpawnSync?: typeof spawnSync } => ({
    arePaused: false,
  }),
);

export function hookChildren(edit: Edit): void {
  hookChildProcesses(edit);
  hookThreads(edit);
}

/** Lets the guard start a program for itself. */
export function withoutChildHooks<Result>(start: () => Result): Result {
  const { arePaused } = hooks;
  hooks.arePaused = true;
  try {
    return start();
  } finally {
    hooks.arePaused = arePaused;
  }
}

/** Whether a program succeeds. It runs without calling a spy or a mock that a test has put on `spawnSync`. */
export function runsUnobserved(program: string, args: readonly string[]): boolean {
  const run = hooks.originalSpawnSync ?? loadBuiltIn('child_process').spawnSync;
  return withoutChildHooks(() => run(program, args, { cwd: '/', env: {}, stdio: 'ignore' }))?.status === 0;
}

function hookChildProcesses(edit: Edit): void {
  const wrap = (start: Start, name: StartName): Start => {
    const promisified = start[promisify.custom];
    return Object.defineProperties((...args: unknown[]) => start(...editArguments(args, edit, name)), {
      name: { value: start.name },
      // Once `promisify` has returned a function, that function is its own promisified form.
      ...(promisified && promisified !== start && { [promisify.custom]: { value: wrap(promisified, name) } }),
    });
  };
  patchBuiltIn('child_process', (childProcess) => {
    hooks.originalSpawnSync ??= childProcess.spawnSync;
    for (const name of START_FUNCTIONS)
      Reflect.set(childProcess, name, wrap(childProcess[name] as Start, name));
  });
}

function hookThreads(edit: Edit): void {
  patchBuiltIn('worker_threads', (threads) => {
    threads.Worker = new Proxy(threads.Worker, {
      construct: (target, args, newTarget) =>
        startThread(
          (each) => Reflect.construct(target, editArguments(args, each, 'Worker'), newTarget),
          edit,
        ),
    });
  });
}

/**
 * Once a thread's `NODE_OPTIONS` differs from the process's, Node rejects the flags that only a whole process can have, and names
 * the first in its message. They apply to all threads anyway, so they are dropped one by one.
 */
function startThread(start: (edit: Edit) => object, edit: Edit, rejections: readonly string[] = []): object {
  const dropIfRejected = (flag: string, name: string): string =>
    rejections.some((message) => message.split(/[ =]/).includes(name)) ? '' : flag;
  try {
    return start((child) =>
      edit({ ...child, nodeOptions: child.nodeOptions.replace(FLAG_PATTERN, dropIfRejected) }),
    );
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== 'ERR_WORKER_INVALID_EXEC_ARGV' || rejections.includes(message)) throw error;
    return startThread(start, edit, [...rejections, message]);
  }
}

/** Appends the flags that are missing. */
export function addFlags(nodeOptions: string, flags: readonly string[]): string {
  const missing = flags.filter((flag) => !` ${nodeOptions} `.includes(` ${flag} `));
  return [nodeOptions, ...missing].filter(Boolean).join(' ');
}

/** @param words a command's arguments, or whole command lines */
function mentionsPermission(words: readonly unknown[]): boolean {
  return words.some(
    (each) =>
      typeof each === 'string' && each.split(/[\s"'=]/).some((word) => PERMISSION_FLAGS.includes(word)),
  );
}

/** @param args the arguments of the function that starts it */
export function describeChild(name: StartName, args: readonly unknown[], env: NodeJS.ProcessEnv): Child {
  const options = args[findOptionsIndex(args)] as StartOptions | undefined;
  const { NODE_OPTIONS: nodeOptions = '', PATH: path } = env;
  const runsModule = name === 'fork' || name === 'Worker';
  const usesShell = name === 'exec' || name === 'execSync' || Boolean(options?.shell);
  return {
    nodeOptions,
    path,
    argument: options ?? args[1],
    program: runsModule || usesShell ? undefined : String(args[0]),
    args: Array.isArray(args[1]) ? args[1].map(String) : [],
    moduleFile: runsModule ? String(args[0]) : undefined,
    isThread: name === 'Worker',
    mayBeRestricted: mentionsPermission([args[0], args[1], options?.execArgv, nodeOptions].flat()),
  };
}

/** All these functions take a program, then optionally an array of arguments, options and a callback. */
function findOptionsIndex(args: readonly unknown[]): number {
  return args.findIndex((arg, index) => index > 0 && arg && typeof arg === 'object' && !Array.isArray(arg));
}

function editArguments(args: readonly unknown[], edit: Edit, name: StartName): readonly unknown[] {
  const at = findOptionsIndex(args);
  const options = args[at] as StartOptions | undefined;
  const given = options?.env ?? mainGlobal.process.env;
  // A symbol makes a worker share this thread's environment.
  if (typeof given === 'symbol' || hooks.arePaused) return args;
  const { env: changes = {}, program = args[0] } = edit(describeChild(name, args, given));
  if (Object.entries(changes).every(([key, value]) => value === (given[key] ?? ''))) return args;
  const env: NodeJS.ProcessEnv = {};
  // Like Node, include inherited properties.
  for (const key in given) env[key] = given[key];
  Object.assign(env, changes);
  // Other hooks find the calling code's realm through the prototype.
  const edited = Object.assign(Object.create(Object.getPrototypeOf(options ?? {})), options, { env });
  if (options !== undefined) return args.with(0, program).with(at, edited);
  const callbacks = args.filter((arg) => typeof arg === 'function');
  return [program, ...args.filter(Array.isArray), edited, ...callbacks];
}
