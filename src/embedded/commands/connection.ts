/** The connection commands. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as client from './connection/client.ts';
import * as handshake from './connection/handshake.ts';
import * as session from './connection/session.ts';

export const connectionCommands: readonly Command[] = collectCommands(client, handshake, session);
