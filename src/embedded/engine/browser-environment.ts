/**
 * Replaces node-environment.ts where there are no files or sockets, as in a browser. Data stays in memory, and no
 * client can connect.
 */
import { ErrorReply } from '../../base/reply.ts';
import type { Core } from '../core/core.ts';
import type { Persistence, PersistenceInfo } from '../core/port/persistence.ts';
import type { ScriptRunner } from '../core/port/script-runner.ts';
import type { ScriptCounter } from '../scripting/coverage/script-counter.ts';
import type { EngineOptions } from './option/engine-option.ts';
import { luaScriptRunner } from './script/lua-script-runner.ts';

function createUnavailableStub(what: string): () => never {
  return () => {
    throw new Error(`${what} are not available: the engine is running outside Node.js`);
  };
}

export const realDisk = undefined;
export const openDataDirectory = createUnavailableStub('files');
export const loadInto = createUnavailableStub('files');
export const restoreBackup = createUnavailableStub('files');
export const listen = createUnavailableStub('sockets');
export const listenHttp = createUnavailableStub('sockets');
export const createSocketlessOptions = createUnavailableStub('sockets');
export const createRemoteCall = (): (() => never) => throwNoSockets;
export const atExit = (): (() => void) => () => {};

/** A stub without persistence. Commands that would read or write a file return an error. */
export class PersistenceManager implements Persistence {
  readonly path = undefined;
  readonly lastSaveAtSeconds = 0;
  readonly save = throwNoPersistence;
  readonly saveInBackground = throwNoPersistence;
  readonly rewriteAof = throwNoPersistence;
  readonly setAofEnabled = throwNoPersistence;
  readonly reload = throwNoPersistence;
  readonly reloadAof = throwNoPersistence;
  readonly streamSnapshot = throwNoPersistence;
  readonly saveTo = createUnavailableStub('files');
  cancelSave(): undefined {}
  saveAtShutdown(): boolean {
    return true;
  }
  tick(): undefined {}
  checkCommand(): undefined {}
  getInfo(): PersistenceInfo {
    return {};
  }
  dataReplaced(): void {}
  readonly dropData = (): boolean => false;
  readonly recoverData = (): boolean => false;
  endLoading(): void {}
  onFlushAll(): void {}
  skipFinalSave(): void {}
  async close(): Promise<void> {}
}

function throwNoPersistence(): never {
  throw new ErrorReply('ERR files are not available outside Node.js');
}

function throwNoSockets(): never {
  throw new ErrorReply('ERR sockets are not available outside Node.js');
}

/** Replication needs sockets, so every command that would start it fails. */
export class ReplicationNode {
  constructor() {
    throwNoSockets();
  }
}

/**
 * Creates an engine's script runner, without the hooks that require Node.js.
 * @param counter records which lines run, for `engine.coverage`
 */
export function scriptRunner(
  core: Core,
  counter: ScriptCounter | undefined,
  { like }: Pick<EngineOptions, 'like'>,
): ScriptRunner {
  if (like !== undefined) throw new Error("the option 'like' requires Node.js");
  return luaScriptRunner(core, counter && { onVmCreated: (vm) => vm.addProbe(counter) });
}
