/** Editor help that runs in the worker: completion, hover tooltips, and lint diagnostics with quick fixes. */
import { fromText } from '../../../base/bytes.ts';
import { commandTable } from '../../../embedded/commands/table.ts';
import type { Command } from '../../../embedded/core/command/command.ts';
import { mapFix } from '../../lint/diagnostic/fix.ts';
import type { LineAndColumn } from '../../lint/diagnostic/position.ts';
import { displayName, usageOf } from '../../lint/diagnostic/usage.ts';
import { commandOf, completionsAfter, replyTypeText } from '../../lint/editor/command.ts';
import { nameCompletions } from '../../lint/editor/name.ts';
import { nameAt } from '../../lint/editor/name-use.ts';
import { requestAt } from '../../lint/editor/request.ts';
import { createScriptLinter } from '../../lint/lint.ts';
import { makeSandboxes, type Sandboxes } from '../../lint/sandbox/globals.ts';
import { formatType } from '../../lint/value/format-type.ts';
import type { Completions, HoverInfo, PageDiagnostic } from '../protocol.ts';

export class EditorAssistant {
  #cachedSandboxes: Sandboxes | undefined;

  get #sandboxes(): Sandboxes {
    this.#cachedSandboxes ??= makeSandboxes();
    return this.#cachedSandboxes;
  }

  /** Returns completions for the word that ends at offset `at`. */
  complete(text: string, at: number): Completions {
    const request = requestAt(text, at);
    const arg = request?.args[request.activeIndex];
    const written = text.slice(arg?.start ?? at, at);
    if (request !== undefined && /^['"]/.test(written)) {
      const before = request.args.slice(0, request.activeIndex).map((each) => each.text);
      return { from: at - written.length + 1, names: completionsAfter(before).map(toCompletion) };
    }
    const [name = ''] = /(?<!\w)\w*$/.exec(text.slice(0, at)) ?? [];
    const names = nameCompletions(text.slice(0, at), this.#sandboxes.scriptGlobals);
    return { from: at - name.length, names: names.map((each) => ({ name: each.name })) };
  }

  hoverInfoAt(text: string, at: number): HoverInfo | undefined {
    const use = nameAt(text, at, this.#sandboxes);
    if (use !== undefined) {
      const { variable, value } = use;
      const from = value.command === undefined ? '' : `The reply of ${displayName(value.command)}`;
      return {
        start: use.at,
        end: use.at + variable.name.length,
        signature: `${variable.name}: ${formatType(value)}`,
        text: from,
      };
    }
    const request = requestAt(text, at);
    const arg = request?.args[request.activeIndex];
    const args = request?.args.map((each) => each.text) ?? [];
    const command = arg?.text === undefined ? undefined : commandOf(args);
    if (command === undefined || arg === undefined) return undefined;
    const reply = `Return type in Lua: ${replyTypeText(command, args)}`;
    return {
      start: arg.start,
      end: arg.end,
      signature: usageOf(command),
      text: `${command.summary}\n${reply}`,
    };
  }

  /**
   * Returns the syntax of the command in a console line, or of the shortest command that starts with what has been
   * typed.
   */
  commandSyntaxFor(line: string): Completions {
    const [name = '', ...others] = line.trimStart().split(/\s+/);
    const found = others.length === 0 ? undefined : (commandOf([name, others[0]]) ?? commandOf([name]));
    const [command] = found === undefined ? commandsWithPrefix(name) : [found];
    return { from: line.length - name.length, names: command === undefined ? [] : [toCompletion(command)] };
  }

  /**
   * Lints a script.
   *
   * @param server the version to check against; empty allows the commands of every version
   */
  diagnosticsIn(text: string, server: string): readonly PageDiagnostic[] {
    const find = createScriptLinter(server === '' ? {} : { target: server });
    const lines = text.split('\n');
    const offsetOf = ({ line, column }: LineAndColumn): number =>
      lines.slice(0, line - 1).reduce((sum, each) => sum + each.length + 1, column - 1);
    return find(fromText(text)).map(({ line, column, severity, message, fix }) => ({
      ...{ line, column, severity, message },
      ...(fix && { fix: mapFix(fix, offsetOf) }),
    }));
  }
}

/** Returns the commands that start with a prefix, shortest first. */
function commandsWithPrefix(name: string): readonly Command[] {
  if (name === '') return [];
  const matching = [...commandTable.values()].filter((each) => each.name.startsWith(name.toLowerCase()));
  return matching.sort((a, b) => a.name.length - b.name.length);
}

function toCompletion(command: Command | string): Completions['names'][number] {
  if (typeof command === 'string') return { name: command };
  // For a subcommand, `name` is only the second word, since the first has already been typed.
  return { name: command.name.toUpperCase(), code: usageOf(command), text: command.summary };
}
