/** Copies an engine's data, settings and scripts, for `snapshot`, `restore` and `fork`. */

import { CommandError } from '../../base/plain/command-error.ts';
import { ErrorReply } from '../../base/reply.ts';
import { Core } from '../core/core.ts';
import { Config } from '../core/parameter/config.ts';
import { STOP_SHARING_CODE } from '../core/run/tool-advice.ts';
import { luaScriptRunner } from './script/lua-script-runner.ts';

/**
 * An immutable in-memory copy of an engine's data, settings and scripts. Create it with {@link Engine.snapshot}, and
 * pass it to {@link Engine.restore}.
 */
export interface Snapshot {
  readonly kind: 'snapshot';
}

class CoreSnapshot implements Snapshot {
  readonly kind = 'snapshot';
  /** Private, so that a logged snapshot shows neither the password nor the data. */
  readonly #core: Core;

  constructor(core: Core) {
    this.#core = core;
  }

  get core(): Core {
    return this.#core;
  }
}

export function snapshotOf(original: Core): Snapshot {
  const { world, compat, commands } = original;
  const core = new Core(world, commands, Object.assign(new Config(), original.config), compat);
  core.origin = original.origin;
  core.compileCache = original.compileCache;
  core.scripts.factory = () => luaScriptRunner(core);
  copyInto(core, original);
  return new CoreSnapshot(core);
}

/** Returns the Core that holds a snapshot's data. @throws TypeError if the value isn't a snapshot */
export function coreOfSnapshot(snapshot: Snapshot): Core {
  if (snapshot instanceof CoreSnapshot) return snapshot.core;
  if (snapshot?.kind !== 'snapshot') throw new TypeError('restore() needs a snapshot from engine.snapshot()');
  throw new TypeError(`restore() can't use a snapshot from another copy of tidelock. ${STOP_SHARING_CODE}`);
}

/**
 * Copies the data, settings and scripts of `original` into `copy`.
 * @throws CommandError OOM if there isn't enough memory, in which case nothing has changed
 */
export function copyInto(copy: Core, original: Core): void {
  try {
    copy.copyFrom(original);
    // Keep the run ID. Otherwise, lock clients would assume that the server has restarted, and quarantine it.
    copy.identity.runId = original.identity.runId;
  } catch (error) {
    throw error instanceof ErrorReply ? new CommandError(error) : error;
  }
}

/** Implements `Engine.restore`. @throws CommandError OOM if there isn't enough memory */
export function restoreInto(core: Core, contents: Core): void {
  const { runId } = core.identity;
  // These describe the engine's open ports and its link to a master, which a restore doesn't change.
  const { port, 'tls-port': tlsPort, bind, unixsocket, replicaof } = core.config;
  copyInto(core, contents);
  Object.assign(core.config, { port, 'tls-port': tlsPort, bind, unixsocket, replicaof });
  // Without scripts, the snapshot predates any lock, so its data doesn't name its run ID. Going back to that ID after a
  // restart would make lock clients take the rollback between two tests for a second restart.
  if (core.origin === contents.origin && !hasScripts(contents)) core.identity.runId = runId;
  core.persistence.ifCreated?.dataReplaced();
  core.logSync.beforeReplies?.();
}

export function hasScripts({ scripts }: Core): boolean {
  return (scripts.ifCreated?.usage().count ?? 0) > 0;
}
