/** The console's `help` command. As in redis-cli, the client answers it and the server never sees it. */

import { usageOf } from '../../lint/diagnostic/usage.ts';
import { commandOf } from '../../lint/editor/command.ts';

const HELP_OVERVIEW = `Type a Redis command, as in redis-cli:
  KEYS *        list all keys
  SET name ada  write a key
  help SET      describe a command
↑ and ↓ recall commands, → completes.`;

/** @param topic the words after `help` */
export function formatHelp(topic: readonly string[]): string {
  if (topic.length === 0) return HELP_OVERVIEW;
  const command = commandOf(topic);
  if (command === undefined) return `There is no command called ${topic.join(' ')}.`;
  return `${usageOf(command)}\n${command.summary}`;
}
