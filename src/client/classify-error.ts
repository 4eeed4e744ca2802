/** Recognises the errors of servers and connections. Client libraries only report most of them as a message. */
import { isError } from '../base/error.ts';

/**
 * Whether a cluster has refused a script because its hash slot is migrating, and its keys aren't all on one node. ioredis
 * retries such a script, and may give up at a redirection between the two nodes.
 */
export function isSlotMigrationError(error: unknown): boolean {
  return isError(error) && /\bTRYAGAIN\b|redirections.{0,200}\b(ASK|MOVED)\b/.test(error.message);
}

/** Whether a replica has refused a write, or the WAITAOF that follows one. After a failover, that can be the former master. */
export function isReadOnlyError(error: unknown): boolean {
  return isError(error) && /\bREADONLY\b|WAITAOF cannot be used with replica/.test(error.message);
}

/** Whether the client has given up waiting for a reply. node-redis's error has no message. */
export function isTimeoutError(error: Error): boolean {
  return /time(d )?out/i.test(error.constructor.name + error.message);
}

/** Whether a sharded server has rejected a call because its keys are in different hash slots. */
export function isCrossSlotError(error: unknown): boolean {
  return isError(error) && /CROSSSLOT|(same|several|different) (hash )?slots?/i.test(error.message);
}

/** Whether the server has rejected a call because of a key's type or permissions, so that calls for other keys may work. */
export function isKeyError({ message }: Error): boolean {
  const [refusal = ''] = /\bNOPERM\b.*/.exec(message) ?? [];
  const [, refused = ''] = / to access (.*)/.exec(refusal) ?? [];
  return /\bWRONGTYPE\b/.test(message) || /\bkeys?\b/.test(refused);
}

/** Whether the server has closed an established connection. node-redis's error for an orderly close has no code. */
export function isConnectionReset({ code, message }: NodeJS.ErrnoException): boolean {
  return code === 'ECONNRESET' || code === 'EPIPE' || message === 'Socket closed unexpectedly';
}

/** Whether check.lua, or the adapter of a mock, has said that locks can't work on this server. Some clients add a colon to the code. */
export function isUnsupportedError({ message }: Error): boolean {
  return /\bUNSUPPORTED:? locks\b/.test(message);
}
