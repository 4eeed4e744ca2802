/**
 * Debugs a script on a copy of the data, as SCRIPT DEBUG YES does in a forked redis-server. Other clients keep working,
 * and the script's writes are discarded. The copy is a separate engine whose only client, the *twin*, mirrors the real
 * one.
 */
import type { ByteString } from '../../../base/bytes.ts';
import type { Reply } from '../../../base/reply.ts';
import type { InteractiveCommand, Peer, Session } from '../../core/client/session.ts';
import type { Argv } from '../../core/command/command.ts';
import { Block, type Outcome, UnfinishedCommand } from '../../core/command/outcome.ts';
import { Core } from '../../core/core.ts';
import { Config } from '../../core/parameter/config.ts';
import type { Replication } from '../../core/port/replication.ts';
import type { ScriptRunner } from '../../core/port/script-runner.ts';
import { createSerializer } from '../../persistence/value/payload.ts';
import { closeAfterReply } from './ldb-debug-session.ts';

type ScriptRunnerFactory = (core: Core) => ScriptRunner;

/**
 * Debugs the script on a copy of the data. Only the calling client waits for the session to end, unless the script is
 * inside a transaction, in which case all clients wait.
 */
export function debugOnCopy(core: Core, argv: Argv, makeScripts: ScriptRunnerFactory): Outcome {
  const { executor, world } = core;
  const { client, mayBlock } = executor.ctx;
  const dialog = new CopyDebugSession(client, cloneCore(core, makeScripts));
  if (mayBlock) {
    const end = (reply: Reply): void => {
      executor.unblock(client, reply);
      closeAfterReply(client);
    };
    world.defer(() => dialog.run(argv, end));
    return new Block([], 0, null, () => undefined);
  }
  let late: Reply | undefined;
  return new UnfinishedCommand(
    {
      kind: 'script',
      name: argv[0],
      startedAtMs: world.monotonicMs(),
      hasWritten: () => false,
      stop: (message) => dialog.stop(message),
    },
    () => {
      closeAfterReply(client);
      return late;
    },
    (resume) =>
      dialog.run(argv, (reply) => {
        late = reply;
        resume();
      }),
  );
}

function cloneCore(core: Core, makeScripts: ScriptRunnerFactory): Core {
  const copy = new Core(core.world, core.commands, Object.assign(new Config(), core.config), core.compat);
  copy.scripts.factory = () => makeScripts(copy);
  copy.serializer = createSerializer(copy);
  copy.copyFrom(core);
  copyReplicationRole(copy, core);
  return copy;
}

class CopyDebugSession implements InteractiveCommand {
  readonly #client: Session;
  readonly #copiedCore: Core;
  readonly #copySession: Session;
  #onFinished: (reply: Reply) => void = () => {};

  constructor(client: Session, copy: Core) {
    this.#client = client;
    this.#copiedCore = copy;
    const copySession = copy.clients.open(this.#createRelayPeer());
    copySession.db = copy.keyspace.databases[client.db.index] ?? copySession.db;
    copySession.resp = client.resp;
    copySession.user = client.user;
    copySession.authenticated = client.authenticated;
    copySession.scriptDebugMode = 'sync';
    copySession.refreshGuardFlags();
    this.#copySession = copySession;
    client.interactiveCommand = this;
  }

  /** Returns a peer that forwards the twin's messages to the real client. */
  #createRelayPeer(): Peer {
    const { peer } = this.#client;
    return {
      push: (reply) => peer.push(reply),
      answer: (reply) => this.#finish(reply),
      // Don't close the real client here. It is closed later, after it has received its reply.
      close: () => {},
      describe: () => peer.describe(),
    };
  }

  run(argv: Argv, end: (reply: Reply) => void): void {
    this.#onFinished = end;
    const { commands, executor } = this.#copiedCore;
    const reply = executor.execute(this.#copySession, commands.find(argv[0]), argv);
    if (reply !== undefined) this.#finish(reply);
  }

  #finish(reply: Reply): void {
    this.#client.interactiveCommand = undefined;
    this.#copiedCore.close();
    this.#onFinished(reply);
  }

  stop(message: string): void {
    this.#copiedCore.executor.busyScripts.script?.stop(message);
  }

  onRequest(args: readonly ByteString[]): void {
    this.#copySession.interactiveCommand?.onRequest(args);
  }

  onDisconnect(): void {
    this.#copiedCore.close();
  }
}

const noop = (): void => undefined;

/**
 * Replication methods that do nothing on the copied engine, so that debugging doesn't affect the original engine's
 * replication.
 */
const REPLICATION_STUBS: Partial<Replication> = {
  beforeRequest: noop,
  applyReceivedWrites: noop,
  dataReplaced: noop,
  onConfigured: noop,
  close: noop,
};

/**
 * Gives the copy the original's replication role, so that a replica's copy rejects writes too. Call it after copying
 * the data.
 */
function copyReplicationRole(copy: Core, { replication: { ifCreated: original } }: Core): void {
  if (original === undefined) return;
  copy.replication.factory = () =>
    new Proxy(original, {
      get(target, name) {
        const value: unknown = Reflect.get(name in REPLICATION_STUBS ? REPLICATION_STUBS : target, name);
        return typeof value === 'function' ? value.bind(target) : value;
      },
    });
  copy.executor.setRejectionSource('replication', copy.replication.get() !== undefined);
}
