/**
 * Encodes and decodes tickets, the strings with which one process transfers a lock to another. A ticket has the form
 * `tidelock1.<body>.<checksum>`, where the body is base64url-encoded JSON.
 */
import { createHash } from 'node:crypto';

const TICKET_VERSION = 'tidelock1';
const CHECKSUM_LENGTH = 8;
/** The longest names make a ticket of 2.1 million characters, if JSON has to escape every one of theirs. */
const MAX_TICKET_LENGTH = 3_000_000;

export interface TransferTicket {
  readonly prefix: string;
  readonly resources: readonly string[];
  /** The lock value and fencing token of the holder that is transferring the lock. */
  readonly value: string;
  readonly token: number;
  readonly ttlMs: number;
  /** The permit's number, for a semaphore. */
  readonly slot?: number | undefined;
}

export function formatTicket(ticket: TransferTicket): string {
  const body = Buffer.from(JSON.stringify(ticket)).toString('base64url');
  return `${TICKET_VERSION}.${body}.${checksumOf(body)}`;
}

/** @throws TypeError if the string isn't an intact ticket, or the ticket is for a different prefix */
export function parseTicket(text: string, prefix: string): TransferTicket {
  if (typeof text === 'string' && text.length > MAX_TICKET_LENGTH)
    throw new TypeError(`a ticket has at most ${MAX_TICKET_LENGTH} characters, got ${text.length}`);
  const [version, body = '', checksum, ...rest] = typeof text === 'string' ? text.split('.') : [];
  if (version !== TICKET_VERSION)
    throw new TypeError('adopt() needs the string that lock.transfer() returned');
  const ticket = checksum === checksumOf(body) && rest.length === 0 ? decodeTicketBody(body) : undefined;
  if (ticket === undefined)
    throw new TypeError('the ticket is damaged: pass it on exactly as lock.transfer() returned it');
  if (ticket.prefix !== prefix)
    throw new TypeError(
      `the ticket is for locks with the prefix ${ticket.prefix}, but these have the prefix ${prefix}`,
    );
  return ticket;
}

function decodeTicketBody(body: string): TransferTicket | undefined {
  try {
    const ticket: TransferTicket = JSON.parse(Buffer.from(body, 'base64url').toString());
    const { resources, value, token, ttlMs, slot = 0 } = ticket;
    const isValid =
      Array.isArray(resources) &&
      typeof value === 'string' &&
      [token, ttlMs, slot].every(Number.isSafeInteger);
    return isValid ? ticket : undefined;
  } catch {
    return undefined;
  }
}

function checksumOf(body: string): string {
  return createHash('sha1').update(body).digest('hex').slice(0, CHECKSUM_LENGTH);
}
