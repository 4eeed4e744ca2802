/**
 * Writes shell scripts that stand in for `node` and `redis-cli` on a child process's `PATH`. They cover npm scripts such as
 * `redis-cli flushall && NODE_OPTIONS=--experimental-vm-modules jest`. Windows gets none.
 */
import fs from 'node:fs';
import type { Socket } from 'node:net';
import { basename, join } from 'node:path';
import { tryOrUndefined } from '../../../base/error.ts';
import { quoteForSh } from '../../../base/shell-word.ts';
import { mainGlobal, oncePerProcess } from '../../intercept/base/realm.ts';
import { loadBuiltIn } from './built-in.ts';
import { PERMISSION_FLAGS, spawnUnobserved } from './child-hook.ts';
import { GUARD_FILE, toInlineFlag, toRequireFlag } from './flags.ts';
import { hashText } from './listeners.ts';
import { formatRule, type GuardRule } from './rule.ts';
import { printLine } from './verdict.ts';

// Captured now, because tests may spy on these functions or replace them.
const { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } = fs;

export const CLI_PROGRAMS = ['redis-cli', 'valkey-cli'];
const DIRECTORY_PREFIX = 'tidelock-guard-';

const directories = oncePerProcess('guard wrappers', () => new Set<string>());

/** Returns a `PATH` that starts with the wrappers for a rule. They are written once, and inherited by descendants. */
export function addWrappers(path: string, file: string, rule: GuardRule): string {
  const others = path.split(':').filter((entry) => !basename(entry).startsWith(DIRECTORY_PREFIX));
  // A script may test whether a program is installed.
  const programs = ['node', ...CLI_PROGRAMS].filter((name) =>
    others.some((entry) => existsSync(join(entry, name))),
  );
  if (programs.length === 0) return path;
  const prefix = `${DIRECTORY_PREFIX}${hashText([file, ...programs, ...formatRule(rule)].join())}-`;
  const known = [...(mainGlobal.process.env.PATH ?? '').split(':'), ...directories];
  try {
    let directory = known.find((entry) => basename(entry).startsWith(prefix) && existsSync(entry));
    if (directory === undefined) {
      directory = createTemporaryDirectory(prefix);
      if (programs.includes('node'))
        writeNodeWrapper(directory, [toRequireFlag(file), ...formatRule(rule)], inlineIfRestricted(file));
      const clients = programs.filter((name) => name !== 'node');
      // Yarn keeps packages in archives, which Node can't read by itself.
      if (clients.length > 0) writeFileSync(join(directory, GUARD_FILE), readFileSync(file));
      for (const program of clients) writeCliWrapper(directory, program, rule);
      directories.add(directory);
    }
    return [directory, ...others].join(':');
  } catch (error) {
    const problem = `tidelock can't keep redis-cli or a shell script away from your real Redis: ${(error as Error).message}`;
    oncePerProcess('guard wrappers failed', () =>
      printLine(`${problem}. Set TMPDIR to a writable directory.`),
    );
    return path;
  }
}

/**
 * Writes a `node` command that restores flags, for a script that overwrites `NODE_OPTIONS`.
 * @param lastStep shell code that runs just before Node
 */
export function writeNodeWrapper(directory: string, flags: readonly string[], lastStep = ''): void {
  const node = quoteForSh(mainGlobal.process.execPath);
  const script = `for tidelock_flag in ${flags.map(quoteForSh).join(' ')}; do
  case " $NODE_OPTIONS " in *" $tidelock_flag "*) ;; *) export NODE_OPTIONS="$NODE_OPTIONS $tidelock_flag" ;; esac
done
${lastStep}
${runNext('node', directory)}
exec ${node} "$@"`;
  writeScript(join(directory, 'node'), script);
}

function writeCliWrapper(directory: string, program: string, rule: GuardRule): void {
  const check = [mainGlobal.process.execPath, join(directory, GUARD_FILE)].map(quoteForSh).join(' ');
  const script = `NODE_OPTIONS= NODE_V8_COVERAGE= TIDELOCK_GUARD=${quoteForSh(formatRule(rule).join(' '))} ${check} "$@" </dev/null || exit
${runNext(program, directory)}
echo '${program}: not found' >&2
exit 127`;
  writeScript(join(directory, program), script);
}

function writeScript(path: string, script: string): void {
  // Debian's sh drops variables with a hyphen in their name. With -p, Bash reads no startup file.
  const shell = existsSync('/bin/bash') ? '/bin/bash -p' : '/bin/sh';
  writeFileSync(path, `#!${shell}\n${script}\n`, { mode: 0o755 });
}

/**
 * Returns shell code that runs the program which a wrapper hides, if there is one. That may be a link or a version manager's shim
 * which leads back to a wrapper, so each file is only tried once. The guard clears the list when Node starts. `node --run` doesn't
 * load the guard, so the list distinguishes its scripts.
 */
function runNext(program: string, directory: string): string {
  return `tidelock_rest=\${PATH##*${quoteForSh(directory)}:}:
while [ -n "$tidelock_rest" ]; do
  tidelock_file=\${tidelock_rest%%:*}; tidelock_file=\${tidelock_file:-.}/${program}; tidelock_rest=\${tidelock_rest#*:}
  tidelock_entry="<$tidelock_file $NODE_RUN_SCRIPT_NAME>"
  case "$TIDELOCK_TRIED" in *"$tidelock_entry"*) continue ;; esac
  [ -f "$tidelock_file" ] && [ -x "$tidelock_file" ] || continue
  export TIDELOCK_TRIED="$TIDELOCK_TRIED$tidelock_entry"
  exec "$tidelock_file" "$@"
done`;
}

/** Returns shell code that does what `addGuard` does for a restricted process. */
function inlineIfRestricted(file: string): string {
  const flag = quoteForSh(toRequireFlag(file));
  return `case " $* $NODE_OPTIONS " in ${PERMISSION_FLAGS.map((each) => `*" ${each} "*|*" ${each}="*`).join('|')})
  NODE_OPTIONS=\${NODE_OPTIONS%%${flag}*}\${NODE_OPTIONS#*${flag}}' '${quoteForSh(toInlineFlag(file))} ;;
esac`;
}

/** Test runners kill their workers, so a shell also removes the directory once its pipe from this process closes. */
function createTemporaryDirectory(prefix: string): string {
  const directory = mkdtempSync(join(loadBuiltIn('os').tmpdir(), prefix));
  mainGlobal.process.once('exit', () => tryOrUndefined(() => rmSync(directory, { recursive: true })));
  const janitor = spawnUnobserved('/bin/sh', ['-c', 'read line; rm -rf "$0"', directory], {
    cwd: '/',
    env: {},
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  janitor.on('error', () => {}).unref();
  (janitor.stdin as Socket | null)?.unref?.();
  return directory;
}
