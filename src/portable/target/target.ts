/**
 * Asks the rows of the targets. For those who know the text of a script only:
 *
 * ```ts
 * const target = targetNamed('dragonfly'); // undefined if there is none; `unknownTarget(name)` says what there is
 * refusalOf(target, 'FLUSHALL'); // { verdict: 'fails', reply: 'not allowed from script', source: { … } }
 * refusalOfMember(target, 'redis.set_repl');
 * refusalOfFlag(target, 'allow-oom');
 * target.rules['undeclared-key']; // the same for what is done with keys
 * ```
 *
 * Undefined means that the target allows it. ../judge.ts judges what a script did.
 */
import { nearestName } from '../../base/option-name.ts';
import { commandTable } from '../../commands/table.ts';
import { isIn } from '../../compat/release.ts';
import type { Fact, Named, Target } from './row.ts';
import { TARGETS } from './targets.ts';

export const TARGET_NAMES = TARGETS.map(({ name }) => name);

export function targetNamed(name: string): Target | undefined {
  const wanted = name.trim().toLowerCase();
  return TARGETS.find(
    (target) => target.name === wanted || target.aliases?.some((alias) => alias === wanted),
  );
}

/** What to tell somebody who has named a target that does not exist. */
export function unknownTarget(name: string): string {
  const all = TARGETS.flatMap((target) => [target.name, ...(target.aliases ?? [])]);
  const nearest = nearestName(name, all);
  const advice = nearest === undefined ? '.' : `; did you mean ${nearest}?`;
  return `unknown target '${name}'${advice} The targets are ${TARGET_NAMES.join(', ')}`;
}

/** Why a script cannot call a command there, or not as elsewhere. @param command `OBJECT`, or `object|encoding` */
export function refusalOf(target: Target, command: string): Fact | undefined {
  const name = command.toLowerCase();
  const [container = name] = name.split(/[| ]/);
  const listed = factOf(target.commands, name) ?? factOf(target.commands, container);
  if (listed !== undefined || target.release === undefined) return listed;
  const row = commandTable.get(container);
  return row === undefined || isIn(target.release, row) ? undefined : { verdict: 'fails' };
}

/** The same for a member of the table `redis`, with or without the table's name. */
export function refusalOfMember(target: Target, member: string): Fact | undefined {
  return factOf(target.members, member.replace(/^(redis|server)\./, ''));
}

/** The same for a flag in the first line of a script. */
export function refusalOfFlag(target: Target, flag: string): Fact | undefined {
  if (flag === 'allow-key-locking' && target.name !== 'upstash') return { verdict: 'fails' };
  return factOf(target.flags, flag);
}

/** Whether a script may use keys there that are not in KEYS: by a flag, or because the target knows it. */
export function allowsAllKeys(
  { flagForKeys, scriptsForKeys }: Target,
  { flags, sha }: { readonly flags: readonly string[]; readonly sha?: string | undefined },
): boolean {
  const isFlagged = flagForKeys !== undefined && flags.includes(flagForKeys);
  return isFlagged || (sha !== undefined && scriptsForKeys?.includes(sha) === true);
}

function factOf(named: Named = [], name: string): Fact | undefined {
  return named.find(([names]) => names.split(' ').includes(name))?.[1];
}
