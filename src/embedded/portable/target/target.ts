/**
 * Looks up facts about the targets. Use these functions if you only have a script's source:
 *
 * ```ts
 * const target = findTarget('dragonfly'); // undefined if unknown; `unknownTargetMessage(name)` builds the error message
 * commandRestriction(target, 'FLUSHALL'); // { verdict: 'fails', reply: 'not allowed from script', source: { … } }
 * memberRestriction(target, 'redis.set_repl');
 * flagRestriction(target, 'allow-oom');
 * target.rules['undeclared-key']; // the equivalent for rules about keys
 * ```
 *
 * A result of undefined means that the target allows the use. To check what a script did at run time, see ../predict-response.ts.
 */
import { nearestName } from '../../../base/input/name-suggestion.ts';
import { commandTable } from '../../commands/table.ts';
import { availabilityOf, describeNewest, KNOWN_RELEASES } from '../../compat/known-releases.ts';
import {
  describeSinceVersions,
  type IntroducedIn,
  includesFeature,
  type Release,
} from '../../compat/release.ts';
import type { BehavioursByName, Target, TargetBehaviour } from './target-types.ts';
import { TARGETS } from './targets.ts';

export const TARGET_NAMES = TARGETS.map(({ name }) => name);

/** Targets that run whichever version of Redis you deploy. */
const VERSION_AGNOSTIC_TARGETS: ReadonlySet<string> = new Set(['cluster', 'envoy']);

/** Targets that always have the JSON commands. Elsewhere, it depends on the engine version or on a module. */
const TARGETS_WITH_JSON: ReadonlySet<string> = new Set(['upstash', 'dragonfly']);

export function findTarget(name: string): Target | undefined {
  const wanted = name.trim().toLowerCase();
  return TARGETS.find(
    (target) => target.name === wanted || target.aliases?.some((alias) => alias === wanted),
  );
}

/** Builds the error message for an unknown target name. */
export function unknownTargetMessage(name: string): string {
  const all = TARGETS.flatMap((target) => [target.name, ...(target.aliases ?? [])]);
  const nearest = nearestName(name, all);
  const advice = nearest === undefined ? '.' : `; did you mean ${nearest}?`;
  return `unknown target '${name}'${advice} The targets are ${TARGET_NAMES.join(', ')}`;
}

/**
 * Returns how a target rejects or changes a command in scripts, or undefined if the command works normally.
 *
 * @param command a name such as `OBJECT` or `object|encoding`
 */
export function commandRestriction(target: Target, command: string): TargetBehaviour | undefined {
  const name = command.toLowerCase();
  const [container = name] = name.split(/[| ]/);
  const listed =
    findBehaviour(target.restrictedCommands, name) ?? findBehaviour(target.restrictedCommands, container);
  const row = commandTable.get(container);
  if (listed !== undefined || row === undefined) return listed;
  if (row.group === 'json' ? !TARGETS_WITH_JSON.has(target.name) : isNewerThanCommandLists(row))
    return addedFeatureRestriction(target, row);
  return target.release && releaseRestriction(target.release, row);
}

/** Returns how a server version treats a command or option, or undefined if it has it. */
function releaseRestriction(release: Release, origin: IntroducedIn): TargetBehaviour | undefined {
  const availability = availabilityOf(release, origin);
  if (availability === 'available') return undefined;
  if (availability === 'missing')
    return { verdict: 'fails', note: `it requires ${describeSinceVersions(origin)}` };
  const tested = describeNewest(release.product, 'tested');
  return {
    verdict: 'unknown',
    note: `a script uses a command or option that is not in ${tested}, the newest version that tidelock was tested against`,
  };
}

/**
 * Returns how a target treats a recent addition to Redis that targets.ts says nothing about. An addition that Valkey has
 * too in a tested release is assumed to be available, unless the target is known to be older.
 */
export function addedFeatureRestriction(
  { name, release }: Target,
  origin: IntroducedIn,
): TargetBehaviour | undefined {
  if (release !== undefined) return releaseRestriction(release, origin);
  const testedValkey: Release = { product: 'valkey', version: KNOWN_RELEASES.valkey.tested };
  if (VERSION_AGNOSTIC_TARGETS.has(name) || includesFeature(testedValkey, origin)) return undefined;
  const note = origin.since ? `it requires Redis ${origin.since}` : 'only Valkey has it';
  return { verdict: 'unknown', note: `${note}, and it is not known whether this target has it` };
}

/** Whether a command is newer than the lists of missing commands in targets.ts. */
function isNewerThanCommandLists(row: IntroducedIn): boolean {
  return row.since !== undefined && !includesFeature({ product: 'redis', version: [8, 4] }, row);
}

/**
 * Checks whether a target supports a member of the `redis` table. Returns a fact that describes the problem, or
 * undefined if the member is allowed. The name may include the `redis.` prefix.
 */
export function memberRestriction(target: Target, member: string): TargetBehaviour | undefined {
  return findBehaviour(target.missingRedisMembers, member.replace(/^(redis|server)\./, ''));
}

/**
 * Checks whether a target supports a flag in a script's `#!lua` line. Returns a fact that describes the problem, or
 * undefined if the flag is allowed.
 */
export function flagRestriction(target: Target, flag: string): TargetBehaviour | undefined {
  if (flag === 'allow-key-locking' && target.name !== 'upstash') return { verdict: 'fails' };
  return findBehaviour(target.rejectedFlags, flag);
}

/**
 * Whether a target lets a script use keys that are not in KEYS, because of a flag or because the script is on its
 * allowlist.
 */
export function allowsAllKeys(
  { undeclaredKeysFlag, undeclaredKeysScriptShas }: Target,
  { flags, sha }: { readonly flags: readonly string[]; readonly sha?: string | undefined },
): boolean {
  const isFlagged = undeclaredKeysFlag !== undefined && flags.includes(undeclaredKeysFlag);
  return isFlagged || (sha !== undefined && undeclaredKeysScriptShas?.includes(sha) === true);
}

function findBehaviour(named: BehavioursByName = [], name: string): TargetBehaviour | undefined {
  return named.find(([names]) => names.split(' ').includes(name))?.[1];
}
