/** Checks the commands that a script calls on a cluster node. A script may only use keys that this node serves. */
import { ErrorReply } from '../../../base/reply.ts';
import type { RoutingMode } from '../../core/client/routing-mode.ts';
import type { ScriptRequest } from '../../core/port/cluster-membership.ts';
import type { Database } from '../../keyspace/database.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import {
  CLUSTER_DOWN,
  CROSS_SLOT,
  DOWN_FOR_WRITES,
  routeAfterWrite,
  routeRequests,
  SLOT_NOT_SERVED,
} from './redirection.ts';
import { checkCommandInCluster, type RejectionCompat } from './rejected-command.ts';

const NON_LOCAL_KEY = new ErrorReply('ERR Script attempted to access a non local key in a cluster node');
const NON_LOCAL_KEY_SHORT = new ErrorReply('ERR Attempted to access a non local key in a cluster node');
const UNSERVED = new ErrorReply('ERR Script attempted to access a slot not served');
const CROSS_SLOT_KEYS = new ErrorReply(
  'ERR Script attempted to access keys that do not hash to the same slot',
);
const COMMAND_WHILE_DOWN = new ErrorReply(
  'ERR Script attempted to execute a command while the cluster is down',
);
const WRITE_WHILE_DOWN = new ErrorReply(
  'ERR Script attempted to execute a write command while the cluster is down and readonly',
);

interface ScriptCallCompat extends RejectionCompat {
  readonly hasSlotErrorsInScripts: boolean;
  readonly omitsSlotErrorsInScripts: boolean;
}

/** Chooses the error for keys that span several slots, are in an unserved slot, or are on another node. */
function nonLocalKeyError(route: ErrorReply, name: string, compat: ScriptCallCompat): ErrorReply {
  if (compat.omitsSlotErrorsInScripts) return NON_LOCAL_KEY_SHORT;
  if (!compat.hasSlotErrorsInScripts) return NON_LOCAL_KEY;
  if (route === SLOT_NOT_SERVED) return UNSERVED;
  if (route !== CROSS_SLOT) return NON_LOCAL_KEY;
  return new ErrorReply(
    `ERR Command '${name}' in script attempted to access keys that don't hash to the same slot`,
  );
}

/**
 * Returns the error if a script may not run this command. `mode` is the calling client's routing state, which records
 * the hash slot that the script has used.
 */
export function checkScriptCall(
  state: ClusterState,
  db: Database,
  mode: RoutingMode,
  { command, argv, staysInSlot, hasWritten }: ScriptRequest,
  compat: ScriptCallCompat,
): ErrorReply | undefined {
  const request = { command, argv };
  const route = hasWritten
    ? routeAfterWrite(state, db, mode, request)
    : routeRequests(state, db, mode, [request]);
  if (route === CLUSTER_DOWN) return COMMAND_WHILE_DOWN;
  if (route === DOWN_FOR_WRITES) return WRITE_WHILE_DOWN;
  if (route instanceof ErrorReply) return nonLocalKeyError(route, command.fullName, compat);
  if (route.slot >= 0 && staysInSlot) {
    if (mode.slot >= 0 && mode.slot !== route.slot) return CROSS_SLOT_KEYS;
    mode.slot = route.slot;
  }
  return checkCommandInCluster(command.fullName, argv, compat);
}
