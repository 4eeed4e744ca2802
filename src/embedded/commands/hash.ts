/** The hash commands. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as increment from './hash/increment.ts';
import * as random from './hash/random.ts';
import * as read from './hash/read.ts';
import * as write from './hash/write.ts';

export const hashCommands: readonly Command[] = collectCommands(increment, random, read, write);
