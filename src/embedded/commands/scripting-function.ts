/** The FUNCTION command, which manages function libraries. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as functions from './scripting/function.ts';

export const scriptingFunctionCommands: readonly Command[] = collectCommands(functions);
