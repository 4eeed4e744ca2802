/** Opens the listeners of `tidelock serve`: the TCP port, the TLS port and the Unix socket. */

import { isLoopback } from '../../base/input/loopback.ts';
import { describeSystemError } from '../../base/system-error.ts';
import {
  CANNOT_LISTEN,
  type RebindPort,
  TLS_UPDATE_FAILED,
} from '../../embedded/core/port/port-rebinders.ts';
import type { Engine } from '../../embedded/engine/engine.ts';
import type { ListenOptions, Server } from '../../embedded/network/server.ts';
import { type Setting, settingText } from './setting.ts';

const DEFAULT_PORT = 6379;
const DEFAULT_HOST = '127.0.0.1';

/**
 * Opens the configured listeners. `--unixsocket` on the command line replaces the TCP port, unless a port is also set.
 * `--port 0` picks a free port, whereas `port 0` in a file disables TCP. Beside a TLS port or a socket, the user may
 * have meant the latter, as in redis-server, so the free port is only open to this machine.
 * @throws Error that names the address and the reason, if it can't listen
 */
export async function listen(engine: Engine, settings: readonly Setting[]): Promise<readonly Server[]> {
  const text = (name: string): string => settingText(settings, name) ?? '';
  const host = hostsOf(text('bind'));
  const path = text('unixsocket');
  const isOption = (name: string): boolean =>
    settings.some((each) => each.parameter.name === name && each.name.startsWith('--'));
  const isAlone = path !== '' && isOption('unixsocket') && text('port') === '';
  const port = Number(text('port') || (isAlone ? 0 : DEFAULT_PORT));
  const isTcp = isOption('port') || port !== 0;
  const tlsPort = Number(text('tls-port') || 0);
  const secured = tlsPort === 0 ? [] : [await openTlsPort(engine, { port: tlsPort, host })];
  const isLoopbackOnly = isTcp && port === 0 && (tlsPort !== 0 || path !== '');
  const tcp = isTcp && { port, host: isLoopbackOnly ? toLoopback(host) : host };
  const plain =
    isTcp || path !== '' ? [await openListener(engine, { ...tcp, ...(path !== '' && { path }) })] : [];
  const servers = [...plain, ...secured];
  if (servers.length === 0)
    throw new Error('nowhere to listen, because port is 0: set port, tls-port or unixsocket');
  if (isLoopbackOnly) pinPortToLoopback(engine, host);
  openPortsOnConfigSet(engine);
  return servers;
}

/** Keeps the current plain port on loopback, whatever `bind` says now or later. */
function pinPortToLoopback({ core }: Engine, bind: readonly string[]): void {
  const loopbackOnlyPort = core.config.port;
  const rebind = core.listening.port;
  core.config.bind = bind.join(' ');
  core.files = { ...core.files, loopbackOnlyPort };
  core.listening.port = async (port, hosts) =>
    rebind?.(port, port === loopbackOnlyPort ? toLoopback(hosts) : hosts);
}

function toLoopback(hosts: readonly string[]): readonly string[] {
  return hosts.every(isLoopback) ? hosts : [DEFAULT_HOST];
}

/** `--http-port` and `--http-token`. */
export interface HttpListenOptions {
  readonly port: number;
  readonly token: string | undefined;
}

/** Opens the port for Upstash's REST protocol, on the same addresses as the others. */
export function listenHttp(
  engine: Engine,
  settings: readonly Setting[],
  { port, token }: HttpListenOptions,
): Promise<Server> {
  const host = hostsOf(settingText(settings, 'bind') ?? '');
  return openListener(engine, { port, host, http: token === undefined || { token } });
}

/** Lets CONFIG SET open a port that wasn't opened at start-up. */
function openPortsOnConfigSet(engine: Engine): void {
  const { listening, log } = engine.core;
  const opening =
    (start: typeof openTlsPort): RebindPort =>
    async (port, host) => {
      if (port === 0) return undefined;
      try {
        await start(engine, { port, host });
        return undefined;
      } catch (error) {
        log.write('warning', (error as Error).message);
        const { cause } = error as { readonly cause?: NodeJS.ErrnoException };
        return cause?.syscall === undefined ? TLS_UPDATE_FAILED : CANNOT_LISTEN;
      }
    };
  listening.port ??= opening(openListener);
  listening['tls-port'] ??= opening(openTlsPort);
}

/** Splits the `bind` setting into its addresses. */
function hostsOf(bind: string): readonly string[] {
  const hosts = bind.split(/\s+/).filter((host) => host !== '');
  return hosts.length === 0 ? [DEFAULT_HOST] : hosts;
}

async function openListener(
  engine: Engine,
  options: ListenOptions & { host?: readonly string[] },
): Promise<Server> {
  try {
    return await engine.listen(options);
  } catch (error) {
    const places = (options.host ?? []).map((host) => `${host}:${options.port}`);
    if (options.path !== undefined) places.push(options.path);
    throw new Error(`cannot listen on ${places.join(' and ')}: ${describeSystemError(error)}`, {
      cause: error,
    });
  }
}

/** Opens the TLS port, and lets CONFIG SET replace its certificates. */
async function openTlsPort(
  engine: Engine,
  place: { port: number; host: readonly string[] },
): Promise<Server> {
  const { core } = engine;
  const { readServerTlsOptions } = await import('../../embedded/network/settings/tls-options.ts');
  const server = await openListener(engine, { ...place, tls: readServerTlsOptions(core.config) });
  const applyCertificates = (): void => server.setSecureContext(readServerTlsOptions(core.config));
  core.files = { ...core.files, applyCertificates };
  return server;
}
