/** The options of `servers.configure`, and the environment variables that provide their defaults. */

import { tryOrUndefined } from '../../base/error.ts';
import { checkOneOf } from '../../base/input/option-value.ts';
import { omitUndefined } from '../../base/input/optional.ts';
import { checkOptions } from '../../base/option-name.ts';
import type { EngineOptions } from '../../embedded/engine/option/engine-option.ts';
import { type Address, createAddressError, normalizeAddress } from '../intercept/base/address.ts';

/** The settings of one embedded server. Without a `password`, the server accepts any credentials. */
export type ServerSettings = Pick<EngineOptions, 'password' | 'databases' | 'config' | 'replica'>;

/**
 * Options of `servers.configure`. `password`, `databases`, `config` and `replica` apply to every server. The first two default to
 * the environment variables `TIDELOCK_PASSWORD` and `TIDELOCK_DATABASES`.
 */
export interface ServersOptions extends ServerSettings {
  /**
   * The addresses that accept connections. Connections to all others fail with `ECONNREFUSED`, so you can test what
   * happens when Redis is down. An entry that is an object can override the shared settings for its
   * server.
   *
   * @defaultValue the comma-separated list in `TIDELOCK_ADDRESSES`, or else every address
   */
  readonly addresses?:
    | readonly (
        | Address
        | ({ readonly host?: string | undefined; readonly port?: number | undefined } & ServerSettings)
      )[]
    | undefined;
  /**
   * The addresses of real Redis servers that clients may connect to under `tidelock/register`. Cluster and Sentinel
   * clients ignore this option.
   *
   * @defaultValue `[]`
   */
  readonly passthrough?: readonly Address[] | undefined;
  /**
   * With `'test'`, the servers follow your fake timers and `Date`, so setting a later date expires keys. With `'real'`,
   * they ignore both, as a real Redis does.
   *
   * @defaultValue the value of `TIDELOCK_SERVER_CLOCK`, or else `'test'`
   */
  readonly clock?: 'test' | 'real' | undefined;
}

const CLOCKS = ['test', 'real'];
const SERVER_SETTING_NAMES = ['password', 'databases', 'config', 'replica'];

/** The validated options of `servers.configure`. The methods expect normalized addresses. */
export class ServersConfig {
  readonly clock: string;
  readonly passthrough: ReadonlySet<string>;
  readonly #commonSettings: ServerSettings;
  readonly #settingsByAddress: ReadonlyMap<string, ServerSettings> | undefined;

  /** @throws TypeError for an unknown option or an invalid address */
  constructor(options: ServersOptions, environment: NodeJS.ProcessEnv) {
    checkOptions(options, [...SERVER_SETTING_NAMES, 'addresses', 'passthrough', 'clock'], {
      ownerName: 'servers.configure',
      aliases: { requirepass: 'password', replicas: 'replica' },
    });
    // The option replaces the variable, which then needn't be valid.
    const variables =
      options?.addresses === undefined ? environment : { ...environment, TIDELOCK_ADDRESSES: '' };
    const {
      addresses,
      passthrough = [],
      clock = checkOneOf('TIDELOCK_SERVER_CLOCK', environment.TIDELOCK_SERVER_CLOCK || 'test', CLOCKS),
      ...shared
    } = { ...readOptionsFromEnvironment(variables), ...omitUndefined(options) };
    for (const [name, list] of Object.entries({ addresses: addresses ?? [], passthrough }))
      if (!Array.isArray(list)) throw new TypeError(`${name} must be an array, such as ['localhost:6379']`);
    this.clock = checkOneOf('clock', clock, CLOCKS);
    this.#commonSettings = shared;
    this.#settingsByAddress =
      addresses && new Map(addresses.map((each) => [parseAddress(each), extractAddressSettings(each)]));
    this.passthrough = new Set(passthrough.map(parseAddress));
  }

  exists(address: string): boolean {
    return this.#settingsByAddress?.has(address) ?? true;
  }

  isListed(address: string): boolean {
    return this.#settingsByAddress?.has(address) ?? false;
  }

  settingsFor(address: string): ServerSettings {
    return { ...this.#commonSettings, ...this.#settingsByAddress?.get(address) };
  }
}

function parseAddress(address: Address): string {
  try {
    return normalizeAddress(address);
  } catch {
    throw createAddressError(address);
  }
}

function extractAddressSettings(address: Address): ServerSettings {
  if (typeof address !== 'object') return {};
  checkOptions(address, [...SERVER_SETTING_NAMES, 'host', 'port'], {
    ownerName: 'an address of servers.configure',
  });
  const { host: _host, port: _port, ...settings } = address;
  return settings;
}

/** A comma or a space in a password splits its URL, so the error quotes no part of the list. */
function splitAddresses(list: string): readonly string[] {
  const addresses = list.split(/[\s,]+/).filter(Boolean);
  const invalid = addresses.findIndex((each) => tryOrUndefined(() => normalizeAddress(each)) === undefined);
  if (invalid < 0) return addresses;
  throw new TypeError(
    `entry ${invalid + 1} of TIDELOCK_ADDRESSES is not a server address. Use a port, 'host:port' or a URL, and percent-encode any password.`,
  );
}

function readOptionsFromEnvironment(environment: NodeJS.ProcessEnv): ServersOptions {
  const {
    TIDELOCK_ADDRESSES: addresses,
    TIDELOCK_PASSWORD: password,
    TIDELOCK_DATABASES: databases,
  } = environment;
  if (databases && !/^[1-9]\d*$/.test(databases))
    throw new TypeError(`TIDELOCK_DATABASES must be a positive integer, not ${JSON.stringify(databases)}`);
  return {
    ...(addresses && { addresses: splitAddresses(addresses) }),
    ...(password && { password }),
    ...(databases && { databases: Number(databases) }),
  };
}
