/** Reads and writes a server's configuration file, and its ACL file if `aclfile` is set. */
import { readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type ByteString, bytes, fromText, toText } from '../../base/bytes.ts';
import { decodeServerFile } from '../../base/file/decode.ts';
import { readLimitedFile } from '../../base/file/read-limited.ts';
import { describeSystemError } from '../../base/system-error.ts';
import { applyRules, formatUsers, parseUsers } from '../../embedded/core/acl/acl-file.ts';
import { MESSAGE_BY_REASON } from '../../embedded/core/acl/rule-error.ts';
import type { User } from '../../embedded/core/acl/user.ts';
import type { Core } from '../../embedded/core/core.ts';
import type { ServerFiles } from '../../embedded/core/port/server-files.ts';
import { AofDirectory } from '../../embedded/persistence/aof/aof-directory.ts';
import { MAX_TEXT_FILE_MB } from '../../script-tools/project/file/read-text.ts';
import { type Directive, LINE_END } from './config-file.ts';
import { rewriteConfiguration } from './config-rewrite.ts';
import { replaceFile } from './replace-file.ts';

/** The paths of the files. An empty string or undefined means that there is no such file. */
export interface FilePaths {
  /** `-` means standard input, which CONFIG REWRITE can't write to. */
  readonly configFile: string | undefined;
  readonly aclFile: string;
}

/**
 * Returns the number of bytes to load, or 0 for an in-memory server. An unreadable AOF is ignored here, and reported
 * when it is loaded.
 */
export async function measureDataBytes({ config }: Core): Promise<number> {
  if (config.dir === '') return 0;
  const dir = toText(bytes(config.dir));
  const log = await new AofDirectory(dir, config).readFilePaths().catch(() => []);
  const paths = [join(dir, toText(bytes(config.dbfilename))), ...log];
  return paths.reduce((sum, path) => sum + (statSync(path, { throwIfNoEntry: false })?.size ?? 0), 0);
}

export function createServerFiles(core: Core, { configFile = '-', aclFile }: FilePaths): ServerFiles {
  const hasUserFile = aclFile !== '';
  const configurationPath = resolve(configFile);
  return {
    ...(configFile !== '-' && {
      configurationPath,
      rewriteConfiguration: () => {
        const before = decodeServerFile(readFileSync(configurationPath));
        replaceFile(configurationPath, rewriteConfiguration(before, core, hasUserFile));
      },
    }),
    ...(hasUserFile && {
      loadUsers: () => {
        const failure = loadUsers(core, aclFile);
        // The reply must equal redis-server's, so the causes go to the log.
        for (const cause of failure?.causes ?? []) core.log.write('warning', cause);
        return failure?.problem;
      },
      saveUsers: () => replaceFile(aclFile, formatUsers(core.users)),
    }),
  };
}

/** Characters that look like the space between two ACL rules, but don't separate them. */
const FALSE_SEPARATORS = [
  ['\t', 'a tab'],
  [fromText('\u00a0'), 'a no-break space'],
] as const;

/** Replaces all users with those in an ACL file. If that fails, returns Redis's message and the likely causes. */
export function loadUsers(
  core: Core,
  path: string,
): { readonly problem: string; readonly causes: readonly string[] } | undefined {
  let text: ByteString;
  try {
    text = decodeServerFile(readLimitedFile(path, MAX_TEXT_FILE_MB));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const reason = code === 'ENOENT' ? 'No such file or directory' : describeSystemError(error);
    return { problem: `Error loading ACLs, opening file '${path}': ${reason}`, causes: [] };
  }
  const lines = text.split(LINE_END);
  const read = parseUsers(bytes(lines.join('\n')), path, core.users);
  if ('problem' in read) return { problem: read.problem, causes: findFalseSeparators(lines, path) };
  core.users.replaceAll(read.found);
  return undefined;
}

function findFalseSeparators(lines: readonly string[], path: string): readonly string[] {
  return FALSE_SEPARATORS.flatMap(([character, name]) => {
    // Tabs around a line are allowed.
    const index = lines.findIndex((line) => (character === '\t' ? line.trim() : line).includes(character));
    return index < 0
      ? []
      : `${path}:${index + 1} contains ${name}, but only normal spaces separate ACL rules. Replace it`;
  });
}

/**
 * Creates the users defined by `user` lines in the configuration.
 * @throws Error with the location of an invalid line
 */
export function defineUsers(core: Core, lines: readonly Directive[]): void {
  const { users } = core;
  const defined = new Set<string>();
  for (const { args, location } of lines) {
    const [name, ...rules] = args;
    if (name === undefined || /[\s\0]/.test(name))
      throw new Error(`${location}: user requires a name without spaces, followed by ACL rules`);
    if (defined.has(name)) throw new Error(`${location}: the user ${name} is already defined`);
    defined.add(name);
    const user = users.createUnregistered(name);
    const [problem] = applyRules(user, rules, '');
    if (problem !== undefined)
      throw new Error(
        `${location}: ${describeInvalidRule(users.createUnregistered(name), rules)}${formatAclProblem(problem)}`,
      );
    if (name === users.default.name) users.default.copyFrom(user);
    else users.add(user);
  }
}

/**
 * Finds the ACL rule that has a syntax error, if any, because Redis's message doesn't name it. Returns its position as a
 * message prefix. The rule itself is left out, because it is often a password without its `>`, or the rest of one.
 */
function describeInvalidRule(user: User, rules: readonly ByteString[]): string {
  const index = rules.findIndex((each) =>
    applyRules(user, [each], '').some((text) => text.includes(MESSAGE_BY_REASON.syntax)),
  );
  return index < 0 ? '' : `rule ${index + 1} after the user's name: `;
}

function formatAclProblem(problem: string): string {
  return toText(bytes(problem.replace(/^: /, '').trim()));
}
