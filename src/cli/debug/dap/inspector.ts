/** Inspector: answers what an editor asks about the place where a script waits: calls, variables and values. */
import { basename, resolve } from 'node:path';
import { bytes, fromText, toText } from '../../../base/bytes.ts';
import { splitQuotedWords } from '../../../base/quoted-words.ts';
import type { ScriptDebugger, ShownResult, ShownVariable } from '../../../script/debugger/script-debugger.ts';
import { originOf, shownLine, type WholeScript } from '../../../script/include/whole-script.ts';
import type { RequestArguments } from './request.ts';

/** Texts of values are cut: their contents can be opened. */
const MAX_LENGTH = 500;
/** In the debug console, a line that begins so is a command. */
const REDIS = /^redis\s+(.+)$/is;

/** Something that can be opened: a scope, or a table. */
interface Container {
  readonly contents: () => readonly ShownVariable[];
  /** The running function in which its expressions have their value: 0 is the innermost one. */
  readonly level: number;
  /** The expression for a table; empty for the variables themselves. Without one, the contents cannot be named. */
  readonly path?: string | undefined;
}

/** An expression, and the running function that it is for. */
interface Named {
  readonly path: string;
  readonly level: number;
}

export class Inspector {
  readonly #script: ScriptDebugger;
  readonly #whole: WholeScript;
  /** What can be opened, by its reference − 1. Valid until the script goes on. */
  #containers: Container[] = [];

  constructor(script: ScriptDebugger, whole: WholeScript) {
    this.#script = script;
    this.#whole = whole;
  }

  /** The script has gone on. */
  forget(): void {
    this.#containers = [];
  }

  stackTrace(): object {
    const stackFrames = this.#script.functions.map(({ name = 'script', line: wholeLine }, level) => {
      const { file, line } = originOf(this.#whole, wholeLine);
      const source = { name: basename(file), path: resolve(file) };
      return { id: level + 1, name: shown(name), line, column: 1, source };
    });
    return { stackFrames, totalFrames: stackFrames.length };
  }

  scopes({ frameId = 1 }: RequestArguments): object {
    const level = frameId - 1;
    const scope = (name: string, container: Omit<Container, 'level'>): object => ({
      name,
      variablesReference: this.#refer({ ...container, level }),
      expensive: false,
    });
    return {
      scopes: [
        scope('Variables', { contents: () => this.#script.variablesOf(level), path: '' }),
        scope('KEYS and ARGV', { contents: () => this.#globals(), path: '' }),
        scope('Commands', {
          contents: () =>
            this.#script.commandsFrom(0).map(({ line, words, reply }) => ({
              name: fromText(shownLine(this.#whole, line)),
              text: `${words} => ${reply}`,
              value: undefined,
            })),
        }),
      ],
    };
  }

  /** A function of a library has none. */
  #globals(): readonly ShownVariable[] {
    return ['KEYS', 'ARGV'].flatMap((name) => {
      const result = this.#script.look(name);
      return 'error' in result ? [] : { name, ...result };
    });
  }

  variables({ variablesReference = 0 }: RequestArguments): object {
    const container = this.#containers[variablesReference - 1];
    const contents = container?.contents() ?? [];
    return {
      variables: contents.map((each) => {
        const path = container && pathOf(container, each);
        return {
          name: shown(each.name),
          ...this.#value(each, { path, level: container?.level ?? 0 }),
          ...(path !== undefined && { evaluateName: shown(path) }),
        };
      }),
    };
  }

  /** A variable of a container, as an expression; undefined if it has none. */
  find({ variablesReference = 0, name = '' }: RequestArguments): Named | undefined {
    const container = this.#containers[variablesReference - 1];
    const variable = container?.contents().find((each) => shown(each.name) === name);
    const path = container && variable && pathOf(container, variable);
    return path === undefined ? undefined : { path, level: container?.level ?? 0 };
  }

  setVariable(given: RequestArguments): object {
    const found = this.find(given);
    if (found === undefined) throw new Error(`${given.name} cannot be changed here`);
    return this.#set(found, given.value);
  }

  /** An entry of the watched expressions. */
  setExpression({ expression = '', frameId = 1, value }: RequestArguments): object {
    return this.#set({ path: fromText(expression), level: frameId - 1 }, value);
  }

  #set({ path, level }: Named, value = ''): object {
    this.#opened(this.#script.execute(`${path} = ${fromText(value)}`, level));
    return this.#value(this.#opened(this.#script.look(path, level)), { path, level });
  }

  /** In the console, code may change variables and run commands; elsewhere it only looks. */
  evaluate({ expression = '', frameId = 1, context }: RequestArguments): object {
    const words = context === 'repl' ? REDIS.exec(expression)?.[1] : undefined;
    if (words !== undefined) {
      const result = this.#script.command(splitQuotedWords(fromText(words)) ?? []);
      return { result: shown(result), variablesReference: 0 };
    }
    const [text, level] = [fromText(expression), frameId - 1];
    const isLook = context !== 'repl';
    const result = isLook ? this.#script.look(text, level) : this.#script.execute(text, level);
    // What is typed in the console may do something each time.
    const path = isLook ? (/^[\w.]+$/.test(text) ? text : `(${text})`) : undefined;
    const { value, variablesReference } = this.#value(this.#opened(result), { path, level });
    return { result: value, variablesReference };
  }

  /** @throws Error with the text of Lua's error */
  #opened(result: ShownResult): Exclude<ShownResult, { error: string }> {
    if ('error' in result) throw new Error(shown(result.error));
    return result;
  }

  /** @param place how the contents are named, if it is a table */
  #value(
    { text, value }: Pick<ShownVariable, 'text' | 'value'>,
    place: Omit<Container, 'contents'>,
  ): { value: string; variablesReference: number } {
    const contents = (): readonly ShownVariable[] => this.#script.contentsOf(value) ?? [];
    return {
      value: shown(text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH)}...` : text),
      variablesReference: contents().length === 0 ? 0 : this.#refer({ ...place, contents }),
    };
  }

  #refer(container: Container): number {
    return this.#containers.push(container);
  }
}

/** The expression for a variable, or for an entry of a table. */
function pathOf({ path }: Container, { name, access }: ShownVariable): string | undefined {
  if (path === '') return name;
  return path && access && `${path}${access}`;
}

/** The script's texts are bytes. */
function shown(text: string): string {
  return toText(bytes(text));
}
