/**
 * The client libraries of a process, each connected to the embedded servers when it is loaded: also for other packages
 * that create their own clients, and for copies that are installed several times.
 */
import Module from 'node:module';
import type * as ioredis from 'ioredis';
import { embedIoredis } from './ioredis-client.ts';
import type { JestModules } from './jest-modules.ts';
import { embedNodeRedis, type Factories } from './node-redis-client.ts';
import type { Servers } from './servers.ts';

interface ClientLibrary {
  readonly name: string;
  /** The file that is loaded for the name. */
  readonly main: RegExp;
  embed(real: object, servers: Servers): unknown;
}

const likeIoredis: ClientLibrary['embed'] = (real, servers) =>
  embedIoredis(real as typeof ioredis, servers, { servers }).Redis;
const likeNodeRedis: ClientLibrary['embed'] = (real, servers) =>
  'servers' in real ? real : { ...real, ...embedNodeRedis(real as Factories, servers), servers };

/** `redis` creates its clients by `@redis/client`; what is connected already stays as it is. */
const LIBRARIES: readonly ClientLibrary[] = [
  { name: 'ioredis', main: /[\\/]ioredis[\\/]built[\\/]index\.js$/, embed: likeIoredis },
  { name: 'iovalkey', main: /[\\/]iovalkey[\\/]built[\\/]index\.js$/, embed: likeIoredis },
  { name: '@redis/client', main: /[\\/]@redis[\\/]client[\\/]dist[\\/]index\.js$/, embed: likeNodeRedis },
  // The second form is that of version 3.
  {
    name: 'redis',
    main: /[\\/]redis[\\/]dist[\\/]index\.js$|[\\/]node_modules[\\/]redis[\\/]index\.js$/,
    embed: likeNodeRedis,
  },
];

/** A CommonJS module; `_compile` runs its code. The exports that `import` sees are those at its end. */
interface NodeModule {
  exports: unknown;
  readonly loaded: boolean;
  _compile(code: string, file: string, ...others: readonly unknown[]): unknown;
}

/** Replaces the libraries in whatever is loaded from now on. @throws Error if one of them is there already */
export function replaceLibraries(servers: Servers): void {
  const { prototype, _cache: cache } = Module as unknown as {
    readonly prototype: NodeModule;
    readonly _cache: Readonly<Record<string, NodeModule>>;
  };
  const libraryOf = (file: string) => LIBRARIES.find(({ main }) => main.test(file));
  for (const [file, { loaded }] of Object.entries(cache))
    if (loaded && libraryOf(file) !== undefined)
      throw new Error(
        `tidelock/register must be loaded before all client libraries, and ${file} is there already`,
      );
  const compile = prototype._compile;
  prototype._compile = function (code, file, ...others) {
    const result = compile.call(this, code, file, ...others);
    this.exports = libraryOf(file)?.embed(this.exports as object, servers) ?? this.exports;
    return result;
  };
}

/** The same in Jest, which loads modules itself. */
export function replaceInJest(servers: Servers, jest: JestModules): void {
  for (const { name, embed } of LIBRARIES)
    if (isInstalled(name)) jest.mock(name, () => embed(jest.requireActual(name), servers));
}

function isInstalled(name: string): boolean {
  try {
    Module.createRequire(import.meta.url).resolve(name);
    return true;
  } catch {
    return false;
  }
}
