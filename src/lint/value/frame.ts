/** What holds in the function that is being looked at, and what is found out about it. */

import type { Command } from '../../core/command/command.ts';
import type { LuaTable } from '../../vm/index.ts';
import type { Report } from '../finding/rule.ts';
import type { Target } from '../finding/target.ts';
import type { Call, Expression, FunctionBody, Variable } from '../syntax/tree.ts';
import type { Arguments } from './builtin.ts';
import type { Value } from './value.ts';
import type { Word, Words } from './word.ts';

/** What is known of the variables at a place in the script. The others are unknown. */
export type Environment = ReadonlyMap<Variable, Value>;

export interface Frame {
  /** The global variables there. */
  readonly globals: LuaTable;
  /** What the function returns is the reply of the script. */
  readonly isReply: boolean;
  /** The flag `no-writes` holds. */
  readonly isReadonly: boolean;
  /** Joined from all its `return` statements so far. */
  returns: Value | undefined;
  /** The first command in it that writes. */
  writes: string | undefined;
}

/** A function that a library registers. */
export interface Callback {
  readonly isReadonly: boolean;
}

/** Is told what the script does, if it must run on services and other servers, too. */
export interface ServiceCheck {
  /** It calls a command with these keys. `isCaught`: with redis.pcall, so that it can go on without it. */
  command(command: Command, request: Words, keys: readonly Word[], isCaught: boolean): void;
  /** It calls a function of the sandbox. */
  call(name: string, at: number, values: readonly Value[]): void;
  /** It calls a function of its own with these values. */
  pass(parameters: readonly Variable[], values: readonly Value[]): void;
}

/** A function of the script, and what is needed to analyse it again. */
export interface Helper {
  readonly body: FunctionBody;
  /** The variables around its definition. */
  readonly environment: Environment;
  /** The values of its parameters, over all calls. */
  readonly parameters: readonly Value[];
}

/** Is told about the script's own functions and their calls. */
export interface HelperCalls {
  addFunction(body: FunctionBody, environment: Environment): void;
  /** A parameter is used where any string or number will do: in `..`, or as an argument of a command. */
  addPlainUse(e: Expression): void;
  addCall(body: FunctionBody, call: Call, args: Arguments): void;
}

/** What does not change while a script is looked at. */
export interface Settings {
  readonly report: Report;
  /** Gets each value that the script returns, and those of the elements of tables. */
  readonly onReply?: (
    e: Expression | undefined,
    value: Value,
    values: ReadonlyMap<Expression, Value>,
  ) => void;
  /** Gets the value of a local variable wherever its name stands. */
  readonly onVariable?: (at: number, value: Value) => void;
  readonly target: Target | undefined;
  /** Undefined if no service or other server is a target. */
  readonly portability?: ServiceCheck | undefined;
  /** The requests that are known to match their command's syntax. Scripts of one project repeat them often. */
  readonly validRequests?: Set<string> | undefined;
  /** Collects what is passed to the script's own functions. */
  readonly helpers?: HelperCalls;
  /** A function is being analysed again, with the values that its callers pass. */
  readonly isFollowingCalls?: boolean;
  /** Global variables that the user has declared. */
  readonly declared: ReadonlySet<string>;
  /** Those that the script assigns to: that is an error, and to read them is none of its own. */
  readonly assigned: ReadonlySet<string>;
  readonly isLibrary: boolean;
  /** Globals inside functions, and `redis` there. */
  readonly globals: LuaTable;
  readonly callbacks: ReadonlyMap<FunctionBody | Variable, Callback>;
  /** The script calls redis.setresp, which changes the types of replies. */
  readonly hasOtherReplies: boolean;
}
