/**
 * Asks a replica whether it has skipped writes. redis-server acknowledges a write even if it doesn't know the command,
 * and only counts that in INFO.
 */
import { once } from 'node:events';
import { bytes } from '../../../base/bytes.ts';
import type { Config } from '../../core/parameter/config.ts';
import type { ServerAddress } from '../../core/port/replication.ts';
import { encodeRequest } from '../../wire/request.ts';
import { openSocket } from '../replica/open-socket.ts';
import { SocketInput } from '../replica/socket-input.ts';

/**
 * Logs in as this server would if the replica were its master. The count starts when the replica does, or at its last
 * CONFIG RESETSTAT.
 * @throws Error if the replica doesn't tell
 */
export async function countSkippedWrites(config: Config, replica: ServerAddress, signal: AbortSignal) {
  const { socket, openEvent } = openSocket(config, replica);
  const input = new SocketInput(socket);
  signal.addEventListener('abort', () => socket.destroy());
  const ask = async (...args: readonly string[]): Promise<string> => {
    socket.write(encodeRequest(args.map(bytes)));
    const line = await input.readLine();
    if (line.startsWith('-')) throw new Error(line.slice(1));
    return line;
  };
  try {
    await once(socket, openEvent, { signal });
    const { masterauth, masteruser } = config;
    if (masterauth !== '') await ask('AUTH', ...(masteruser === '' ? [] : [masteruser]), masterauth);
    const info = await input.readBytes(Number((await ask('INFO', 'stats')).slice(1)));
    const [, count] = /^unexpected_error_replies:(\d+)/m.exec(info.toString()) ?? [];
    if (count === undefined) throw new Error('its INFO lacks unexpected_error_replies');
    return Number(count);
  } finally {
    socket.destroy();
  }
}
