/**
 * The syntax tree of a Lua 5.1 chunk. Names are already resolved to their local variables. A node's `at` is the source
 * offset that diagnostics point to: its start, or its operator.
 */

/** A local variable, a parameter or a loop variable. */
export interface Variable {
  readonly name: string;
  readonly kind: 'local' | 'function' | 'parameter' | 'loop';
  readonly at: number;
  /** The ID of the function that declares this variable. Functions are numbered in source order. */
  readonly functionId: number;
  /** The number of places that read the variable. */
  readCount: number;
  /** The offsets where the variable is reassigned. */
  readonly assignmentOffsets: number[];
  /**
   * The expression that initialises the variable in its `local` statement. For the value variable of a `pairs` or
   * `ipairs` loop, this is the equivalent expression `list[i]`.
   */
  initializer: Expression | undefined;
  /** Whether this is the variable of a numeric `for`, or the index of an `ipairs` loop. */
  isLoopCounter: boolean;
  /** Whether a nested function assigns to this variable. If so, any function call may change its value. */
  isAssignedInClosure: boolean;
}

export interface FunctionBody {
  /** Numbers the functions in source order, from 1, as the compiler does. */
  readonly indexInChunk: number;
  readonly parameters: readonly Variable[];
  readonly isVararg: boolean;
  readonly block: Block;
  readonly at: number;
}

export type Expression =
  | { readonly kind: 'nil' | 'true' | 'false' | 'varargs'; readonly at: number; readonly end: number }
  /** Replaces an expression that is too deeply nested to analyse. */
  | { readonly kind: 'opaque'; readonly at: number; readonly end: number }
  | { readonly kind: 'number'; readonly at: number; readonly end: number; readonly value: number }
  | { readonly kind: 'string'; readonly at: number; readonly end: number; readonly value: string }
  | { readonly kind: 'function'; readonly at: number; readonly end: number; readonly body: FunctionBody }
  | Name
  | Index
  | Call
  | MethodCall
  | { readonly kind: 'group'; readonly at: number; readonly end: number; readonly inner: Expression }
  | {
      readonly kind: 'unary';
      readonly at: number;
      readonly operator: UnaryOperator;
      readonly operand: Expression;
    }
  | BinaryOperation
  | TableConstructor;

/** A range of offsets in the source; `end` is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** Returns the offset where an expression starts. */
export function startOf(e: Expression): number {
  let first = e;
  while (first.kind === 'binary' || first.kind === 'method')
    first = first.kind === 'binary' ? first.left : first.object;
  return first.at;
}

/** Returns the source range of an expression. */
export function spanOf(e: Expression): Span {
  let last = e;
  while (last.kind === 'binary' || last.kind === 'unary')
    last = last.kind === 'binary' ? last.right : last.operand;
  return { start: startOf(e), end: last.end };
}

export interface Name {
  readonly kind: 'name';
  readonly at: number;
  readonly end: number;
  readonly name: string;
  /** The local variable that the name refers to, or undefined if the name is a global. */
  readonly variable: Variable | undefined;
}

export interface Index {
  readonly kind: 'index';
  readonly at: number;
  readonly end: number;
  readonly object: Expression;
  readonly key: Expression;
}

export interface Call {
  readonly kind: 'call';
  readonly at: number;
  readonly end: number;
  readonly callee: Expression;
  readonly args: readonly Expression[];
}

/** A method call: `object:name(args)`. */
export interface MethodCall {
  readonly kind: 'method';
  readonly at: number;
  readonly end: number;
  readonly object: Expression;
  readonly name: string;
  readonly args: readonly Expression[];
}

export type UnaryOperator = '-' | 'not' | '#';
export type BinaryOperator =
  ('+' | '-' | '*' | '/' | '%' | '^' | '..') | ('==' | '~=' | '<' | '<=' | '>' | '>=') | ('and' | 'or');

export interface BinaryOperation {
  readonly kind: 'binary';
  readonly at: number;
  readonly operator: BinaryOperator;
  readonly left: Expression;
  readonly right: Expression;
}

export interface TableConstructor {
  readonly kind: 'table';
  readonly at: number;
  readonly end: number;
  readonly items: readonly TableItem[];
}

/** An item in a table constructor: an array element, or a field if it has a key. */
export interface TableItem {
  readonly key: Expression | undefined;
  readonly value: Expression;
}

export interface Block {
  readonly statements: readonly Statement[];
}

export type Statement =
  | Local
  | {
      readonly kind: 'function';
      readonly at: number;
      readonly variable: Variable;
      readonly body: FunctionBody;
    }
  | Assignment
  | { readonly kind: 'call'; readonly at: number; readonly call: Expression }
  | { readonly kind: 'do'; readonly at: number; readonly block: Block }
  | If
  | Loop
  | { readonly kind: 'return'; readonly at: number; readonly values: readonly Expression[] }
  | { readonly kind: 'break'; readonly at: number };

export interface Local {
  readonly kind: 'local';
  readonly at: number;
  readonly variables: readonly Variable[];
  readonly values: readonly Expression[];
}

export interface Assignment {
  readonly kind: 'assignment';
  readonly at: number;
  readonly targets: readonly Expression[];
  readonly values: readonly Expression[];
}

export interface If {
  readonly kind: 'if';
  readonly at: number;
  readonly clauses: readonly { readonly condition: Expression; readonly block: Block }[];
  readonly elseBlock: Block | undefined;
}

/** A loop. `end` is the offset just after it. */
export type Loop =
  | {
      readonly kind: 'while' | 'repeat';
      readonly at: number;
      readonly end: number;
      readonly condition: Expression;
      readonly block: Block;
    }
  | {
      /**
       * `numbers` is a numeric `for`, whose `values` are the start, limit and step. `each` is a generic `for` with an
       * iterator.
       */
      readonly kind: 'numbers' | 'each';
      readonly at: number;
      readonly end: number;
      readonly variables: readonly Variable[];
      readonly values: readonly Expression[];
      readonly block: Block;
    };

/** An occurrence of a variable's name: its declaration or a use. */
export interface VariableOccurrence {
  readonly at: number;
  readonly variable: Variable;
}

/** A parsed chunk. */
export interface Chunk {
  readonly block: Block;
  /** The variables of each `local` statement, in source order. */
  readonly variablesByLocalStatement: readonly (readonly Variable[])[];
  /** The names of the globals that the chunk assigns to. */
  readonly assignedGlobals: ReadonlySet<string>;
  /**
   * All occurrences of local variables, in parse order. This includes those in incomplete statements that were left out
   * of the tree.
   */
  readonly occurrences: readonly VariableOccurrence[];
  /** The variables in scope at the end of the text, innermost last. */
  readonly visibleAtEnd: readonly Variable[];
}
