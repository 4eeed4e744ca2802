/** Commands that run scripts and functions. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as evaluation from './scripting/eval.ts';
import * as fcall from './scripting/fcall.ts';
import * as script from './scripting/script.ts';

export const scriptingCommands: readonly Command[] = collectCommands(evaluation, fcall, script);
