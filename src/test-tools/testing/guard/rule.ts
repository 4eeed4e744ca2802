/**
 * The guard's rule: tests may only send commands to a Redis server that their run started, or that the user named. Any
 * other server is on another machine, was already listening when the run began, or was started outside it (late-server.ts).
 *
 * The rule travels in `NODE_OPTIONS`, as export conditions that no package knows, because task runners such as Turborepo
 * drop other variables. Flags are only ever appended: the first list of servers counts, and named servers add up.
 */
import { tryOrUndefined } from '../../../base/error.ts';
import { DEFAULT_PORT, normalizeAddress } from '../../intercept/base/address.ts';
import { loadBuiltIn } from './built-in.ts';
import { isStartedOutside } from './late-server.ts';
import { includesPath, includesPort, listListeners } from './listeners.ts';

export interface GuardRule {
  /** The first process of the run. */
  readonly rootPid: number;
  /** The IDs of the local servers that were listening when the run began. */
  readonly older: readonly string[];
  /** The servers that the user has named: normalized addresses, or `host:*`. */
  readonly allowed: readonly string[];
}

/** The properties of a connected `net.Socket` that say where it leads. A Unix socket has none of them. */
export interface Peer {
  readonly localAddress?: string | undefined;
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
}

const ROOT_FLAG = '--conditions=tidelock-root.';
const OLDER_FLAG = '--conditions=tidelock-older.';
const ALLOWED_FLAG = '--conditions=tidelock-allowed.';
const ANY_PORT = ':*';
const LOOPBACK_PATTERN = /^(::ffff:)?127\.[\d.]+$/;

/**
 * Returns the rule for a new run. If the servers can't be listed, it assumes that one has Redis's default port.
 * @param ownInodes the sockets that the run has already opened
 */
export function createRule(rootPid = process.pid, ownInodes?: readonly string[]): GuardRule {
  return { rootPid, older: listListeners(ownInodes) ?? [`${DEFAULT_PORT}`], allowed: [] };
}

/** Returns the rule of the run that a process belongs to. A test runner passes it to its workers in `TIDELOCK_GUARD`. */
export function findRule({
  NODE_OPTIONS = '',
  TIDELOCK_GUARD = '',
}: NodeJS.ProcessEnv): GuardRule | undefined {
  const words = `${NODE_OPTIONS} ${TIDELOCK_GUARD}`.split(' ');
  const read = (flag: string): readonly string[] =>
    words.filter((word) => word.startsWith(flag)).map((word) => word.slice(flag.length));
  const [older] = read(OLDER_FLAG);
  if (older === undefined) return undefined;
  return {
    rootPid: Number(read(ROOT_FLAG)[0] ?? process.pid),
    older: older.split('.').filter(Boolean),
    allowed: read(ALLOWED_FLAG).map(decodeURIComponent),
  };
}

export function formatRule({ rootPid, older, allowed }: GuardRule): readonly string[] {
  return [
    ROOT_FLAG + rootPid,
    OLDER_FLAG + older.join('.'),
    ...allowed.map((address) => ALLOWED_FLAG + encodeURIComponent(address)),
  ];
}

export function allow(rule: GuardRule, addresses: readonly string[]): GuardRule {
  return { ...rule, allowed: [...new Set([...rule.allowed, ...addresses])] };
}

/** @throws TypeError for an invalid entry. It isn't quoted, because it may be part of a password. */
export function readPassthrough(environment: NodeJS.ProcessEnv): readonly string[] {
  const entries = (environment.TIDELOCK_PASSTHROUGH ?? '').split(/[\s,]+/).filter(Boolean);
  return entries.map((entry, index) => {
    const hasAnyPort = entry.endsWith(ANY_PORT);
    const address = tryOrUndefined(() =>
      normalizeAddress(hasAnyPort ? entry.slice(0, -ANY_PORT.length) : entry),
    );
    if (address !== undefined && !address.includes('*')) return hasAnyPort ? withAnyPort(address) : address;
    throw new TypeError(
      `entry ${index + 1} of TIDELOCK_PASSTHROUGH is not a server address. Use host:port, or host:* for every port.`,
    );
  });
}

export function isNamed({ allowed }: GuardRule, address: string): boolean {
  return allowed.includes(address) || allowed.includes(withAnyPort(address));
}

/**
 * Whether a connection leads to a server that the run didn't start.
 * @param address the normalized address that the client asked for
 * @param peer the connected socket. Without one, a host counts as another machine unless it is a known name of this one.
 */
export function isForeign(
  { rootPid, older }: GuardRule,
  address: string,
  peer = predictPeer(address),
): boolean {
  const { localAddress, remoteAddress, remotePort = 0 } = peer;
  if (remoteAddress === undefined) return includesPath(older, address);
  // A connection to any address of this machine starts from that address, except within 127.0.0.0/8.
  const isLocal = remoteAddress === localAddress || LOOPBACK_PATTERN.test(remoteAddress);
  return !isLocal || includesPort(older, remotePort) || isStartedOutside(rootPid, remotePort);
}

function predictPeer(address: string): Peer {
  const [, host, port] = /^\[?([^/\\]*?)\]?:(\d+)$/.exec(address) ?? [];
  if (host === undefined) return {};
  const listOwnNames = (): readonly unknown[] => {
    const { hostname, networkInterfaces } = loadBuiltIn('os');
    return [
      hostname().toLowerCase(),
      ...Object.values(networkInterfaces()).flatMap((each = []) => each.map(({ address }) => address)),
    ];
  };
  const isOwn = host === 'localhost' || tryOrUndefined(listOwnNames)?.includes(host);
  return { localAddress: isOwn ? host : undefined, remoteAddress: host, remotePort: Number(port) };
}

function withAnyPort(address: string): string {
  return address.replace(/:\d+$/, ANY_PORT);
}
