/** The pub/sub commands. */
import { type Command, collectCommands } from '../core/command/command.ts';
import * as publish from './pubsub/publish.ts';
import * as subscribe from './pubsub/subscribe.ts';

export const pubsubCommands: readonly Command[] = collectCommands(publish, subscribe);
