/** The JSON commands. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as array from '../json/command/array.ts';
import * as get from '../json/command/get.ts';
import * as inspect from '../json/command/inspect.ts';
import * as scalar from '../json/command/scalar.ts';
import * as set from '../json/command/set.ts';

export const jsonCommands: readonly Command[] = collectCommands(get, set, scalar, array, inspect);
