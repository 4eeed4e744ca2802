/**
 * Recognises fragments: pieces of Lua that an application joins in a way the linter cannot follow. The evidence accepted is
 * visible joining, a header that declares the missing name, being such a header, or several missing names. A fragment is still checked; only the
 * names it gets from elsewhere are reported as `not-checked` instead of as errors.
 */
import { readDraftTokens } from '../../lint/editor/token.ts';
import type { Place } from '../../lint/finding/place.ts';
import type { RuleName } from '../../lint/finding/rule.ts';
import type { Diagnostic } from '../../lint/lint.ts';
import { NOT_CHECKED_BECAUSE } from '../../lint/rule/not-checked.ts';
import { codeOnly } from '../../lint/syntax/code-only.ts';
import { parseDraft } from '../../lint/syntax/parser.ts';
import type { Block, Expression, Statement } from '../../lint/syntax/tree.ts';
import { calledName, memberName } from '../../lint/syntax/variable-use.ts';

/** ERB, Jinja and the like. */
const TEMPLATE = /<%|\{%|\{\{\s*[\w.]+\s*\}\}/;
/** A field of Python's `format` where Lua has no table: `if {condition} redis`, `math.{name}`, a command's argument, or a line of its own. */
const FORMAT =
  /(?:\b(?:if|not|and|or|while|until|then|do|else)\s+|\w\.)\{\w+\}|\.p?call\([^()]*,\s*\{\w+\}|^[ \t]*\{\w+\}[ \t]*$/m;
/** The first token of a placeholder such as `%s` or `@key`. */
const PLACEHOLDER = /^[%@$?{]/;
/** Characters that Lua lacks. They mark a template even if the text is run directly. */
const FOREIGN = /^[@$]/;
/** This many undeclared names are not typos: the application puts something before the text. */
const MANY_NAMES = 3;
/** Calls that prepare a script without doing its work. */
const PREPARES = /^(?:table\.\w+|setmetatable|(?:redis|server)\.(?:replicate_commands|setresp)|cjson\.\w+)$/;

const MISSING: ReadonlySet<RuleName> = new Set(['unknown-global', 'unknown-function', 'global-write']);
/** The rest of the script may use what a fragment does not. */
const UNUSED: ReadonlySet<RuleName> = new Set(['unused-local', 'unused-position']);

export function notChecked({ line, column }: Place, message: string): Diagnostic {
  return { line, column, severity: 'warning', rule: 'not-checked', message };
}

/** The names that a header declares. Empty for a script that does something by itself. */
export function declaredByHeader(text: string): readonly string[] {
  const { block } = parseDraft(readDraftTokens(text));
  return doesWork(block, block) ? [] : block.statements.flatMap(declaredBy);
}

function doesWork({ statements }: Block, top: Block): boolean {
  return statements.some((statement) => {
    if (statement.kind === 'call') return !PREPARES.test(calledName(statement.call) ?? '');
    if (statement.kind === 'if')
      return (
        statement.clauses.some(({ block }) => doesWork(block, top)) ||
        doesWork(statement.otherwise ?? { statements: [] }, top)
      );
    if (statement.kind === 'return') return !isModule(statement.values[0], top);
    return 'block' in statement && doesWork(statement.block, top);
  });
}

/** A table of functions, which a file returns so that it can also be loaded with `require`. No script replies with one. */
function isModule(value: Expression | undefined, { statements }: Block): boolean {
  const variable = value?.kind === 'name' ? value.variable : undefined;
  if (variable?.initial?.kind !== 'table') return false;
  const addsFunction = (statement: Statement): boolean => {
    const [target] =
      statement.kind === 'assignment' && statement.values[0]?.kind === 'function' ? statement.targets : [];
    return target?.kind === 'index' && target.object.kind === 'name' && target.object.variable === variable;
  };
  return (
    variable.initial.items.some((item) => item.value.kind === 'function') || statements.some(addsFunction)
  );
}

function declaredBy(statement: Statement): readonly string[] {
  if (statement.kind === 'local') return statement.variables.map(({ name }) => name);
  if (statement.kind === 'function') return [statement.variable.name];
  // Older servers let a script extend a library: `function table.extend(…)`.
  return statement.kind === 'assignment' ? statement.targets.map((target) => memberName(target) ?? '') : [];
}

/** How the application uses a string: as a complete script, concatenated with unknown code, or in an unknown way. */
export type Usage = 'whole' | 'joined' | 'unknown';

export class Fragments {
  readonly #texts: readonly string[];
  readonly #sources: readonly string[];
  readonly #isDeclaredAround: (name: string) => boolean;
  readonly #declared = new Map<string, readonly string[]>();

  /**
   * @param texts all the Lua that is checked together
   * @param sources the application's source files, which may generate functions
   * @param isDeclaredAround whether a header that is not among `texts` declares a name
   */
  constructor(
    texts: readonly string[],
    sources: readonly string[] = [],
    isDeclaredAround: (name: string) => boolean = () => false,
  ) {
    this.#texts = texts;
    this.#sources = sources;
    this.#isDeclaredAround = isDeclaredAround;
  }

  /** Replaces the diagnostics that only arise because a text is a fragment or a template. */
  revise(text: string, found: readonly Diagnostic[], usage: Usage): readonly Diagnostic[] {
    const placeholder = findPlaceholder(text, found, usage);
    if (placeholder !== undefined) return [notChecked(placeholder, NOT_CHECKED_BECAUSE.template())];
    if (usage === 'whole') return found;
    const missing = found.filter(({ rule, name }) => MISSING.has(rule) && name !== undefined);
    const foreign = this.#findForeign(text, missing, usage);
    const [first] = foreign;
    if (first === undefined && usage === 'unknown')
      return found.filter((each) => !this.#mayBeUsedElsewhere(each, text));
    const rest = found.filter((each) => !foreign.includes(each) && !UNUSED.has(each.rule));
    const names = [...new Set(foreign.map(({ name }) => name ?? ''))];
    return first === undefined ? rest : [notChecked(first, NOT_CHECKED_BECAUSE.foreignNames(names)), ...rest];
  }

  /** A header declares names for others, and a text without `return` may be one statement of a longer script. */
  #mayBeUsedElsewhere({ rule, name = '' }: Diagnostic, text: string): boolean {
    if (rule === 'unused-local') return this.#declaredBy(text).includes(name);
    return rule === 'unused-position' && !/\breturn\b/.test(codeOnly(text));
  }

  /** The diagnostics about names that other code probably declares. */
  #findForeign(text: string, missing: readonly Diagnostic[], usage: Usage): readonly Diagnostic[] {
    if (missing.length === 0) return [];
    const isProvided = ({ name = '' }: Diagnostic): boolean =>
      this.#isInHeader(name, text) || this.#isGenerated(name, text);
    const unexplained = missing.filter((each) => each.rule !== 'unknown-function' && !isProvided(each));
    const read = unexplained.filter(
      ({ rule, isKnownMistake, fix }) => rule === 'unknown-global' && !isKnownMistake && fix === undefined,
    );
    const isOpen =
      usage === 'joined' ||
      new Set(read.map(({ name }) => name)).size >= MANY_NAMES ||
      this.#declaredBy(text).length > 0;
    return missing.filter((each) =>
      unexplained.includes(each) ? isOpen && !each.isKnownMistake : isProvided(each),
    );
  }

  #isInHeader(name: string, own: string): boolean {
    const declares = (text: string): boolean =>
      text !== own && text.includes(name) && this.#declaredBy(text).includes(name);
    return this.#texts.some(declares) || this.#isDeclaredAround(name);
  }

  #declaredBy(text: string): readonly string[] {
    const names = this.#declared.get(text) ?? declaredByHeader(text);
    this.#declared.set(text, names);
    return names;
  }

  /** Whether the application names a function that the text calls. Short names would match by chance. */
  #isGenerated(name: string, text: string): boolean {
    if (!/^\w*[a-z]_[a-z]\w*$/.test(name) || !new RegExp(`\\b${name}\\s*\\(`).test(text)) return false;
    // A source file that contains the text also contains the call.
    const named = new RegExp(`\\b(?:function|def)\\s+${name}\\b|${name}\\b(?!\\s*\\()`);
    return this.#sources.some((source) => source.includes(name) && named.test(source));
  }
}

/** The diagnostic that a placeholder causes, if the text is a template. */
function findPlaceholder(text: string, found: readonly Diagnostic[], usage: Usage): Diagnostic | undefined {
  const fault = found.find(({ isFatal }) => isFatal);
  if (usage === 'whole') return FOREIGN.test(fault?.name ?? '') ? fault : undefined;
  const first = fault ?? found.find(({ rule }) => rule === 'unknown-global');
  if (first === undefined) return undefined;
  const code = codeOnly(text);
  const isBroken = fault !== undefined && (TEMPLATE.test(code) || PLACEHOLDER.test(fault.name ?? ''));
  return isBroken || FORMAT.test(code) ? first : undefined;
}
