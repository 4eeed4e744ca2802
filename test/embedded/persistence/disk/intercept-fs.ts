/** Runs a callback before each of node:fs's calls in a directory, to make the call fail or to act as another process. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

/** `name` has no `Sync` suffix, and `path` is the first path, or the one that the descriptor was opened with. */
export interface FsCall {
  readonly name: string;
  readonly path: string;
}

type AnyFunction = (...args: unknown[]) => unknown;

const PATH_CALLS = ['open', 'mkdir', 'readdir', 'readFile', 'rename', 'rm', 'stat', 'lstat', 'access'];
const DESCRIPTOR_CALLS = ['read', 'write', 'fstat', 'ftruncate', 'fsync', 'fdatasync'];
const HANDLE_CALLS = { read: 'read', write: 'write', sync: 'fsync' };

export function systemError(code: string, { name, path }: FsCall): Error {
  return Object.assign(new Error(`${code}: simulated error, ${name} '${path}'`), { code, syscall: name });
}

/** If `before` throws, the call fails with that error. The callback's own calls aren't intercepted. */
export function interceptFs(directory: string, before: (call: FsCall) => void): Disposable {
  const pathsByDescriptor = new Map<unknown, unknown>();
  const restorers: (() => void)[] = [];
  // Node keeps references to some of the patched functions, so those must also be turned off.
  let isActive = true;
  let isNested = false;

  function run(name: string, target: unknown, call: () => unknown): unknown {
    const path = String(pathsByDescriptor.get(target) ?? target);
    if (!isActive || isNested || !path.startsWith(directory)) return call();
    isNested = true;
    try {
      before({ name, path });
      return call();
    } finally {
      isNested = false;
    }
  }

  function patch(object: object, name: string, wrap: (original: AnyFunction) => AnyFunction): void {
    const original = Reflect.get(object, name) as AnyFunction;
    Reflect.set(object, name, wrap(original.bind(object)));
    restorers.push(() => Reflect.set(object, name, original));
  }

  for (const name of [...PATH_CALLS, ...DESCRIPTOR_CALLS])
    patch(fs, `${name}Sync`, (original) => (...args) => {
      const result = run(name, args[0], () => original(...args));
      if (name === 'open') pathsByDescriptor.set(result, args[0]);
      return result;
    });
  patch(fs, 'closeSync', (original) => (descriptor) => {
    pathsByDescriptor.delete(descriptor);
    return original(descriptor);
  });
  // `existsSync` returns false whatever the error.
  patch(fs, 'existsSync', (original) => (path) => {
    try {
      return run('exists', path, () => original(path));
    } catch {
      return false;
    }
  });
  for (const name of ['read', 'fdatasync'])
    patch(fs, name, (original) => (...args) => {
      try {
        run(name, args[0], () => original(...args));
      } catch (error) {
        process.nextTick(args.at(-1) as AnyFunction, error);
      }
    });
  for (const name of PATH_CALLS)
    patch(fs.promises, name, (original) => async (...args) => {
      const result = await run(name, args[0], () => original(...args));
      if (name === 'open')
        for (const [method, call] of Object.entries(HANDLE_CALLS))
          patch(
            result as object,
            method,
            (own) =>
              async (...rest) =>
                run(call, args[0], () => own(...rest)),
          );
      return result;
    });
  syncBuiltinESMExports();

  return {
    [Symbol.dispose]() {
      isActive = false;
      for (const restore of restorers) restore();
      syncBuiltinESMExports();
    },
  };
}
