/**
 * Runs the slot migrations of CLUSTER MIGRATESLOTS. A migration starts in the next event loop turn and finishes in that
 * same turn, so no client ever sees a half-migrated slot.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import type { Core } from '../../core/core.ts';
import { createSynchronousSession } from '../../engine/synchronous-session.ts';
import type { Member, NodeAddress } from '../state/member.ts';
import type { SlotMigration } from '../state/slot-migration.ts';
import type { Bus } from './bus.ts';

/** How many migrations are remembered. Older ones are dropped. */
const MAX_HISTORY_LENGTH = 1000;
const MIGRATION_NAME_BYTES = 20;
const TARGET_UNREACHABLE = 'The target node is unreachable, or is not a primary';

/** The node that runs the migrations. */
export interface MigratingNode {
  readonly core: Core;
  readonly address: NodeAddress;
  keysOf(slot: number): readonly ByteString[];
}

export class SlotMigrations {
  readonly #node: MigratingNode;
  readonly #bus: Bus;
  /** The remembered migrations, newest first. */
  #history: readonly SlotMigration[] = [];

  constructor(node: MigratingNode, bus: Bus) {
    this.#node = node;
    this.#bus = bus;
  }

  get history(): readonly SlotMigration[] {
    return this.#history;
  }

  /** Whether a migration of this slot is pending. */
  isMigrating(slot: number): boolean {
    return this.#history.some(({ state, slots }) => state === 'waiting-to-snapshot' && slots.includes(slot));
  }

  begin(
    { id: source }: Member,
    target: Member,
    { slots, ranges }: Pick<SlotMigration, 'slots' | 'ranges'>,
  ): void {
    const { world } = this.#node.core;
    const nowMs = world.nowMs();
    const migration: SlotMigration = {
      ...{
        name: world.randomName(MIGRATION_NAME_BYTES),
        operation: 'EXPORT',
        slots,
        ranges,
        source,
        target: target.id,
      },
      ...{ createdAtMs: nowMs, updatedAtMs: nowMs, state: 'waiting-to-snapshot', message: '' },
    };
    this.addToHistory(migration);
    world.defer(() => this.#whenNotBusy(() => this.#transferSlots(migration, target)));
  }

  /** Cancels the pending migrations. Returns false if there are none. */
  cancel(): boolean {
    const waiting = this.#history.filter(({ state }) => state === 'waiting-to-snapshot');
    for (const migration of waiting) this.#finish(migration, 'cancelled');
    return waiting.length > 0;
  }

  /** Records a migration that this node takes part in. */
  addToHistory(migration: SlotMigration): void {
    this.#history = [migration, ...this.#history].slice(0, MAX_HISTORY_LENGTH);
  }

  /** Runs `work` once the engine is no longer busy with a long-running script. */
  #whenNotBusy(work: () => void): void {
    this.#node.core.executor.busyScripts.runWhenIdle(work);
  }

  #transferSlots(migration: SlotMigration, { address }: Member): void {
    if (!this.#history.includes(migration)) return;
    const target = this.#bus.receiverAt(address, this.#node.address);
    if (
      target === undefined ||
      target.core.replication.ifCreated?.isReplica ||
      target.core.executor.busyScripts.isActive
    ) {
      this.#finish(migration, 'failed', TARGET_UNREACHABLE);
      return;
    }
    copyKeys(
      migration.slots.flatMap((slot) => this.#node.keysOf(slot)),
      this.#node.core,
      target.core,
    );
    target.takeSlots(migration.slots);
    const ended = this.#finish(migration, 'success');
    target.migrations.addToHistory({ ...ended, operation: 'IMPORT' });
    // Deliver now, so that this node learns of the new owner and deletes the keys.
    this.#bus.deliverQueued();
  }

  #finish(migration: SlotMigration, state: SlotMigration['state'], message = ''): SlotMigration {
    const ended = { ...migration, state, message, updatedAtMs: this.#node.core.world.nowMs() };
    this.#history = this.#history.map((each) => (each === migration ? ended : each));
    return ended;
  }
}

function copyKeys(keys: readonly ByteString[], from: Core, to: Core): void {
  const [read, write] = [createCommandRunner(from), createCommandRunner(to)];
  for (const key of keys) {
    const payload = read('DUMP', key);
    if (payload === null) continue;
    const expiresAtMs = Math.max(0, Number(read('PEXPIRETIME', key)));
    write('RESTORE', key, String(expiresAtMs), payload as ByteString, 'REPLACE', 'ABSTTL');
  }
}

/** Returns a function that runs commands on a node's data, regardless of who owns the slots. */
function createCommandRunner(core: Core): (name: string, ...args: readonly string[]) => Reply {
  const session = createSynchronousSession(core);
  return (name, ...args) => {
    const argv = [name, ...args].map(bytes);
    const reply = core.executor.execute(session, core.commands.findIgnoringRenames(name), argv);
    if (reply instanceof ErrorReply) throw new Error(reply.text);
    return reply ?? null;
  };
}
