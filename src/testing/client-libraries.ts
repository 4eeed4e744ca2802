/**
 * Patches the client libraries as they load, to learn what a socket doesn't reveal: whether the client expects a
 * cluster or sentinels, and which ioredis-mock options it was given. A copy of a library that is missed here is still
 * redirected by socket-hook.ts.
 *
 * Only inner files are patched. The packages' entry points stay untouched, so tests can mock them as usual.
 */
import { existsSync } from 'node:fs';
import Module from 'node:module';
import { dirname, join, normalize, sep } from 'node:path';
import type * as ioredis from 'ioredis';
import { findInstalledCopies } from './installed-copies.ts';
import { embedCluster, redirectClients } from './ioredis-client.ts';
import type { JestModules } from './jest-modules.ts';
import { embedClusterOptions, embedSentinelOptions } from './node-redis-client.ts';
import { oncePerProcess } from './realm.ts';
import type { Servers } from './servers.ts';

interface Exports {
  default?: object;
}

interface Patch {
  readonly packages: readonly string[];
  readonly file: string;
  apply(exported: Required<Exports>, servers: Servers): void;
}

const IOREDIS = ['ioredis', 'iovalkey'];
const NODE_REDIS = ['@redis/client', '@node-redis/client'];

const patchRedis: Patch['apply'] = (exported, servers) =>
  redirectClients(exported.default as typeof ioredis.Redis, servers);

/** Returns a patch that passes the options of a class's static `create` method through `embed`. */
function patchCreate<Options>(embed: (options: Options, servers: Servers) => Options): Patch['apply'] {
  return (exported, servers) => {
    const owner = exported.default as { create(options: Options): unknown };
    const { create } = owner;
    owner.create = (options) => create.call(owner, embed(options, servers));
  };
}

const PATCHES: readonly Patch[] = [
  { packages: IOREDIS, file: 'built/Redis.js', apply: patchRedis },
  // ioredis 4 defines the `Redis` class in this file instead.
  { packages: IOREDIS, file: 'built/redis/index.js', apply: patchRedis },
  {
    packages: IOREDIS,
    file: 'built/cluster/index.js',
    apply(exported, servers) {
      exported.default = embedCluster(exported.default as typeof ioredis.Cluster, servers);
    },
  },
  { packages: NODE_REDIS, file: 'dist/lib/cluster/index.js', apply: patchCreate(embedClusterOptions) },
  { packages: NODE_REDIS, file: 'dist/lib/sentinel/index.js', apply: patchCreate(embedSentinelOptions) },
  {
    // Disable node-redis's handshake for Redis Enterprise. It does a DNS lookup of the host name, which may not exist
    // in a test.
    packages: NODE_REDIS,
    file: 'dist/lib/client/enterprise-maintenance-manager.js',
    apply: (exported) => void Object.assign(exported.default, { getHandshakeCommand: async () => undefined }),
  },
];

const PATCHED = Symbol.for('tidelock.patched');

/**
 * Applies a patch once. A module that is still loading, as in a circular import, is skipped now and patched when it has
 * finished.
 */
function applyOnce(patch: Patch, exported: Exports, servers: Servers): void {
  if (exported.default === undefined || PATCHED in exported) return;
  Object.defineProperty(exported, PATCHED, { value: true });
  patch.apply(exported as Required<Exports>, servers);
}

/** A CommonJS module; `_compile` runs its code, also when an ES module imports it. */
interface NodeModule {
  readonly exports: Exports;
  readonly loaded: boolean;
  _compile(code: string, file: string, ...others: readonly unknown[]): unknown;
}

/**
 * Patches the client libraries that Node loads from now on.
 * @throws Error if a library is already loaded, because it may have connected to a real server
 */
export function patchLibraries(servers: Servers): void {
  const { prototype, _cache: cache } = Module as unknown as {
    readonly prototype: NodeModule;
    readonly _cache: Readonly<Record<string, NodeModule>>;
  };
  const suffixes = PATCHES.flatMap((patch) =>
    patch.packages.map((name) => ({ patch, suffix: sep + join(name, patch.file) })),
  );
  const findPatch = (file: string) => suffixes.find(({ suffix }) => file.endsWith(suffix))?.patch;
  for (const [file, { loaded }] of Object.entries(cache))
    if (loaded && findPatch(file) !== undefined)
      throw new Error(
        `tidelock/register must be loaded before all client libraries, but ${file} is already loaded. ` +
          'Make it the first setup file, or the first --import or --require.',
      );
  const compile = prototype._compile;
  prototype._compile = function (code, file, ...others) {
    const result = compile.call(this, code, file, ...others);
    const patch = findPatch(file);
    if (patch !== undefined) applyOnce(patch, this.exports, servers);
    return result;
  };
}

/** Patches the client libraries under Jest, which has its own module loader. */
export function patchLibrariesInJest(servers: Servers, jest: JestModules): void {
  const ownFile = Module.createRequire(import.meta.url).resolve('tidelock/package.json');
  const copies = oncePerProcess(`copies for ${ownFile}`, () =>
    findInstalledCopies([...IOREDIS, ...NODE_REDIS], [process.cwd(), dirname(ownFile)]),
  );
  for (const directory of copies)
    for (const patch of PATCHES) {
      const file = join(directory, patch.file);
      if (!patch.packages.some((name) => directory.endsWith(normalize(name))) || !existsSync(file)) continue;
      jest.mock(file, () => {
        const exported = jest.requireActual(file);
        applyOnce(patch, exported, servers);
        return exported;
      });
    }
}
