/** The VS Code extension runs the installed CLI on the editor's own Node, which is older than the one that tidelock requires. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isInstalled, RUNTIME_PATHS } from '../support/runtimes.ts';
import { tool, writeProject } from './run.ts';

/** Starts a server. The language server and the debug adapter frame their messages in the same way. */
function start(cwd: string, ...args: readonly string[]) {
  // Electron may not let `require` load an ES module.
  const child = spawn(
    RUNTIME_PATHS['Node 20'],
    ['--no-experimental-require-module', tool('tidelock/dist/cli.js'), ...args],
    { cwd },
  );
  onTestFinished(() => void child.kill());
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (output += data));
  return async (message: object, expected: string): Promise<void> => {
    const json = JSON.stringify(message);
    child.stdin.write(`Content-Length: ${Buffer.byteLength(json)}\r\n\r\n${json}`);
    await expect.poll(() => output, { timeout: 60_000 }).toContain(expected);
  };
}

describe.skipIf(!isInstalled('Node 20'))('on Node 20, as in VS Code 1.100', () => {
  it('the language server reports a mistake', async () => {
    const text = "return redis.call('INCRR', KEYS[1])\n";
    const root = writeProject('language server', { 'count.lua': text });
    const send = start(root, 'lsp', '--stdio');
    const params = { rootUri: pathToFileURL(root).href, capabilities: {} };
    await send({ jsonrpc: '2.0', id: 1, method: 'initialize', params }, '"capabilities"');
    const uri = pathToFileURL(join(root, 'count.lua')).href;
    const textDocument = { uri, languageId: 'lua', version: 1, text };
    await send({ jsonrpc: '2.0', method: 'textDocument/didOpen', params: { textDocument } }, 'INCRR');
  });

  it('the debug adapter runs a script', async () => {
    const root = writeProject('debug adapter', {
      'count.lua': "return redis.call('INCRBY', KEYS[1], 7001)\n",
    });
    const send = start(root, 'debug', '--dap');
    const request = (seq: number, command: string, given: object, expected: string) =>
      send({ seq, type: 'request', command, arguments: given }, expected);
    await request(1, 'initialize', { adapterID: 'tidelock' }, '"request_seq":1');
    const launch = { program: join(root, 'count.lua'), keys: ['n'], noDebug: true };
    await request(2, 'launch', launch, '"initialized"');
    await request(3, 'configurationDone', {}, '7001');
  });
});
