/**
 * Puts shell scripts that stand in for `node` and `redis-cli` on a child process's `PATH`. They cover npm scripts such as
 * `redis-cli flushall && NODE_OPTIONS=--experimental-vm-modules jest`. Windows gets none.
 *
 * All runs share the scripts, so a path to `node` that a test has saved keeps working. A run's rule is an entry of its own on the
 * `PATH`, because that is the one variable which the scripts can rely on. Without such an entry, they only run the next program.
 */
import fs from 'node:fs';
import { join, resolve } from 'node:path';
import { tryOrUndefined } from '../../../base/error.ts';
import { quoteForSh } from '../../../base/shell-word.ts';
import { mainGlobal, oncePerProcess } from '../../intercept/base/realm.ts';
import { PERMISSION_FLAGS, runsUnobserved } from './child-hook.ts';
import { GUARD_FILE, toInlineFlag, toRequireFlag, WRAPPER_PREFIX } from './flags.ts';
import { ALLOWED_CALLS_FILE, WORD_END } from './redis-cli.ts';
import { formatRule, type GuardRule } from './rule.ts';
import { printLine } from './verdict.ts';
import { DIRECTORY_PLACEHOLDER, fillDirectory, installWrappers, type Links } from './wrapper-directory.ts';

// Captured now, because tests may spy on these functions or replace them.
const { closeSync, existsSync, lstatSync, openSync, readFileSync, readSync } = fs;

export const CLI_PROGRAMS = ['redis-cli', 'valkey-cli'];
/** Scripts look for these beside `node`. */
const NODE_SIBLINGS = ['npm', 'npx', 'corepack'];
const RULE_ENTRY = `/${WRAPPER_PREFIX}rule/`;

/** The directories on the `PATH` that the tests haven't added. Their stubs come before the rule's entry. */
const installedEntries = oncePerProcess('installed programs', () => {
  const entries = (mainGlobal.process.env.PATH ?? '').split(':');
  return entries.slice(entries.findIndex((entry) => entry.startsWith(RULE_ENTRY)) + 1);
});

/** Returns a `PATH` with a wrapper for each program that it contains. A script may test whether one is installed. */
export function addWrappers(path: string, file: string, rule: GuardRule): string {
  const entries = path.split(':').filter((entry) => !entry.includes(`/${WRAPPER_PREFIX}`));
  const find = (name: string, from = 0) =>
    entries.findIndex((entry, at) => at >= from && existsSync(join(entry, name)));
  try {
    const nodeAt = find('node');
    if (nodeAt >= 0) {
      const siblings = NODE_SIBLINGS.flatMap((name) => {
        const entry = entries[find(name, nodeAt)];
        return entry === undefined ? [] : [[name, resolve(entry, name)] as const];
      });
      entries.splice(nodeAt, 0, installNodeWrapper(file, siblings));
    }
    const cliAt = entries.findIndex((entry) => listClients(entry).some((each) => !isStub(entry, each)));
    const ruleEntry = RULE_ENTRY + formatRule(rule).join('/');
    if (cliAt < 0) return nodeAt < 0 && !hasStub(path) ? path : [...entries, ruleEntry].join(':');
    const wrappers = CLI_PROGRAMS.filter((name) => find(name, cliAt) >= 0).map((name) => [
      name,
      createCliWrapper(name),
    ]);
    // Yarn keeps packages in archives, which Node can't read by itself.
    const scripts = { ...Object.fromEntries(wrappers), [GUARD_FILE]: readFileSync(file, 'utf8') };
    // Only stubs may come first. Another entry may still yield a client, if it is relative or a script installs one there.
    const afterStubs = entries.slice(0, cliAt).findLastIndex(hasStub) + 1;
    return entries.toSpliced(afterStubs, 0, ruleEntry, installWrappers(file, scripts)).join(':');
  } catch (error) {
    warnOfMissingWrapper('keep redis-cli or a shell script away from your real Redis', error);
    return path;
  }
}

/** A sibling that isn't a link may find its files through `$0`, as pnpm's shims do, so it must run by its own path. */
function installNodeWrapper(file: string, siblings: Links): string {
  const scripts: Record<string, string> = { node: createGuardingNodeWrapper(file) };
  const links = siblings.filter(([, path]) => lstatSync(path).isSymbolicLink());
  for (const [name, path] of siblings.filter((each) => !links.includes(each)))
    scripts[name] = `${oncePerProcess('wrapper shell', chooseShell).head}\nexec ${quoteForSh(path)} "$@"\n`;
  return installWrappers(file, scripts, links);
}

function warnOfMissingWrapper(task: string, error: unknown): void {
  const line = `tidelock can't ${task}: ${(error as Error).message}. Set TMPDIR to a directory in which you can write and run programs.`;
  oncePerProcess(`can't ${task}`, () => printLine(line));
}

export function hasStub(path: string): boolean {
  return path.split(':').some((entry) => listClients(entry).some((each) => isStub(entry, each)));
}

function listClients(entry: string): readonly string[] {
  return CLI_PROGRAMS.map((name) => join(entry, name)).filter((each) => existsSync(each));
}

/** A stub is a script that the tests have put on the `PATH`. One that was there before may be a version manager's shim. */
function isStub(entry: string, program: string): boolean {
  if (installedEntries.includes(entry) || entry.includes(`/${WRAPPER_PREFIX}`)) return false;
  const head = Buffer.alloc(2);
  const fd = tryOrUndefined(() => openSync(program, 'r'));
  if (fd === undefined) return false;
  tryOrUndefined(() => readSync(fd, head));
  closeSync(fd);
  return head.toString() === '#!';
}

/** Writes a `node` command that restores a flag, for a script that overwrites `NODE_OPTIONS`. */
export function writeNodeWrapper(directory: string, flag: string): void {
  try {
    fillDirectory(directory, { node: createNodeWrapper(restoreFlags(quoteForSh(flag))) });
  } catch (error) {
    warnOfMissingWrapper('redirect a shell script that overwrites NODE_OPTIONS', error);
  }
}

function createGuardingNodeWrapper(file: string): string {
  const flag = quoteForSh(toRequireFlag(file));
  // The second part does what `addGuard` does for a restricted process.
  return createNodeWrapper(
    ifGuarded(`${restoreFlags(`${flag} $tidelock_rule`)}
case " $* $NODE_OPTIONS " in ${PERMISSION_FLAGS.map((each) => `*" ${each} "*|*" ${each}="*`).join('|')})
  NODE_OPTIONS=\${NODE_OPTIONS%%${flag}*}\${NODE_OPTIONS#*${flag}}' '${quoteForSh(toInlineFlag(file))} ;;
esac`),
  );
}

function createNodeWrapper(steps: string): string {
  return createScript('node', steps, `exec ${quoteForSh(mainGlobal.process.execPath)} "$@"`);
}

/** Starting Node for the check takes far longer than the call itself, so the check saves the options that it has allowed. */
function createCliWrapper(program: string): string {
  const steps = `tidelock_call=$tidelock_rule${WORD_END}; tidelock_allowed=
for tidelock_word do tidelock_call=$tidelock_call$tidelock_word${WORD_END}; done
{ while read -r tidelock_pid tidelock_options; do
  case $tidelock_call in "$tidelock_options"|"$tidelock_options"[!-]*) kill -0 "$tidelock_pid" && tidelock_allowed=1 ;; esac
done <"$tidelock_directory/${ALLOWED_CALLS_FILE}"; } 2>/dev/null
[ -n "$tidelock_allowed" ] || NODE_OPTIONS= NODE_V8_COVERAGE= TIDELOCK_GUARD=$tidelock_rule \\
  ${quoteForSh(mainGlobal.process.execPath)} "$tidelock_directory/${GUARD_FILE}" "$@" </dev/null || exit`;
  return createScript(program, ifGuarded(steps), `echo '${program}: not found' >&2; exit 127`);
}

function restoreFlags(words: string): string {
  return `for tidelock_flag in ${words}; do
  case " $NODE_OPTIONS " in *" $tidelock_flag "*) ;; *) export NODE_OPTIONS="$NODE_OPTIONS $tidelock_flag" ;; esac
done`;
}

/** Returns shell code that runs `steps` if the `PATH` contains a rule, with its flags in `tidelock_rule`. */
function ifGuarded(steps: string): string {
  return `case $PATH in *${RULE_ENTRY}*)
set -f; tidelock_rest=\${PATH#*${RULE_ENTRY}}; tidelock_rule=; IFS=/
for tidelock_flag in \${tidelock_rest%%:*}; do tidelock_rule=\${tidelock_rule:+$tidelock_rule }$tidelock_flag; done
IFS=' '
${steps}
esac`;
}

/**
 * Returns a script that takes some steps, and then runs the program which it hides. That may be a link or a version manager's shim
 * which leads back to a wrapper, so each file is only tried once. The guard clears the list when Node starts. `node --run` doesn't
 * load the guard, so the list distinguishes its scripts.
 * @param lastResort runs if the `PATH` has no such program
 */
function createScript(program: string, steps: string, lastResort: string): string {
  const { head, isBash } = oncePerProcess('wrapper shell', chooseShell);
  return `${head}
tidelock_directory=${DIRECTORY_PLACEHOLDER}
${steps}
tidelock_rest=\${PATH##*"$tidelock_directory":}:
while [ -n "$tidelock_rest" ]; do
  tidelock_file=\${tidelock_rest%%:*}; tidelock_file=\${tidelock_file:-.}/${program}; tidelock_rest=\${tidelock_rest#*:}
  tidelock_entry="<$tidelock_file $NODE_RUN_SCRIPT_NAME>"
  case "$TIDELOCK_TRIED" in *"$tidelock_entry"*) continue ;; esac
  [ -f "$tidelock_file" ] && [ -x "$tidelock_file" ] || continue
  export TIDELOCK_TRIED="$TIDELOCK_TRIED$tidelock_entry"
  exec ${isBash ? `-a ${program} ` : ''}"$tidelock_file" "$@"
done
${lastResort}
`;
}

/**
 * Debian's sh drops variables with a hyphen in their name, so Bash is preferred. With -p, it reads no startup file. It warns about an
 * `LC_ALL` that isn't installed, so `env` hides that variable while it starts.
 */
function chooseShell(): { readonly head: string; readonly isBash: boolean } {
  if (!existsSync('/bin/bash')) return { head: '#!/bin/sh', isBash: false };
  const command = `TIDELOCK_LC_ALL=\${LC_ALL} LC_ALL= /bin/bash -p`;
  if (!runsUnobserved('/usr/bin/env', ['-S', `${command} -c :`]))
    return { head: '#!/bin/bash -p', isBash: true };
  const restore =
    '{ LC_ALL=$TIDELOCK_LC_ALL; [ -n "$LC_ALL" ] || unset LC_ALL; unset TIDELOCK_LC_ALL; } 2>/dev/null';
  return { head: `#!/usr/bin/env -S ${command}\n${restore}`, isBash: true };
}
