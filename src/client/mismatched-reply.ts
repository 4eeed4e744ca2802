/**
 * The error for a reply that belongs to another command. Redis's protocol matches replies to commands only by their order,
 * and clients and proxies have got that wrong, usually after a connection reset.
 */

export const MISMATCH_MESSAGE =
  "the Redis client returned another command's reply. " +
  'The client or a proxy is mixing up replies, as node-redis 5 can after a connection reset, so your other commands may get ' +
  'wrong replies too. Replace the client or restart the process, and upgrade the client library or the proxy';

/** It doesn't quote the reply, which may contain the application's data. */
export class MismatchedReply extends Error {
  constructor() {
    super(MISMATCH_MESSAGE);
  }
}
