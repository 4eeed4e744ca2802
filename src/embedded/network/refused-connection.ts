/** Builds the errors that a real socket would get when it can't connect or is reset, for in-process connections. */
import { constants } from 'node:os';

/** libuv's own numbers, which Node reports for DNS errors, and for all errors on Windows. */
export const LIBUV_ERRNO_BY_CODE = {
  ECONNREFUSED: -4078,
  ETIMEDOUT: -4039,
  EHOSTUNREACH: -4073,
  ENETUNREACH: -4062,
  ENOTFOUND: -3008,
  EAI_AGAIN: -3001,
};

export type ConnectErrorCode = keyof typeof LIBUV_ERRNO_BY_CODE;

/** The address that a client has asked for. */
export interface RefusedAddress {
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly path?: string | undefined;
}

const LIBUV_ECONNRESET = -4077;

export function connectionResetError(): Error {
  const errno = process.platform === 'win32' ? LIBUV_ECONNRESET : -constants.errno.ECONNRESET;
  return Object.assign(new Error('read ECONNRESET'), { errno, code: 'ECONNRESET', syscall: 'read' });
}

/** Builds the error that node:net emits, which names the resolved address rather than `localhost`. */
export function connectionRefusedError(
  { host = 'localhost', port = 6379, path }: RefusedAddress,
  code: ConnectErrorCode = 'ECONNREFUSED',
): Error {
  const errno = LIBUV_ERRNO_BY_CODE[code];
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN')
    return Object.assign(new Error(`getaddrinfo ${code} ${host}`), {
      errno,
      code,
      syscall: 'getaddrinfo',
      hostname: host,
    });
  const address = path || (host === 'localhost' ? '127.0.0.1' : host);
  return Object.assign(new Error(`connect ${code} ${path || `${address}:${port}`}`), {
    errno: process.platform === 'win32' ? errno : -constants.errno[code],
    code,
    syscall: 'connect',
    address,
    ...(!path && { port: Number(port) }),
  });
}
