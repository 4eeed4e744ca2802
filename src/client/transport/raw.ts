/** The parts of a transport for clients that take a command as one array. */
import type { Operand, Operands, ScriptCommand, Transport } from './sender.ts';

export const BUFFERS_UNSUPPORTED =
  'buffer() requires an ioredis, node-redis (4 or later) or GLIDE client, or an Engine';

/** Casts to `string[]`. The clients also accept Buffers, but each declares that differently in its types. */
export const castToStrings = (operands: readonly Operand[]): string[] => operands as string[];

export function toRawCommand(command: ScriptCommand, target: string, { keys, args }: Operands): string[] {
  return castToStrings([command, target, String(keys.length), ...keys, ...args]);
}

/** Returns the transport of a client that decodes every reply as text. */
export function rawTransport(
  send: (command: readonly string[]) => Promise<unknown>,
  connectionFor: Transport['connectionFor'],
): Transport {
  return {
    connectionFor,
    send: (command, target, operands) => {
      if (operands.wantsBuffers) throw new TypeError(BUFFERS_UNSUPPORTED);
      return send(toRawCommand(command, target, operands));
    },
  };
}

/** Converts status replies to Buffers, which an Engine and GLIDE return as strings even when asked for Buffers. */
export function stringsToBuffers(reply: unknown): unknown {
  if (typeof reply === 'string') return Buffer.from(reply);
  return Array.isArray(reply) ? reply.map(stringsToBuffers) : reply;
}
