/** The replication commands. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as psync from './replication/psync.ts';
import * as replicaof from './replication/replicaof.ts';
import * as role from './replication/role.ts';
import * as wait from './replication/wait.ts';

export const replicationCommands: readonly Command[] = collectCommands(replicaof, role, wait, psync);
