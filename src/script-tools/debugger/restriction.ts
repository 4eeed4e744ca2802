/**
 * The commands that a replica, a cluster node or a server with a failing disk refuses. The debugger runs a script on a
 * standalone copy, which would accept them.
 */
import { type ByteString, bytes } from '../../base/bytes.ts';
import { hashSlotOf, SLOT_COUNT } from '../../base/cluster/hash-slot.ts';
import { ErrorReply } from '../../base/reply.ts';
import { type Command, FLAGS } from '../../embedded/core/command/command.ts';
import { keyPositions } from '../../embedded/core/command/key-spec.ts';
import { resolveSubcommand } from '../../embedded/core/command/request.ts';
import type { Core } from '../../embedded/core/core.ts';
import type { Restrictions } from './call-context.ts';

/** Call it while the script is starting. Returns undefined for a standalone master that accepts writes. */
export function readRestrictions(core: Core): Restrictions | undefined {
  const { cluster, persistence, executor, commands } = core;
  const replication = core.replication.ifCreated;
  const refusal =
    persistence.ifCreated?.checkCommand('set', FLAGS.write) ?? replication?.checkCommandAllowed(FLAGS.write);
  const { routing } = executor.ctx.client;
  if (cluster === undefined || routing === undefined)
    return refusal !== undefined || replication?.isReplica ? { writeError: refusal?.text } : undefined;
  const foreignSlots: [number, number][] = [];
  for (let slot = 0; slot < SLOT_COUNT; slot++) {
    if (slot === routing.slot || cluster.hasKeysOf(slot)) continue;
    const last = foreignSlots.at(-1);
    if (last?.[1] === slot - 1) last[1] = slot;
    else foreignSlots.push([slot, slot]);
  }
  const argv = ['GET', cluster.slotKeys.hashTagFor(foreignSlots[0]?.[0] ?? 0)].map(bytes);
  const probe = { command: commands.find(argv[0]!) as Command, argv, staysInSlot: false, hasWritten: false };
  const foreignKeyError = cluster.checkScriptRequest({ ...routing }, probe)?.text;
  return { writeError: refusal?.text, foreignSlots, foreignKeyError };
}

/** Returns the error with which the real server would refuse a command of the script. */
export function checkRestrictions(
  { writeError, foreignSlots = [], foreignKeyError }: Restrictions,
  found: Command | undefined,
  argv: readonly ByteString[],
): ErrorReply | undefined {
  const command = found && resolveSubcommand(found, argv);
  if (command === undefined) return undefined;
  if (writeError !== undefined && (command.mask & FLAGS.write) !== 0) return new ErrorReply(writeError);
  const slots = (keyPositions(command.keys ?? [], argv) ?? []).map((at) => hashSlotOf(argv[at] ?? bytes('')));
  const isForeign = slots.some((slot) => foreignSlots.some(([from, to]) => from <= slot && slot <= to));
  return isForeign && foreignKeyError !== undefined ? new ErrorReply(foreignKeyError) : undefined;
}
