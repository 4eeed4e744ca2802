/**
 * Infers a script's parameters and return type from its source, for the typed functions that `tidelock bundle`
 * generates.
 */
import { type ByteString, bytes, toText } from '../../base/bytes.ts';
import { StatementAnalyzer } from '../../lint/analysis/statement.ts';
import { makeSandboxes } from '../../lint/sandbox/globals.ts';
import { parseChunk } from '../../lint/syntax/parser.ts';
import { Misread, readTokens } from '../../lint/syntax/token-list.ts';
import type { Block, Chunk, Expression } from '../../lint/syntax/tree.ts';
import type { Frame, Settings } from '../../lint/value/frame.ts';
import { NIL, SOURCE, type Value, type WordUsage } from '../../lint/value/value.ts';
import { type Spelling, toCamelCase } from './camel-case.ts';
import { type List, WordUses } from './infer.ts';
import { numberVariables } from './number-variable.ts';
import { type Parameter, parametersOf } from './parameter-name.ts';
import { type Returned, replyTypeOf } from './reply-type.ts';

export interface Signature {
  readonly keys: readonly Parameter[];
  readonly args: readonly Parameter[];
  /** The number of keys varies between calls. */
  readonly hasMoreKeys: boolean;
  readonly hasMoreArgs: boolean;
  /** The TypeScript type of the reply. */
  readonly reply: string;
}

/** Keys or arguments beyond this number don't get individual parameters. */
const MAX_NAMED = 100;

/**
 * Returns a function that infers a script's signature. That function returns undefined for invalid Lua; use
 * `lintScript` to find out why. `leastKeys` is the minimum number of keys: a script may take keys that it never uses,
 * because they also select the cluster node.
 */
export function signatureReader(
  spell: Spelling = toCamelCase,
): (source: ByteString, leastKeys?: number) => Signature | undefined {
  const { script: globals } = makeSandboxes();
  return (source, leastKeys = 0) => {
    const script = read(source);
    if (script === undefined) return undefined;
    const { chunk, comments } = script;
    const returned: Returned[] = [];
    let values: ReadonlyMap<Expression, Value> = new Map();
    const settings: Settings = {
      report: () => {},
      onReply: (e, value, known) => {
        returned.push({ e, value });
        values = known;
      },
      target: undefined,
      declared: new Set(),
      assigned: chunk.assignedGlobals,
      isLibrary: false,
      globals,
      callbacks: new Map(),
      hasOtherReplies: false,
    };
    const main: Frame = { globals, isReply: true, isReadonly: false, returns: undefined, writes: undefined };
    const analyzer = new StatementAnalyzer(settings, main);
    if (analyzer.block(chunk.block)) returned.push({ e: undefined, value: NIL });
    const words = wordsOf(
      chunk.block,
      { comments, spell },
      analyzer.usages as [WordUsage, WordUsage],
      leastKeys,
    );
    const facts = { values, numbers: numberVariables(chunk.block), isGiven: givenIn(words) };
    // `redis.setresp` changes the types of command replies, and how true and false are converted.
    const reply = /\bsetresp\b/.test(source) ? 'unknown' : replyTypeOf(returned, facts);
    return { ...words, reply };
  };
}

function wordsOf(
  block: Block,
  naming: { readonly comments: string; readonly spell: Spelling },
  [keys, args]: readonly [WordUsage, WordUsage],
  leastKeys: number,
): Omit<Signature, 'reply'> {
  const uses = new WordUses(block);
  const count = (list: List, usage: WordUsage, least = 0): number =>
    Math.max(least, uses.count(list), ...usage.positions.keys());
  const hasMore = (list: List, usage: WordUsage): boolean =>
    (usage.isOpen && uses.isWhole(list)) || count(list, usage) > MAX_NAMED;
  const parameters = parametersOf(uses, naming, {
    keys: Math.min(count('KEYS', keys, leastKeys), MAX_NAMED),
    args: Math.min(count('ARGV', args), MAX_NAMED),
  });
  return {
    ...parameters,
    hasMoreKeys:
      hasMore('KEYS', keys) || parameters.keys.some(({ isOptional }, i) => isOptional && i >= leastKeys),
    hasMoreArgs: hasMore('ARGV', args),
  };
}

/** Returns a test for whether a value is a required key or argument, possibly converted with `tonumber`. */
function givenIn({ keys, args, hasMoreKeys }: Omit<Signature, 'reply'>): (value: Value) => boolean {
  return ({ word, sources }) => {
    const list = sources === SOURCE.args ? args : sources === SOURCE.keys && !hasMoreKeys ? keys : [];
    const found = word && list[word.position - 1];
    if (found === undefined || (list === args && found.isOptional)) return false;
    return !word?.isNumber || (list === args && found.isNumber);
  };
}

function read(source: ByteString): { readonly chunk: Chunk; readonly comments: string } | undefined {
  // Strip a `#!lua` line, which isn't valid Lua.
  const { tokens, remarks, faultAt } = readTokens(source.replace(/^#[^\n]*/, ''));
  if (faultAt !== undefined) return undefined;
  try {
    return { chunk: parseChunk(tokens), comments: toText(bytes(remarks.map(({ text }) => text).join('\n'))) };
  } catch (error) {
    if (error instanceof Misread) return undefined;
    throw error;
  }
}
