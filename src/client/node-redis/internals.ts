/**
 * The only file that uses the undocumented members of node-redis 5 and later. Any release may rename them, so each function
 * checks what it finds, and says what happens without it.
 */
import { tryOrUndefined } from '../../base/error.ts';
import { hasMethod } from '../transport/has-method.ts';
import type { Operand } from '../transport/sender.ts';
import { hasLibraryMethod } from '../transport/stock-method.ts';
import { findBoundClient, readIfStable } from '../transport/wrapper.ts';
import { isPool, isSentinel, isSentinelLease, isVersion4 } from './kind.ts';

export interface CommandOptions {
  readonly typeMapping?: Readonly<Record<number, unknown>>;
  readonly timeout?: number;
}

export interface NodeAddress {
  readonly host?: string;
  readonly port?: number;
  readonly path?: string;
  readonly tls?: boolean;
}

export interface ClientOptions {
  readonly url?: string;
  readonly socket?: NodeAddress;
  readonly database?: number;
  readonly credentialsProvider?: { readonly type?: string };
  readonly keyPrefix?: Operand;
  readonly disableOfflineQueue?: boolean;
  readonly commandOptions?: CommandOptions;
  readonly name?: string;
  readonly sentinelRootNodes?: readonly NodeAddress[];
  readonly rootNodes?: readonly ClientOptions[];
  /** A cluster's options for its nodes. */
  readonly defaults?: ClientOptions;
}

type Lend<Result> = (single: object) => Promise<Result>;

interface Internals {
  readonly _self?: unknown;
  readonly _mgr?: { readonly databases?: unknown };
  readonly options?: ClientOptions;
  readonly _options?: ClientOptions;
  readonly _keyPrefix?: Operand;
  readonly commandOptions?: CommandOptions;
  readonly _commandOptions?: CommandOptions;
  /** A pool's public method. */
  execute<Result>(use: Lend<Result>): Promise<Result>;
  /** The same for a Sentinel client or lease. It calls `use` again if the connection is lost. */
  _execute<Result>(isReadonly: boolean, use: Lend<Result>): Promise<Result>;
}

/**
 * The diagnostics channel on which a client reports that it has followed MOVING. Its absence can't be detected, so only the
 * nightly tests on the newest release guard it. Without it, `waitForDisk` would trust a WAITAOF that is sent during a handoff.
 */
export const HANDOFF_CHANNEL = 'node-redis:connection:handoff';

const internalsOf = (client: object) => client as Internals;
const selfOf = (client: object) => readIfStable(() => internalsOf(client)._self);

/**
 * Returns the client whose queue and connection a view or a wrapper shares. `withTypeMapping`, for example, returns a view.
 * Version 4 has no views, and no `_self`.
 */
export function unwrapView<Client extends object>(client: Client): Client {
  return (selfOf(client) as Client | undefined) ?? findBoundClient(client);
}

/**
 * Whether a client comes from `createMultiDbClient` or its variants, and so forwards each command to one of several clients.
 * Without `_mgr`, locks only print the warning of `hidesItsClient`.
 */
export function isMultiDatabase(client: object): boolean {
  return Array.isArray(internalsOf(unwrapView(client))._mgr?.databases);
}

/** Whether a client lacks `_self`, as multi-database clients do. Locks then print a warning. */
export function hidesItsClient(client: object): boolean {
  return !isVersion4(client) && typeof internalsOf(client)._self !== 'object';
}

/**
 * Returns a client's options, which a cluster keeps in `_options`. Without that, a script may be sent ahead to the wrong node
 * and be repeated after NOSCRIPT, and lock calls wait for a cluster that was configured to fail fast.
 */
export function optionsOf(client: object): ClientOptions | undefined {
  return internalsOf(client).options ?? internalsOf(client)._options;
}

/**
 * Returns a Sentinel client's options, which are private. Its `duplicate` passes them to the constructor of `this`, so it is called
 * on a stand-in whose constructor returns them, and no client is created. Without them, messages call the server `instance-1`.
 */
export function sentinelOptionsOf(client: object): ClientOptions | undefined {
  const root = unwrapView(client);
  if (!isSentinel(root) || !hasLibraryMethod(root, 'duplicate')) return undefined;
  const standIn = Object.create({ constructor: Object }, { _self: { value: root } });
  return tryOrUndefined(() => Reflect.get(root, 'duplicate').call(standIn));
}

/** Pools and Sentinel clients only have `_keyPrefix`. Without it, the command that ends the first wait lacks their prefix. */
export function keyPrefixOf(client: object): string | undefined {
  return (optionsOf(client)?.keyPrefix ?? internalsOf(unwrapView(client))._keyPrefix)?.toString();
}

/**
 * Returns a view's command options. Sentinel clients have `commandOptions`, and the other kinds `_commandOptions`. Without
 * them, lock requests ignore the view's timeout, and its type mapping changes the replies of typed scripts.
 */
export function commandOptionsOf(client: object): CommandOptions {
  return { ...internalsOf(client).commandOptions, ...internalsOf(client)._commandOptions };
}

/**
 * Returns a view with another type mapping. In version 5, `withTypeMapping` changes a Sentinel client itself, and has no effect
 * on a lease, so their view is built here. A client without `commandOptions` gets its own `withTypeMapping`.
 */
export function withTypeMapping<Client extends { withTypeMapping(mapping: object): Client }>(
  client: Client,
  typeMapping: object,
): Client {
  const root = unwrapView(client);
  if (!ignoresViewOptions(root)) return client.withTypeMapping(typeMapping);
  const options = { value: { ...commandOptionsOf(client), typeMapping } };
  // A wrapper's bound methods would ignore the view's options.
  const base = client.withTypeMapping === root.withTypeMapping ? client : root;
  return Object.create(base, { commandOptions: options, _commandOptions: options });
}

function ignoresViewOptions(root: object): boolean {
  if (!(isSentinel(root) || isSentinelLease(root)) || !('commandOptions' in root)) return false;
  const typeMapping = {};
  const view: Internals = Object.create(root, { _commandOptions: { value: { typeMapping } } });
  return view.commandOptions?.typeMapping !== typeMapping;
}

/**
 * Whether `withSingleClient` works. Without `_execute`, a Sentinel client's reconnects are hidden, so locks print a warning.
 * Their waiters poll, `waitForDisk` is refused, and fences assume that any call may have been resent.
 */
export function lendsClients(client: object): boolean {
  return !isVersion4(client) && (isPool(client) || hasMethod(unwrapView(client), '_execute'));
}

/**
 * Lends one of the single clients of a pool or a Sentinel client. The latter's public `use` is no substitute: it hides the
 * client, builds a class for each call, and waits until no other command is under way, or forever with `reserveClient`.
 */
export function withSingleClient<Single extends object, Result>(
  owner: object,
  use: (single: Single) => Promise<Result>,
): Promise<Result> {
  const lend = use as Lend<Result>;
  return isPool(owner)
    ? internalsOf(owner).execute(lend)
    : internalsOf(unwrapView(owner))._execute(false, lend);
}

/** Returns a view that sends on one of the owner's single clients. Those lack the owner's options, such as `keyPrefix`. */
export function pinTo<Client extends object>(single: object, owner: Client): Client {
  if (isPool(owner)) return Object.create(owner, { execute: { value: (use: Lend<unknown>) => use(single) } });
  const root = Object.create(unwrapView(owner), {
    _execute: { value: (_: boolean, use: Lend<unknown>) => use(single) },
  });
  return Object.create(owner, {
    _self: { value: root },
    commandOptions: { value: internalsOf(owner).commandOptions },
  });
}
