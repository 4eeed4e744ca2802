/** Tests the Lua script tools as users call them from the installed package. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { APP, BARE, run, write } from './run.ts';

describe('the installed Lua linter', () => {
  it.each([
    ['in an ES module', 'lint.mjs', "import { lintScript } from 'tidelock/lint';"],
    ['in CommonJS', 'lint.cjs', "const { lintScript } = require('tidelock/lint');"],
  ])('reports a diagnostic when called %s', async (_, name, load) => {
    const file = write(name, `${load} for (const { rule } of lintScript('x = 1')) console.log(rule);`);
    expect(await run(APP, process.execPath, file)).toBe('global-write\n');
  });

  it('reports a diagnostic through `tidelock lint`', async () => {
    // The linter reads the whole project, and other tests fill APP with large bundles.
    const project = join(APP, '../lint');
    mkdirSync(project);
    writeFileSync(join(project, 'package.json'), '{ "private": true }');
    writeFileSync(join(project, 'limit.lua'), "if redis.call('EXISTS', KEYS[1]) then return 1 end");
    const command = join(BARE, 'node_modules/tidelock/dist/cli.js');
    const output = await run(project, process.execPath, command, 'lint', 'limit.lua');
    expect(output).toMatch(
      /^limit\.lua:1:4 warning this condition is always true: EXISTS .*\(always-true\)\n1 file: 0 errors, 1 warning\n$/,
    );
  });
});

describe('tidelock bundle', () => {
  const writeBare = (name: string, text: string): void => writeFileSync(join(BARE, name), text);
  const node = (...args: readonly string[]) => run(BARE, process.execPath, ...args);
  const bundle = (out: string): Promise<string> => {
    writeBare(
      'take.lua',
      "local stock, count = KEYS[1], tonumber(ARGV[1])\nreturn redis.call('DECRBY', stock, count)",
    );
    return node('node_modules/tidelock/dist/cli.js', 'bundle', 'take.lua', '--out', out);
  };
  const use = "take(new Engine(), 'stock', 3).then((left) => console.log(left));";

  it.each([
    ['an ES module', 'mjs', "import { Engine } from 'tidelock'; import { take } from './scripts.mjs';"],
    ['CommonJS', 'cjs', "const { Engine } = require('tidelock'); const { take } = require('./scripts.cjs');"],
  ])('turns a script into a function that can be called from %s', async (_, kind, load) => {
    await bundle(`scripts.${kind}`);
    writeBare(`take.${kind}`, `${load}\n${use}`);
    expect(await node(`take.${kind}`)).toBe('-3\n');
  });
});

describe('the installed Lua debugger', () => {
  const program = `
    const { connect } = require('node:net');
    new Engine().listen({ port: 0 }).then(({ port }) => {
      const client = connect(port, '127.0.0.1');
      const requests = ['SCRIPT DEBUG YES', 'EVAL "return 7" 0', 'continue'];
      client.on('data', (reply) => {
        process.stdout.write(reply);
        if (requests.length > 0) client.write(requests.shift() + '\\r\\n');
      });
      client.on('close', () => process.exit());
      client.write(requests.shift() + '\\r\\n');
    });`;
  it.each([
    [
      'in an ES module',
      'debug.mjs',
      `import { Engine } from 'tidelock'; import { createRequire } from 'node:module';
       const require = createRequire(import.meta.url);`,
    ],
    ['in CommonJS', 'debug.cjs', "const { Engine } = require('tidelock');"],
  ])('runs a SCRIPT DEBUG session %s', async (_, name, load) => {
    const output = await run(APP, process.execPath, write(name, load + program));
    expect(output).toMatch(/^\+OK\r\n\*2\r\n\+\* Stopped at 1, .*\+<endsession>\r\n:7\r\n$/s);
  });

  it('continues and steps back through `tidelock debug`', async () => {
    const file = write('debug.lua', 'local a = 1\nreturn a');
    const command = `"${process.execPath}" "${join(BARE, 'node_modules/tidelock/dist/cli.js')}" debug ${file}`;
    const output = await run(APP, 'sh', '-c', `printf 'c\nback\n' | ${command}`);
    expect(output).toMatch(/The script returned: \(integer\) 1\ndebug\.lua:2, step 2\n/);
  });
});
