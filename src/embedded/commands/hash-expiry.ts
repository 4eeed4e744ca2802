/** The commands for hash field expiration, and related commands that were added with them. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as expire from './hash/expire.ts';
import * as hgetdel from './hash/hgetdel.ts';
import * as withExpiry from './hash/with-expiry.ts';

export const hashExpiryCommands: readonly Command[] = collectCommands(expire, withExpiry, hgetdel);
