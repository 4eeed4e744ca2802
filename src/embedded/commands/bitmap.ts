/** The bitmap commands. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as bit from './bitmap/bit.ts';
import * as bitfield from './bitmap/bitfield.ts';
import * as combine from './bitmap/bitop.ts';
import * as search from './bitmap/search.ts';

export const bitmapCommands: readonly Command[] = collectCommands(bit, bitfield, combine, search);
