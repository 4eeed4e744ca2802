/** The consumer group commands, and XINFO. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as deletion from './stream/group/delete-entries.ts';
import * as pending from './stream/group/pending.ts';
import * as autoClaim from './stream/group/xautoclaim.ts';
import * as claim from './stream/group/xclaim.ts';
import * as group from './stream/group/xgroup.ts';
import * as nack from './stream/group/xnack.ts';
import * as read from './stream/group/xreadgroup.ts';
import * as info from './stream/xinfo.ts';

export const streamGroupCommands: readonly Command[] = collectCommands(
  info,
  autoClaim,
  claim,
  deletion,
  group,
  pending,
  read,
  nack,
);
