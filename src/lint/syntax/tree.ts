/**
 * The syntax tree of a Lua 5.1 chunk. Names are resolved: each knows its local variable. `at` is the offset in the source
 * where a message about the node points to: its beginning, or the operator.
 */

/** A local variable, a parameter, or the variable of a loop. */
export interface Variable {
  readonly name: string;
  readonly kind: 'local' | 'function' | 'parameter' | 'loop';
  readonly at: number;
  /** The function that it belongs to; functions are numbered in the order in which they begin. */
  readonly owner: number;
  /** How often its value is used. */
  reads: number;
  /** Where it gets another value than its first one. */
  readonly assignments: number[];
  /** What `local` gives it, alone or as one of several; in a loop over a list, its element. */
  initial: Expression | undefined;
  /** The variable of a loop that gets 1, 2, and so on. */
  isCounter: boolean;
  /** An inner function assigns to it, so that any call may change it. */
  isChangedInside: boolean;
}

export interface FunctionBody {
  readonly parameters: readonly Variable[];
  readonly isVararg: boolean;
  readonly block: Block;
  readonly at: number;
}

export type Expression =
  | { readonly kind: 'nil' | 'true' | 'false' | 'varargs'; readonly at: number; readonly end: number }
  /** Too long to be looked at. */
  | { readonly kind: 'opaque'; readonly at: number; readonly end: number }
  | { readonly kind: 'number'; readonly at: number; readonly end: number; readonly value: number }
  | { readonly kind: 'string'; readonly at: number; readonly end: number; readonly value: string }
  | { readonly kind: 'function'; readonly at: number; readonly end: number; readonly body: FunctionBody }
  | Name
  | Index
  | Call
  | Method
  | { readonly kind: 'group'; readonly at: number; readonly end: number; readonly inner: Expression }
  | { readonly kind: 'unary'; readonly at: number; readonly operator: Unary; readonly operand: Expression }
  | Operation
  | TableConstructor;

/** A range of offsets in the source; `end` is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** Where an expression begins. */
export function startOf(e: Expression): number {
  let first = e;
  while (first.kind === 'binary' || first.kind === 'method')
    first = first.kind === 'binary' ? first.left : first.object;
  return first.at;
}

/** The text that an expression covers. */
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
  /** Undefined for a global variable. */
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

/** `object:name(args)` */
export interface Method {
  readonly kind: 'method';
  readonly at: number;
  readonly end: number;
  readonly object: Expression;
  readonly name: string;
  readonly args: readonly Expression[];
}

export type Unary = '-' | 'not' | '#';
export type Binary =
  | ('+' | '-' | '*' | '/' | '%' | '^' | '..')
  | ('==' | '~=' | '<' | '<=' | '>' | '>=')
  | ('and' | 'or');

export interface Operation {
  readonly kind: 'binary';
  readonly at: number;
  readonly operator: Binary;
  readonly left: Expression;
  readonly right: Expression;
}

export interface TableConstructor {
  readonly kind: 'table';
  readonly at: number;
  readonly end: number;
  readonly items: readonly TableItem[];
}

/** An element of a list, or with a key a field. */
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
  readonly otherwise: Block | undefined;
}

/** A loop; `end` is the offset after it. */
export type Loop =
  | {
      readonly kind: 'while' | 'repeat';
      readonly at: number;
      readonly end: number;
      readonly condition: Expression;
      readonly block: Block;
    }
  | {
      /** A `for` with numbers, whose `values` are the limits, or with an iterator. */
      readonly kind: 'numbers' | 'each';
      readonly at: number;
      readonly end: number;
      readonly variables: readonly Variable[];
      readonly values: readonly Expression[];
      readonly block: Block;
    };

/** A place where the name of a variable stands: its declaration, or a use. */
export interface VariableName {
  readonly at: number;
  readonly variable: Variable;
}

/** A parsed chunk. */
export interface Chunk {
  readonly block: Block;
  /** The variables of each `local`, in the order of the text. */
  readonly locals: readonly (readonly Variable[])[];
  /** The global variables that it assigns to. */
  readonly assignedGlobals: ReadonlySet<string>;
  /** In the order in which they were read; also those in statements that a text being written does not have yet. */
  readonly names: readonly VariableName[];
  /** The variables that can be seen where the text ends, inner ones last. */
  readonly visibleAtEnd: readonly Variable[];
}
