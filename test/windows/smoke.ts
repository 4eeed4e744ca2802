/**
 * The main jobs of the installed package, on Windows. `.ci/windows smoke` runs this file under Wine, in the project that
 * create-project.ts has made.
 */
import { deepEqual, equal, match, ok } from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Redis } from 'ioredis';
import type { ShellStep, Step } from '../support/docs/walkthrough.ts';
import { type Process, Workspace } from './process.ts';

const MISTAKE = "local stock = redis.call('GET', KEYS[1])\nreturn redis.call('INCRR', stock)\n";

equal(process.platform, 'win32');

async function serve(workspace: Workspace, ...args: readonly string[]) {
  const server = workspace.tidelock('serve', '--port', '0', ...args);
  const [, port] = await server.printed(/Ready.*:(\d+)/);
  return { server, url: `redis://127.0.0.1:${port}` };
}

let shared: { readonly server: Process; readonly url: string };
before(async () => {
  shared = await serve(new Workspace());
});
after(() => shared.server.kill());

/** Runs a page's commands in cmd.exe. They are found through PATH, because `npx` takes seconds to start under Wine. */
async function runShellStep({ text, input, fails }: ShellStep, workspace: Workspace): Promise<string> {
  let output = '';
  for (const line of text.trim().split('\n')) {
    const commands = line
      .replace(/^cp (\S+) (\S+)\/$/, 'copy $1 $2')
      .replace(/; wait$/, '')
      .split(' & ');
    const running = commands.map((command) => workspace.shell(command.replaceAll('npx ', '')));
    output += (await Promise.all(running.map((each) => each.finish(fails ? 1 : 0, input)))).join('');
  }
  return output;
}

const quickStarts: Record<string, readonly Step[]> = JSON.parse(readFileSync('quick-starts.json', 'utf8'));
for (const [page, steps] of Object.entries(quickStarts))
  test(`on Windows, the steps in ${page} run and print the documented output`, async () => {
    const workspace = new Workspace();
    workspace.write('package.json', '{ "private": true }');
    let output = '';
    for (const step of steps) {
      if (step.kind === 'file') workspace.write(step.name, step.text);
      else if (step.kind === 'shell') {
        workspace.env.REDIS_URL = step.needsServer ? shared.url : undefined;
        output = await runShellStep(step, workspace);
      } else {
        ok(step.kind === 'output', `the smoke test can't run a step of kind ${step.kind}`);
        for (const line of step.lines) ok(output.includes(line), `expected "${line}" in:\n${output}`);
      }
    }
  });

test('tidelock serve rejects a second server on its directory, and keeps every write after it is killed and restarted', async () => {
  const workspace = new Workspace();
  // The path is longer than MAX_PATH, which is 260.
  const dir = join('my data', 'a'.repeat(150), 'b'.repeat(150));
  const options = ['--dir', dir, '--appendonly', 'yes'];
  const first = await serve(workspace, ...options);
  const writer = new Redis(first.url);
  await writer.pipeline().rpush('list', 'saved').save().bgrewriteaof().rpush('list', 'logged').exec();
  writer.disconnect();
  const rival = workspace.tidelock('serve', '--port', '0', '--dir', join(workspace.path, dir.toUpperCase()));
  match(await rival.finish(1), /is in use by another/);
  await first.server.kill();

  const second = await serve(workspace, ...options);
  const reader = new Redis(second.url, { retryStrategy: () => null });
  deepEqual(await reader.lrange('list', 0, -1), ['saved', 'logged']);
  void reader.shutdown().catch(() => {}); // The server closes the connection without a reply.
  await second.server.finish();
  deepEqual(readdirSync(join(workspace.path, dir)).sort(), ['appendonlydir', 'dump.rdb']);
  rmSync(join(workspace.path, 'my data'), { recursive: true });
});

test('tidelock exec and tidelock lock run .cmd programs, and pass on their arguments and exit codes', async () => {
  const workspace = new Workspace();
  workspace.write('package.json', '{ "scripts": { "job": "node job.cjs" } }');
  workspace.write(
    'job.cjs',
    'console.log(JSON.stringify([process.argv[2], process.env.TIDELOCK_TOKEN > 0])); process.exit(7);',
  );
  const job = ['npm', 'run', '--silent', 'job', 'two words'];
  const output = await workspace.tidelock('exec', '--', 'tidelock', 'lock', 'job', '--', ...job).finish(7);
  ok(output.includes('["two words",true]'), output);
});

test('killing tidelock lock also kills the command that it runs', async () => {
  const workspace = new Workspace();
  const job = ['node', '-e', "console.log('started'); setInterval(Date, 1000)"];
  const lock = workspace.tidelock('lock', 'job', '--url', shared.url, '--', ...job);
  await lock.printed(/started/);
  await lock.kill();
});

test('tidelock lint accepts paths with backslashes and drive letters', async () => {
  const workspace = new Workspace();
  const [, absolute = ''] = ['a/relative', 'b/absolute', 'c/matched'].map((name) =>
    workspace.write(`lua/${name}.lua`, MISTAKE),
  );
  const output = await workspace.tidelock('lint', '.\\lua\\a', absolute, 'lua\\c\\*.lua').finish(1);
  for (const name of ['relative', 'absolute', 'matched']) ok(output.includes(`${name}.lua`), output);
  match(output, /INCRR/);
});

test('the language server accepts Windows file URIs as VS Code writes them', async () => {
  const workspace = new Workspace();
  const toUri = (path: string) =>
    pathToFileURL(path).href.replace(/\/(\w):/, (_, drive: string) => `/${drive.toLowerCase()}%3A`);
  const text = `--- @include "part"\nlocal n = limit\n${MISTAKE}`;
  workspace.write('part.lua', 'local limit = 5\n');
  const uri = toUri(workspace.write('main.lua', text));
  const server = workspace.tidelock('lsp', '--stdio');
  const send = (message: object) => {
    const json = JSON.stringify({ jsonrpc: '2.0', ...message });
    server.child.stdin.write(`Content-Length: ${Buffer.byteLength(json)}\r\n\r\n${json}`);
  };
  send({ id: 1, method: 'initialize', params: { rootUri: toUri(workspace.path), capabilities: {} } });
  await server.printed(/"id":1/);
  send({ method: 'initialized', params: {} });
  send({
    method: 'textDocument/didOpen',
    params: { textDocument: { uri, languageId: 'lua', version: 1, text } },
  });
  equal((await server.printed(/publishDiagnostics.*?"uri":"(.*?)".*INCRR/))[1], uri);
  const position = { line: 1, character: 11 };
  send({ id: 2, method: 'textDocument/definition', params: { textDocument: { uri }, position } });
  const [, definition = ''] = await server.printed(/"id":2,(.*)\}/);
  match(definition, /"uri":"file:\/\/\/\w(:|%3A)\/[^"]*\/work%20\w+\/part\.lua"/);
  await server.kill();
});

test('tidelock fuzz finds a bug in a script that a program calls, and tidelock debug stops in that script', async () => {
  const workspace = new Workspace();
  workspace.write('take.lua', "local left = redis.call('GET', KEYS[1]) - 1\nreturn left\n");
  workspace.write(
    'app.mjs',
    `import { readFileSync } from 'node:fs';
    import { Engine } from 'tidelock';
    const engine = new Engine();
    engine.call('SET', 'seats', 10, 'EX', 3600);
    console.log('left:', engine.call('EVAL', readFileSync('take.lua', 'utf8'), 1, 'seats'));`,
  );
  match(await workspace.tidelock('fuzz', '--', 'node', 'app.mjs').finish(1), /take\.lua:1 .*arithmetic/);
  const session = await workspace
    .tidelock('debug', 'node', 'app.mjs')
    .finish(0, 'next\nprint left\ncontinue\n');
  match(session, /take\.lua:2.*\b9\b.*left: 9/s);
});
