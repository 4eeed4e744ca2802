/** Creates system errors with the same messages and fields as Node's, because clients inspect them. */
import type { Peer, SocketFault } from './network.ts';

/** The `errno` values that Node reports on Linux. */
const ERRNO_VALUES = { ECONNREFUSED: -111, ECONNRESET: -104, ENOENT: -2, ENOTFOUND: -3008 };

interface SystemErrorFields {
  readonly code: keyof typeof ERRNO_VALUES;
  readonly syscall: string;
}

function createSystemError<Fields extends SystemErrorFields>(text: string, fields: Fields): Error & Fields {
  return Object.assign(new Error(text), { errno: ERRNO_VALUES[fields.code], ...fields });
}

/** @param peer the address to include in the error, if connecting failed */
export function createSocketError(code: SocketFault, syscall: 'connect' | 'read', peer?: Peer): Error {
  if (peer === undefined) return createSystemError(`${syscall} ${code}`, { code, syscall });
  return createSystemError(`${syscall} ${code} ${peer.address}:${peer.port}`, { code, syscall, ...peer });
}

/** Creates the error for an unknown host name. */
export function createDnsLookupError(hostname: string): Error {
  return createSystemError(`getaddrinfo ENOTFOUND ${hostname}`, {
    code: 'ENOTFOUND',
    syscall: 'getaddrinfo',
    hostname,
  });
}

/**
 * Creates the error for a file that the simulated process isn't allowed to read. The error is ENOENT, as if the file
 * didn't exist.
 */
export function createFileNotFoundError(path: string): Error {
  return createSystemError(`ENOENT: no such file or directory, open '${path}'`, {
    code: 'ENOENT',
    syscall: 'open',
    path,
  });
}
