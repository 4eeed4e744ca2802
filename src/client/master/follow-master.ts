/** Wraps the instance of a client, so that its requests use the duplicate of connection.ts while there is one. */
import { warnOnce } from '../../base/input/warning.ts';
import type { World } from '../../base/world.ts';
import type { ConnectionWatch } from '../connection-watch.ts';
import { type Duplicate, type Duplicator, runSource } from '../duplicate.ts';
import type { Instance } from '../instance.ts';
import { fetchServerKey } from '../server-key.ts';
import { type Follower, MasterConnection } from './connection.ts';

/** The methods that concern the connection in use. All others describe the application's client. */
const DELEGATED_METHODS = [
  'connectionError',
  'dropSubscriptions',
  'evaluateOnFormerMaster',
  'hasLeftDatabase0',
  'isReconnecting',
  'lastFailedProbeAtMs',
  'locate',
  'probeServer',
  'subscribe',
] as const;
/** The same, for the methods whose replies describe a server, and so must not outlive a move. */
const TRACKED_METHODS = ['evaluateOnDisk', 'info', 'restoreDatabase', 'syncedRun'] as const;

type Method = (...args: unknown[]) => unknown;

const connectionsByWatch = new WeakMap<ConnectionWatch, MasterConnection>();

export function followMaster(
  own: Instance,
  watch: ConnectionWatch,
  duplicator: Duplicator,
  world?: World,
): Instance {
  const known = connectionsByWatch.get(watch);
  const master = known ?? new MasterConnection(watch, own.isCluster === true, world);
  connectionsByWatch.set(watch, master);
  const follower = new MasterFollower(own, duplicator, master);
  if (known === undefined)
    duplicator.onAnnouncement?.(() => master.onAnnouncement(follower, follower.lastKey));
  const call = (name: keyof Instance, args: unknown[]) => (follower.current()[name] as Method)?.(...args);
  const methods: Record<string, Method> = {};
  for (const name of DELEGATED_METHODS) if (name in own) methods[name] = (...args) => call(name, args);
  for (const name of TRACKED_METHODS)
    if (name in own) methods[name] = (...args) => master.requests.track(call(name, args));
  return {
    ...own,
    ...methods,
    evaluate: (script, keys, args, signal) => {
      follower.onRequest(keys[0]);
      // Another Redlock's attempt may have caused the move, and has only checked its own wrapper.
      if (master.current !== undefined) void follower.mayMove(follower.lastKey);
      return master.requests.track(follower.current().evaluate(script, keys, args, signal), keys[0]);
    },
    leaveReplica: (nowMs) => {
      follower.onRequest(undefined);
      // Bun's adapter already has a connection of its own, which it can replace.
      if (own.leaveReplica !== undefined) follower.current().leaveReplica?.(nowMs);
      else if (follower.isUser) master.onReadOnly(follower, follower.lastKey, nowMs);
    },
    lastDisconnectAtMs: (clock) => {
      const times = [watch, master.current?.watch].flatMap((each) => each?.lastDisconnectAtMs(clock) ?? []);
      return times.length === 0 ? undefined : Math.max(...times);
    },
    suspectConnection: () => follower.isUser && master.onLateReply(follower),
    close: async () => void (await Promise.all([own.close?.(), follower.redirected?.instance.close?.()])),
    withdrawRequests: async (reason, clock) => {
      follower.close();
      const instances = [own, follower.redirected?.instance];
      await Promise.all(instances.map((each) => each?.withdrawRequests?.(reason, clock)));
    },
  };
}

class MasterFollower implements Follower {
  readonly own: Instance;
  readonly duplicator: Duplicator;
  lastKey = 'tidelock';
  redirected: { readonly duplicate: Duplicate; readonly instance: Instance } | undefined;
  readonly #master: MasterConnection;
  #state: 'unused' | 'used' | 'closed' = 'unused';
  /** A duplicate bypasses the client's wrapper. If that rewrites keys, it would lock other keys than other processes do. */
  #keepsKeys: boolean;
  #keyCheck: Promise<boolean> | undefined;

  constructor(own: Instance, duplicator: Duplicator, master: MasterConnection) {
    this.own = own;
    this.duplicator = duplicator;
    this.#master = master;
    this.#keepsKeys = !duplicator.isWrapped;
  }

  get isUser(): boolean {
    return this.#state === 'used';
  }

  current(): Instance {
    const duplicate = this.#master.current;
    if (duplicate === undefined || !this.#keepsKeys) return this.own;
    if (this.redirected?.duplicate !== duplicate) {
      const instance = { connectionError: () => duplicate.watch.lastError, ...duplicate.adapt() };
      this.redirected = { duplicate, instance };
    }
    return this.redirected.instance;
  }

  onRequest(key: string | undefined): void {
    this.lastKey = key ?? this.lastKey;
    if (this.#state !== 'unused') return;
    this.#state = 'used';
    this.#master.addUser();
  }

  close(): void {
    const wasUser = this.isUser;
    this.#state = 'closed';
    if (wasUser) this.#master.removeUser();
  }

  async mayMove(key: string): Promise<boolean> {
    if (this.#keepsKeys) return true;
    this.#keyCheck ??= this.#checkKeys(key).catch(() => {
      this.#keyCheck = undefined;
      return false;
    });
    return this.#keyCheck;
  }

  async #checkKeys(key: string): Promise<boolean> {
    const serverKey = await fetchServerKey(
      { send: (_, source, { args }) => runSource(this.own, source, [key], args.map(String)) },
      key,
    );
    this.#keepsKeys = serverKey === (this.duplicator.keyPrefix ?? '') + key;
    if (!this.#keepsKeys) warnOfRewrittenKeys(this.own.name);
    else if (this.#master.current !== undefined) this.#master.reportMove();
    return this.#keepsKeys;
  }
}

function warnOfRewrittenKeys(name: string): void {
  warnOnce(
    'TIDELOCK_CLIENT',
    `tidelock can't move the locks to a new master of ${name}, because the client's wrapper rewrites keys. After a ` +
      'failover, lock calls fail until the client reconnects. Use keyPrefix instead of the wrapper.',
  );
}
