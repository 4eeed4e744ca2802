/**
 * CommandStream: encodes commands for the AOF or the replication stream. It inserts SELECT when the database changes,
 * and wraps the commands of one execution unit in MULTI and EXEC.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { RequestWriter } from './request-writer.ts';

export interface StreamCommand {
  /** The command's database, or `ANY_DATABASE` if it doesn't access keys. */
  readonly db: number;
  readonly argv: readonly ByteString[];
  /** If set, the command is sent only to this destination. */
  readonly only?: Destination | undefined;
}

export type Destination = 'aof' | 'replicas';

export const ANY_DATABASE = -1;

const MULTI = [bytes('MULTI')];
const EXEC = [bytes('EXEC')];

export class CommandStream {
  readonly writer: RequestWriter;
  readonly #destination: Destination;
  #database = ANY_DATABASE;
  /** Whether a transaction's first SELECT is sent before MULTI. */
  selectsBeforeMulti: boolean;

  constructor(destination: Destination, reservedBytes = 0) {
    this.#destination = destination;
    this.selectsBeforeMulti = destination === 'replicas';
    this.writer = new RequestWriter(reservedBytes);
  }

  /** The database that is currently selected in the stream. */
  get database(): number {
    return this.#database;
  }

  /** Counts the commands in a unit that are meant for this destination. */
  countCommands(unit: readonly StreamCommand[]): number {
    let count = 0;
    for (const { only } of unit) if (only === undefined || only === this.#destination) count++;
    return count;
  }

  /** Encodes the commands in a unit that are meant for this destination. `count` is the number of those commands. */
  addCommands(unit: readonly StreamCommand[], count = this.countCommands(unit)): void {
    const { writer } = this;
    const isOwn = ({ only }: StreamCommand): boolean => only === undefined || only === this.#destination;
    if (count > 1) {
      // Like Redis 7.0, send SELECT before MULTI, since consumers of the stream may not expect it inside the
      // transaction.
      if (this.selectsBeforeMulti) this.#select(unit.find(isOwn)?.db);
      writer.writeCommand(MULTI);
    }
    for (const command of unit) {
      if (!isOwn(command)) continue;
      this.#select(command.db);
      writer.writeCommand(command.argv);
    }
    if (count > 1) writer.writeCommand(EXEC);
  }

  #select(db = ANY_DATABASE): void {
    if (db === this.#database || db === ANY_DATABASE) return;
    this.writer.writeCommand([bytes('SELECT'), bytes(String(db))]);
    this.#database = db;
  }

  /** Forces a SELECT before the next command. Call this when a new reader joins, since it has no database selected. */
  forceNextSelect(): void {
    this.#database = ANY_DATABASE;
  }
}
