/**
 * SlotMigrations: the moves of slots of CLUSTER MIGRATESLOTS. A move begins in the next turn, and is over in the same turn: no
 * client ever finds a slot half-way.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { ErrorReply, type Reply } from '../../base/reply.ts';
import type { Core } from '../../core/core.ts';
import { synchronousSession } from '../../engine/synchronous-session.ts';
import type { Member, NodeAddress } from '../state/member.ts';
import type { SlotMigration } from '../state/slot-migration.ts';
import type { Bus } from './bus.ts';

/** The oldest of more than these are forgotten. */
const KEPT = 1000;
const NAME_BYTES = 20;
const NOT_REACHED = 'The target node is unreachable, or is not a primary';

/** The node whose moves these are. */
export interface Mover {
  readonly core: Core;
  readonly address: NodeAddress;
  keysOf(slot: number): readonly ByteString[];
}

export class SlotMigrations {
  readonly #mover: Mover;
  readonly #bus: Bus;
  /** The newest first. */
  #known: readonly SlotMigration[] = [];

  constructor(mover: Mover, bus: Bus) {
    this.#mover = mover;
    this.#bus = bus;
  }

  get known(): readonly SlotMigration[] {
    return this.#known;
  }

  /** Whether a slot is about to go. */
  isMoving(slot: number): boolean {
    return this.#known.some(({ state, slots }) => state === 'waiting-to-snapshot' && slots.includes(slot));
  }

  begin(
    { id: source }: Member,
    target: Member,
    { slots, ranges }: Pick<SlotMigration, 'slots' | 'ranges'>,
  ): void {
    const { world } = this.#mover.core;
    const nowMs = world.nowMs();
    const migration: SlotMigration = {
      ...{
        name: world.randomName(NAME_BYTES),
        operation: 'EXPORT',
        slots,
        ranges,
        source,
        target: target.id,
      },
      ...{ createdAtMs: nowMs, updatedAtMs: nowMs, state: 'waiting-to-snapshot', message: '' },
    };
    this.note(migration);
    world.defer(() => this.#whenFree(() => this.#move(migration, target)));
  }

  /** Ends the moves that have not begun; false when there is none. */
  cancel(): boolean {
    const waiting = this.#known.filter(({ state }) => state === 'waiting-to-snapshot');
    for (const migration of waiting) this.#end(migration, 'cancelled');
    return waiting.length > 0;
  }

  /** Keeps a move that this node takes part in. */
  note(migration: SlotMigration): void {
    this.#known = [migration, ...this.#known].slice(0, KEPT);
  }

  /** A script that runs in slices must be over. */
  #whenFree(work: () => void): void {
    this.#mover.core.executor.slices.whenFree(work);
  }

  #move(migration: SlotMigration, { address }: Member): void {
    if (!this.#known.includes(migration)) return;
    const target = this.#bus.receiverAt(address, this.#mover.address);
    if (
      target === undefined ||
      target.core.replication.used?.isReplica ||
      target.core.executor.slices.isActive
    ) {
      this.#end(migration, 'failed', NOT_REACHED);
      return;
    }
    copyKeys(
      migration.slots.flatMap((slot) => this.#mover.keysOf(slot)),
      this.#mover.core,
      target.core,
    );
    target.takeSlots(migration.slots);
    const ended = this.#end(migration, 'success');
    target.migrations.note({ ...ended, operation: 'IMPORT' });
    // This node hears of the new owner now, and removes the keys.
    this.#bus.deliver();
  }

  #end(migration: SlotMigration, state: SlotMigration['state'], message = ''): SlotMigration {
    const ended = { ...migration, state, message, updatedAtMs: this.#mover.core.world.nowMs() };
    this.#known = this.#known.map((each) => (each === migration ? ended : each));
    return ended;
  }
}

function copyKeys(keys: readonly ByteString[], from: Core, to: Core): void {
  const [read, write] = [callerOf(from), callerOf(to)];
  for (const key of keys) {
    const payload = read('DUMP', key);
    if (payload === null) continue;
    const expiresAtMs = Math.max(0, Number(read('PEXPIRETIME', key)));
    write('RESTORE', key, String(expiresAtMs), payload as ByteString, 'REPLACE', 'ABSTTL');
  }
}

/** Calls commands on the data of a node, whoever has their slots. */
function callerOf(core: Core): (name: string, ...words: readonly string[]) => Reply {
  const session = synchronousSession(core);
  return (name, ...words) => {
    const argv = [name, ...words].map(bytes);
    const reply = core.executor.execute(session, core.commands.find(bytes(name)), argv);
    if (reply instanceof ErrorReply) throw new Error(reply.text);
    return reply ?? null;
  };
}
