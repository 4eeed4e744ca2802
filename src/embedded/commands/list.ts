/** The list commands. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as blocking from './list/blocking.ts';
import * as edit from './list/edit.ts';
import * as move from './list/move.ts';
import * as pop from './list/pop.ts';
import * as push from './list/push.ts';
import * as read from './list/read.ts';

export const listCommands: readonly Command[] = collectCommands(blocking, edit, move, pop, push, read);
