/**
 * `node:fs` for a simulated process. The process can read the files of packages that it has loaded, such as Lua
 * scripts. All other files appear not to exist, and writing is only supported for logs, which are discarded.
 */
import fs from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { World } from '../../base/world.ts';
import { LOG_FILE_FUNCTIONS, openLogFileStream } from './builtin/log-output.ts';
import { createStubModule } from './builtin/stub-modules.ts';
import { createFileNotFoundError } from './system-error.ts';

type Callback = (error: unknown, result?: unknown) => void;
type SyncFunction = (...args: readonly unknown[]) => unknown;
type ReadFunction = (path: string, ...rest: readonly unknown[]) => unknown;

/** Matches the package.json of any installed package. */
const PACKAGE_JSON_PATTERN = /^(?=.*[\\/]node_modules[\\/].*[\\/]).*[\\/]package\.json$/;

/** The supported read functions, in their synchronous form. The callback and promise forms are derived from these. */
const SYNC_READ_FUNCTIONS: Readonly<Record<string, ReadFunction>> = {
  readFileSync: fs.readFileSync as ReadFunction,
  readdirSync: fs.readdirSync as ReadFunction,
  statSync: fs.statSync as ReadFunction,
  lstatSync: fs.lstatSync as ReadFunction,
  realpathSync: fs.realpathSync as ReadFunction,
  accessSync: fs.accessSync as ReadFunction,
};

/** Creates `node:fs`. @param isOwn whether a path belongs to a package that the process has loaded */
export function createVirtualFs(
  world: World,
  isOwn: (path: string) => boolean = () => false,
): Readonly<Record<string, unknown>> {
  const mayRead = (path: string) => PACKAGE_JSON_PATTERN.test(path) || isOwn(path);
  const members: Record<string, unknown> = {
    existsSync: (path: unknown) => mayRead(pathOf(path)) && fs.existsSync(pathOf(path)),
    createWriteStream: (_: unknown, options?: { flags?: string }) => openLogFileStream(world, options),
  };
  const functions: Record<string, SyncFunction> = { ...LOG_FILE_FUNCTIONS };
  for (const [name, read] of Object.entries(SYNC_READ_FUNCTIONS))
    functions[name] = (given, ...rest) => {
      const path = pathOf(given);
      if (!mayRead(path)) throw createFileNotFoundError(path);
      return read(path, ...rest);
    };
  const promises: Record<string, unknown> = {};
  for (const [name, now] of Object.entries(functions)) {
    const later = (given: readonly unknown[], answer: Callback | undefined) =>
      world.defer(() => {
        let result: unknown;
        try {
          result = now(...given);
        } catch (error) {
          answer?.(error);
          return;
        }
        answer?.(null, result);
      });
    const plain = name.slice(0, -'Sync'.length);
    members[name] = now;
    members[plain] = (...given: readonly unknown[]) =>
      later(
        given.slice(0, -1),
        given.findLast((each): each is Callback => typeof each === 'function'),
      );
    // The promise API works with file handles instead of descriptors.
    if (plain in fs.promises && plain !== 'open')
      promises[plain] = (...given: readonly unknown[]) =>
        new Promise((resolve, reject) =>
          later(given, (error, result) => (error === null ? resolve(result) : reject(error))),
        );
  }
  return createStubModule('fs', {
    ...members,
    promises: createStubModule('fs/promises', promises),
  }) as Readonly<Record<string, unknown>>;
}

function pathOf(given: unknown): string {
  return given instanceof URL ? fileURLToPath(given) : String(given);
}
