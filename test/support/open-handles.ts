/**
 * What a test leaves open. Test files share a process, where timers and sockets of others begin and end at any time,
 * so counting those of the process says nothing: only those that the test itself has made are looked at.
 */
import { AsyncLocalStorage, createHook } from 'node:async_hooks';

interface Handle {
  readonly type: string;
  readonly resource: { hasRef?(): boolean };
}

const nextTurn = () => new Promise((resolve) => setImmediate(resolve));

/** Runs `work`, and names the timers, servers and sockets that it has made and that still keep the process running. */
export async function handlesLeftBy(work: () => Promise<void>): Promise<string[]> {
  const inWork = new AsyncLocalStorage<true>();
  const open = new Map<number, Handle>();
  const hook = createHook({
    init(id, type, _, resource) {
      if (inWork.getStore() && 'hasRef' in resource) open.set(id, { type, resource } as Handle);
    },
    destroy: (id) => void open.delete(id),
  }).enable();
  try {
    await inWork.run(true, work);
    // Node closes a socket at the end of a turn, and tells of that in the next one.
    for (let turn = 0; turn < 3; turn++) await nextTurn();
    return [...open.values()].filter(({ resource }) => resource.hasRef?.()).map(({ type }) => type);
  } finally {
    hook.disable();
    inWork.disable();
  }
}
