/**
 * Tests the extension without VS Code, using minimal fakes of its API. The language server and the debugger that the
 * extension starts have their own tests with real clients.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import type { DebugConfiguration, DebugConfigurationProvider, Memento } from 'vscode';
import { readReport, registerCoverage } from '../../../../src/script-tools/editor/vscode/coverage.ts';
import { findTidelockCli } from '../../../../src/script-tools/editor/vscode/installed-tidelock.ts';
import {
  type Client,
  NOT_INSTALLED_MESSAGE,
  startLanguageServer,
  TIDELOCK_TOO_OLD_MESSAGE,
} from '../../../../src/script-tools/editor/vscode/language-server.ts';
import {
  parseKeysAndArguments,
  registerDebugger,
} from '../../../../src/script-tools/editor/vscode/script-run.ts';
import type { VsCodeApi } from '../../../../src/script-tools/editor/vscode/vscode-api.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

let directory: string;
beforeEach(() => {
  directory = createTemporaryDirectory();
});

function write(name: string, text: string): string {
  const path = join(directory, name);
  mkdirSync(join(path, '..'), { recursive: true });
  writeFileSync(path, text);
  return path;
}

const disposable = { dispose: () => {} };
const event = () => disposable;

class FakeMemento implements Pick<Memento, 'get' | 'update'> {
  readonly values = new Map<string, unknown>();
  get<T>(key: string, other?: T): T {
    return (this.values.get(key) ?? other) as T;
  }
  async update(key: string, value: unknown): Promise<void> {
    this.values.set(key, value);
  }
}

describe('starting the language server', () => {
  /** Starts the extension with one open document. Returns the messages shown and the module that was started. */
  async function start(
    text: string,
  ): Promise<{ readonly said: readonly string[]; readonly module?: string }> {
    const said: string[] = [];
    let started: string | undefined;
    const code = {
      workspace: {
        workspaceFolders: [{ uri: { fsPath: directory } }],
        textDocuments: [{ getText: () => text }],
        onDidOpenTextDocument: event,
      },
    } as unknown as VsCodeApi;
    const client: Client = { start: async () => {}, stop: async () => {}, sendRequest: async () => null };
    const connect = (module: string): Client => {
      started = module;
      return client;
    };
    await startLanguageServer(code, connect, { tell: (message) => said.push(message), subscriptions: [] });
    return { said, ...(started !== undefined && { module: started }) };
  }

  it("uses the project's tidelock, even if it is installed in a parent directory", async () => {
    const module = write('node_modules/tidelock/dist/cli.js', 'process.exit(0)');
    expect(await start("redis.call('GET')")).toEqual({ said: [], module });
    expect(findTidelockCli(join(directory, 'packages/a'))).toBe(module);
  });

  it("reports that tidelock isn't installed only if an open document contains a script", async () => {
    expect(await start("redis.call('GET')")).toEqual({ said: [NOT_INSTALLED_MESSAGE] });
    expect(await start('export {}')).toEqual({ said: [] });
  });

  it('shows a message instead if the installed tidelock is too old', async () => {
    write('node_modules/tidelock/dist/cli.js', "process.exit(process.argv.includes('--help') ? 0 : 1)");
    expect(await start("redis.call('GET')")).toEqual({ said: [TIDELOCK_TOO_OLD_MESSAGE] });
  });
});

describe('debugging with F5', () => {
  /** Resolves a debug configuration, answering the prompt for keys and arguments as the user would. */
  async function resolve(
    given: Partial<DebugConfiguration>,
    { file, answer, memory = new FakeMemento() }: { file?: string; answer?: string; memory?: FakeMemento },
  ): Promise<{
    readonly configuration: unknown;
    readonly said: readonly string[];
    readonly offered: unknown;
    readonly opened: string | undefined;
  }> {
    let provider: DebugConfigurationProvider | undefined;
    let offered: unknown;
    let opened: string | undefined;
    const said: string[] = [];
    const code = {
      commands: { registerCommand: event },
      debug: {
        registerDebugConfigurationProvider: (_type: string, own: DebugConfigurationProvider) => {
          provider = own;
          return disposable;
        },
        registerDebugAdapterDescriptorFactory: event,
      },
      window: {
        activeTextEditor: file && { document: { fileName: file } },
        showInputBox: async ({ value, placeHolder }: { value: string; placeHolder: string }) => {
          offered = value || placeHolder;
          return answer;
        },
        showInformationMessage: async (message: string) => said.push(message),
      },
      workspace: {
        openTextDocument: async (path: string) => {
          opened = path;
          return { getText: () => text };
        },
      },
    } as unknown as VsCodeApi;
    const parameterNamesOf = async () => 'stock , count';
    registerDebugger(code, { workspaceState: memory as unknown as Memento, parameterNamesOf });
    const first = await provider?.resolveDebugConfiguration?.(undefined, given as DebugConfiguration);
    const configuration = await provider?.resolveDebugConfigurationWithSubstitutedVariables?.(
      undefined,
      first as DebugConfiguration,
    );
    return { configuration, said, offered, opened };
  }
  let text = '';

  it('debugs the open file with the keys and arguments that the user enters, and remembers them', async () => {
    text = 'return KEYS[1]';
    const memory = new FakeMemento();
    const { configuration, offered } = await resolve(
      {},
      { file: '/a.lua', answer: "stock 'a b' , 2", memory },
    );
    expect(offered).toBe('stock , count');
    expect(configuration).toMatchObject({
      type: 'tidelock',
      request: 'launch',
      program: '/a.lua',
      keys: ['stock', 'a b'],
      args: ['2'],
    });
    expect((await resolve({}, { file: '/a.lua', memory })).offered).toBe("stock 'a b' , 2");
  });

  it('does not prompt for keys and arguments that are already configured or not needed', async () => {
    text = 'return KEYS[1]';
    expect((await resolve({ program: '/a.lua', keys: ['k'] }, {})).configuration).toMatchObject({
      keys: ['k'],
    });
    expect((await resolve({ command: 'npm test' }, { file: '/a.lua' })).configuration).not.toHaveProperty(
      'program',
    );
    text = 'return 1';
    expect((await resolve({ program: '/a.lua' }, {})).offered).toBeUndefined();
  });

  it('accepts a script named by a quoted property key, such as take-one', async () => {
    text = 'return 1';
    const program = '/limit.ts:take-one';
    expect(await resolve({ program }, {})).toMatchObject({ configuration: { program }, opened: '/limit.ts' });
  });

  it("cancels without an error if the open file isn't a script or the user dismisses the prompt", async () => {
    expect(await resolve({}, { file: '/notes.md' })).toMatchObject({
      configuration: undefined,
      said: ['/notes.md is not a Redis script. Open a Lua file, or a source file with a script in a string.'],
    });
    text = 'return KEYS[1]';
    expect((await resolve({}, { file: '/a.lua' })).configuration).toBeUndefined();
  });

  it.each([
    ['a b , 1 2', false, { keys: ['a', 'b'], args: ['1', '2'] }],
    ['a, 1', false, { keys: ['a'], args: ['1'] }],
    ['', false, { keys: [], args: [] }],
    ['take a , 1', true, { function: 'take', keys: ['a'], args: ['1'] }],
  ])('parses the prompt input %j into keys and arguments', (line, isLibrary, args) => {
    expect(parseKeysAndArguments(line, isLibrary)).toEqual(args);
  });
});

it('highlights covered and uncovered lines in open files, and clears them on hideCoverage', async () => {
  const report = 'SF:lua/a.lua\nDA:1,3\nDA:2,0\nend_of_record\nSF:/b.lua\nDA:5,1\nend_of_record\n';
  expect([...readReport(report, '/project').keys()]).toEqual([join('/project/lua/a.lua'), '/b.lua']);
  const shown: (readonly number[])[] = [];
  const commands = new Map<string, () => void>();
  let changed: (uri: object) => Promise<void> = async () => {};
  const editor = {
    document: { fileName: join('/project/lua/a.lua') },
    setDecorations: (_style: object, ranges: readonly { line: number }[]) =>
      shown.push(ranges.map(({ line }) => line)),
  };
  const code = {
    ThemeColor: class {},
    Range: class {
      readonly line: number;
      constructor(line: number) {
        this.line = line;
      }
    },
    OverviewRulerLane: {},
    commands: {
      registerCommand: (name: string, run: () => void) => {
        commands.set(name, run);
        return disposable;
      },
    },
    window: {
      createTextEditorDecorationType: () => disposable,
      visibleTextEditors: [editor],
      onDidChangeVisibleTextEditors: event,
    },
    workspace: {
      createFileSystemWatcher: () => ({
        ...disposable,
        onDidCreate: event,
        onDidDelete: event,
        onDidChange: (read: typeof changed) => {
          changed = read;
          return disposable;
        },
      }),
      getWorkspaceFolder: () => ({ uri: { fsPath: '/project' } }),
      fs: { readFile: async () => new TextEncoder().encode(report) },
    },
  } as unknown as VsCodeApi;
  registerCoverage(code, new FakeMemento() as unknown as Memento);
  await changed({});
  commands.get('tidelock.hideCoverage')?.();
  expect(shown).toEqual([[0], [1], [], []]);
});
