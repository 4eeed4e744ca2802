/**
 * Watches the files that callers use outside a step. Their accesses aren't interleaved, so a search has no verdict if two callers use
 * one file in ways that don't commute. Of the other files, the default check compares what the callers have left in them, which leaves
 * out temporary files. A file that stays open is treated like standard output, because a logger flushes it whenever it likes.
 */
import fs from 'node:fs';
import { devNull } from 'node:os';
import { basename, dirname, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isThenable } from '../../../base/input/value-kind.ts';
import type { Method, Patches } from '../../intercept/base/patches.ts';
import { WRAPPER_PREFIX } from '../../testing/guard/flags.ts';
import type { Actor, Write } from '../runtime/actor.ts';
import { formatContent } from '../runtime/format-value.ts';
import type { Gap } from '../runtime/gap.ts';
import type { IgnoredData } from '../runtime/ignored-data.ts';
import type { RaceRuntime } from '../runtime/race-runtime.ts';
import { findFsBinding, watchFileJobs } from './fs-binding.ts';

/** Two uses commute if they are equal, unless they are a `change`. `list` is a read of a directory's entries. */
type Use = 'read' | 'list' | 'append' | 'change' | `overwrite with ${string}`;

interface UsedFile {
  readonly usesByActor: Map<Actor, Set<Use>>;
  /** The size before the first write. Undefined if the callers have only read the file. */
  startBytes?: number;
}

/** For each function of `fs` or of its binding, how it uses the paths among its first arguments. */
const USES_BY_METHOD: Readonly<Record<string, (args: readonly unknown[]) => readonly Use[]>> = {
  ...Object.fromEntries(
    ['readFile', 'exists', 'access', 'stat', 'lstat', 'readlink'].map((name) => [name, () => ['read']]),
  ),
  ...Object.fromEntries(['readdir', 'readdirRecursive', 'opendir'].map((name) => [name, () => ['list']])),
  ...Object.fromEntries(['unlink', 'rm', 'truncate'].map((name) => [name, () => ['change']])),
  ...Object.fromEntries(
    ['link', 'symlink', 'cp', 'cpSyncOverrideFile', 'cpSyncCopyDir'].map((name) => [
      name,
      () => ['read', 'change'],
    ]),
  ),
  ...Object.fromEntries(['open', 'openFileHandle', 'readFileUtf8'].map((name) => [name, listOpenUses])),
  writeFileUtf8: ([, data, flags]) => [classifyWrite(data, flags)],
  appendFile: ([, , options]) => [classifyFlags(Object(options).flag ?? 'a')],
  writeFile: ([, data, options]) => [classifyWrite(data, Object(options).flag ?? 'w')],
  copyFile: ([source, , mode]) => [
    'read',
    mode && mode !== Object(mode) ? 'change' : overwriteWith(readFile(source)),
  ],
  rename: ([source]) => ['change', overwriteWith(readFile(source))],
};

/** A search restarts when it meets a new file, which may be a cache that only one schedule fills. Names may also be random. */
const MAX_RESTARTS = 4;
/** Loggers accept these in place of a file, but they store nothing. */
const OUTPUT_DEVICES = new Set([devNull, '/dev/stdout', '/dev/stderr'].map((path) => resolve(path)));
const OPEN_FILES = 'writes to files that stay open';
const UNKNOWN_FILE_GAP: Gap = {
  kind: 'other I/O',
  problem: "a caller writes a file through a saved `fs.writeFile`, and the explorer can't tell which one",
  remedy: 'Pass its path as a string or a URL, or call `fs.writeFile` or `fs/promises`',
};

export class UsedFiles {
  /** The files that two callers have used in ways that don't commute. */
  readonly sharedNames = new Set<string>();
  /** The same for the very first schedule, which may have initialised a file for all others. */
  readonly #initiallySharedNames = new Set<string>();
  readonly #knownNames = new Set<string>();
  readonly #runtime: RaceRuntime;
  readonly #ignored: IgnoredData;
  readonly #fileByPath = new Map<string, UsedFile>();
  /** The descriptors and handles that the callers have opened in this schedule. */
  readonly #pathByDescriptor = new Map<unknown, string>();
  /** The names that `mkdtemp` has made up. */
  readonly #randomNames = new Set<string>();
  #restartCount = 0;
  /** Whether a function of `fs` is running, which may call others. */
  #isNested = false;

  constructor(runtime: RaceRuntime, ignored: IgnoredData, patches: Patches) {
    this.#runtime = runtime;
    this.#ignored = ignored;
    // Code that has saved a function of `fs`, as destructuring and graceful-fs do, only shows in the binding.
    const binding = findFsBinding(runtime);
    const intercept = (name: string, watch: (call: Method, args: unknown[]) => unknown) => {
      for (const [owner, key] of [
        [fs, name],
        [fs, `${name}Sync`],
        [fs.promises, name],
        [binding, name],
        [binding, `${name}Sync`],
      ] as const)
        patches.intercept(owner, key, (original, self, args) => watch(original.bind(self), args));
    };
    for (const [name, listUses] of Object.entries(USES_BY_METHOD))
      intercept(name, (call, args) => this.#use(args, listUses, () => call(...args)));
    intercept('mkdtemp', (call, args) =>
      observeResult(call, args, (path) => this.#randomNames.add(basename(String(path)))),
    );
    for (const name of ['open', 'openFileHandle'])
      intercept(name, (call, args) => {
        const path = this.#user && listOpenUses(args)[0] !== 'read' && toPath(args[0]);
        return path ? observeResult(call, args, (fd) => this.#pathByDescriptor.set(fd, path)) : call(...args);
      });
    watchFileJobs(binding, patches, ({ isWrite, path, flags, data }) => {
      const use = isWrite ? classifyWrite(data, flags) : 'read';
      if (isWrite && !toPath(path) && this.#user && !this.#isNested) runtime.setAside(UNKNOWN_FILE_GAP);
      this.#use(
        [path],
        () => [use],
        () => {},
      );
    });
    intercept('close', (call, args) => {
      this.#pathByDescriptor.delete(args[0]);
      return call(...args);
    });
    for (const name of ['write', 'writev', 'writeFile'])
      intercept(name, (call, args) => {
        const [fd] = args;
        if (typeof fd === 'number' && fd > 2 && this.#user && !this.#pathByDescriptor.has(fd))
          runtime.ignoredParts.add(OPEN_FILES);
        return call(...args);
      });
  }

  get namesSharedOnlyAtFirst(): readonly string[] {
    return [...this.#initiallySharedNames.difference(this.sharedNames)];
  }

  /** Lists what the callers have left in files: the content of each, or its new lines if they have only appended. */
  listWrites(): readonly Write[] {
    const open = [...this.#pathByDescriptor].flatMap(([each, path]) => (Object(each).fd < 0 ? [] : path));
    return [...this.#fileByPath].flatMap(([path, { usesByActor, startBytes }]) => {
      const file = this.#formatPath(path);
      const isShared = this.sharedNames.has(file) || this.#initiallySharedNames.has(file);
      if (startBytes === undefined || isShared || this.#ignored.ignoresFile(file)) return [];
      if (open.includes(path)) {
        this.#runtime.ignoredParts.add(OPEN_FILES);
        return [];
      }
      const isAppended = [...usesByActor.values()].every((uses) =>
        uses.isSubsetOf(new Set(['read', 'append'])),
      );
      const content = readFile(path, isAppended ? startBytes : 0);
      if (content === undefined) return [];
      if (!this.#knownNames.has(file)) this.#restart();
      this.#knownNames.add(file);
      const texts = isAppended
        ? splitLines(content).map((line) => `append to ${file} (${formatContent(line)})`)
        : [`write to ${file} (${formatContent(content)})`];
      return texts.map((text) => ({
        kind: 'uncertain call',
        text,
        mayBeHarmless: true,
        isUnlisted: true,
        file,
      }));
    });
  }

  endSchedule(isFirst: boolean): void {
    for (const [path, file] of this.#fileByPath) {
      if (!hasConflict(file)) continue;
      const name = this.#formatPath(path);
      if (this.#ignored.ignoresFile(name)) continue;
      if (!this.sharedNames.has(name) && !this.#initiallySharedNames.has(name)) this.#restart();
      (isFirst ? this.#initiallySharedNames : this.sharedNames).add(name);
    }
    this.#fileByPath.clear();
    this.#pathByDescriptor.clear();
  }

  #restart(): void {
    if (!this.#runtime.needsRestart && this.#restartCount++ < MAX_RESTARTS) this.#runtime.needsRestart = true;
  }

  get #user(): Actor | undefined {
    return this.#runtime.originActor && this.#runtime.scheduledActor;
  }

  #use(args: readonly unknown[], listUses: (typeof USES_BY_METHOD)[string], call: () => unknown): unknown {
    const actor = this.#isNested ? undefined : this.#user;
    if (actor === undefined) return call();
    this.#isNested = true;
    try {
      for (const [at, use] of listUses(args).entries()) this.#record(actor, toPath(args[at]), use);
      return call();
    } finally {
      this.#isNested = false;
    }
  }

  #record(actor: Actor, path: string | undefined, use: Use): void {
    if (path === undefined || OUTPUT_DEVICES.has(path) || path.includes(sep + WRAPPER_PREFIX)) return;
    const add = (key: string, own: Use) => {
      const file = this.#fileByPath.getOrInsertComputed(key, () => ({ usesByActor: new Map() }));
      file.usesByActor.set(actor, (file.usesByActor.get(actor) ?? new Set()).add(own));
      return file as UsedFile;
    };
    const file = add(use === 'list' ? path + sep : path, use);
    if (use === 'read' || use === 'list') return;
    file.startBytes ??= readSize(path) ?? 0;
    add(dirname(path) + sep, 'append');
  }

  #formatPath(path: string): string {
    const inProject = relative(process.cwd(), path);
    return (inProject === '' || inProject.startsWith('..') ? path : inProject)
      .split(sep)
      .map((name) => (this.#randomNames.has(name) ? `${name.slice(0, -'XXXXXX'.length)}*` : name))
      .join('/');
  }
}

function hasConflict({ usesByActor }: UsedFile): boolean {
  const uses = new Set([...usesByActor.values()].flatMap((each) => [...each]));
  return usesByActor.size > 1 && (uses.size > 1 || uses.has('change'));
}

function listOpenUses([, flags]: readonly unknown[]): readonly Use[] {
  return [classifyFlags(typeof flags === 'function' ? 'r' : (flags ?? 'r'))];
}

function classifyWrite(data: unknown, flags: unknown): Use {
  const { O_WRONLY, O_CREAT, O_TRUNC } = fs.constants;
  return flags === 'w' || flags === (O_WRONLY | O_CREAT | O_TRUNC)
    ? overwriteWith(data)
    : classifyFlags(flags);
}

function classifyFlags(flags: unknown): Use {
  const { O_WRONLY, O_RDWR, O_CREAT, O_APPEND } = fs.constants;
  if (flags === (O_WRONLY | O_CREAT | O_APPEND)) return 'append';
  if (typeof flags === 'number') return flags & (O_WRONLY | O_RDWR) ? 'change' : 'read';
  if (flags === 'a' || flags === 'as') return 'append';
  return flags === 'r' || flags === 'rs' ? 'read' : 'change';
}

function overwriteWith(data: unknown): Use {
  if (typeof data === 'string') return overwriteWith(Buffer.from(data));
  if (!ArrayBuffer.isView(data)) return 'change';
  return `overwrite with ${formatContent(Buffer.from(data.buffer, data.byteOffset, data.byteLength))}`;
}

/** Returns undefined for a descriptor or a handle. */
function toPath(file: unknown): string | undefined {
  if (Object(file).protocol === 'file:') return fileURLToPath(String(file));
  return typeof file === 'string' || Buffer.isBuffer(file) ? resolve(String(file)) : undefined;
}

/** Returns undefined unless there is a regular file. The caller's own access reports any error. */
function readSize(path: string): number | undefined {
  if (!fs.existsSync(path)) return undefined;
  const stats = fs.statSync(path, { throwIfNoEntry: false });
  return stats?.isFile() ? stats.size : undefined;
}

function readFile(file: unknown, startBytes = 0): Buffer | undefined {
  const path = toPath(file);
  const size = path === undefined ? undefined : readSize(path);
  if (path === undefined || size === undefined) return undefined;
  const content = Buffer.alloc(Math.max(0, size - startBytes));
  const fd = fs.openSync(path, 'r');
  try {
    return content.subarray(0, fs.readSync(fd, content, 0, content.length, startBytes));
  } finally {
    fs.closeSync(fd);
  }
}

function splitLines(content: Buffer): readonly Buffer[] {
  const lines = content.toString('latin1').split(/\r?\n/);
  return lines.filter((line) => line !== '').map((line) => Buffer.from(line, 'latin1'));
}

/** Calls a function of `fs` or of its binding in any style, and reports its result. */
function observeResult(call: Method, args: readonly unknown[], observe: (result: unknown) => void): unknown {
  const callback = args.at(-1);
  const request: { oncomplete?: Method } = Object(callback);
  const { oncomplete } = request;
  if (oncomplete !== undefined) {
    request.oncomplete = (error, ...results) => {
      if (!error) observe(results[0]);
      return oncomplete.call(request, error, ...results);
    };
    return call(...args);
  }
  if (typeof callback === 'function')
    return call(...args.slice(0, -1), (error: unknown, result: unknown) => {
      if (!error) observe(result);
      callback(error, result);
    });
  const result = call(...args);
  if (isThenable(result)) result.then(observe, () => {});
  else observe(result);
  return result;
}
