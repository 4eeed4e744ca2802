/** Connects a client on the simulated network to an instance, using the engine's real Connection class. */
import type { Command } from '../../../embedded/core/command/command.ts';
import type { Core } from '../../../embedded/core/core.ts';
import { Connection } from '../../../embedded/network/connection.ts';
import { NameTable } from '../../../embedded/wire/name-table.ts';

/** The client's end of a connection, which receives the instance's output. */
export interface ClientEndpoint {
  /** Address and port of the client, as CLIENT LIST shows them. */
  readonly addr: string;
  readonly laddr: string;
  /** Delivers bytes to the client. The buffer is a copy, which the receiver may keep. */
  send(bytes: Buffer): void;
  /** Signals that the instance will send nothing more. */
  end(): void;
}

/** Command name lookup tables, cached per engine because engines are reused. */
const COMMAND_TABLE_CACHE = new WeakMap<Core, NameTable<Command>>();

function commandTableOf(core: Core): NameTable<Command> {
  return COMMAND_TABLE_CACHE.getOrInsertComputed(core, () => new NameTable<Command>(core.commands));
}

export function openConnection(core: Core, { addr, laddr, send, end }: ClientEndpoint): Connection {
  return new Connection(core, commandTableOf(core), {
    flushAtTurnEnd: (connection) => connection.flush(),
    // Copy the bytes, because the connection reuses its buffer.
    write: (bytes) => send(Buffer.from(bytes)),
    pendingBytes: 0,
    pause: () => {},
    resume: () => {},
    end,
    destroy: end,
    addr,
    laddr,
    fd: -1,
  });
}
