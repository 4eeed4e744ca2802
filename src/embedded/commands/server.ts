/** Commands about the server or whole databases, including INFO, which clients send when they connect. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as info from './server/info.ts';
import * as keyspace from './server/keyspace.ts';
import * as time from './server/time.ts';

export const serverCommands: readonly Command[] = collectCommands(info, keyspace, time);
