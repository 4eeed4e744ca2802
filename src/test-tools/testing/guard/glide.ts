/**
 * Applies the guard to Valkey GLIDE, which connects in native code. Its JavaScript passes the addresses to the addon in a
 * protobuf message. The addon is patched as it loads, because all test runners and bundlers leave that to Node.
 */
import { normalizeAddress } from '../../intercept/base/address.ts';
import { mainGlobal, oncePerProcess } from '../../intercept/base/realm.ts';
import { checkServer } from './verdict.ts';

type Method = (this: unknown, ...args: unknown[]) => unknown;
type Address = { readonly host?: string; readonly port?: number };
type Field = readonly [id: number, value: number | Uint8Array];

/** The addon's functions that take a connection request. */
const CONNECT_FUNCTIONS = ['CreateDirectClient', 'createPool', 'createMonitorClient'];
const BASE_CLIENT_PATTERN = /valkey-glide[\\/]build-ts[\\/]BaseClient\.js$/;
const [ADDRESSES_FIELD, HOST_FIELD, PORT_FIELD] = [1, 1, 2];
const [VARINT, LENGTH_DELIMITED] = [0, 2];

const state = oncePerProcess('GLIDE', () => ({
  /** The Unix sockets over which older versions talk to their addon. */
  socketPaths: new Set<unknown>(),
  patchedPrototypes: new WeakSet<object>(),
}));

export function hookGlideAddon(): void {
  const { process } = mainGlobal;
  const { dlopen } = process;
  process.dlopen = function (...args) {
    dlopen.apply(this, args);
    const { exports } = args[0] as { exports?: Record<string, Method> };
    if (exports?.CreateDirectClient || exports?.StartSocketConnection) patchAddon(exports);
  };
}

/** Guards the copies of GLIDE that were loaded before the guard, including the clients that have already connected. */
export function hookLoadedGlide(cache: NodeJS.Require['cache']): void {
  for (const file of Object.keys(cache).filter((each) => BASE_CLIENT_PATTERN.test(each))) {
    const prototype = cache[file]?.exports.BaseClient?.prototype;
    if (prototype === undefined || state.patchedPrototypes.has(prototype)) continue;
    state.patchedPrototypes.add(prototype);
    // Every command calls this method first.
    const ensureOpen: Method = prototype.ensureClientIsOpen;
    prototype.ensureClientIsOpen = function (this: { config?: { addresses?: readonly Address[] } }) {
      const error = checkAddresses(this.config?.addresses ?? []);
      if (error !== undefined) throw error;
      return ensureOpen.call(this);
    };
  }
}

/** Returns the error for the first data on a Unix socket, if that is a forbidden connection request. */
export function checkGlideSocket(path: string | undefined, data: unknown): Error | undefined {
  if (!state.socketPaths.has(path)) return undefined;
  const bytes = data as Uint8Array;
  return checkRequest(bytes.subarray(readVarint(bytes, 0).end));
}

function patchAddon(addon: Record<string, Method>): void {
  for (const name of CONNECT_FUNCTIONS) {
    const connect = addon[name];
    if (connect === undefined) continue;
    addon[name] = (...args) => {
      const error = checkRequest(args[0] as Uint8Array);
      return error === undefined ? connect(...args) : Promise.reject(error);
    };
  }
  const start = addon.StartSocketConnection;
  if (start === undefined) return;
  addon.StartSocketConnection = async (...args) => {
    const path = await start(...args);
    state.socketPaths.add(path);
    return path;
  };
}

function checkRequest(request: Uint8Array): Error | undefined {
  const addresses = [...readFields(request)].flatMap(([id, value]) => {
    if (id !== ADDRESSES_FIELD) return [];
    const fields = new Map(readFields(value as Uint8Array));
    const host = String.fromCharCode(...((fields.get(HOST_FIELD) ?? []) as Iterable<number>));
    return { host, port: Number(fields.get(PORT_FIELD)) };
  });
  return checkAddresses(addresses);
}

function checkAddresses(addresses: readonly Address[]): Error | undefined {
  return addresses
    .map(({ host, port }) => checkServer(normalizeAddress({ ...(host && { host }), ...(port && { port }) })))
    .find(Boolean);
}

/** Reads a protobuf message up to its first fixed-size field. The addresses come before all others. */
function* readFields(bytes: Uint8Array): Generator<Field> {
  for (let at = 0; at < bytes.length;) {
    const tag = readVarint(bytes, at);
    const wireType = tag.value % 8;
    if (wireType !== VARINT && wireType !== LENGTH_DELIMITED) return;
    const { value, end } = readVarint(bytes, tag.end);
    at = wireType === VARINT ? end : end + value;
    yield [tag.value >>> 3, wireType === VARINT ? value : bytes.subarray(end, at)];
  }
}

function readVarint(bytes: Uint8Array, start: number): { readonly value: number; readonly end: number } {
  let [value, end] = [0, start];
  do value += ((bytes[end] ?? 0) & 0x7f) * 128 ** (end - start);
  while ((bytes[end++] ?? 0) & 0x80);
  return { value, end };
}
