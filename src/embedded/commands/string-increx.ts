/** INCREX. It is a family of its own, so that the common string commands load without it. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as increx from './string/increx.ts';

export const stringIncrexCommands: readonly Command[] = collectCommands(increx);
