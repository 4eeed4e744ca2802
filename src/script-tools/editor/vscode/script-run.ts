/** Runs and debugs scripts with the project's own tidelock. It prompts for keys and arguments, and remembers them. */
import { dirname } from 'node:path';
import type { DebugConfiguration, DebugSession, Disposable, Memento, WorkspaceFolder } from 'vscode';
import { splitArguments } from '../../../base/split-arguments.ts';
import { isLibrary } from '../../../embedded/scripting/shebang.ts';
import { parseScriptSelector } from '../../project/embedded/source/script-selector.ts';
import { findTidelockCli, RUN_AS_NODE_ENV } from './installed-tidelock.ts';
import { NOT_INSTALLED_MESSAGE } from './language-server.ts';
import type { VsCodeApi } from './vscode-api.ts';

const DEBUG_TYPE = 'tidelock';

/** The dependencies of the prompt that asks for a script's keys and arguments. */
export interface PromptContext {
  /** Stores the user's input for the next run. */
  readonly workspaceState: Memento;
  /** Returns the names that the script uses for its keys and arguments. */
  readonly parameterNamesOf: (program: string) => Promise<string | undefined>;
}

export function registerDebugger(code: VsCodeApi, promptContext: PromptContext): readonly Disposable[] {
  const { commands, debug, window, workspace } = code;
  const start = (noDebug: boolean) => (program?: string) => {
    const directory = workspace.workspaceFolders?.[0];
    const configuration = {
      type: DEBUG_TYPE,
      request: 'launch',
      name: 'Redis script',
      ...(program && { program }),
    };
    return debug.startDebugging(directory, configuration, { noDebug });
  };
  return [
    commands.registerCommand('tidelock.run', start(true)),
    commands.registerCommand('tidelock.debug', start(false)),
    debug.registerDebugConfigurationProvider(DEBUG_TYPE, {
      resolveDebugConfiguration: (_directory, configuration) =>
        withDefaults(configuration, window.activeTextEditor?.document.fileName),
      resolveDebugConfigurationWithSubstitutedVariables: (_directory, configuration) =>
        needsPrompt(configuration) ? promptForArguments(code, configuration, promptContext) : configuration,
    }),
    debug.registerDebugAdapterDescriptorFactory(DEBUG_TYPE, {
      createDebugAdapterDescriptor: ({ workspaceFolder, configuration }: DebugSession) => {
        const command = findTidelockCli(directoryOf(workspaceFolder, configuration));
        if (command === undefined) throw new Error(NOT_INSTALLED_MESSAGE);
        const env = { ...(process.env as Record<string, string>), ...RUN_AS_NODE_ENV };
        return new code.DebugAdapterExecutable(process.execPath, [command, 'debug', '--dap'], { env });
      },
    }),
  ];
}

function directoryOf(directory: WorkspaceFolder | undefined, { program = '.' }: DebugConfiguration): string {
  return directory?.uri.fsPath ?? dirname(program);
}

/** Fills in the defaults. Pressing F5 without a launch.json debugs the open file. */
function withDefaults(given: DebugConfiguration, file: string | undefined): DebugConfiguration {
  const configuration = {
    ...given,
    type: DEBUG_TYPE,
    request: given.request || 'launch',
    name: given.name || 'Redis script',
  };
  const isOpen = given.program === undefined && given.command === undefined && file !== undefined;
  return isOpen ? { ...configuration, program: file } : configuration;
}

function needsPrompt({ program, command, keys, args }: DebugConfiguration): boolean {
  return program !== undefined && command === undefined && keys === undefined && args === undefined;
}

/**
 * Prompts for the script's keys and arguments, in the syntax of `redis-cli --eval`. Returns undefined if the user
 * cancels.
 */
async function promptForArguments(
  { window, workspace }: VsCodeApi,
  configuration: DebugConfiguration,
  { workspaceState, parameterNamesOf }: PromptContext,
): Promise<DebugConfiguration | undefined> {
  const { program } = configuration;
  const file = program.endsWith('.lua') ? program : parseScriptSelector(program)?.file;
  if (file === undefined) {
    void window.showInformationMessage(
      `${program} is not a Redis script. Open a Lua file, or a source file with a script in a string.`,
    );
    return undefined;
  }
  const document = await workspace.openTextDocument(file);
  const text = document.getText();
  const isOfFunctions = isLibrary(text);
  if (!isOfFunctions && !/\b(?:KEYS|ARGV)\b/.test(text)) return configuration;
  const id = `words of ${program}`;
  const line = await window.showInputBox({
    title: isOfFunctions
      ? 'Enter the function name, its keys, a comma, then its arguments'
      : 'Enter the keys, a comma, then the arguments',
    placeHolder: isOfFunctions ? 'my_function stock , 2' : ((await parameterNamesOf(program)) ?? 'stock , 2'),
    value: workspaceState.get(id, ''),
    validateInput: (text) => (splitArguments(text) === undefined ? 'Missing closing quote' : undefined),
  });
  if (line === undefined) return undefined;
  await workspaceState.update(id, line);
  return { ...configuration, ...parseKeysAndArguments(line, isOfFunctions) };
}

/** Parses input such as `stock , 2` into keys and arguments. The space before the comma is optional. */
export function parseKeysAndArguments(
  line: string,
  isOfFunctions: boolean,
): { readonly function?: string; readonly keys: readonly string[]; readonly args: readonly string[] } {
  const all: readonly string[] = splitArguments(line.replace(/([^\s'"]),(?=\s|$)/, '$1 ,')) ?? [];
  const [name, ...others] = isOfFunctions ? all : [undefined, ...all];
  const argv = others as readonly string[];
  const comma = argv.indexOf(',');
  const keys = comma < 0 ? argv : argv.slice(0, comma);
  return {
    ...(name !== undefined && { function: name }),
    keys,
    args: comma < 0 ? [] : argv.slice(comma + 1),
  };
}
