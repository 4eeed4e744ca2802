/** Queues scripts and functions in a transaction of node-redis 4. */
import { hasMethod } from '../transport/has-method.ts';
import type { Operands } from '../transport/sender.ts';

/** A cluster's transaction takes the routing key first, so its `addCommand` has three parameters. */
interface NodeRedis4Multi {
  addCommand(...given: readonly unknown[]): unknown;
}

export function isNodeRedis4Multi(pipeline: object): pipeline is NodeRedis4Multi {
  return hasMethod(pipeline, 'commandsExecutor') && hasMethod(pipeline, 'addCommand');
}

/**
 * Queues a raw command, because the methods of node-redis 4 don't route a script by its keys, take other arguments in
 * legacy mode, and lack `fCall` in 4.0.
 */
export function queueInNodeRedis4(
  multi: NodeRedis4Multi,
  head: readonly string[],
  { keys, args }: Operands,
): void {
  const command = [...head, String(keys.length), ...keys, ...args];
  if (multi.addCommand.length === 3) multi.addCommand(keys[0], command);
  else multi.addCommand(command);
}
