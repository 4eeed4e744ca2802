/** Parses server URLs: the forms that redis-cli accepts, and `unix://` for Unix sockets. */
import { tryDecodeUri } from '../terminal/redaction.ts';

/** The address of a server, with user and password. */
export interface ServerUrl {
  /** The address to show in messages, without the user name and password. */
  readonly displayAddress: string;
  readonly address: { readonly path: string } | { readonly host: string; readonly port: number };
  readonly isTls: boolean;
  readonly user?: string;
  readonly password?: string;
  /** The database number as written in the URL. The server validates it. */
  readonly db?: string;
  /** The text after `?` or `#`. `parseServerOption` obeys or refuses what matters in it. */
  readonly parameters: URLSearchParams;
}

const EXPECTED_URL_FORMS = 'expected redis://[[user:]password@]host[:port][/db], rediss://… or unix:///path';
const DEFAULT_PORT = 6379;

/** @throws Error that lists the valid forms, and never contains the password */
export function parseServerUrl(text: string): ServerUrl {
  const [, scheme = '', rest = ''] = /^([a-z]+):\/\/(.*)$/is.exec(text) ?? [];
  const kind = scheme.toLowerCase();
  if (!['redis', 'rediss', 'unix'].includes(kind))
    throw new Error(
      `${scheme === '' ? 'the value' : stripCredentials(text)} is not a server URL: ${EXPECTED_URL_FORMS}`,
    );
  // The last @ ends the password, which may contain any character.
  const at = rest.lastIndexOf('@');
  const credentials = at < 0 ? {} : parseCredentials(rest.slice(0, at));
  const [place = '', ...query] = rest.slice(at + 1).split(/[?#]/);
  const common = { ...credentials, parameters: new URLSearchParams(query.join('&')) };
  if (kind === 'unix' && place === '') throwMalformedUrl(text);
  if (kind === 'unix')
    return { ...common, displayAddress: place, address: { path: tryDecodeUri(place) }, isTls: false };
  const [, bracketed, bare = '', port = '', db = ''] =
    /^(?:\[([\da-f:.%\w]+)\]|([^:/[\]]*))(?::(\d+))?(?:\/(.*))?$/is.exec(place) ?? throwMalformedUrl(text);
  const host = bracketed ?? bare;
  if (host === '')
    throw new Error(
      `${stripCredentials(text)} has no host. If the host comes from a shell variable, set that variable. For this machine, write 127.0.0.1.`,
    );
  const portNumber = port === '' ? DEFAULT_PORT : Number(port);
  if (portNumber > 65535) throwMalformedUrl(text);
  return {
    ...common,
    displayAddress: `${bracketed === undefined ? host : `[${host}]`}:${portNumber}`,
    address: { host, port: portNumber },
    isTls: kind === 'rediss',
    ...(db !== '' && { db: tryDecodeUri(db) }),
  };
}

/** Parses `user:password`, `user:`, `:password`, or just `password`. */
function parseCredentials(userInfo: string): Pick<ServerUrl, 'user' | 'password'> {
  const colon = userInfo.indexOf(':');
  const password = tryDecodeUri(userInfo.slice(colon + 1));
  return {
    ...(colon > 0 && { user: tryDecodeUri(userInfo.slice(0, colon)) }),
    ...(password !== '' && { password }),
  };
}

function throwMalformedUrl(text: string): never {
  throw new Error(`${stripCredentials(text)} is not a server URL: ${EXPECTED_URL_FORMS}`);
}

function stripCredentials(text: string): string {
  return text.replace(/\/\/.*/s, (rest) => rest.replace(/^.*@/s, '//')).replace(/[?#].*/s, '');
}

/** Returns the server's host. A Unix socket is on `localhost`. */
export function hostOf({ address }: ServerUrl): string {
  return 'host' in address ? address.host : 'localhost';
}
