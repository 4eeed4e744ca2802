/** The set commands. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as combine from './set/combine.ts';
import * as member from './set/member.ts';
import * as random from './set/random.ts';

export const setCommands: readonly Command[] = collectCommands(combine, member, random);
