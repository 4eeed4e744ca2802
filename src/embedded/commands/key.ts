/** Generic commands, which work on keys of any type. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as expire from './key/expire.ts';
import * as object from './key/object.ts';
import * as presence from './key/presence.ts';
import * as scan from './key/scan.ts';
import * as ttl from './key/ttl.ts';

export const keyCommands: readonly Command[] = collectCommands(expire, scan, ttl, object, presence);
