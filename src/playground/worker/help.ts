/** The console's `help` command. As in redis-cli, the client answers it and the server never sees it. */
import { commandOf } from '../../lint/editor/command.ts';
import { usageOf } from '../../lint/finding/usage.ts';

const OVERVIEW = `Type a Redis command, as you would in redis-cli:
  KEYS *          lists all keys
  SET name ada    changes the data shown above
  help SET        describes a command
Press ↑ and ↓ for earlier commands, and → to complete a command's name.`;

/** @param topic the words after `help` */
export function helpText(topic: readonly string[]): string {
  if (topic.length === 0) return OVERVIEW;
  const command = commandOf(topic);
  if (command === undefined) return `There is no command called ${topic.join(' ')}.`;
  return `${usageOf(command)}\n${command.summary}`;
}
