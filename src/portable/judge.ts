/** Judges what a script did as a target would. */
import { type ByteString, toText } from '../base/bytes.ts';
import type { Fact, Rule, Source, Target, Verdict } from './target/row.ts';
import { allowsAllKeys, refusalOf, refusalOfFlag } from './target/target.ts';
import type { Touched } from './touched-rule.ts';

export interface Judgement {
  readonly verdict: Verdict;
  /** Undefined where all is fine. */
  readonly rule?: Rule;
  readonly reply?: string | undefined;
  readonly note?: string | undefined;
  readonly source?: Source | undefined;
}

/** From fine to failing. */
const SEVERITY: readonly Verdict[] = ['ok', 'unknown', 'differs', 'some-nodes', 'fails'];

const FINE: Judgement = { verdict: 'ok' };

/** The rules that a flag of Dragonfly's switches off. */
const OF_UNDECLARED_KEYS = new Set<Rule>(['undeclared-key', 'foreign-key', 'foreign-key-of-strict']);

export function worstOf<Judged extends { readonly verdict: Verdict }>(
  all: readonly Judged[],
): Judged | undefined {
  const severityOf = ({ verdict }: Judged): number => SEVERITY.indexOf(verdict);
  return all.reduce<Judged | undefined>(
    (worst, each) => (worst === undefined || severityOf(each) > severityOf(worst) ? each : worst),
    undefined,
  );
}

/** What a call or a command of a script did. */
export interface Doing {
  /** Undefined for the call itself. */
  readonly command?: string | undefined;
  readonly touched: readonly Touched[];
  /** Those of the script. */
  readonly flags?: readonly string[] | undefined;
  /** The SHA1 of the script. */
  readonly sha?: string | undefined;
  /** The script handles errors of the command. */
  readonly isProtected?: boolean;
}

export function judge(
  target: Target,
  { command, touched, flags = [], sha, isProtected = false }: Doing,
): Judgement {
  // The script never starts there, so its commands do not matter.
  const exclusion = flags.includes('no-cluster') ? target.rules['no-cluster'] : undefined;
  if (exclusion !== undefined)
    return command === undefined ? judgementOf(target, 'no-cluster', exclusion) : FINE;
  const allowsKeys = allowsAllKeys(target, { flags, sha });
  const ofRules = touched
    .filter(({ rule }) => !(allowsKeys && OF_UNDECLARED_KEYS.has(rule)))
    .map(({ rule, key }) => judgementOf(target, rule, target.rules[rule], key));
  if (command === undefined) {
    const ofFlags = flags.map((flag) => judgementOf(target, 'flag', refusalOfFlag(target, flag)));
    return worstOf([...ofRules, ...ofFlags]) ?? FINE;
  }
  const refusal = refusalOf(target, command);
  // The target does not look at the keys of what it refuses.
  if (isProtected && refusal?.verdict === 'fails') return FINE;
  const ofCommand = judgementOf(target, 'command', isProtected ? undefined : refusal);
  const worst = worstOf([ofCommand, ...ofRules]) ?? FINE;
  return {
    ...worst,
    ...(worst.reply && { reply: worst.reply.replaceAll('<command>', command.toUpperCase()) }),
  };
}

function judgementOf(target: Target, rule: Rule, fact: Fact | undefined, key?: ByteString): Judgement {
  if (fact === undefined) return FINE;
  const reply = key === undefined ? fact.reply : fact.reply?.replaceAll('<key>', () => toText(key));
  return { source: target.source, ...fact, rule, reply };
}
