/** Finds a master through Redis Sentinel, following https://redis.io/docs/latest/develop/reference/sentinel-clients/. */
import { fromText } from '../../base/bytes.ts';
import { ErrorReply } from '../../base/reply.ts';
import { describeSystemError } from '../../base/system-error.ts';
import type { Master } from '../../client/former-master.ts';
import { connect, type RemoteConnection, type TlsOptions } from '../data/connection.ts';
import { hostOf, parseServerUrl, type ServerUrl } from '../data/server-url.ts';
import { tryDecodeUri } from '../terminal/redaction.ts';

export interface SentinelGroup {
  readonly name: string;
  readonly sentinels: readonly ServerUrl[];
  /** A URL with the scheme, credentials and database of the master. Its host is a placeholder. */
  readonly masterUrl: string;
}

const DEFAULT_PORT = 26379;
/** A sentinel that doesn't answer within this time is skipped. */
const SENTINEL_TIMEOUT_MS = 1_000;
const MASTER_CHECK_INTERVAL_MS = 1_000;

/** Returns undefined for any other kind of URL. @throws Error if the URL is malformed */
export function parseSentinelUrl(text: string): SentinelGroup | undefined {
  const [, scheme, credentials = '', place = ''] = /^(rediss?)\+sentinel:\/\/(.*@)?(.*)/is.exec(text) ?? [];
  if (scheme === undefined) return undefined;
  const [, hosts, name, db = ''] = /^([^/,]+(?:,[^/,]+)*)\/([^/?#]+)(\/\d*)?$/.exec(place) ?? [];
  if (hosts === undefined || name === undefined)
    throw new Error(
      'invalid Sentinel URL: expected redis+sentinel://[[user:]password@]host[:port],…/master[/db]',
    );
  const sentinels = hosts
    .split(',')
    .map((host) => parseServerUrl(`${scheme}://${host}${/:\d+$/.test(host) ? '' : `:${DEFAULT_PORT}`}`));
  return { name: tryDecodeUri(name), sentinels, masterUrl: `${scheme}://${credentials}master${db}` };
}

export class Sentinels {
  /** The master to which the last connection was opened. */
  lastMaster: Master | undefined;
  readonly #name: string;
  readonly #master: ServerUrl;
  readonly #tls: TlsOptions;
  /** The sentinel that answered last comes first. */
  #sentinels: readonly ServerUrl[];
  /** The open connection to each sentinel. */
  readonly #connections = new Map<ServerUrl, RemoteConnection>();
  /** The running search, which callers share, because a connection handles one call at a time. */
  #pendingMasterLookup: Promise<ServerUrl> | undefined;
  #isClosed = false;

  /** @param master the credentials and database to use on the master */
  constructor({ name, sentinels }: SentinelGroup, master: ServerUrl, tls: TlsOptions) {
    this.#name = name;
    this.#sentinels = sentinels;
    this.#master = master;
    this.#tls = tls;
  }

  /** The host of the sentinel that answered last. */
  get host(): string {
    return hostOf(this.#sentinels[0]!);
  }

  /**
   * Returns a connection that closes when the sentinels name another master. A replaced master may keep accepting
   * writes for a while, so waiting for it to close the connection isn't enough.
   * @throws Error if no sentinel knows the master, or the server isn't a master
   */
  async connectToMaster(signal: AbortSignal): Promise<RemoteConnection> {
    const url = await this.#findMaster();
    signal.throwIfAborted();
    const remote = await connect(url, this.#tls, signal);
    const timer = setInterval(async () => {
      const { displayAddress } = await this.#findMaster().catch(() => url);
      if (displayAddress !== url.displayAddress) remote.close();
    }, MASTER_CHECK_INTERVAL_MS).unref();
    remote.onClose(() => clearInterval(timer));
    // A user who may not call ROLE gets an error reply, and has to trust the sentinel.
    const role = await remote.call([fromText('ROLE')]);
    if (!Array.isArray(role) || role[0] === 'master') {
      this.lastMaster = { address: url.displayAddress, open: (closing) => this.#openUntil(url, closing) };
      return remote;
    }
    remote.close();
    throw new Error(
      `the sentinels name ${url.displayAddress} as the master of ${this.#name}, but it is not a master`,
    );
  }

  close(): void {
    this.#isClosed = true;
    for (const remote of this.#connections.values()) remote.close();
  }

  async #openUntil(url: ServerUrl, closing: AbortSignal): ReturnType<Master['open']> {
    const remote = await connect(url, this.#tls, closing);
    closing.addEventListener('abort', () => remote.close());
    return { send: (command) => remote.call(command.map(fromText)) };
  }

  #findMaster(): Promise<ServerUrl> {
    this.#pendingMasterLookup ??= this.#querySentinels().finally(() => {
      this.#pendingMasterLookup = undefined;
    });
    return this.#pendingMasterLookup;
  }

  async #querySentinels(): Promise<ServerUrl> {
    const problems: string[] = [];
    for (const sentinel of this.#sentinels) {
      try {
        const master = await this.#querySentinel(sentinel);
        this.#sentinels = [sentinel, ...this.#sentinels.filter((other) => other !== sentinel)];
        return master;
      } catch (error) {
        problems.push(`${sentinel.displayAddress}: ${describeSystemError(error)}`);
      }
    }
    throw new Error(`no sentinel named the master of ${this.#name} (${problems.join('; ')})`);
  }

  async #querySentinel(sentinel: ServerUrl): Promise<ServerUrl> {
    const timeout = new AbortController();
    const timer = setTimeout(() => {
      timeout.abort();
      this.#connections.get(sentinel)?.close();
    }, SENTINEL_TIMEOUT_MS);
    try {
      const remote = await this.#connectionTo(sentinel, timeout.signal);
      const reply = await remote.call(['SENTINEL', 'GET-MASTER-ADDR-BY-NAME', this.#name].map(fromText));
      if (reply instanceof ErrorReply)
        throw new Error(reply.text.startsWith('NOAUTH') ? NEEDS_PASSWORD_MESSAGE : reply.text);
      if (!Array.isArray(reply)) throw new Error('it monitors no master with this name');
      const [host = '', port] = reply.map(String);
      return { ...this.#master, displayAddress: `${host}:${port}`, address: { host, port: Number(port) } };
    } finally {
      clearTimeout(timer);
    }
  }

  async #connectionTo(sentinel: ServerUrl, signal: AbortSignal): Promise<RemoteConnection> {
    const known = this.#connections.get(sentinel);
    if (known?.isOpen() === true) return known;
    if (this.#isClosed) throw new Error('the connection is closed');
    const password = process.env.TIDELOCK_SENTINEL_AUTH;
    const remote = await connect(password ? { ...sentinel, password } : sentinel, this.#tls, signal);
    this.#connections.set(sentinel, remote);
    if (!this.#isClosed) return remote;
    remote.close();
    throw new Error('the connection is closed');
  }
}

const NEEDS_PASSWORD_MESSAGE = 'it needs a password; set TIDELOCK_SENTINEL_AUTH';
