/** The options that `Cluster` and `ReplicaSet` have in common. */
import { checkInteger } from '../../base/input/option-value.ts';
import type { World } from '../../base/world.ts';
import type { ConfigOption } from '../engine/option/config-option.ts';
import { createWorld, type EngineOptions } from '../engine/option/engine-option.ts';

/** Options for both `Cluster.start` and `ReplicaSet.start`. The engine options apply to every server. */
export interface GroupOptions
  extends Pick<EngineOptions, 'clock' | 'startMs' | 'seed' | 'world' | 'password' | 'config' | 'compat'> {
  /**
   * The address on which the servers listen, and which they announce to clients.
   * @defaultValue `'127.0.0.1'`
   */
  readonly host?: string | undefined;
  /**
   * The first server's port. The others count up from it. With 0, each server gets a free port.
   * @defaultValue `0`
   */
  readonly port?: number | undefined;
}

export const GROUP_OPTION_NAMES = {
  host: true,
  port: true,
  password: true,
  config: true,
  compat: true,
  clock: true,
  startMs: true,
  seed: true,
  world: true,
} as const;

export const MAX_NODES = 1000;
export const MAX_PORT = 65_535;

export interface ResolvedGroupOptions {
  readonly host: string;
  readonly port: number;
  readonly password: string;
  readonly config: ConfigOption;
  readonly compat: NonNullable<EngineOptions['compat']>;
  readonly world: World;
}

/** Validates the shared options and fills in defaults. @throws RangeError for a number out of range */
export function readGroupOptions(options: GroupOptions): ResolvedGroupOptions {
  const { host = '127.0.0.1', port = 0, password = '', config = {}, compat = {} } = options;
  checkInteger('port', port, 0, MAX_PORT);
  return { host, port, password, config, compat, world: createWorld(options) };
}
