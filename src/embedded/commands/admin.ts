/** Commands that configure, describe and shut down a server. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as command from './admin/command.ts';
import * as config from './admin/config.ts';
import * as module from './admin/module.ts';
import * as shutdown from './admin/shutdown.ts';

export const adminCommands: readonly Command[] = collectCommands(command, config, module, shutdown);
