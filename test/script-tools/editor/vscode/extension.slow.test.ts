/** Tests the packaged extension: a single bundle that depends only on `vscode`, and a manifest that matches it. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { buildExtension } from '../../../../build/extension.ts';
import { hasSubcommand } from '../../../../src/script-tools/editor/vscode/installed-tidelock.ts';
import { buildCommandLine } from '../../../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

/** A stub of the `vscode` module that records registered commands. Each member works as both a class and a function. */
const VSCODE_STUB = `
const commands = [];
const any = new Proxy(class {}, {
  get: (target, name) => name === 'prototype' ? target.prototype : name === Symbol.iterator ? undefined : any,
  apply: () => any,
});
const registerCommand = (name) => { commands.push(name); return { dispose() {} }; };
const known = { ThemeColor: class {}, OverviewRulerLane: {}, commands: { registerCommand }, workspace: { workspaceFolders: [], textDocuments: [],
  createFileSystemWatcher: () => ({ onDidCreate() {}, onDidChange() {}, onDidDelete() {} }), onDidOpenTextDocument() {} },
  window: { createTextEditorDecorationType() {}, onDidChangeVisibleTextEditors() {} },
  debug: { registerDebugConfigurationProvider() {}, registerDebugAdapterDescriptorFactory() {} }, noted: commands };
module.exports = new Proxy(known, { get: (target, name) => target[name] ?? any });`;

const RUN = `
require('./extension.cjs').activate({ subscriptions: [], workspaceState: { get() {}, update() {} } });
console.log(JSON.stringify(require('vscode').noted));`;

let directory: string;
beforeAll(async () => {
  directory = join(createTemporaryDirectory(), 'extension');
  await buildExtension(directory);
});

it('detects whether the installed tidelock supports a subcommand', async () => {
  const command = await buildCommandLine();
  expect(await hasSubcommand(command.path, 'lsp')).toBe(true);
  expect(await hasSubcommand(command.path, 'none')).toBe(false);
});

it('the extension registers every command in its package.json, and lists the licences of bundled dependencies', () => {
  mkdirSync(join(directory, 'node_modules/vscode'), { recursive: true });
  writeFileSync(join(directory, 'node_modules/vscode/index.js'), VSCODE_STUB);
  const commands = JSON.parse(
    execFileSync(process.execPath, ['-e', RUN], { cwd: directory, encoding: 'utf8' }),
  );
  const { contributes } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
  expect(commands.sort()).toEqual(
    contributes.commands.map(({ command }: { command: string }) => command).sort(),
  );
  expect(readFileSync(join(directory, 'NOTICE.txt'), 'utf8')).toContain('vscode-languageclient');
});
