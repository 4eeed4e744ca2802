/** A server with a data directory, which a walk can stop, crash and attach to any other. */
import type { TcpProxy } from '../../../../support/redis/tcp-proxy.ts';
import type { WalkNode } from '../client.ts';
import type { Dice } from '../dice.ts';

export type Settings = ReturnType<typeof drawSettings>;

export interface Member extends WalkNode {
  readonly port: number;
  /** Replicas connect through this, so that the walk can delay and cut their links. */
  readonly proxy: TcpProxy;
  readonly settings: Settings;
  /** @param masterPort undefined to start as a master */
  start(masterPort: number | undefined): Promise<void>;
  /** Runs SHUTDOWN, which waits for the replicas and saves. */
  shutDown(): Promise<void>;
  crash(): Promise<void>;
  /** Delays the writes from its master, if that is in the same process. */
  setLag?(ms: number): void;
  /** Cuts or restores the link to its master, if that is in the same process. */
  setLinked?(isLinked: boolean): void;
  close(): Promise<void>;
}

export function drawSettings(dice: Dice) {
  return {
    appendonly: dice.pick(['yes', 'no', 'no']),
    // With `no`, a write is in the file before its reply, so it survives a crash of the process.
    appendfsync: 'no',
    'aof-use-rdb-preamble': dice.pick(['yes', 'no']),
    save: '3600 1000000',
    'repl-backlog-size': dice.pick(['16384', '1048576']),
    'repl-backlog-ttl': dice.pick(['1', '3600']),
    'repl-diskless-sync': dice.pick(['yes', 'no']),
    'repl-diskless-sync-delay': '0',
    'shutdown-timeout': '1',
    'stream-node-max-entries': '4',
    'enable-debug-command': 'yes',
  };
}
