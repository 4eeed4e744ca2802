/**
 * Access control for the HTTP server. Requests need the token, if one is set, and requests from web pages are always
 * rejected.
 */

import type { IncomingMessage } from 'node:http';
import { isLoopback } from '../../base/input/loopback.ts';
import type { Core } from '../core/core.ts';
import { RestError } from './limit.ts';
import { splitTarget } from './request.ts';

/** Returns a function that checks a request, and throws a RestError if access is denied. */
export function createAccessCheck(core: Core, token: string | undefined): (request: IncomingMessage) => void {
  return (request) => {
    const { origin, 'sec-fetch-site': site = 'none', host = '' } = request.headers;
    // Browsers add these headers, and a page cannot remove them. `none` means that the user typed the URL.
    if (origin !== undefined || site !== 'none')
      throw new RestError(403, 'ERR requests from web pages are not allowed');
    if (
      token === undefined
        ? !core.users.default.allowsPasswordlessLogin
        : !tokensMatch(readRequestToken(request), token)
    )
      throw new RestError(401, 'WRONGPASS invalid or missing auth token');
    // If no auth token is configured, only accept local host names. Otherwise a web page could use DNS rebinding to
    // reach this server under the page's own host name.
    if (token === undefined && !isLoopback(host.replace(/:\d+$/, '')))
      throw new RestError(403, 'ERR without a token, the host in the URL must be localhost or 127.0.0.1');
  };
}

function readRequestToken({ headers: { authorization = '' }, url = '' }: IncomingMessage): string {
  if (/^bearer /i.test(authorization)) return authorization.slice('bearer '.length);
  return new URLSearchParams(splitTarget(url)[1]).get('_token') ?? '';
}

/** Compares in constant time. `timingSafeEqual` would need a new Buffer for each request. */
function tokensMatch(given: string, token: string): boolean {
  let difference = given.length ^ token.length;
  for (let i = 0; i < given.length; i++)
    difference |= given.charCodeAt(i) ^ token.charCodeAt(i % token.length);
  return difference === 0;
}
