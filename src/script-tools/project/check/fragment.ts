/**
 * Recognises fragments: pieces of Lua that an application joins into a script in a way the linter can't follow. Only a
 * test run shows the finished text (check-sent-script.ts), so the names that a fragment lacks are `not-checked`, never
 * errors. Its other code is still linted.
 *
 * Lua is a fragment if it is visibly concatenated with other code. Other signs (a name that other Lua declares,
 * placeholders, several undeclared names, or ending with a declaration) only count if the project has code that could
 * complete this very file, and isn't known to run it unchanged.
 */

import type { LineAndColumn } from '../../lint/diagnostic/position.ts';
import type { RuleName } from '../../lint/diagnostic/rule.ts';
import { readDraftTokens } from '../../lint/editor/token.ts';
import type { Diagnostic } from '../../lint/lint.ts';
import { NOT_CHECKED_MESSAGES } from '../../lint/rule/not-checked.ts';
import { blankCommentsAndStrings } from '../../lint/syntax/code-only.ts';
import { parseIncompleteChunk } from '../../lint/syntax/parser.ts';
import { type Block, type Expression, type Statement, spanOf } from '../../lint/syntax/tree.ts';
import { memberName } from '../../lint/syntax/tree-index.ts';

/** Template syntax, as in ERB and Jinja. */
const TEMPLATE_SYNTAX_PATTERN = /<%|\{%|\{\{\s*[\w.]+\s*\}\}/;
/**
 * A Python `format` field in a position where it can't be a Lua table: `if {condition} redis`, `math.{name}`, a
 * command's argument, or alone on a line.
 */
const PYTHON_FORMAT_FIELD_PATTERN =
  /(?:\b(?:if|not|and|or|while|until|then|do|else)\s+|\w\.)\{\w+\}|\.p?call\([^()]*,\s*\{\w+\}|^[ \t]*\{\w+\}[ \t]*$/m;
/**
 * Named placeholders, which are never valid Lua: Carmine's `_:name` without a call, and Python's `{0[name]}`, `{0.name}`
 * and `{name!r}`.
 */
const NAMED_PLACEHOLDER_PATTERN =
  /\b_:[a-z][\w-]*(?![\w-]|\s*[({'"])|\{\d+(?:\[\w+\]|\.[a-z_]\w*)+\}|\{\w+![rsa]\}/i;
/** The first token of a placeholder such as `%s` or `@key`. */
const PLACEHOLDER_START_PATTERN = /^[%@$?{]/;
/**
 * Characters that aren't valid in Lua. A syntax error at one of them indicates a template, even if the application
 * appears to run the string unchanged.
 */
const NON_LUA_CHARACTER = /^[@$]/;
/**
 * The number of undeclared names at which we stop assuming typos, and assume that the application prepends code that
 * declares them.
 */
const MIN_UNDECLARED_FOR_FRAGMENT = 3;

/** A comment in the application's source: a block that starts a line, or the rest of a line after `//` or `# `. */
const SOURCE_COMMENT_PATTERN = /^[ \t]*\/\*[\s\S]*?(?:\*\/|(?![\s\S]))|(?<!\S)(?:\/\/|# ).*/gm;

/** The rules about names that another fragment may declare. */
const UNDECLARED_NAME_RULES: ReadonlySet<RuleName> = new Set([
  'unknown-global',
  'unknown-function',
  'global-write',
]);
/** These rules are dropped for a fragment, because the rest of the script may use what the fragment doesn't. */
export const UNUSED_RULES: ReadonlySet<RuleName> = new Set(['unused-local', 'unused-position']);

/** Whether other code in the project could explain a diagnostic. */
export function mayBeExplainedByOtherCode({ rule, isFatal }: Diagnostic): boolean {
  return isFatal === true || UNDECLARED_NAME_RULES.has(rule);
}

export function createNotCheckedDiagnostic({ line, column }: LineAndColumn, message: string): Diagnostic {
  return { line, column, severity: 'warning', rule: 'not-checked', message };
}

/** Whether Lua may be a header, which other code follows. A script ends with its reply, so nothing can follow that. */
export function mayBeHeader(text: string): boolean {
  const { block } = parseIncompleteChunk(readDraftTokens(text));
  const last = block.statements.at(-1);
  return last?.kind !== 'return' || isModuleTable(last.values[0], block);
}

/** Returns the names that Lua declares if it ends with a declaration, which only makes sense if other code follows. */
export function listHeaderDeclarations(text: string): readonly string[] {
  const { block } = parseIncompleteChunk(readDraftTokens(text));
  const last = block.statements.at(-1);
  const isHeader =
    last?.kind === 'return'
      ? isModuleTable(last.values[0], block)
      : last?.kind === 'local' ||
        last?.kind === 'function' ||
        (last?.kind === 'assignment' && last.values[0]?.kind === 'function');
  return isHeader ? block.statements.flatMap(listDeclaredNames) : [];
}

/** Returns the top-level names that other code could use. The locals of a module are private, except the one it returns. */
export function listTopLevelDeclarations(text: string): readonly string[] {
  const { block } = parseIncompleteChunk(readDraftTokens(text));
  const last = block.statements.at(-1);
  const value = last?.kind === 'return' ? last.values[0] : undefined;
  if (value?.kind !== 'name' || value.variable === undefined || !isModuleTable(value, block))
    return block.statements.flatMap(listDeclaredNames);
  return [
    value.variable.name,
    ...block.statements.filter(({ kind }) => kind === 'assignment').flatMap(listDeclaredNames),
  ];
}

/** Whether the text is a header that declares this name for other code. */
export function isSharedPreludeDeclaring(text: string, name: string): boolean {
  return text.includes(name) && mayBeHeader(text) && listTopLevelDeclarations(text).includes(name);
}

/**
 * Whether a returned value is a table of functions. A file returns one so that it can be loaded with `require`, and no
 * script would reply with it.
 */
function isModuleTable(value: Expression | undefined, { statements }: Block): boolean {
  const variable = value?.kind === 'name' ? value.variable : undefined;
  if (variable?.initializer?.kind !== 'table') return false;
  const addsFunction = (statement: Statement): boolean => {
    const [target] =
      statement.kind === 'assignment' && statement.values[0]?.kind === 'function' ? statement.targets : [];
    return target?.kind === 'index' && target.object.kind === 'name' && target.object.variable === variable;
  };
  return (
    variable.initializer.items.some((item) => item.value.kind === 'function') || statements.some(addsFunction)
  );
}

function listDeclaredNames(statement: Statement): readonly string[] {
  if (statement.kind === 'local') return statement.variables.map(({ name }) => name);
  if (statement.kind === 'function') return [statement.variable.name];
  // Older servers let a script extend a library: `function table.extend(…)`.
  return statement.kind === 'assignment' ? statement.targets.map((target) => memberName(target) ?? '') : [];
}

/**
 * What is known about how the application uses some Lua:
 * - `whole`: a string that is sent as it is
 * - `joined`: a string that is concatenated with unknown code
 * - `unknown`: any other string
 * - `run`: a file that is passed to a function that runs scripts
 * - `file`: any other file
 */
export type LuaUsage = 'whole' | 'joined' | 'unknown' | 'run' | 'file';

export interface LuaText {
  readonly file: string;
  readonly text: string;
}

export interface ProjectFacts {
  /** The texts that may be prepended to any script, because nothing shows how the project uses them. */
  readonly prependableTexts: readonly LuaText[];
  /** The application's source files, which may contain code that generates Lua functions. */
  readonly applicationSources: readonly string[];
  /** Whether a header outside `prependableTexts` declares a name. */
  isDeclaredByOtherHeader(name: string): boolean;
  /** Whether the project contains code that could change this Lua file before Redis gets it. */
  mayBePreprocessed(file: string): boolean;
  /** Whether code in `other` may be joined to the Lua in `file`. */
  mayBeJoinedTo(other: string, file: string): boolean;
}

export class FragmentAnalyzer {
  readonly #project: ProjectFacts;

  constructor(project: ProjectFacts) {
    this.#project = project;
  }

  /** Returns a `not-checked` diagnostic if `text` has placeholders that the application may fill in. */
  checkTemplate(
    text: string,
    found: readonly Diagnostic[],
    usage: LuaUsage,
    file: string,
  ): Diagnostic | undefined {
    const placeholder = findPlaceholder(text, found, usage);
    return placeholder !== undefined && this.#mayBeChangedBeforeRun(usage, file)
      ? createNotCheckedDiagnostic(placeholder, NOT_CHECKED_MESSAGES.template())
      : undefined;
  }

  /**
   * Removes the diagnostics that only arise because `text` is a fragment or a template rather than a complete script.
   * Where code can't be checked, it adds a `not-checked` diagnostic instead.
   */
  filterDiagnostics(
    text: string,
    found: readonly Diagnostic[],
    usage: LuaUsage,
    file: string,
  ): readonly Diagnostic[] {
    const template = this.checkTemplate(text, found, usage, file);
    if (template !== undefined) return [template];
    if (usage === 'whole') return found;
    const missing = found.filter(({ rule, name }) => UNDECLARED_NAME_RULES.has(rule) && name !== undefined);
    if (usage !== 'joined' && !this.#isFragment({ file, text }, missing, usage))
      return found.filter((each) => !mayBeUsedElsewhere(each, text));
    // No piece can add what Redis lacks, such as `os` or `table.unpack`, unless we see it do so.
    const foreign = missing.filter(
      (each) =>
        !(each.isKnownMissingFeature || each.rule === 'unknown-function') ||
        this.#isProvided(each, { file, text }),
    );
    const rest = found.filter((each) => !foreign.includes(each) && !UNUSED_RULES.has(each.rule));
    const [first] = foreign;
    const names = [...new Set(foreign.map(({ name }) => name ?? ''))];
    return first === undefined
      ? rest
      : [createNotCheckedDiagnostic(first, NOT_CHECKED_MESSAGES.foreignNames(names)), ...rest];
  }

  #isFragment(lua: LuaText, missing: readonly Diagnostic[], usage: LuaUsage): boolean {
    if (missing.length === 0 || !this.#mayBeChangedBeforeRun(usage, lua.file)) return false;
    if (missing.some((each) => this.#isProvided(each, lua) && !isForgottenLocal(each, lua.text))) return true;
    const read = missing.filter(
      ({ rule, isKnownMissingFeature }) => rule === 'unknown-global' && !isKnownMissingFeature,
    );
    const names = new Set(read.filter(({ fix }) => fix === undefined).map(({ name }) => name));
    return (
      names.size >= MIN_UNDECLARED_FOR_FRAGMENT ||
      (read.length > 0 && listHeaderDeclarations(lua.text).length > 0)
    );
  }

  /** Whether code that may precede this Lua declares a name that it lacks. */
  #isProvided({ name = '' }: Diagnostic, { file, text }: LuaText): boolean {
    return (
      this.#project.prependableTexts.some(
        (other) =>
          other.text !== text &&
          this.#project.mayBeJoinedTo(other.file, file) &&
          isSharedPreludeDeclaring(other.text, name),
      ) ||
      this.#project.isDeclaredByOtherHeader(name) ||
      this.#mayBeGeneratedFunction(name, text)
    );
  }

  /** Whether code that we can't follow may add to the Lua, or fill in its placeholders. */
  #mayBeChangedBeforeRun(usage: LuaUsage, file: string): boolean {
    return usage === 'file' ? this.#project.mayBePreprocessed(file) : usage !== 'run';
  }

  /**
   * Whether the application may generate the definition of a function that this Lua calls, because its source mentions
   * the function's name. Only snake_case names count, because short names would match by chance.
   */
  #mayBeGeneratedFunction(name: string, text: string): boolean {
    if (!/^(?=\w*[a-z]_[a-z])\w+$/.test(name) || !new RegExp(`\\b${name}\\s*\\(`).test(text)) return false;
    // Don't count calls of the function, because the source file that embeds the Lua always contains those.
    const named = new RegExp(`\\b(?:function|def)\\s+${name}\\b|${name}\\b(?!\\s*\\()`);
    return this.#project.applicationSources.some(
      (source) => source.includes(name) && named.test(source.replace(SOURCE_COMMENT_PATTERN, '')),
    );
  }
}

/** Whether a script sets a name before it uses it, and then returns. It needs `local`, not a header's value. */
function isForgottenLocal({ rule, name }: Diagnostic, text: string): boolean {
  if (rule !== 'global-write' || mayBeHeader(text)) return false;
  const { block } = parseIncompleteChunk(readDraftTokens(text));
  const assignment = block.statements
    .filter((each) => each.kind === 'assignment')
    .find(({ targets }) => targets.some((each) => each.kind === 'name' && each.name === name));
  const value = assignment?.values.at(-1);
  const code = value === undefined ? '' : blankCommentsAndStrings(text).slice(0, spanOf(value).end);
  return code.split(/[^\w.]+|\.\./).filter((word) => word.split('.')[0] === name).length === 1;
}

/** Whether something reported as unused may be used by code that follows this Lua. */
function mayBeUsedElsewhere({ rule, name = '' }: Diagnostic, text: string): boolean {
  if (rule === 'unused-local') return listHeaderDeclarations(text).includes(name);
  return rule === 'unused-position' && !/\breturn\b/.test(blankCommentsAndStrings(text));
}

/** If the text is a template, returns the diagnostic that its placeholder caused. */
function findPlaceholder(
  text: string,
  found: readonly Diagnostic[],
  usage: LuaUsage,
): Diagnostic | undefined {
  const fault = found.find(({ isFatal }) => isFatal);
  if (usage === 'whole') return NON_LUA_CHARACTER.test(fault?.name ?? '') ? fault : undefined;
  const first = fault ?? found.find(({ rule }) => rule === 'unknown-global');
  if (first === undefined) return undefined;
  const code = blankCommentsAndStrings(text);
  const isBroken =
    fault !== undefined &&
    (TEMPLATE_SYNTAX_PATTERN.test(code) ||
      NAMED_PLACEHOLDER_PATTERN.test(code) ||
      PLACEHOLDER_START_PATTERN.test(fault.name ?? ''));
  return isBroken || PYTHON_FORMAT_FIELD_PATTERN.test(code) ? first : undefined;
}
