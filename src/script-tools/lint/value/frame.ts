/** The state of the analysis: the variables in scope, the current function, and the settings for the whole script. */

import type { Command } from '../../../embedded/core/command/command.ts';
import type { LuaTable } from '../../../vm/index.ts';
import type { Report } from '../diagnostic/rule.ts';
import type { Target } from '../diagnostic/target.ts';
import type { Call, Expression, FunctionBody, Variable } from '../syntax/tree.ts';
import type { WorkBudget } from '../syntax/work-budget.ts';
import type { Arguments } from './builtin.ts';
import type { CallArgument, CallArguments } from './call-argument.ts';
import type { Value } from './value.ts';

/** The inferred values of the variables at one point in the script. Variables that aren't in the map are unknown. */
export type Environment = ReadonlyMap<Variable, Value>;

export interface Frame {
  /** The globals that are visible in this function. */
  readonly globals: LuaTable;
  /** Whether the function's return value becomes the reply to the client. */
  readonly returnsReply: boolean;
  /** Whether the script or function has the `no-writes` flag. */
  readonly isReadonly: boolean;
  /** Whether this is a helper that may run while its library loads, and so may register functions. */
  readonly mayRegister?: boolean;
  /** The union of the values in the function's `return` statements so far. */
  returnValue: Value | undefined;
  /** The first write command in the function. */
  firstWriteCommand: string | undefined;
}

/** A function that a library registers. */
export interface RegisteredFunction {
  readonly isReadonly: boolean;
}

/** The registered functions, keyed by the function's body, its `indexInChunk`, or the variable that holds it. */
export type Callbacks = ReadonlyMap<FunctionBody | number | Variable, RegisteredFunction>;

/** Hooks that the analysis calls if `--target` names a service or another kind of server, such as Dragonfly. */
export interface PortabilityHooks {
  /**
   * Called for each command, with its keys. `isCaught` means that the script uses `redis.pcall`, and so can continue
   * after an error.
   */
  onCommand(command: Command, request: CallArguments, keys: readonly CallArgument[], isCaught: boolean): void;
  /** Called for each call of a built-in function. */
  onBuiltinCall(name: string, at: number, values: readonly Value[]): void;
  /** Called for each call of one of the script's own functions, with the arguments. */
  onHelperCall(parameters: readonly Variable[], values: readonly Value[]): void;
}

/** One of the script's own functions, with the context needed to analyse it again. */
export interface HelperFunction {
  readonly body: FunctionBody;
  /** The variables in scope where the function is defined. */
  readonly environment: Environment;
  /** The value of each parameter, merged over all calls. */
  readonly parameters: readonly Value[];
}

/** Hooks that collect the script's own functions and their calls. */
export interface HelperCalls {
  addFunction(body: FunctionBody, environment: Environment): void;
  /** Records that a parameter is used where any string or number will do: in `..`, or as an argument of a command. */
  recordStringOrNumberUse(e: Expression): void;
  addCall(body: FunctionBody, call: Call, args: Arguments): void;
}

/** The settings that stay fixed while a script is analysed. */
export interface AnalysisSettings {
  readonly report: Report;
  readonly budget: WorkBudget;
  /**
   * Called for each value that the script returns. `values` holds the inferred values of the items in table
   * constructors.
   */
  readonly onReply?: (
    e: Expression | undefined,
    value: Value,
    values: ReadonlyMap<Expression, Value>,
  ) => void;
  /**
   * Replaces the value of each expression, for inferring types. `object` is the table whose element the expression reads.
   * With this hook, comparisons and arithmetic also narrow their operands, which would hide repeated diagnostics.
   */
  readonly reviseValue?: (e: Expression, value: Value, object?: Value) => Value;
  /** Called with the value of a local variable at each occurrence of its name. */
  readonly onVariable?: (at: number, value: Value) => void;
  readonly target: Target | undefined;
  /**
   * The portability checks. Undefined unless `--target` names a service or another kind of server, such as Dragonfly.
   */
  readonly portability?: PortabilityHooks | undefined;
  /**
   * A cache of command calls that are known to match their command's syntax, because the scripts of a project often
   * repeat the same calls.
   */
  readonly validRequests?: Set<string> | undefined;
  /** Collects the arguments that are passed to the script's own functions. */
  readonly helperCalls?: HelperCalls;
  /** Whether a function is being analysed again, this time with the values that its callers pass. */
  readonly isFollowingCalls?: boolean;
  /** Global variables that the user has declared. */
  readonly declaredGlobals: ReadonlySet<string>;
  /** Globals that the script assigns to. The assignment is already an error, so reading them isn't reported again. */
  readonly assignedGlobals: ReadonlySet<string>;
  readonly isLibrary: boolean;
  /**
   * The globals that are visible inside functions. In a function library, they differ from the globals that the
   * top-level code sees while the library loads.
   */
  readonly globals: LuaTable;
  readonly callbacks: Callbacks;
  /** The `indexInChunk` of the functions that run while the library loads. Undefined if it hasn't been loaded. */
  readonly loadTimeIndexes?: ReadonlySet<number> | undefined;
  /** Whether the script calls redis.setresp, which changes the types of replies. */
  readonly callsSetresp: boolean;
}
