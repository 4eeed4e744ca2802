/**
 * Lists the few Redis commands that led to a violation: the latest ones of the clients involved, and those that set or
 * last changed their keys. It needs a history with network messages.
 */
import type { Violation } from '../check/guarantee/violation.ts';
import type { EventOf, LabEvent } from '../history/event.ts';
import { formatInstant } from '../history/format-time.ts';
import type { History } from '../history/history.ts';
import { clientOf } from './describe-event.ts';
import { displayName } from './display-name.ts';

/** The number of latest commands to show for each client, unless there are more servers than that. */
const COMMANDS_PER_CLIENT = 3;
const MAX_COMMANDS = 16;

/** A request that reached a server. */
interface Command {
  readonly request: EventOf<'delivered'>;
  reply?: string;
  /** The locks whose keys it set, renewed or deleted. */
  readonly changedLocks: string[];
  /** The same client's previous request to that server. */
  readonly previous: Command | undefined;
}

/** Returns one line for each command, in the order that the servers ran them. */
export function describeCommandsBefore({ header, events }: History, violation: Violation): readonly string[] {
  const all = readCommands(events.filter(({ at }) => at <= violation.atUs));
  const selected = new Set(violation.locks.flatMap((lock) => selectCommands(all, lock, header.instances)));
  return all
    .filter((command) => selected.has(command))
    .slice(-MAX_COMMANDS)
    .map(({ request: { at, client, instance, text }, reply = '(no reply)' }) => {
      const server = header.instances.length > 1 ? ` to ${displayName(instance)}` : '';
      return `${formatInstant(at).padStart(14)}  ${displayName(client)}${server}: ${text} → ${reply}`;
    });
}

/** A server runs a request as it arrives, so its writes and its reply come next in the history. */
function readCommands(events: readonly LabEvent[]): readonly Command[] {
  const commands: Command[] = [];
  const latestByLink = new Map<string, Command>();
  for (const event of events) {
    if (event.kind === 'delivered' && event.way === 'to') {
      const command = { request: event, changedLocks: [], previous: latestByLink.get(linkOf(event)) };
      commands.push(command);
      latestByLink.set(linkOf(event), command);
    } else if (event.kind === 'sent' && event.way === 'from') {
      const command = latestByLink.get(linkOf(event));
      // The last message of that instant is the reply, because a script may publish a message before it returns.
      if (command && (command.reply === undefined || command.request.at === event.at))
        command.reply = event.text;
    } else if (
      event.kind === 'key-granted' ||
      event.kind === 'key-extended' ||
      event.kind === 'key-released'
    ) {
      const command = commands.at(-1);
      if (command?.request.at === event.at) command.changedLocks.push(event.owner);
    }
  }
  return commands;
}

function selectCommands(
  all: readonly Command[],
  lock: string,
  instances: readonly string[],
): readonly (Command | undefined)[] {
  const isOwn = ({ request }: Command) => request.client === clientOf(lock);
  return instances.flatMap((instance) => {
    const commands = all.filter(({ request }) => request.instance === instance);
    const latest = commands.filter(isOwn).slice(-Math.ceil(COMMANDS_PER_CLIENT / instances.length));
    const writes = commands.filter(({ changedLocks }) => changedLocks.includes(lock));
    const lastWrite = writes.at(-1);
    // If another client changed the key, its previous command usually shows why, such as the GET before a DEL.
    const reason = lastWrite === undefined || isOwn(lastWrite) ? undefined : lastWrite.previous;
    return [...latest, writes[0], lastWrite, reason];
  });
}

function linkOf({ client, instance }: EventOf<'sent' | 'delivered'>): string {
  return `${client} ${instance}`;
}
