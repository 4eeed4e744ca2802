/** Commands that move or copy a key to another name, database or server. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as dump from './key/dump.ts';
import * as migrate from './key/migrate.ts';
import * as transfer from './key/transfer.ts';

export const keyTransferCommands: readonly Command[] = collectCommands(dump, migrate, transfer);
