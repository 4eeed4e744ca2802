/** Commands and options that a cluster node rejects, because it has only database 0 and only some of the keys. */
import type { ByteString } from '../../../base/bytes.ts';
import { hashSlotOf } from '../../../base/cluster/hash-slot.ts';
import { slotOfPattern } from '../../../base/cluster/pattern-slot.ts';
import { ErrorReply } from '../../../base/reply.ts';
import { isKeyword } from '../../core/command/argument.ts';

/** The behaviours that differ between server versions (see embedded/compat/difference.ts). */
export interface RejectionCompat {
  readonly sortsWithinSlot: boolean;
  readonly limitsCopyInCluster: boolean;
  readonly limitsDatabasesInCluster: boolean;
}

type CommandCheck = (argv: readonly ByteString[], compat: RejectionCompat) => ErrorReply | undefined;

const errorReply = (text: string): ErrorReply => new ErrorReply(`ERR ${text}`);

const SELECT_NOT_ALLOWED = errorReply('SELECT is not allowed in cluster mode');
const MOVE_NOT_ALLOWED = errorReply('MOVE is not allowed in cluster mode');
const SWAPDB_NOT_ALLOWED = errorReply('SWAPDB is not allowed in cluster mode');
const COPY_NOT_ALLOWED = errorReply('Copying to another database is not allowed in cluster mode');
const DB_INDEX_OUT_OF_RANGE = errorReply('DB index is out of range');
const SORT_BY_DENIED = errorReply('BY option of SORT denied in Cluster mode.');
const SORT_GET_DENIED = errorReply('GET option of SORT denied in Cluster mode.');
const CROSS_SLOT_ERROR_SUFFIX =
  'denied in Cluster mode when keys formed by the pattern may be in different slots.';
const SORT_BY_CROSS_SLOT = errorReply(`BY option of SORT ${CROSS_SLOT_ERROR_SUFFIX}`);
const SORT_GET_CROSS_SLOT = errorReply(`GET option of SORT ${CROSS_SLOT_ERROR_SUFFIX}`);
const REPLICAOF_NOT_ALLOWED = errorReply('REPLICAOF not allowed in cluster mode.');
const FAILOVER_NOT_ALLOWED = errorReply(
  'FAILOVER not allowed in cluster mode. Use CLUSTER FAILOVER command instead.',
);

const COMMAND_CHECKS: ReadonlyMap<string, CommandCheck> = new Map<string, CommandCheck>([
  [
    'select',
    (argv, compat) => {
      if (!isOtherDatabase(argv[1])) return undefined;
      return compat.limitsDatabasesInCluster ? DB_INDEX_OUT_OF_RANGE : SELECT_NOT_ALLOWED;
    },
  ],
  ['move', (_argv, compat) => (compat.limitsDatabasesInCluster ? DB_INDEX_OUT_OF_RANGE : MOVE_NOT_ALLOWED)],
  ['swapdb', () => SWAPDB_NOT_ALLOWED],
  [
    'copy',
    (argv, compat) => {
      if (!isOtherDatabase(valueAfterKeyword('DB', argv, 3))) return undefined;
      return compat.limitsCopyInCluster ? DB_INDEX_OUT_OF_RANGE : COPY_NOT_ALLOWED;
    },
  ],
  ['sort', checkSortPatterns],
  ['sort_ro', checkSortPatterns],
  ['replicaof', () => REPLICAOF_NOT_ALLOWED],
  ['slaveof', () => REPLICAOF_NOT_ALLOWED],
  ['failover', () => FAILOVER_NOT_ALLOWED],
]);

/** Returns the error if a cluster node rejects this command regardless of its keys' slots. */
export function checkCommandInCluster(
  name: string,
  argv: readonly ByteString[],
  compat: RejectionCompat,
): ErrorReply | undefined {
  return COMMAND_CHECKS.get(name)?.(argv, compat);
}

/** Whether the argument is a non-zero integer. Anything else is left for the command itself to reject. */
function isOtherDatabase(arg: ByteString | undefined): boolean {
  return arg !== undefined && /^-?[1-9]\d*$/.test(arg);
}

/** Rejects SORT with a BY or GET pattern that could refer to keys on other nodes. */
function checkSortPatterns(
  argv: readonly ByteString[],
  { sortsWithinSlot }: RejectionCompat,
): ErrorReply | undefined {
  const isHere = (pattern: ByteString): boolean =>
    sortsWithinSlot && slotOfPattern(pattern) === hashSlotOf(argv[1]!);
  for (let i = 2; i < argv.length - 1; i++) {
    const arg = argv[i]!;
    if (isKeyword(arg, 'LIMIT')) i += 2;
    else if (isKeyword(arg, 'STORE')) i++;
    else if (isKeyword(arg, 'GET')) {
      const pattern = argv[++i]!;
      if (!sortsWithinSlot) return SORT_GET_DENIED;
      if (pattern !== '#' && !isHere(pattern)) return SORT_GET_CROSS_SLOT;
    } else if (isKeyword(arg, 'BY')) {
      const pattern = argv[++i]!;
      if (pattern.includes('*') && !isHere(pattern))
        return sortsWithinSlot ? SORT_BY_CROSS_SLOT : SORT_BY_DENIED;
    }
  }
  return undefined;
}

function valueAfterKeyword(arg: string, argv: readonly ByteString[], from: number): ByteString | undefined {
  for (let i = from; i < argv.length; i++) if (isKeyword(argv[i]!, arg)) return argv[i + 1];
  return undefined;
}
