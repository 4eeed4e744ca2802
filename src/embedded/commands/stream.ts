/** The stream commands. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as idempotency from './stream/idempotency.ts';
import * as range from './stream/range.ts';
import * as remove from './stream/remove.ts';
import * as add from './stream/xadd.ts';
import * as read from './stream/xread.ts';
import * as trim from './stream/xtrim.ts';

export const streamCommands: readonly Command[] = collectCommands(
  add,
  range,
  read,
  remove,
  trim,
  idempotency,
);
