/** Server: what commands find around the data, where they are about the server itself. Its parts stand together in core.ts. */
import type { Reply } from '../../base/reply.ts';
import type { World } from '../../base/world.ts';
import type { Behaviour } from '../../compat/compat.ts';
import type { Memory } from '../../keyspace/usage/memory.ts';
import type { Users } from '../acl/users.ts';
import type { BusyScriptRunner } from '../busy/busy-script.ts';
import type { Clients } from '../client/clients.ts';
import type { PubSub } from '../client/pubsub.ts';
import type { Session } from '../client/session.ts';
import type { TrackingTable } from '../client/tracking-table.ts';
import type { Argv, Command } from '../command/command.ts';
import type { CommandTable } from '../command/command-table.ts';
import type { EffectStream } from '../command/effect.ts';
import type { Outcome } from '../command/outcome.ts';
import type { ActiveExpiry } from '../key/active-expiry.ts';
import type { BlockedClients } from '../key/blocked-clients.ts';
import type { FieldExpiry } from '../key/field-expiry.ts';
import type { Keyspace } from '../key/keyspace.ts';
import type { WatchTable } from '../key/watch.ts';
import type { MemoryLimits } from '../memory/memory-limits.ts';
import type { Identity } from '../observe/identity.ts';
import type { Observer } from '../observe/observer.ts';
import type { Stats } from '../observe/stats.ts';
import type { Config } from '../parameter/config.ts';
import type { Log } from '../parameter/log.ts';
import type { Listening } from '../port/listening.ts';
import type { Membership } from '../port/membership.ts';
import type { OnDemand } from '../port/on-demand.ts';
import type { Persistence } from '../port/persistence.ts';
import type { RemoteCall } from '../port/remote-call.ts';
import type { Replication } from '../port/replication.ts';
import type { ScriptRunner } from '../port/script-runner.ts';
import type { Serializer } from '../port/serializer.ts';
import type { ServerFiles } from '../port/server-files.ts';

/** What runs the commands (executor.ts). */
export interface CommandRunner {
  /** Runs a command whose script takes long. */
  readonly slices: BusyScriptRunner;
  readonly isRunning: boolean;
  /** The client whose request runs; undefined while none does. */
  readonly client: Session | undefined;
  /** Some commands may not run now, so that each request is checked. */
  readonly mayRefuse: boolean;
  checkRequestsFor(part: CheckingPart, isOn: boolean): void;
  /** Calls the handler of a command that EXEC or a script runs. */
  invoke(command: Command, argv: Argv): Outcome;
  background(work: () => void): void;
  resumePostponed(): void;
  endWait(session: Session, reply: Reply): void;
  tell(session: Session, message: Reply): void;
}

/** Parts of an engine that at times refuse commands. */
export type CheckingPart = 'loading' | 'persistence' | 'replication' | 'cluster' | 'memory';

export interface Server {
  readonly world: World;
  readonly config: Config;
  readonly compat: Behaviour;
  readonly log: Log;
  readonly identity: Identity;
  readonly commands: CommandTable;
  readonly executor: CommandRunner;

  readonly keyspace: Keyspace;
  readonly fieldExpiry: FieldExpiry;
  readonly expiry: ActiveExpiry;
  readonly cron: { isPaused: boolean };
  /** DEBUG has let scripts call commands with the flag noscript. */
  opensScripts: boolean;
  readonly memory: Memory;
  readonly limits: MemoryLimits;

  readonly clients: Clients;
  readonly users: Users;
  readonly pubsub: PubSub;
  readonly watches: WatchTable;
  readonly waiting: BlockedClients;
  readonly tracking: TrackingTable;

  readonly stats: Stats;
  readonly observer: Observer;
  readonly effects: EffectStream;

  readonly scripts: OnDemand<ScriptRunner>;
  readonly replication: OnDemand<Replication>;
  /** Keeps the data in files. */
  readonly persistence: OnDemand<Persistence>;
  /** Turns values into the bytes of DUMP, and back. */
  readonly serializer: Serializer | undefined;
  /** The files of whoever has started a server around this engine. */
  readonly files: ServerFiles | undefined;
  /** Calls commands of other servers. */
  readonly callRemote: RemoteCall | undefined;
  /** The TCP ports of the server around this engine. */
  readonly listening: Listening;
  /** The cluster that this engine is a node of. */
  readonly cluster: Membership | undefined;
  /** It is a sentinel, and has no data. */
  readonly isSentinel: boolean;
  /** What SHUTDOWN calls; an Engine that has opened servers closes them too. */
  readonly onShutDown: () => void;
  readonly isClosed: boolean;
}
