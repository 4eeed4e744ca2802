/**
 * Templates to Lua text. A grammar is a table from the name of a hole to the templates that fill it;
 * `<name>` is a hole, and these holes are special:
 *
 *   <var:T>    a variable of type T that is in scope (a template without one is not taken)
 *   <new:T>    a new local of type T, in scope in the blocks of the template and, in a `local`, after it
 *   <param:T>  the same, but never after it
 *   <it>       the name that was declared last
 *   <dots>     `...` where it may stand, else nil
 *   <block>, <loop>, <body>, <dotsbody>   statements: of a block, a loop, a function, one with `...`
 *
 * A space may become the end of a line, so that errors come from expressions of several lines.
 */
import type { Choices } from './choices.ts';
import { Scope, type Variable } from './scope.ts';

export interface Rule {
  /** Simplest first. Only the first is used when the depth or the numbers run out. */
  readonly templates: readonly string[];
  /** The number of templates that don't recurse. */
  readonly leaves: number;
  /** Whether it may occasionally be filled with a value of the wrong type. */
  readonly allowsWrongType: boolean;
}

export type Grammar = Readonly<Record<string, Rule>>;

export const rule = (leaves: readonly string[], deeper: readonly string[] = []): Rule => ({
  templates: [...leaves, ...deeper],
  leaves: leaves.length,
  allowsWrongType: true,
});

/** A rule that always yields its own type, for the sizes, counts and keys that keep programs small. */
export const strict = (leaves: readonly string[], deeper: readonly string[] = []): Rule => ({
  ...rule(leaves, deeper),
  allowsWrongType: false,
});

const PLACEHOLDER = /<([a-zA-Z]+)(?::([a-z]+))?>/g;
const BLOCKS = ['block', 'loop', 'body', 'dotsbody'];
const LINE_END_PERCENT = 2;
const MAX_DEPTH = 4;
const MAX_NESTING = 3;
/** Lua allows only 200 locals, so names are reused after this many. */
const NAMES_PER_TYPE = 6;

export class Writer {
  readonly #grammar: Grammar;
  readonly #choices: Choices;
  readonly #wildPercent: number;
  #scope = new Scope(undefined, { hasVarargs: true, isInLoop: false });
  #nesting = 0;
  #lastName = 'nil';

  constructor(grammar: Grammar, draw: Choices, wildPercent: number) {
    this.#grammar = grammar;
    this.#choices = draw;
    this.#wildPercent = wildPercent;
  }

  /** Generates source for a placeholder. Variables that a statement declares stay in scope afterwards. */
  write(name: string): string {
    return this.#fill(name, MAX_DEPTH);
  }

  #fill(name: string, depth: number): string {
    const draw = this.#choices;
    const rule = this.#grammar[name];
    if (rule === undefined) throw new Error(`no rule for <${name}>`);
    if (rule.allowsWrongType && draw.chance(this.#wildPercent)) return this.#fill('wild', depth - 1);
    const count = depth <= 0 || draw.isExhausted ? rule.leaves : rule.templates.length;
    const start = draw.below(count);
    for (let i = 0; i < count; i++) {
      const template = rule.templates[(start + i) % count]!;
      if (this.#isPossible(template)) return this.#expand(template, depth);
    }
    return this.#expand(rule.templates[0]!, depth);
  }

  #isPossible(template: string): boolean {
    for (const [, kind, type = ''] of template.matchAll(PLACEHOLDER)) {
      if (kind === 'var' && this.#scope.of(type).length === 0) return false;
      if (BLOCKS.includes(kind as string) && this.#nesting >= MAX_NESTING) return false;
    }
    return this.#scope.isInLoop || !/\bbreak\b/.test(template);
  }

  #expand(template: string, depth: number): string {
    const declared: (Variable & { readonly stays: boolean })[] = [];
    let text = '';
    let end = 0;
    for (const match of template.matchAll(PLACEHOLDER)) {
      text += this.#insertLineBreaks(template.slice(end, match.index));
      end = match.index + match[0].length;
      const [, kind = '', type = ''] = match;
      if (kind === 'new' || kind === 'param') {
        const name = this.#newName(type);
        declared.push({ name, type, stays: kind === 'new' });
        text += name;
      } else text += this.#fillPlaceholder(kind, type, depth, declared);
    }
    text += this.#insertLineBreaks(template.slice(end));
    if (template.startsWith('local '))
      for (const variable of declared) if (variable.stays) this.#scope.declare(variable);
    return text;
  }

  #fillPlaceholder(kind: string, type: string, depth: number, declared: readonly Variable[]): string {
    if (kind === 'var') return this.#choices.of(this.#scope.of(type)) ?? 'nil';
    if (kind === 'it') return this.#lastName;
    if (kind === 'dots') return this.#scope.hasVarargs ? '...' : 'nil';
    return BLOCKS.includes(kind) ? this.#block(kind, declared) : this.#fill(kind, depth - 1);
  }

  #block(kind: string, declared: readonly Variable[]): string {
    const outer = this.#scope;
    const isFunction = kind.endsWith('body');
    this.#scope = new Scope(outer, {
      hasVarargs: isFunction ? kind === 'dotsbody' : outer.hasVarargs,
      isInLoop: kind === 'loop' || (!isFunction && outer.isInLoop),
    });
    for (const variable of declared) this.#scope.declare(variable);
    this.#nesting++;
    const lines = kind === 'block' ? [] : ['tick()'];
    for (let left = 1 + this.#choices.below(3); left > 0; left--)
      lines.push(this.write(isFunction ? 'inner' : 'statement'));
    if (isFunction) lines.push(this.write('finish'));
    else if (this.#scope.isInLoop && this.#choices.chance(5)) lines.push('break');
    this.#nesting--;
    this.#scope = outer;
    return `\n${lines.join('\n')}\n`;
  }

  #newName(type: string): string {
    const name = `${type.charAt(0)}${1 + this.#choices.below(NAMES_PER_TYPE)}`;
    this.#lastName = name;
    return name;
  }

  /** A line must not begin with a parenthesis, which could be parsed as a call of the previous expression. */
  #insertLineBreaks(text: string): string {
    return text.replace(/ (?![(\]])/g, () => (this.#choices.chance(LINE_END_PERCENT) ? '\n' : ' '));
  }
}
