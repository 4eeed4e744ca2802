/** Recognises node-redis 3, which has the same method names as ioredis, but only supports callbacks. */

/**
 * Call it before sending anything.
 * @param who the feature that needs a newer client, for the message
 * @throws TypeError for a node-redis 3 client
 */
export function rejectCallbackClient(client: object, name: string, who: string): void {
  if ('internal_send_command' in client)
    throw new TypeError(
      `${name} is a node-redis 3 client: ${who} require node-redis 4 or later, or ioredis 5`,
    );
}
