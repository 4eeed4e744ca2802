/** The sorted set commands. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as add from './zset/add.ts';
import * as count from './zset/count.ts';
import * as member from './zset/member.ts';
import * as pop from './zset/pop.ts';
import * as random from './zset/random.ts';
import * as range from './zset/range.ts';

export const zsetCommands: readonly Command[] = collectCommands(add, count, member, pop, random, range);
