/** The string commands. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as counter from './string/counter.ts';
import * as deletion from './string/delete.ts';
import * as lcs from './string/lcs.ts';
import * as mset from './string/mset.ts';
import * as read from './string/read.ts';
import * as set from './string/set.ts';
import * as write from './string/write.ts';

export const stringCommands: readonly Command[] = collectCommands(
  counter,
  lcs,
  mset,
  read,
  set,
  deletion,
  write,
);
