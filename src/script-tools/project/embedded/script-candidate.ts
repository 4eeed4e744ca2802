/**
 * Finds the scripts in a source file: strings that call Redis commands, or whose context shows that they are Lua. A
 * string that is interpolated into others is only a fragment of them.
 */
import type { CallSite } from '../../lint/rule/missing-argument.ts';
import { findCallSites } from './call-site.ts';
import { ConstantEvaluator } from './evaluator/constant-evaluator.ts';
import { findHolderChange } from './evaluator/exactness.ts';
import {
  concatenate,
  type EvaluationResult,
  isTrimmed,
  markIfTrimmed,
  toConstantString,
  type Value,
  withLineBreak,
} from './evaluator/value.ts';
import { isJavaScript, looksLikeLua } from './lua-text.ts';
import { findAssignedNameIndex, type TokenPosition, textOf } from './source/declaration.ts';
import type { FilePlace } from './source/file-position.ts';
import type { ConstantFragment, Fragment } from './source/fragment.ts';
import type { SourceModule, SourceModules } from './source/source-file.ts';
import type { StringToken, Token } from './source/token.ts';
import { findEnclosingBracket } from './source/token-range.ts';

export interface ScriptCandidate {
  readonly sourceModule: SourceModule;
  readonly fragments: readonly Fragment[];
  /** The variable, field or custom command that holds the script, or '' if it has no name. */
  readonly name: string;
  /** All expressions that seem to give this script, such as a custom command that is defined from a constant. */
  readonly aliases?: readonly ScriptCandidate[];
  /**
   * The evidence that the string is Lua. It is `run` if the string is passed to a call or option that runs scripts, and
   * `name` if only a name or tag suggests Lua.
   */
  readonly luaEvidence: 'run' | 'name' | undefined;
  /** The start of the string's expression. */
  readonly position: TokenPosition;
  readonly callSites?: readonly CallSite[];
  readonly escapePlaces?: readonly FilePlace[];
}

const REDIS_CALL_PATTERN = /\b(?:redis|server)\s*\.\s*p?call\b|^\s*#!lua\b.*\n/;
/** A string without command calls only counts as a script if it is marked as Lua and contains one of these words. */
const REDIS_MENTION_PATTERN = /\b(?:redis|KEYS|ARGV)\b/;

/** Tokens that can precede the start of an expression. */
const EXPRESSION_PREFIX_TOKENS = /^(?:[([,:?{;=]|=>|\+=|&&|\|\||\?\?|return|default|await|yield)$/;
/** Functions that take a script as their first argument: `eval`, `scriptLoad`, `functionLoad`, `createScript`. */
const SCRIPT_FUNCTION_NAME_PATTERN = /^eval(?:_?ro)?$|script$|(?:script|function)_?load$/i;
/**
 * Functions that take a script after other arguments, such as `evalWriteAsync`. This must not match `evaluate`, which
 * browser automation uses.
 */
const EVAL_METHOD_PATTERN = /^eval[A-Z_]/;
/** The maximum number of tokens between a call's opening parenthesis and its script argument. */
const MAX_TOKENS_BEFORE_SCRIPT = 40;
/** The arguments that precede a script in a raw command, as in `sendCommand(['SCRIPT', 'LOAD', text])`. */
const SCRIPT_COMMAND_PATTERN = /^(?:eval|eval_ro|load)$/i;
/** The options of `defineCommand` and `defineScript` that hold the script. */
const SCRIPT_OPTION_NAME_PATTERN = /^(?:lua|SCRIPT)$/;
/** Matches variable names and template tags that suggest Lua. */
const LUA_NAME_HINT_PATTERN = /lua|script/i;
/** Functions that search for their argument, often in a test. That argument is an excerpt, not a script. */
const STRING_SEARCH_FUNCTIONS =
  /^(?:to(?:Contain|Match|Include)|stringContaining|includes?|[cC]ontains?|(?:last)?[iI]ndexOf|(?:starts|ends)[wW]ith)$/;
/** How many tokens to look back from a string for a command name that matches `SCRIPT_COMMAND_PATTERN`. */
const LOOKBEHIND_TOKENS = 4;

/** Returns a function that finds the scripts and script fragments in a source file. */
export function createScriptFinder(
  sourceModules: SourceModules,
): (sourceModule: SourceModule) => readonly ScriptCandidate[] {
  const near = new ConstantEvaluator(sourceModules, 'scripts');
  const all = new ConstantEvaluator(sourceModules, 'all');
  return (sourceModule) => evaluateStrings(sourceModule, [near, all]).filter(isScript).map(withCallSites);
}

function withCallSites(text: ScriptCandidate): ScriptCandidate {
  const { sourceModule, position, name, luaEvidence } = text;
  return luaEvidence === 'run' ? { ...text, callSites: findCallSites(sourceModule, position, name) } : text;
}

/** Evaluates a script again without guessing. Whatever is not certain becomes an unknown piece. */
export function evaluateExactly(
  { sourceModule, position, fragments }: ScriptCandidate,
  sourceModules: SourceModules,
  isSelectedByLine: boolean,
): Pick<ScriptCandidate, 'fragments' | 'escapePlaces'> {
  const { file } = sourceModule;
  const { tokens, index } = position;
  const offset = tokens[index]?.start ?? 0;
  const constants = new ConstantEvaluator(sourceModules, 'exact');
  const initial =
    constants.evaluateWithAppends(sourceModule, findAssignedName(file.source, tokens, index), offset) ??
    constants.evaluateAt(sourceModule, position).value;
  const change = findHolderChange(sourceModule, position, isSelectedByLine);
  const value = change === undefined ? initial : constants.doubt(initial, change.place);
  // The application may trim the string where it uses it, rather than at `position`.
  const sent = fragments.slice(0, 1).some(isTrimmed) ? markIfTrimmed(value, 'trim') : value;
  return {
    fragments: sent.kind === 'text' ? sent.fragments : [{ kind: 'unknown', expression: '', file, offset }],
    escapePlaces: constants.escapePlaces,
  };
}

/**
 * Returns every string in a source file, whether or not it looks like a script. Imports are only followed into files
 * that may contain scripts.
 */
export function findAllStrings(
  sourceModule: SourceModule,
  sourceModules: SourceModules,
): readonly ScriptCandidate[] {
  const near = new ConstantEvaluator(sourceModules, 'scripts');
  return evaluateStrings(sourceModule, [near, near]);
}

/**
 * Evaluates each string with `near`, which is cheap. A script with several parts is evaluated again with `all`,
 * which follows every import.
 */
function evaluateStrings(
  sourceModule: SourceModule,
  [near, all]: readonly [ConstantEvaluator, ConstantEvaluator],
): readonly ScriptCandidate[] {
  const found: ScriptCandidate[] = [];
  const search = (tokens: readonly Token[]): void => {
    for (let i = 0; i < tokens.length;) {
      const position = { tokens, index: i };
      const first = evaluateStringAt(sourceModule, position, near);
      const isOpen = near !== all && first !== undefined && mayResolveFurther(first.script);
      const text = isOpen ? evaluateStringAt(sourceModule, position, all) : first;
      if (text === undefined) {
        const token = tokens[i++]!;
        if (token.kind === 'string') for (const part of interpolationsOf(token)) search(part);
        continue;
      }
      found.push(text.script);
      i = text.next;
    }
  };
  search(sourceModule.tokens);
  return found;
}

/**
 * Whether a string with several parts should be evaluated again, this time following all imports and checking for
 * reassignments. The first evaluation can miss a script whose `redis.call`s are all in an imported fragment, if the
 * fragment is re-exported by a file that contains no scripts, such as an index.ts.
 */
function mayResolveFurther(script: ScriptCandidate): boolean {
  const hasArguments = ({ value }: ConstantFragment): boolean => /\b(?:KEYS|ARGV)\b/.test(value);
  return (
    script.fragments.length > 1 &&
    (isScript(script) || constantFragmentsOf(script.fragments).some(hasArguments))
  );
}

function interpolationsOf({ parts }: StringToken): readonly (readonly Token[])[] {
  return parts.filter((part): part is readonly Token[] => Array.isArray(part));
}

function evaluateStringAt(
  sourceModule: SourceModule,
  position: TokenPosition,
  constants: ConstantEvaluator,
): { readonly script: ScriptCandidate; readonly next: number } | undefined {
  const { tokens, index } = position;
  const before = tokens[index - 1];
  const isBeginning =
    before === undefined
      ? textOf(tokens[1]) !== '='
      : before.kind !== 'string' && EXPRESSION_PREFIX_TOKENS.test(before.text);
  if (!isBeginning && tokens[index]?.kind !== 'string') return undefined;
  const token = tokens[index];
  if (token?.kind === 'number' || (token?.kind === 'mark' && token.text !== '(' && token.text !== '['))
    return undefined;
  const name = findAssignedName(sourceModule.file.source, tokens, index);
  if (textOf(before) === '(' && STRING_SEARCH_FUNCTIONS.test(textOf(tokens[index - 2]) ?? ''))
    return undefined;
  const first = fallBackToLiteral(constants.evaluateAt(sourceModule, position), position, (alone) =>
    constants.evaluateAt(sourceModule, alone),
  );
  const { nextIndex: next } = first;
  const value =
    constants.evaluateWithAppends(sourceModule, name, token?.start ?? 0) ??
    joinAsLines(first.value, sourceModule, index);
  if (value.kind !== 'text' || next === index || !value.fragments.some(({ kind }) => kind === 'known'))
    return undefined;
  const luaEvidence = isSentToRedis(sourceModule, tokens, index)
    ? 'run'
    : isMarkedAsLua(sourceModule, tokens, index)
      ? 'name'
      : undefined;
  const owner = SCRIPT_OPTION_NAME_PATTERN.test(name) ? findOptionOwnerName(sourceModule, tokens, index) : '';
  return {
    script: { sourceModule, fragments: value.fragments, name: owner || name, luaEvidence, position },
    next,
  };
}

/**
 * Falls back to the string literal alone if an unknown method follows it, as in `'…'.format(…)`, because the literal is
 * still worth checking.
 */
function fallBackToLiteral(
  found: EvaluationResult,
  { tokens, index }: TokenPosition,
  evaluate: (position: TokenPosition) => EvaluationResult,
): EvaluationResult {
  const token = tokens[index];
  if (found.value.kind === 'text' || token?.kind !== 'string') return found;
  return { value: evaluate({ tokens: [token], index: 0 }).value, nextIndex: index + 1 };
}

/** Matches a line that opens a block, such as `if … then`, and so can't be a script on its own. */
const BLOCK_OPENING_LINE_PATTERN =
  /^[^\n]*\b(?:then|do|else|repeat|function\s*(?:[\w.]{1,200}\s*)?\([^()]*\))\s*$/;

/**
 * Joins an array whose strings are the lines of one script, for applications that join them in a way we can't follow.
 */
function joinAsLines(value: Value, { file, tokens }: SourceModule, index: number): Value {
  if (
    value.kind !== 'list' ||
    !value.items.some((item) => BLOCK_OPENING_LINE_PATTERN.test(toConstantString(item) ?? ''))
  )
    return value;
  const unknown: Fragment = { kind: 'unknown', expression: '...', file, offset: tokens[index]?.start ?? 0 };
  return concatenate(
    value.items.map((item) => withLineBreak(item.kind === 'text' ? item.fragments : [unknown])),
  );
}

/**
 * Returns the name of the command or variable whose option holds the script: `take` in `defineCommand('take', { lua:
 * …`, or `TAKE` in `const TAKE = defineScript({ SCRIPT: …`.
 */
function findOptionOwnerName(
  { file: { source } }: SourceModule,
  tokens: readonly Token[],
  index: number,
): string {
  const open = findEnclosingBracket(tokens, index);
  const [call, before] = [textOf(tokens[open - 1]), tokens[open - 2]];
  if (call === ',' && before?.kind === 'string') return source.slice(before.start + 1, before.end - 1);
  return findAssignedName(source, tokens, call === '(' ? open - 2 : open);
}

/**
 * Returns the name of the variable or field that is assigned the value at this token, or of the arrow function that
 * returns it.
 */
function findAssignedName(source: string, tokens: readonly Token[], index: number): string {
  const before = textOf(tokens[index - 1]);
  if (before === '=>') {
    const isList = textOf(tokens[index - 2]) === ')';
    return findAssignedName(source, tokens, isList ? findEnclosingBracket(tokens, index - 2) : index - 2);
  }
  if (before !== '=' && before !== ':') return '';
  const at = findAssignedNameIndex(tokens, index - 1);
  const name = tokens[at];
  // In `a ? b : c`, `b` is not a property name, although a colon follows it.
  if (textOf(tokens[at - 1]) === '?') return '';
  if (name?.kind === 'word') return name.text;
  const isKey = name?.kind === 'string' && before === ':' && /^[{,]$/.test(textOf(tokens[at - 1]) ?? '');
  return (isKey && /^.([\w$-]+).$/.exec(source.slice(name.start, name.end))?.[1]) || '';
}

/**
 * Whether the application runs the string at this token. That is so for `eval(text, …)`, `sendCommand(['EVAL', text, …])`, the `lua`
 * option of `defineCommand`, and a later argument as in Redisson's `evalWriteAsync(name, codec, command, text, keys)`.
 */
function isSentToRedis({ file: { source } }: SourceModule, tokens: readonly Token[], index: number): boolean {
  const before = textOf(tokens[index - 1]);
  if (before === ':') return SCRIPT_OPTION_NAME_PATTERN.test(textOf(tokens[index - 2]) ?? '');
  const open =
    before === '(' || before === ',' ? findEnclosingBracket(tokens, index, MAX_TOKENS_BEFORE_SCRIPT) : -1;
  const callee = textOf(tokens[open]) === '(' ? (textOf(tokens[open - 1]) ?? '') : '';
  if ((before === '(' ? SCRIPT_FUNCTION_NAME_PATTERN : EVAL_METHOD_PATTERN).test(callee)) return true;
  for (let i = index - 1; i >= Math.max(0, index - LOOKBEHIND_TOKENS); i--) {
    const token = tokens[i]!;
    if (token.kind !== 'string' && token.text !== ',' && token.text !== '[') return false;
    if (token.kind === 'string' && SCRIPT_COMMAND_PATTERN.test(source.slice(token.start + 1, token.end - 1)))
      return true;
  }
  return false;
}

/** Whether a string is marked as Lua by its variable's name, a template tag or a preceding `lua` block comment. */
function isMarkedAsLua({ file: { source } }: SourceModule, tokens: readonly Token[], index: number): boolean {
  const start = tokens[index]?.start ?? 0;
  return (
    LUA_NAME_HINT_PATTERN.test(findAssignedName(source, tokens, index)) ||
    /\/\*\s*lua\s*\*\/\s*$/i.test(source.slice(Math.max(0, start - 20), start)) ||
    (LUA_NAME_HINT_PATTERN.test(textOf(tokens[index]) ?? '') && tokens[index + 1]?.kind === 'string')
  );
}

const constantFragmentsOf = (fragments: readonly Fragment[]): readonly ConstantFragment[] =>
  fragments.filter((fragment) => fragment.kind === 'known');

function isScript({ fragments, luaEvidence }: ScriptCandidate): boolean {
  const text = constantFragmentsOf(fragments)
    .map(({ value }) => value)
    .join('\0');
  if (REDIS_CALL_PATTERN.test(text)) return true;
  // Shell and browser scripts are also stored in variables named like `script`.
  const isLua = luaEvidence === 'run' ? !isJavaScript(text) : luaEvidence === 'name' && looksLikeLua(text);
  return isLua && REDIS_MENTION_PATTERN.test(text) && /\n|\breturn\b/.test(text);
}

/** Whether a string is appended to something, as in `parts.push(text)` or `script += text`. */
export function isAppended({ tokens, index }: TokenPosition): boolean {
  const before = textOf(tokens[index - 1]);
  return (
    before === '+=' ||
    (before === '(' && /^(?:push|unshift|add|append\w*|WriteString)$/i.test(textOf(tokens[index - 2]) ?? ''))
  );
}
