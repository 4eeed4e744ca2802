/**
 * Tests the language server with Neovim as a real client, configured as in the manual: typing, diagnostics and
 * renaming.
 */
import { execFile, execFileSync, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildCommandLine, type CommandLine } from '../../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../../support/temporary-directory.ts';
import { until } from '../../support/until.ts';

function hasNeovim(): boolean {
  try {
    return /^NVIM v/.test(execFileSync('nvim', ['--version'], { encoding: 'utf8' }));
  } catch {
    return false;
  }
}

/** Returns the Lua sample under the manual's heading `Neovim`. */
function configuration({ path }: CommandLine): string {
  const manual = readFileSync(new URL('../../../docs/script-tools/editors.md', import.meta.url), 'utf8');
  const lua = /^## Neovim[\s\S]*?```lua\n([\s\S]*?)```/m.exec(manual)?.[1] ?? '';
  return lua.replace("'npx', 'tidelock'", `'${process.execPath}', '${path}'`);
}

describe.skipIf(!hasNeovim())('in Neovim (needs nvim)', () => {
  let command: CommandLine;
  let directory: string;
  let neovim: ReturnType<typeof spawn>;
  const run = promisify(execFile);
  const send = (keys: string) => run('nvim', ['--server', join(directory, 'socket'), '--remote-send', keys]);
  const ask = async (expression: string): Promise<unknown> => {
    const args = ['--server', join(directory, 'socket'), '--remote-expr', `json_encode(${expression})`];
    const { stdout, stderr } = await run('nvim', args); // Older versions of Neovim answer on one output stream, and newer ones on the other.
    return JSON.parse(stdout.trim() || stderr);
  };
  /** Waits until a window or a menu shows this text. */
  const expectShown = async (expression: string, text: string): Promise<void> => {
    let seen: unknown;
    const holds = async (): Promise<boolean> => JSON.stringify((seen = await ask(expression))).includes(text);
    await until(`${text} in ${expression}`, holds, 10_000).catch(() => {});
    expect(JSON.stringify(seen)).toContain(text);
  };

  beforeAll(async () => {
    command = await buildCommandLine();
    directory = createTemporaryDirectory();
    writeFileSync(join(directory, 'init.lua'), configuration(command));
    writeFileSync(join(directory, 'a.lua'), "local stock = redis.call('GETT', KEYS[1])\nreturn stock\n");
    const args = ['--headless', '--clean', '-u', 'init.lua', '--listen', join(directory, 'socket'), 'a.lua'];
    neovim = spawn('nvim', args, { cwd: directory, stdio: 'ignore' });
    await until('Neovim listens', () => ask('1').then(Boolean, () => false));
  });
  afterAll(async () => {
    await send('<Esc>:qa!<CR>').catch(() => neovim.kill());
  });

  it('shows diagnostics, completions and documentation, and renames a variable', async () => {
    const diagnostics = 'luaeval("vim.tbl_map(function(d) return d.message end, vim.diagnostic.get(0))")';
    await expectShown(diagnostics, "unknown command 'GETT'; did you mean GET?");

    await send(':1s/GETT/GE<CR>fEa<C-x><C-o>');
    await expectShown('map(complete_info(["items"]).items, "v:val.word")', 'GETRANGE');
    await send('<C-e>T<Esc>');

    await send(':2<CR>w:lua vim.lsp.buf.hover()<CR>');
    const windows = 'map(range(1, winnr("$")), "getbufline(winbufnr(v:val), 1, \\"$\\")")';
    await expectShown(windows, 'local stock: string|false');

    await send("<Esc>:2<CR>w:lua vim.lsp.buf.rename('left')<CR>");
    await expectShown('getline(1, "$")', 'return left');
    expect(await ask('getline(1, "$")')).toEqual(["local left = redis.call('GET', KEYS[1])", 'return left']);
  });
});
