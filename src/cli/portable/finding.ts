/**
 * Checks recorded script behaviour against each target. Produces findings with source locations, and one result for
 * each script or package.
 */

import { createHash } from 'node:crypto';
import { type ByteString, fromText, toText } from '../../base/bytes.ts';
import { hashTagOf } from '../../base/cluster/hash-slot.ts';
import { stripVersionSuffix } from '../../base/library-version.ts';
import { isFixedByHashTag, suggestFix } from '../../embedded/portable/explanation.ts';
import {
  findWithWorstVerdict,
  type Prediction,
  predictResponse,
} from '../../embedded/portable/predict-response.ts';
import { addedFeatureRestriction, memberRestriction } from '../../embedded/portable/target/target.ts';
import type {
  AddedFeature,
  PortabilityRule,
  Target,
  Verdict,
} from '../../embedded/portable/target/target-types.ts';
import { findKeyInOtherSlot } from '../../embedded/portable/triggered-rules.ts';
import { createScriptLinter, type ScriptLinter } from '../../script-tools/lint/lint.ts';
import { blankCommentsAndStrings } from '../../script-tools/lint/syntax/code-only.ts';
import {
  MAX_GROUPED_KEYS,
  type RecordedScript,
  type RecordedUse,
} from '../../script-tools/portable/usage-recorder.ts';
import { findCommandColumns } from './command-location.ts';
import { createGuardLookup } from './guarded-line.ts';
import { planHashTags, type TaggedKey } from './hash-tag.ts';

/** The verdict for each target, keyed by the target's name. */
export type PredictionsByTarget = ReadonlyMap<string, Prediction>;

/** The location of a script's source. */
export interface ScriptLocation {
  /** The path of the script's file, or the name of its package. If neither is known, the script's first words. */
  readonly name: string;
  /** The script's name in reports, if its file contains several scripts: `limit.ts:TAKE` or `limit.ts:12`. */
  readonly script?: string | undefined;
  readonly kind: 'file' | 'package' | 'elsewhere';
  /** Maps a line of the script to a line in this file. Returns undefined if the line comes from another file. */
  readonly toFileLine: (line: number) => number | undefined;
  /**
   * The line at which to report findings about the script call as a whole, rather than one command. Undefined if this
   * file only contains a fragment of the script.
   */
  readonly firstLine: number | undefined;
  /** Returns the text of a line in this file. */
  readonly lineTextAt: (line: number) => string;
}

export type ScriptLocator = (script: RecordedScript) => readonly ScriptLocation[];

export interface Finding {
  readonly location: ScriptLocation;
  readonly line: number;
  /**
   * The 1-based column. Undefined for a finding about the whole call, or if the command can't be located in the line,
   * as when its name is in a variable.
   */
  readonly column?: number | undefined;
  readonly rule: PortabilityRule;
  /** An upper-case command name, or a member such as `redis.set_repl`. Undefined for a finding about the whole call. */
  readonly command?: string | undefined;
  readonly key?: ByteString | undefined;
  readonly declaredKeys: readonly ByteString[];
  readonly predictions: PredictionsByTarget;
  readonly fix?: string | undefined;
}

/**
 * The verdicts for one line of a script. `line` is the line number within the script, or 0 for verdicts about the
 * script call as a whole.
 */
interface CheckedLine extends Omit<Finding, 'location' | 'rule' | 'fix'> {
  readonly worstPrediction: Prediction;
}

export type CheckedScripts = ReadonlyMap<RecordedScript, readonly CheckedLine[]>;

export function checkScripts(scripts: readonly RecordedScript[], targets: readonly Target[]): CheckedScripts {
  const lint = createScriptLinter({ target: targets.map(({ name }) => name).join(',') });
  return new Map(
    scripts.map((script) => [
      script,
      [
        ...checkScript(script, targets),
        ...checkLibraryLoad(script, targets),
        ...lintScriptSource(script, lint, targets),
      ],
    ]),
  );
}

/**
 * A test server can't show which masters of a cluster would receive a library, so that is unknown. Generated typed
 * functions, whose names have a version suffix, load it on all of them.
 */
function checkLibraryLoad(
  { calledFunctions = [] }: RecordedScript,
  targets: readonly Target[],
): readonly CheckedLine[] {
  if (calledFunctions.every((name) => stripVersionSuffix(name) !== undefined)) return [];
  const use: RecordedUse = {
    line: 0,
    command: 'FUNCTION LOAD',
    touched: [{ rule: 'library-load' }],
    declared: [],
  };
  return [checkedLineOf(use, (target) => predictResponse(target, { touched: use.touched }), targets)];
}

/**
 * Takes from the linter what a recording doesn't show: options and functions that a target may be too old for, and code
 * that Lua 5.4 would run differently.
 */
function lintScriptSource(
  { source }: RecordedScript,
  lint: ScriptLinter,
  targets: readonly Target[],
): readonly CheckedLine[] {
  return lint(fromText(source)).flatMap(({ line, lua54Behaviour, addition }) => {
    if (addition !== undefined) {
      const use = { line, command: addition.name, touched: [], declared: [] };
      return [checkedLineOf(use, (target) => checkVersionedFeature(target, addition), targets)];
    }
    if (lua54Behaviour === undefined) return [];
    const predictFor = ({ runsLua54 }: Target): Prediction =>
      runsLua54 ? { ...lua54Behaviour, rule: 'lua-version' } : { verdict: 'ok' };
    return [checkedLineOf({ line, touched: [], declared: [] }, predictFor, targets)];
  });
}

/** @param locate returns a script's source locations; its lines may come from several files */
export function findingsOf(scripts: CheckedScripts, locate: ScriptLocator): readonly Finding[] {
  const byPlace = new Map<string, CheckedLine & { readonly location: ScriptLocation }>();
  for (const [script, lines] of scripts) {
    const places = locate(script);
    for (const checkedLine of lines)
      for (const location of places) {
        const line = checkedLine.line === 0 ? location.firstLine : location.toFileLine(checkedLine.line);
        if (line === undefined) continue;
        const id = `${location.name}:${line} ${checkedLine.command}`;
        const other = byPlace.get(id);
        byPlace.set(id, {
          ...(other === undefined ? checkedLine : mergeCheckedLines(other, checkedLine)),
          location,
          line,
        });
      }
  }
  const taggedKeys = planHashTags([...scripts.keys()]);
  return [...byPlace.values()].flatMap(({ worstPrediction: _, ...others }) => {
    const rule = mainRuleOf(others.predictions);
    if (rule === undefined) return [];
    const { declaredKeys, key } = others;
    const offender = key ?? findKeyInOtherSlot(declaredKeys);
    const keys = offender === undefined ? declaredKeys : [...declaredKeys.slice(0, 1), offender];
    const fix = describeFix(
      rule,
      [...new Set(keys)].flatMap((each) => taggedKeys.get(each) ?? []),
    );
    const { line, command = '', location } = others;
    const [column, another] = command === '' ? [] : findCommandColumns(location.lineTextAt(line), command);
    return [{ ...others, column: another === undefined ? column : undefined, rule, fix }];
  });
}

const HASH_TAG_RULE =
  "Put braces around the ID of the user or queue, not around a common prefix. Use a separate call for a key that all of them share, and ARGV for values that aren't keys. Names are only suggested if your tests use two IDs and one tag fits each.";

function describeFix(rule: PortabilityRule, keys: readonly TaggedKey[]): string | undefined {
  const fix = suggestFix(rule);
  if (!isFixedByHashTag(rule)) return fix;
  if (keys.length === 0) return `${fix}. ${HASH_TAG_RULE}`;
  const names = keys.slice(0, 2).map(({ name }) => toText(name));
  const limit = keys[0]!.isPartlyChecked
    ? ` (only checked for each script's first ${MAX_GROUPED_KEYS.toLocaleString('en')} keys)`
    : '';
  const assumption = `This assumes that "${hashTagOf(names[0]!)}" identifies one user or queue. If all of them share it, as with a prefix or a time window, they would all be on one node.`;
  return `${fix}, as in ${names.join(' and ')}${limit}. ${assumption}`;
}

/**
 * Picks the rule to report for a line. If it breaks several, prefer the one whose fix helps most: passing the key in
 * KEYS with the right hash tag works on every target.
 */
function mainRuleOf(predictions: PredictionsByTarget): PortabilityRule | undefined {
  const rules = [...predictions.values()].flatMap(({ rule, verdict }) =>
    rule === undefined || verdict === 'ok' ? [] : [rule],
  );
  return (
    rules.find((rule) => rule.startsWith('foreign-key')) ??
    rules.find((rule) => suggestFix(rule) !== undefined) ??
    rules[0]
  );
}

function checkScript(
  { source, flags, uses }: RecordedScript,
  targets: readonly Target[],
): readonly CheckedLine[] {
  const code = blankCommentsAndStrings(source);
  const lines = code.split('\n');
  const sha = createHash('sha1').update(source).digest('hex');
  const membersFor = createGuardLookup(source);
  return [
    ...uses.map((use) => {
      const members = use.command === undefined ? [] : membersFor(use.line, use.command);
      const isReached = (target: Target): boolean =>
        !members.some((member) => memberRestriction(target, member)?.verdict === 'fails');
      const usesPcall =
        use.line === 0 ? !/\.\s*call\b/.test(code) : /\bpcall\b/.test(lines[use.line - 1] ?? '');
      const predictFor = (target: Target): Prediction =>
        isReached(target) ? predictResponse(target, { ...use, flags, sha, usesPcall }) : { verdict: 'ok' };
      return checkedLineOf(use, predictFor, targets);
    }),
    ...findRedisMemberCalls(lines).map((use) =>
      checkedLineOf(use, (target) => checkRedisApiMember(target, use.command), targets),
    ),
  ];
}

function checkedLineOf(
  { line, command, touched, declared }: RecordedUse,
  predictFor: (target: Target) => Prediction,
  targets: readonly Target[],
): CheckedLine {
  const predictions = new Map(targets.map((target) => [target.name, predictFor(target)]));
  const worstPrediction = findWithWorstVerdict([...predictions.values()]) ?? { verdict: 'ok' };
  const key = touched.find(({ rule }) => rule === worstPrediction.rule)?.key;
  return { line, command, key, declaredKeys: declared, predictions, worstPrediction };
}

/** Merges two results for the same line, keeping the worse verdict for each target. */
function mergeCheckedLines(a: CheckedLine, b: CheckedLine): CheckedLine {
  const predictions = new Map(
    [...a.predictions].map(([name, one]) => [
      name,
      findWithWorstVerdict([one, b.predictions.get(name) ?? one]) ?? one,
    ]),
  );
  return {
    ...(findWithWorstVerdict([a.worstPrediction, b.worstPrediction]) === a.worstPrediction ? a : b),
    predictions,
  };
}

/**
 * Finds calls to members of `redis` in the source text, including lines that didn't run. A member that is also
 * mentioned without being called is assumed to be feature-tested, and is skipped.
 */
function findRedisMemberCalls(
  code: readonly string[],
): readonly (RecordedUse & { readonly command: string })[] {
  const mentioned = new Set(code.flatMap((line) => line.match(/\bredis\.\w+\b(?!\s*\()/g) ?? []));
  return code.flatMap((line, i) =>
    [...line.matchAll(/\bredis\.\w+(?=\s*\()/g)]
      .filter(([member]) => !mentioned.has(member))
      .map(([command]) => ({ line: i + 1, command, touched: [], declared: [] })),
  );
}

function checkRedisApiMember(target: Target, member: string): Prediction {
  const fact = memberRestriction(target, member);
  return fact === undefined ? { verdict: 'ok' } : { source: target.source, ...fact, rule: 'member' };
}

function checkVersionedFeature(target: Target, addition: AddedFeature): Prediction {
  const fact = addedFeatureRestriction(target, addition);
  return fact === undefined ? { verdict: 'ok' } : { source: target.source, ...fact, rule: 'command' };
}

/** The worst verdict on each target for a script, or for all scripts of a package. */
export interface ScriptResult {
  readonly location: ScriptLocation;
  readonly verdicts: ReadonlyMap<string, Verdict>;
}

/**
 * Returns one result per script or package. A script that spans several files belongs to its main file; included files
 * get no result.
 */
export function resultsOf(
  scripts: CheckedScripts,
  locate: ScriptLocator,
  targets: readonly Target[],
): readonly ScriptResult[] {
  const results = new Map<string, { readonly place: ScriptLocation; readonly judged: CheckedLine[] }>();
  for (const [script, lines] of scripts)
    for (const place of locate(script).filter(({ firstLine }) => firstLine !== undefined)) {
      const result = results.getOrInsertComputed(place.script ?? place.name, () => ({ place, judged: [] }));
      result.judged.push(...lines);
    }
  return [...results.values()].map(({ place, judged }) => {
    const verdictFor = ({ name }: Target): Verdict =>
      findWithWorstVerdict(judged.flatMap(({ predictions }) => predictions.get(name) ?? []))?.verdict ?? 'ok';
    return { location: place, verdicts: new Map(targets.map((target) => [target.name, verdictFor(target)])) };
  });
}
