/** Answers an editor's questions about the paused script: its call stack, variables and values. */
import { basename, resolve } from 'node:path';
import { bytes, fromText, toText } from '../../../base/bytes.ts';
import { splitArguments } from '../../../base/split-arguments.ts';
import {
  type ExpandedScript,
  formatLineReference,
  originOf,
} from '../../../embedded/scripting/include/expanded-script.ts';
import type {
  ScriptDebugger,
  ShownResult,
  ShownVariable,
} from '../../../script-tools/debugger/script-debugger.ts';
import type { RequestArguments } from './request.ts';

/** Longer values are truncated for display. The user can still expand a table to see its contents. */
const MAX_VALUE_LENGTH = 500;
/** In the debug console, a line that starts with `redis ` is a Redis command rather than Lua. */
const REDIS_COMMAND_PATTERN = /^redis\s+(\S.*)$/is;

/** A scope or a table, which the user can expand in the editor. */
interface VariableContainer {
  readonly contents: () => readonly ShownVariable[];
  /** The stack frame in which to evaluate the expressions for this container's entries. 0 is the innermost frame. */
  readonly level: number;
  /**
   * The Lua expression for a table, or an empty string for a scope. Undefined if the entries can't be reached by an
   * expression, and so can't be watched or changed.
   */
  readonly path?: string | undefined;
}

/** A Lua expression, and the stack frame in which to evaluate it. */
interface FrameExpression {
  readonly luaExpression: string;
  readonly level: number;
}

export class Inspector {
  readonly #script: ScriptDebugger;
  readonly #expandedScript: ExpandedScript;
  /** The containers, indexed by `variablesReference - 1`. They are valid until the script resumes. */
  #containers: VariableContainer[] = [];

  constructor(script: ScriptDebugger, expandedScript: ExpandedScript) {
    this.#script = script;
    this.#expandedScript = expandedScript;
  }

  /** Invalidates all variable references. Call it whenever the script has been stepped or resumed. */
  clearReferences(): void {
    this.#containers = [];
  }

  stackTrace(): object {
    const stackFrames = this.#script.stackFrames.map(({ name = 'script', line: wholeLine }, level) => {
      const { file, line } = originOf(this.#expandedScript, wholeLine);
      const source = { name: basename(file), path: resolve(file) };
      return { id: level + 1, name: decodeForDisplay(name), line, column: 1, source };
    });
    return { stackFrames, totalFrames: stackFrames.length };
  }

  scopes({ frameId = 1 }: RequestArguments): object {
    const level = frameId - 1;
    const scope = (name: string, container: Omit<VariableContainer, 'level'>): object => ({
      name,
      variablesReference: this.#addContainer({ ...container, level }),
      expensive: false,
    });
    return {
      scopes: [
        scope('Variables', { contents: () => this.#script.variablesOf(level), path: '' }),
        scope('KEYS and ARGV', { contents: () => this.#listKeysAndArgv(), path: '' }),
        scope('Commands', {
          contents: () =>
            this.#script.commandsFrom(0).map(({ line, commandText, reply }) => ({
              name: fromText(formatLineReference(this.#expandedScript, line)),
              text: `${commandText} => ${reply}`,
              value: undefined,
            })),
        }),
      ],
    };
  }

  /** Returns KEYS and ARGV, or nothing for a library function, which doesn't have them. */
  #listKeysAndArgv(): readonly ShownVariable[] {
    return ['KEYS', 'ARGV'].flatMap((name) => {
      const result = this.#script.inspect(name);
      return 'error' in result ? [] : { name, ...result };
    });
  }

  variables({ variablesReference = 0 }: RequestArguments): object {
    const container = this.#containers[variablesReference - 1];
    const contents = container?.contents() ?? [];
    return {
      variables: contents.map((each) => {
        const path = container && luaExpressionOf(container, each);
        return {
          name: decodeForDisplay(each.name),
          ...this.#formatValue(each, { path, level: container?.level ?? 0 }),
          ...(path !== undefined && { evaluateName: decodeForDisplay(path) }),
        };
      }),
    };
  }

  /** Returns the Lua expression for a variable in a container, or undefined if no expression refers to it. */
  findExpression({ variablesReference = 0, name = '' }: RequestArguments): FrameExpression | undefined {
    const container = this.#containers[variablesReference - 1];
    const variable = container?.contents().find((each) => decodeForDisplay(each.name) === name);
    const luaExpression = container && variable && luaExpressionOf(container, variable);
    return luaExpression === undefined ? undefined : { luaExpression, level: container?.level ?? 0 };
  }

  setVariable(args: RequestArguments): object {
    const found = this.findExpression(args);
    if (found === undefined) throw new Error(`${args.name} cannot be changed here`);
    return this.#assign(found, args.value);
  }

  /** Assigns a value to an expression in the editor's watch list. */
  setExpression({ expression = '', frameId = 1, value }: RequestArguments): object {
    return this.#assign({ luaExpression: fromText(expression), level: frameId - 1 }, value);
  }

  #assign({ luaExpression: path, level }: FrameExpression, value = ''): object {
    this.#unwrapOrThrow(this.#script.execute(`${path} = ${fromText(value)}`, level));
    return this.#formatValue(this.#unwrapOrThrow(this.#script.inspect(path, level)), { path, level });
  }

  /**
   * Evaluates an expression. Code typed in the console can change variables and run commands; hovers and watches are
   * read-only.
   */
  evaluate({ expression = '', frameId = 1, context }: RequestArguments): object {
    const args = context === 'repl' ? REDIS_COMMAND_PATTERN.exec(expression)?.[1] : undefined;
    if (args !== undefined) {
      const result = this.#script.runCommand(splitArguments(fromText(args)) ?? []);
      return { result: decodeForDisplay(result), variablesReference: 0 };
    }
    const [text, level] = [fromText(expression), frameId - 1];
    const isLook = context !== 'repl';
    const result = isLook ? this.#script.inspect(text, level) : this.#script.execute(text, level);
    // Console input may have side effects, so don't offer it as an expression that the editor could evaluate again.
    const path = isLook ? (/^[\w.]+$/.test(text) ? text : `(${text})`) : undefined;
    const { value, variablesReference } = this.#formatValue(this.#unwrapOrThrow(result), { path, level });
    return { result: value, variablesReference };
  }

  /**
   * Unwraps the result of an evaluation.
   * @throws Error with Lua's error message
   */
  #unwrapOrThrow(result: ShownResult): Exclude<ShownResult, { error: string }> {
    if ('error' in result) throw new Error(decodeForDisplay(result.error));
    return result;
  }

  /**
   * Formats a value for the editor, with a reference for expanding it if it is a table.
   * @param place the table's Lua expression and stack frame
   */
  #formatValue(
    { text, value }: Pick<ShownVariable, 'text' | 'value'>,
    place: Omit<VariableContainer, 'contents'>,
  ): { value: string; variablesReference: number } {
    const contents = (): readonly ShownVariable[] => this.#script.tableEntriesOf(value) ?? [];
    return {
      value: decodeForDisplay(
        text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}...` : text,
      ),
      variablesReference: contents().length === 0 ? 0 : this.#addContainer({ ...place, contents }),
    };
  }

  #addContainer(container: VariableContainer): number {
    return this.#containers.push(container);
  }
}

/** Returns the Lua expression for a variable or a table entry. */
function luaExpressionOf(
  { path }: VariableContainer,
  { name, accessSuffix }: ShownVariable,
): string | undefined {
  if (path === '') return name;
  return path && accessSuffix && `${path}${accessSuffix}`;
}

/** Lua strings are byte strings, so decode them as UTF-8 for display. */
function decodeForDisplay(text: string): string {
  return toText(bytes(text));
}
