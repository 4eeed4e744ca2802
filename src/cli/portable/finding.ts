/** What recorded scripts did, judged for each target: findings with their places, and one result for each file or package. */

import { createHash } from 'node:crypto';
import type { ByteString } from '../../base/bytes.ts';
import { codeOnly } from '../../lint/syntax/code-only.ts';
import { cureOf } from '../../portable/explanation.ts';
import { type Judgement, judge, worstOf } from '../../portable/judge.ts';
import type { RecordedScript, SeenUse } from '../../portable/record/use-recorder.ts';
import type { Rule, Target, Verdict } from '../../portable/target/row.ts';
import { refusalOfMember } from '../../portable/target/target.ts';
import { guardedLines } from './guarded-line.ts';
import { columnsOf } from './written-command.ts';

/** By the names of the targets. */
export type Judgements = ReadonlyMap<string, Judgement>;

/** Where the lines of a script are. */
export interface ScriptPlace {
  /** A file, a package, or the first words of a script that is in neither. */
  readonly name: string;
  /** The script's own name in reports, if its file has several: `limit.ts:TAKE`, or `limit.ts:12`. */
  readonly script?: string | undefined;
  readonly kind: 'file' | 'package' | 'elsewhere';
  /** The line in the file for one of the script; undefined if it is in another file. */
  readonly lineOf: (line: number) => number | undefined;
  /** Where findings about the call itself stand; undefined if only a part of the script is here. */
  readonly firstLine: number | undefined;
  /** The text of a line there. */
  readonly textOf: (line: number) => string;
}

export type PlacesOf = (script: RecordedScript) => readonly ScriptPlace[];

export interface Finding {
  readonly place: ScriptPlace;
  readonly line: number;
  /** From 1; undefined for the call itself, and where the text does not show the place, as if a variable has the command. */
  readonly column?: number | undefined;
  readonly rule: Rule;
  /** A command in capital letters, or a member such as `redis.set_repl`; undefined for the call itself. */
  readonly command?: string | undefined;
  readonly key?: ByteString | undefined;
  readonly declared: readonly ByteString[];
  readonly judgements: Judgements;
  readonly cure?: string | undefined;
}

/** What a script did in one line, judged. The line is that of the script, 0 for the call. */
interface Judged extends Omit<Finding, 'place' | 'rule' | 'cure'> {
  readonly worst: Judgement;
}

export type JudgedScripts = ReadonlyMap<RecordedScript, readonly Judged[]>;

export function judgeScripts(scripts: readonly RecordedScript[], targets: readonly Target[]): JudgedScripts {
  return new Map(scripts.map((script) => [script, judgeScript(script, targets)]));
}

/** @param placesOf where a script is; its lines may be in several files */
export function findingsOf(scripts: JudgedScripts, placesOf: PlacesOf): readonly Finding[] {
  const byPlace = new Map<string, Judged & { readonly place: ScriptPlace }>();
  for (const [script, lines] of scripts) {
    const places = placesOf(script);
    for (const judged of lines)
      for (const place of places) {
        const line = judged.line === 0 ? place.firstLine : place.lineOf(judged.line);
        if (line === undefined) continue;
        const id = `${place.name}:${line} ${judged.command}`;
        const other = byPlace.get(id);
        byPlace.set(id, { ...(other === undefined ? judged : merged(other, judged)), place, line });
      }
  }
  return [...byPlace.values()].flatMap(({ worst: _, ...others }) => {
    const rule = mainRuleOf(others.judgements);
    if (rule === undefined) return [];
    const { declared, key } = others;
    const keys = key === undefined ? declared : [...declared.slice(0, 1), key];
    const { line, command = '', place } = others;
    const [column, another] = command === '' ? [] : columnsOf(place.textOf(line), command);
    return [
      { ...others, column: another === undefined ? column : undefined, rule, cure: cureOf(rule, keys) },
    ];
  });
}

/** The rule that a line breaks; of several the one whose cure helps most: a key in KEYS with the right tag is right everywhere. */
function mainRuleOf(judgements: Judgements): Rule | undefined {
  const rules = [...judgements.values()].flatMap(({ rule, verdict }) =>
    rule === undefined || verdict === 'ok' ? [] : [rule],
  );
  return (
    rules.find((rule) => rule.startsWith('foreign-key')) ??
    rules.find((rule) => cureOf(rule) !== undefined) ??
    rules[0]
  );
}

function judgeScript({ source, flags, uses }: RecordedScript, targets: readonly Target[]): readonly Judged[] {
  const code = codeOnly(source);
  const lines = code.split('\n');
  const sha = createHash('sha1').update(source).digest('hex');
  const membersFor = guardedLines(source);
  return [
    ...uses.map((use) => {
      const members = use.command === undefined ? [] : membersFor(use.line, use.command);
      const isReached = (target: Target): boolean =>
        !members.some((member) => refusalOfMember(target, member)?.verdict === 'fails');
      const isProtected =
        use.line === 0 ? !/\.\s*call\b/.test(code) : /\bpcall\b/.test(lines[use.line - 1] ?? '');
      const judgeFor = (target: Target): Judgement =>
        isReached(target) ? judge(target, { ...use, flags, sha, isProtected }) : { verdict: 'ok' };
      return judgedOf(use, judgeFor, targets);
    }),
    ...membersIn(lines).map((use) => judgedOf(use, (target) => ofMember(target, use.command), targets)),
  ];
}

function judgedOf(
  { line, command, touched, declared }: SeenUse,
  judgeFor: (target: Target) => Judgement,
  targets: readonly Target[],
): Judged {
  const judgements = new Map(targets.map((target) => [target.name, judgeFor(target)]));
  const worst = worstOf([...judgements.values()]) ?? { verdict: 'ok' };
  const key = touched.find(({ rule }) => rule === worst.rule)?.key;
  return { line, command, key, declared, judgements, worst };
}

/** The same line did several things: what is worse counts for each target. */
function merged(a: Judged, b: Judged): Judged {
  const judgements = new Map(
    [...a.judgements].map(([name, one]) => [name, worstOf([one, b.judgements.get(name) ?? one]) ?? one]),
  );
  return { ...(worstOf([a.worst, b.worst]) === a.worst ? a : b), judgements };
}

/**
 * The members of `redis` that are called, from the text: also those in lines that did not run. One that is also mentioned
 * without a call is asked for first, and no matter.
 */
function membersIn(code: readonly string[]): readonly (SeenUse & { readonly command: string })[] {
  const mentioned = new Set(code.flatMap((line) => line.match(/\bredis\.\w+\b(?!\s*\()/g) ?? []));
  return code.flatMap((line, i) =>
    [...line.matchAll(/\bredis\.\w+(?=\s*\()/g)]
      .filter(([member]) => !mentioned.has(member))
      .map(([command]) => ({ line: i + 1, command, touched: [], declared: [] })),
  );
}

function ofMember(target: Target, member: string): Judgement {
  const fact = refusalOfMember(target, member);
  return fact === undefined ? { verdict: 'ok' } : { source: target.source, ...fact, rule: 'member' };
}

/** A script, or a package with scripts, and the worst verdict of each target. */
export interface Result {
  readonly place: ScriptPlace;
  readonly verdicts: ReadonlyMap<string, Verdict>;
}

/** A script in several files is one of the file in which it begins; those with its parts have no result of their own. */
export function resultsOf(
  scripts: JudgedScripts,
  placesOf: PlacesOf,
  targets: readonly Target[],
): readonly Result[] {
  const results = new Map<string, { readonly place: ScriptPlace; readonly judged: Judged[] }>();
  for (const [script, lines] of scripts)
    for (const place of placesOf(script).filter(({ firstLine }) => firstLine !== undefined)) {
      const result = results.get(place.script ?? place.name) ?? { place, judged: [] };
      results.set(place.script ?? place.name, result);
      result.judged.push(...lines);
    }
  return [...results.values()].map(({ place, judged }) => {
    const verdictFor = ({ name }: Target): Verdict =>
      worstOf(judged.flatMap(({ judgements }) => judgements.get(name) ?? []))?.verdict ?? 'ok';
    return { place, verdicts: new Map(targets.map((target) => [target.name, verdictFor(target)])) };
  });
}
