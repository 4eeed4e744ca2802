/**
 * Infers a script's parameters and return type from its source, for the typed functions that `tidelock bundle`
 * generates.
 */
import { type ByteString, bytes, toText } from '../../../base/bytes.ts';
import { StatementAnalyzer } from '../../lint/analysis/statement.ts';
import type { Sandboxes } from '../../lint/sandbox/globals.ts';
import { parseChunk } from '../../lint/syntax/parser.ts';
import { type CommentSpan, ParseError, readTokens, type Token } from '../../lint/syntax/token-list.ts';
import type { Chunk, Expression, FunctionBody, Statement, Variable } from '../../lint/syntax/tree.ts';
import { TreeIndex } from '../../lint/syntax/tree-index.ts';
import { WorkBudget } from '../../lint/syntax/work-budget.ts';
import type { AnalysisSettings, Frame } from '../../lint/value/frame.ts';
import { type ArgumentUsage, NIL, SOURCE, type Value } from '../../lint/value/value.ts';
import { readDeclaredReplyType } from './declared-reply.ts';
import { type ParameterListName, ParameterUses } from './infer.ts';
import { findNumberVariables } from './number-variable.ts';
import { mayBeOmitted } from './omitted-argument.ts';
import { inferNamedParameters, type Parameter } from './parameter-name.ts';
import { type ReturnedValue, replyTypeOf } from './reply-type.ts';
import { TableWrites } from './table-writes.ts';
import { ValueReviser } from './value-reviser.ts';

export interface Signature {
  readonly keys: readonly Parameter[];
  readonly args: readonly Parameter[];
  /** The number of arguments that the script needs in every call. The type may require more: see `mayBeOmitted`. */
  readonly requiredArgs: number;
  /** The number of keys varies between calls. */
  readonly hasMoreKeys: boolean;
  readonly hasMoreArgs: boolean;
  /** The TypeScript type of the reply. */
  readonly reply: string;
  /** Set if the reply is `unknown` because the script is too complex to analyse. */
  readonly isSkipped?: true;
}

type InferredParameters = Omit<Signature, 'reply' | 'requiredArgs'>;

/** Keys or arguments beyond this number don't get individual parameters. */
const MAX_NAMED_PARAMETERS = 100;
/** A library's helpers are analysed again for each function, so its budget grows with their number, up to this. */
const MAX_BUDGETED_FUNCTIONS = 20;

/**
 * Names that void the inference. `redis.setresp` changes the types of command replies, and how true and false are
 * converted. With these metamethods, an operator may return anything. `rawset` can add a field such as `ok` to any table.
 */
const TYPE_CHANGING_NAMES = /^(?:rawset|setresp|__(?:add|sub|mul|div|mod|pow|unm|concat))$/;

type Usage = Pick<ArgumentUsage, 'firstUseOffsetByIndex' | 'isUsedDynamically'>;

/** Leaves it to the syntax alone to say how KEYS or ARGV is used. */
const UNKNOWN_USAGE: Usage = { firstUseOffsetByIndex: new Map(), isUsedDynamically: true };

/** A parsed script or library. */
export interface ParsedScript {
  readonly chunk: Chunk;
  readonly tokens: readonly Token[];
  readonly comments: readonly CommentSpan[];
}

/** The code whose signature is wanted: a whole script, or one function of a library. */
interface InferenceTarget {
  /** The library function, if it is one. */
  readonly body?: FunctionBody;
  readonly comments: readonly CommentSpan[];
  /** The minimum number of keys. A script may take keys that it never uses, because they also select the cluster node. */
  readonly minKeys?: number;
}

/**
 * Infers the signature of a script. Returns undefined for invalid Lua; use `lintScript` to find out why.
 * @throws Error if a `tidelock: returns` comment is invalid
 */
export function readSignature(source: ByteString, sandboxes: Sandboxes, minKeys = 0): Signature | undefined {
  const parsed = parseScript(source);
  return parsed && new SignatureInference(parsed, sandboxes).infer({ comments: parsed.comments, minKeys });
}

/** Infers the signature of a script, or those of a library's functions, which share the analysis of their tables. */
export class SignatureInference {
  readonly #chunk: Chunk;
  readonly #sandboxes: Sandboxes;
  readonly #budget: WorkBudget;
  readonly #tables: TableWrites | undefined;
  readonly #numberVariables: ReadonlySet<Variable>;
  readonly #changesTypes: boolean;
  /** The statements that only matter to one function of a library. */
  readonly #ownerByStatement: ReadonlyMap<Statement, FunctionBody>;

  /** @param functions the functions that a library registers, each with the statements that no other function depends on */
  constructor(
    { chunk, tokens }: ParsedScript,
    sandboxes: Sandboxes,
    functions: readonly { readonly body: FunctionBody; readonly ownStatements: readonly Statement[] }[] = [],
  ) {
    this.#chunk = chunk;
    this.#sandboxes = sandboxes;
    this.#budget = new WorkBudget(
      tokens.length * Math.min(Math.max(1, functions.length), MAX_BUDGETED_FUNCTIONS),
    );
    const tree = new TreeIndex(chunk.block, this.#budget);
    const parameters = functions.flatMap(({ body }) => body.parameters);
    this.#tables = this.#budget.run('tables', () => new TableWrites(tree, parameters));
    this.#numberVariables = findNumberVariables(chunk.block);
    this.#changesTypes = tokens.some(({ text }) => TYPE_CHANGING_NAMES.test(text));
    this.#ownerByStatement = new Map(
      functions.flatMap(({ body, ownStatements }) => ownStatements.map((each) => [each, body])),
    );
  }

  /** @throws Error if a `tidelock: returns` comment is invalid */
  infer({ body, comments: luaComments, minKeys = 0 }: InferenceTarget): Signature {
    const comments = toText(bytes(luaComments.map(({ text }) => text).join('\n')));
    const { block } = body ?? this.#chunk;
    const uses = new ParameterUses(block, body?.parameters);
    const analysis = this.#analyseValues(body, uses);
    const words = inferParameters(
      uses,
      { comments, minKeys },
      analysis?.usages ?? [UNKNOWN_USAGE, UNKNOWN_USAGE],
    );
    const requiredArgs =
      words.args.findLastIndex(({ isOptional }, i) => !isOptional && !mayBeOmitted(i + 1, uses, block)) + 1;
    const declared = readDeclaredReplyType(comments);
    if (declared !== undefined || this.#changesTypes)
      return { ...words, requiredArgs, reply: declared ?? 'unknown' };
    if (analysis === undefined) return { ...words, requiredArgs, reply: 'unknown', isSkipped: true };
    const { returned, values } = analysis;
    const facts = {
      values,
      numberVariables: this.#numberVariables,
      isRequiredParameter: createRequiredParameterTest(words),
    };
    return { ...words, requiredArgs, reply: replyTypeOf(returned, facts) };
  }

  /** Returns undefined if the script is too complex. Once that has happened, the other functions aren't tried either. */
  #analyseValues(body: FunctionBody | undefined, uses: ParameterUses) {
    const budget = this.#budget;
    const tables = this.#tables;
    if (tables === undefined || budget.skipped.length > 0) return undefined;
    const { block } = this.#chunk;
    const statements = block.statements.filter((each) => (this.#ownerByStatement.get(each) ?? body) === body);
    return budget.run('values', () =>
      analyseUntilStable({ ...this.#chunk, block: { ...block, statements } }, body, {
        budget,
        sandboxes: this.#sandboxes,
        valueReviser: new ValueReviser(tables, this.#numberVariables, uses),
      }),
    );
  }
}

interface AnalysisContext {
  readonly budget: WorkBudget;
  readonly sandboxes: Sandboxes;
  readonly valueReviser: ValueReviser;
}

/** Analyses a script until its assumptions about changed tables hold. Each further run has fewer of them. */
function analyseUntilStable(chunk: Chunk, body: FunctionBody | undefined, context: AnalysisContext) {
  let result = analyseValuesOnce(chunk, body, context);
  while (context.valueReviser.dropContradictedAssumptions()) result = analyseValuesOnce(chunk, body, context);
  return result;
}

/** Runs the linter's value analysis, and collects the replies of the script, or of the library function `body`. */
function analyseValuesOnce(
  chunk: Chunk,
  body: FunctionBody | undefined,
  { sandboxes, valueReviser, budget }: AnalysisContext,
) {
  const isLibrary = body !== undefined;
  const returned: ReturnedValue[] = [];
  let values: ReadonlyMap<Expression, Value> = new Map();
  const settings: AnalysisSettings = {
    report: () => {},
    budget,
    onReply: (expression, value, known) => {
      returned.push({ expression, value });
      values = known;
    },
    reviseValue: (e, value, object) => valueReviser.reviseValue(e, value, object),
    target: undefined,
    declaredGlobals: new Set(),
    assignedGlobals: chunk.assignedGlobals,
    isLibrary,
    globals: isLibrary ? sandboxes.functionGlobals : sandboxes.scriptGlobals,
    callbacks: new Map(isLibrary ? [[body, { isReadonly: false }]] : []),
    callsSetresp: false,
  };
  const globals = isLibrary ? sandboxes.libraryLoadGlobals : sandboxes.scriptGlobals;
  const main: Frame = {
    globals,
    returnsReply: !isLibrary,
    isReadonly: false,
    returnValue: undefined,
    firstWriteCommand: undefined,
  };
  const analyzer = new StatementAnalyzer(settings, main);
  if (analyzer.analyzeBlock(chunk.block) && !isLibrary) returned.push({ expression: undefined, value: NIL });
  // The first two usages are those of KEYS and ARGV.
  return { returned, values, usages: analyzer.argumentUsages.slice(isLibrary ? 2 : 0) };
}

function inferParameters(
  uses: ParameterUses,
  { comments, minKeys }: { readonly comments: string; readonly minKeys: number },
  [keys, args]: readonly Usage[],
): InferredParameters {
  const count = (list: ParameterListName, usage: Usage | undefined, min = 0): number =>
    Math.max(min, uses.highestIndex(list), ...(usage?.firstUseOffsetByIndex.keys() ?? []));
  const hasMore = (list: ParameterListName, usage: Usage | undefined): boolean =>
    (usage?.isUsedDynamically === true && uses.isUsedDynamically(list)) ||
    count(list, usage) > MAX_NAMED_PARAMETERS;
  const parameters = inferNamedParameters(uses, comments, {
    keys: Math.min(count('KEYS', keys, minKeys), MAX_NAMED_PARAMETERS),
    args: Math.min(count('ARGV', args), MAX_NAMED_PARAMETERS),
  });
  return {
    ...parameters,
    hasMoreKeys:
      hasMore('KEYS', keys) || parameters.keys.some(({ isOptional }, i) => isOptional && i >= minKeys),
    hasMoreArgs: hasMore('ARGV', args),
  };
}

/** Returns a test for whether a value is a required key or argument, possibly converted with `tonumber`. */
function createRequiredParameterTest({
  keys,
  args,
  hasMoreKeys,
}: InferredParameters): (value: Value) => boolean {
  return ({ scriptArgument, sourceBits }) => {
    const list = sourceBits === SOURCE.args ? args : sourceBits === SOURCE.keys && !hasMoreKeys ? keys : [];
    const found = scriptArgument && list[scriptArgument.position - 1];
    if (found === undefined || (list === args && found.isOptional)) return false;
    return !scriptArgument?.isNumber || (list === args && found.isNumber);
  };
}

/** Returns undefined for invalid Lua. Offsets in the result are those of `source`. */
export function parseScript(source: ByteString): ParsedScript | undefined {
  // Blank out a `#!lua` line, which isn't valid Lua.
  const { tokens, comments, lexicalErrorAt } = readTokens(
    source.replace(/^#[^\n]*/, (line) => ' '.repeat(line.length)),
  );
  if (lexicalErrorAt !== undefined) return undefined;
  try {
    return { chunk: parseChunk(tokens), tokens, comments };
  } catch (error) {
    if (error instanceof ParseError) return undefined;
    throw error;
  }
}
