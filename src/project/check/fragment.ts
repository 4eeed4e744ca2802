/**
 * Recognises texts that are only parts of scripts, which a program joins in a way that is not seen here: they use variables that
 * others declare. Templates of other languages are none of our scripts, either.
 */
import type { Finding } from '../../lint/lint.ts';

/** What `local` declares. */
const LOCAL = /\blocal\s+(?:function\s+)?([\w\s,]+)/g;
/** What older servers let a script add to a library: `redis.exists = function…`. */
const MEMBER = /\b((?:redis|string|table|math)\.\w+)\s*=(?!=)/g;
/** ERB, Jinja and the like. */
const TEMPLATE = /<%|\{%|\{\{\s*[\w.]+\s*\}\}/;
/** What `format` of Python replaces, where Lua has no table: `if {condition} redis`, `math.{name}`, or a line of its own. */
const FORMAT = /(?:\b(?:if|not|and|or|while|until|then|do|else)\s+|\w\.)\{\w+\}|^[ \t]*\{\w+\}[ \t]*$/m;
/** What a program replaces, as in `%s` and `@key`. */
const PLACEHOLDER = /near '[%@$?{]/;
/** The same where nothing else says that the program replaces something: Lua has no such characters. */
const FOREIGN = /near '[@$]/;
const FILLED = 'a template, which the program fills in';

interface PartReason<Each extends Finding> {
  readonly finding: Each;
  readonly reason: string;
}

/** The finding that shows even a text that is run to be a template, which the called function fills in. */
export function templateIn<Each extends Finding>(findings: readonly Each[]): PartReason<Each> | undefined {
  const finding = findings.find(({ rule, message }) => rule === 'syntax' && FOREIGN.test(message));
  return finding && { finding, reason: FILLED };
}

/** The names that a script declares, and that others may use of which it is a part. */
export function declaredIn(text: string): readonly string[] {
  const locals = [...text.matchAll(LOCAL)].flatMap(([, names = '']) => names.match(/\w+/g) ?? []);
  return [...locals, ...[...text.matchAll(MEMBER)].map(([, name = '']) => name)];
}

/** So many names that nobody declares are no slips: the program puts something before the text. */
const MANY_NAMES = 3;

export class Parts {
  readonly #texts: readonly string[];
  #declared: ReadonlySet<string> | undefined;
  readonly #programs: readonly string[];
  readonly #isAround: (name: string) => boolean;

  /**
   * @param texts all that are checked together @param programs which may add functions to them
   * @param isAround whether other scripts of the project declare a name
   */
  constructor(
    texts: readonly string[],
    programs: readonly string[] = [],
    isAround: (name: string) => boolean = () => false,
  ) {
    this.#texts = texts;
    this.#programs = programs;
    this.#isAround = isAround;
  }

  /** The finding that shows a text to be a part of others, and why; undefined for a whole script. */
  reasonIn<Each extends Finding>(text: string, findings: readonly Each[]): PartReason<Each> | undefined {
    if (findings.length === 0) return undefined;
    const fault = findings.find(({ rule }) => rule === 'syntax');
    if (fault !== undefined && (TEMPLATE.test(text) || PLACEHOLDER.test(fault.message)))
      return { finding: fault, reason: FILLED };
    const global = findings.find(({ rule }) => rule === 'unknown-global');
    if ((fault ?? global) !== undefined && FORMAT.test(text))
      return { finding: (fault ?? global) as Each, reason: FILLED };
    const own = new Set(declaredIn(text));
    for (const finding of findings) {
      const name = /'([^']*)'|no (\w+\.\w+)/.exec(finding.message)?.find((each, i) => i > 0 && each) ?? '';
      const isMissing = finding.rule === 'unknown-global' || finding.rule === 'unknown-function';
      if (isMissing && this.#isDeclared(name) && !own.has(name))
        return { finding, reason: `a part of other scripts, which have the variable '${name}'` };
      if (finding.rule === 'unknown-global' && this.#isAdded(name, text))
        return { finding, reason: `a program here mentions the function '${name}', and may add it` };
    }
    // A message that ends with the name has no advice, as there is on `os` and on slips.
    const unknown = findings.filter(({ message }) => /^there is no global '\w+'$/.test(message));
    const names = new Set(unknown.map(({ message }) => message.split("'")[1] ?? ''));
    return global !== undefined && [...names].filter((name) => !own.has(name)).length >= MANY_NAMES
      ? { finding: global, reason: `a part of a script, whose other parts declare ${[...names].join(', ')}` }
      : undefined;
  }

  #isDeclared(name: string): boolean {
    this.#declared ??= new Set(this.#texts.flatMap(declaredIn));
    return this.#declared.has(name) || this.#isAround(name);
  }

  /** Whether a function with a long name, which the text calls, is named in a program. */
  #isAdded(name: string, text: string): boolean {
    const isCalled = /[a-z]_[a-z]/.test(name) && new RegExp(`\\b${name}\\s*\\(`).test(text);
    // The program that has the text calls the function, too, in that very text.
    const named = new RegExp(`\\b(?:function|def)\\s+${name}\\b|${name}\\b(?!\\s*\\()`);
    return isCalled && this.#programs.some((program) => program.includes(name) && named.test(program));
  }
}
