/**
 * Serves the playground to browsers on this machine. It listens only on 127.0.0.1, requires an unguessable token in the
 * path, and checks the Host header to prevent DNS rebinding.
 */
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { readLimitedStream } from '../../base/file/read-limited.ts';
import { MAX_SCRIPT_MB } from '../../script-tools/project/file/read-text.ts';

export interface PageServer {
  /** The page's URL, including the token. */
  readonly url: string;
  close(): Promise<void>;
}

/** A request that has passed the host and token checks. */
export interface PageRequest {
  /** The part of the path after the token. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly method: string;
  readonly headers: IncomingMessage['headers'];
  /** Reads the request body. */
  text(): Promise<string>;
}

export interface PageResponse {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Buffer;
}

export interface PageOptions {
  readonly port: number;
  /** With port 0, a target gets the same port each time if that is free, because a tab stores its edits by port. */
  readonly target?: string;
  /**
   * Handles requests for anything but the page's static files. Resolves to undefined for a path that it doesn't handle.
   */
  readonly handleRequest?: (pageRequest: PageRequest) => Promise<PageResponse | undefined>;
}

const HOST = '127.0.0.1';
const TOKEN_BYTES = 16;
/** These are below the ports that systems assign, and browsers block none of them. */
const USUAL_PORTS = { first: 17_000, count: 9_000 };

/**
 * Content security policies. The page allows inline `style` attributes, because browsers add them while the user types.
 * Only the worker may evaluate code, which it needs for compiled Lua, and it can't load anything.
 */
const CONTENT_SECURITY_POLICIES = {
  page: "default-src 'none'; script-src 'self'; worker-src 'self'; style-src 'self'; style-src-attr 'unsafe-inline'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  worker: "default-src 'none'; script-src 'unsafe-eval'",
} as const;

interface PageFile {
  readonly name: string;
  readonly type: string;
  readonly contentSecurityPolicy: keyof typeof CONTENT_SECURITY_POLICIES;
}

/** The static files, by the path after the token. Nothing else is served, which rules out path traversal. */
const STATIC_FILES: Readonly<Record<string, PageFile>> = {
  '': { name: 'index.html', type: 'text/html; charset=utf-8', contentSecurityPolicy: 'page' },
  'index.html': { name: 'index.html', type: 'text/html; charset=utf-8', contentSecurityPolicy: 'page' },
  'icon.svg': { name: 'icon.svg', type: 'image/svg+xml', contentSecurityPolicy: 'page' },
  'page.css': { name: 'page.css', type: 'text/css; charset=utf-8', contentSecurityPolicy: 'page' },
  'start.js': { name: 'start.js', type: 'text/javascript; charset=utf-8', contentSecurityPolicy: 'page' },
  'page.js': { name: 'page.js', type: 'text/javascript; charset=utf-8', contentSecurityPolicy: 'page' },
  'files.js': { name: 'files.js', type: 'text/javascript; charset=utf-8', contentSecurityPolicy: 'page' },
  'worker.js': { name: 'worker.js', type: 'text/javascript; charset=utf-8', contentSecurityPolicy: 'worker' },
};

const COMMON_HEADERS = {
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cross-origin-resource-policy': 'same-origin',
  'cross-origin-opener-policy': 'same-origin',
  'cache-control': 'no-store',
};

/**
 * Starts the HTTP server for the playground.
 * @param directory the directory that contains the built page
 * @throws Node's error if the port is in use
 */
export async function servePage(directory: string, options: PageOptions): Promise<PageServer> {
  const token = randomBytes(TOKEN_BYTES).toString('hex');
  const server = createServer((request, response) => void reply(request, response));
  const listen = (port: number) => once(server.listen(port, HOST), 'listening');
  if (options.port !== 0 || options.target === undefined) await listen(options.port);
  else {
    const hash = createHash('sha1').update(options.target).digest().readUInt32BE();
    await listen(USUAL_PORTS.first + (hash % USUAL_PORTS.count)).catch(() => listen(0));
  }
  const { port } = server.address() as AddressInfo;
  const hosts = [`${HOST}:${port}`, `localhost:${port}`];

  async function reply(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const send = ({ status, headers, body }: PageResponse): void => {
      response.writeHead(status, {
        'content-type': 'text/plain; charset=utf-8',
        ...COMMON_HEADERS,
        ...headers,
      });
      response.end(request.method === 'HEAD' ? undefined : body);
    };
    try {
      send(await respondTo(parseRequest(request, { hosts, token }), directory, options));
    } catch (error) {
      if (response.headersSent) response.destroy();
      else send(errorResponse(500, error instanceof Error ? error.message : String(error)));
    }
  }

  return {
    url: `http://${HOST}:${port}/${token}/`,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

export function errorResponse(status: number, reason: string): PageResponse {
  return { status, body: `${reason}\n` };
}

export function jsonResponse(value: unknown): PageResponse {
  return { status: 200, headers: { 'content-type': 'application/json' }, body: JSON.stringify(value) };
}

/** Checks the URL, host and token. Returns the parsed request, or the error response. */
function parseRequest(
  request: IncomingMessage,
  { hosts, token }: { readonly hosts: readonly string[]; readonly token: string },
): PageRequest | PageResponse {
  const { headers, method = 'GET', url = '' } = request;
  if (!URL.canParse(url, `http://${HOST}`)) return errorResponse(400, 'The URL is invalid.');
  const { pathname, searchParams } = new URL(url, `http://${HOST}`);
  const [, given, ...path] = pathname.split('/');
  if (!hosts.includes(headers.host ?? ''))
    return errorResponse(403, 'The playground is only available at 127.0.0.1 or localhost.');
  if (given !== token || path.length === 0)
    return errorResponse(403, 'Open the full URL that tidelock play printed.');
  return { path: path.join('/'), query: searchParams, method, headers, text: () => readBody(request) };
}

async function respondTo(
  pageRequest: PageRequest | PageResponse,
  directory: string,
  { handleRequest }: PageOptions,
): Promise<PageResponse> {
  if ('status' in pageRequest) return pageRequest;
  const own = await handleRequest?.(pageRequest);
  if (own !== undefined) return own;
  const { path, method } = pageRequest;
  if (method !== 'GET' && method !== 'HEAD') return errorResponse(405, 'Only GET and HEAD are allowed here.');
  const file = Object.hasOwn(STATIC_FILES, path) ? STATIC_FILES[path] : undefined;
  if (file === undefined) return errorResponse(404, 'File not found.');
  const headers = {
    'content-type': file.type,
    'content-security-policy': CONTENT_SECURITY_POLICIES[file.contentSecurityPolicy],
  };
  return { status: 200, headers, body: await readFile(join(directory, file.name)) };
}

async function readBody(request: IncomingMessage): Promise<string> {
  const body = await readLimitedStream(request.iterator({ destroyOnReturn: false }), MAX_SCRIPT_MB).catch(
    (error: Error) => {
      // The browser only reads the response once it has sent the whole request.
      request.resume();
      throw new Error(`Cannot write the script: ${error.message}.`);
    },
  );
  return body.toString();
}
