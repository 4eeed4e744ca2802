/** Reaches Node's native layer below `node:fs`, which even the functions that were saved before an exploration go through. */
import { realQueueMicrotask } from '../../../base/event-loop.ts';
import { Patches } from '../../intercept/base/patches.ts';
import { mainGlobal } from '../../intercept/base/realm.ts';
import type { RaceRuntime } from '../runtime/race-runtime.ts';

/** A job opens, reads or writes, and closes a file in one trip to the thread pool. */
interface FileJob {
  readonly isWrite: boolean;
  readonly path: unknown;
  readonly flags?: unknown;
  readonly data?: unknown;
}

export function findFsBinding(runtime: RaceRuntime): object {
  const silence = new Patches();
  try {
    silence.assign(mainGlobal.process, { noDeprecation: true });
    return Reflect.get(mainGlobal.process, 'binding')('fs');
  } catch (error) {
    runtime.setAside({
      kind: 'other I/O',
      problem: `the explorer can't see all uses of files in this process (${error})`,
      remedy: 'Run the test on Node, without `--permission`',
    });
    return {};
  } finally {
    silence.undo();
  }
}

/**
 * Reports each job. `fs/promises` looks their classes up in the binding. The callback functions don't, and a job doesn't reveal its
 * path. But just before they start one, they check whether that path is a URL by reading its `href`, which a getter sees.
 */
export function watchFileJobs(binding: object, patches: Patches, report: (job: FileJob) => void): void {
  const jobByHandle = new WeakMap<object, FileJob>();
  let checkedPath: unknown;
  for (const { prototype } of [mainGlobal.String, mainGlobal.URL]) {
    const descriptor = Object.getOwnPropertyDescriptor(prototype, 'href');
    patches.define(prototype, 'href', {
      get(this: unknown) {
        if (checkedPath === undefined) realQueueMicrotask(() => (checkedPath = undefined));
        checkedPath = descriptor ? this : String(this);
        return descriptor?.get?.call(this);
      },
    });
  }
  // A Buffer has no such getter, and must not inherit the path of an earlier call.
  for (const name of Object.keys(binding).filter((each) => /^[a-z]/.test(each)))
    patches.intercept(binding, name, (original, self, args) => {
      checkedPath = undefined;
      return original.apply(self, args);
    });
  for (const [name, isWrite] of [
    ['ReadFileJob', false],
    ['WriteFileJob', true],
  ] as const)
    patches.wrap(binding, name, (Job) => {
      patches.intercept(Job.prototype, 'run', (run, handle: object, args) => {
        report(jobByHandle.get(handle) ?? { isWrite, path: checkedPath });
        checkedPath = undefined;
        return run.apply(handle, args);
      });
      return new Proxy(Job, {
        construct(_, args) {
          const handle = Reflect.construct(Job, args);
          jobByHandle.set(handle, { isWrite, path: args[0], flags: args[1], data: args[3] });
          return handle;
        },
      });
    });
}
