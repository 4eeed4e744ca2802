/**
 * Highlights covered and uncovered lines. It watches the report that `tidelock coverage` writes, so it works however
 * the command was started.
 */
import { isAbsolute, join } from 'node:path';
import type { Disposable, Memento, TextEditor, Uri } from 'vscode';
import { findTidelockCli } from './installed-tidelock.ts';
import { NOT_INSTALLED_MESSAGE } from './language-server.ts';
import type { VsCodeApi } from './vscode-api.ts';

/** The default path of the coverage report, relative to the workspace folder. */
const DEFAULT_COVERAGE_REPORT_PATH = 'coverage/lua/lcov.info';

/** Maps each line number (1-based) to its execution count. */
type HitsByLine = ReadonlyMap<number, number>;

/** Parses an lcov report into line counts per file. */
export function readReport(text: string, directory: string): ReadonlyMap<string, HitsByLine> {
  const files = new Map<string, Map<number, number>>();
  let lines = new Map<number, number>();
  for (const [, kind, value = ''] of text.matchAll(/^(SF|DA):(.*)$/gm)) {
    if (kind === 'SF') files.set(isAbsolute(value) ? value : join(directory, value), (lines = new Map()));
    else {
      const [line, count] = value.split(',');
      lines.set(Number(line), Number(count));
    }
  }
  return files;
}

export function registerCoverage(code: VsCodeApi, workspaceState: Memento): readonly Disposable[] {
  const { commands, window, workspace } = code;
  const style = (
    background: string,
    ruler: string,
  ): ReturnType<typeof window.createTextEditorDecorationType> =>
    window.createTextEditorDecorationType({
      isWholeLine: true,
      backgroundColor: new code.ThemeColor(background),
      overviewRulerColor: new code.ThemeColor(ruler),
      overviewRulerLane: code.OverviewRulerLane.Left,
    });
  const ran = style('diffEditor.insertedLineBackground', 'testing.iconPassed');
  const missed = style('diffEditor.removedLineBackground', 'testing.iconFailed');
  let files: ReadonlyMap<string, HitsByLine> = new Map();
  const show = (editor: TextEditor): void => {
    const lines = [...(files.get(editor.document.fileName) ?? [])];
    const rangesOf = (isRun: boolean) =>
      lines
        .filter(([, count]) => count > 0 === isRun)
        .map(([line]) => new code.Range(line - 1, 0, line - 1, 0));
    editor.setDecorations(ran, rangesOf(true));
    editor.setDecorations(missed, rangesOf(false));
  };
  const showAll = (): void => window.visibleTextEditors.forEach(show);
  const read = async (uri: Uri): Promise<void> => {
    const directory = workspace.getWorkspaceFolder(uri)?.uri.fsPath ?? '';
    files = readReport(new TextDecoder().decode(await workspace.fs.readFile(uri)), directory);
    showAll();
  };
  const hide = (): void => {
    files = new Map();
    showAll();
  };
  const reports = workspace.createFileSystemWatcher(`**/${DEFAULT_COVERAGE_REPORT_PATH}`);
  return [
    ran,
    missed,
    reports,
    reports.onDidCreate(read),
    reports.onDidChange(read),
    reports.onDidDelete(hide),
    window.onDidChangeVisibleTextEditors((editors) => editors.forEach(show)),
    commands.registerCommand('tidelock.hideCoverage', hide),
    commands.registerCommand('tidelock.coverage', () => runTests(code, workspaceState)),
  ];
}

/**
 * Asks for the test command, suggesting the last one used, and runs it with coverage in a terminal. The file watcher
 * then shows the report.
 */
async function runTests({ window, workspace }: VsCodeApi, workspaceState: Memento): Promise<void> {
  const directory = workspace.workspaceFolders?.[0]?.uri.fsPath;
  if (directory === undefined || findTidelockCli(directory) === undefined) {
    void window.showInformationMessage(NOT_INSTALLED_MESSAGE);
    return;
  }
  const id = 'command of the tests';
  const words = await window.showInputBox({
    title: 'Command that runs your tests',
    value: workspaceState.get(id, 'npm test'),
  });
  if (words === undefined) return;
  await workspaceState.update(id, words);
  const terminal = window.createTerminal({ name: 'Coverage of Redis scripts', cwd: directory });
  terminal.show(true);
  terminal.sendText(`npx tidelock coverage ${words}`);
}
