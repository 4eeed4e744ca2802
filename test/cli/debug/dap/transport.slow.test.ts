/** The adapter as an editor starts it: as a process, or on a port. */
import { fork } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { encodeMessage, MessageReader } from '../../../../src/cli/debug/dap/message-stream.ts';
import { buildCommandLine, type CommandLine, captureOutput } from '../../../support/cli/command-line.ts';
import { createTemporaryDirectory } from '../../../support/temporary-directory.ts';

const requests = ['initialize', 'disconnect'].map((command, i) => ({ seq: i + 1, type: 'request', command }));
const INPUT = requests.map(encodeMessage).join('');
const answers = (output: Buffer): unknown[] =>
  new MessageReader()
    .read(output)
    .map((message) => (message as unknown as { request_seq: number }).request_seq);

let tidelock: CommandLine;
beforeAll(async () => {
  tidelock = await buildCommandLine();
});

it('communicates over standard input and output, and exits when the session ends', async () => {
  const running = tidelock.start(['debug', '--dap'], INPUT);
  expect(answers(await running.stdoutBytes())).toEqual([1, 2]);
  expect(await running.waitForExit()).toMatchObject({ code: 0, stderr: '' });
});

it('answers Debug Adapter Protocol requests when started with child_process.fork(), as VS Code does', async () => {
  const execArgv = ['-e', 'delete process.env.ELECTRON_RUN_AS_NODE;require(process.argv[1])'];
  const child = fork(tidelock.path, ['debug', '--dap'], { execArgv, silent: true });
  const running = captureOutput(child, INPUT);
  expect(answers(await running.stdoutBytes())).toEqual([1, 2]);
  expect((await running.waitForExit()).code).toBe(0);
});

it('pauses a running script when the editor sends a pause request', async () => {
  const program = join(createTemporaryDirectory(), 'loop.lua');
  writeFileSync(program, 'while true do end');
  const input = [{ command: 'launch', arguments: { program } }, 'configurationDone', 'pause', 'disconnect']
    .map((each) => (typeof each === 'string' ? { command: each } : each))
    .map((each, i) => encodeMessage({ seq: i + 1, type: 'request', ...each }))
    .join('');
  const messages = new MessageReader().read(await tidelock.start(['debug', '--dap'], input).stdoutBytes());
  expect(messages).toContainEqual(
    expect.objectContaining({ event: 'stopped', body: expect.objectContaining({ reason: 'pause' }) }),
  );
});

it('rejects a command after --dap, because the editor provides the program', async () => {
  const { code, stderr } = await tidelock.run(['debug', '--dap', '--', 'npm', 'test']);
  expect([code, stderr]).toEqual([
    1,
    expect.stringContaining('with --dap, your editor chooses what to debug'),
  ]);
});

it("exits with code 1 if the input isn't the Debug Adapter Protocol", async () => {
  const { code, stderr } = await tidelock.run(['debug', '--dap'], 'GET / HTTP/1.1\r\n\r\n');
  expect([code, stderr]).toEqual([
    1,
    'invalid Debug Adapter Protocol message: missing or invalid Content-Length\n',
  ]);
});

it('serves consecutive sessions on a port, even after an invalid one', async () => {
  const running = tidelock.start(['debug', '--dap', '0']);
  const port = Number((await running.waitForOutput(/on port (\d+)/))[1]);
  for (const input of [INPUT, 'nonsense\r\n\r\n', INPUT]) {
    const socket = connect(port, '127.0.0.1');
    socket.write(input);
    const chunks: Buffer[] = [];
    for await (const chunk of socket) chunks.push(chunk as Buffer);
    expect(answers(Buffer.concat(chunks))).toEqual(input === INPUT ? [1, 2] : []);
  }
  running.process.kill();
  await running.waitForExit();
});
