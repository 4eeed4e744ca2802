/**
 * Patches Node's built-in modules once something else loads them. Loading `net`, `child_process` and `worker_threads` up
 * front would triple what the guard adds to the start of every process.
 *
 * Node has no public hook that sees `require`, `import` and its own internal loads. But it appends each module to
 * `process.moduleLoadList`, which is watched here. If a trial shows that this doesn't work, modules are patched at once.
 */
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { mainGlobal, oncePerProcess } from '../../intercept/base/realm.ts';

interface BuiltIns {
  child_process: typeof import('node:child_process');
  net: typeof import('node:net');
  os: typeof import('node:os');
  worker_threads: typeof import('node:worker_threads');
  zlib: typeof import('node:zlib');
  /** The trial's module, which is one line long and rarely used. */
  'path/win32': unknown;
}

type Callbacks = Map<unknown, readonly (() => void)[]>;

export function loadBuiltIn<Name extends keyof BuiltIns>(name: Name): BuiltIns[Name] {
  // A tool that a test run starts may bring its own Node, which is too old for `getBuiltinModule`.
  const { getBuiltinModule, execPath } = mainGlobal.process;
  return (getBuiltinModule ?? createRequire(execPath))(`node:${name}`) as BuiltIns[Name];
}

/** Calls `patch` before any other code can use the module, or now if it is already loaded. `patch` must load no other. */
export function patchBuiltIn<Name extends keyof BuiltIns>(
  name: Name,
  patch: (module: BuiltIns[Name]) => void,
): void {
  const { loadList, callbacks } = oncePerProcess('built-in modules', watchLoads) ?? {};
  const entry = toEntry(name);
  const run = (): void => patch(loadBuiltIn(name));
  if (loadList?.includes(entry) === false) callbacks?.set(entry, [...(callbacks.get(entry) ?? []), run]);
  else {
    run();
    syncBuiltinESMExports();
  }
}

function watchLoads(): { readonly loadList: readonly unknown[]; readonly callbacks: Callbacks } | undefined {
  const loadList: unknown = Reflect.get(mainGlobal.process, 'moduleLoadList');
  // Only the main realm's loader still works after a Jest test file has ended.
  if (!Array.isArray(loadList) || mainGlobal.process.getBuiltinModule === undefined) return undefined;
  const callbacks: Callbacks = new Map();
  const { set } = Reflect;
  // An assignment to a new index goes through the array's prototype.
  const watcher = new Proxy(Object.getPrototypeOf(loadList), {
    set(target, key, entry, receiver) {
      const isSet = set(target, key, entry, receiver);
      for (const callback of callbacks.get(entry) ?? []) callback();
      return isSet;
    },
  });
  Object.setPrototypeOf(loadList, watcher);
  let isWorking = false;
  callbacks.set(toEntry('path/win32'), [() => (isWorking = true)]);
  loadBuiltIn('path/win32');
  return isWorking ? { loadList, callbacks } : undefined;
}

function toEntry(name: string): string {
  return `NativeModule ${name}`;
}
