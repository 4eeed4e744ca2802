/** Commands that combine several sorted sets. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as combine from './zset/combine.ts';

export const zsetCombinationCommands: readonly Command[] = collectCommands(combine);
