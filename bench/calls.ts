/**
 * Claim: a request crosses between the top-level directories of `src` less often than in another version, such as a
 * release. A copy of the sources is instrumented so that each function reports its call, and the stack shows its
 * caller. The counts are the same on every machine. Run: npx tsx bench/calls.ts ../release/src
 */
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { dirname, join, relative, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { globSync } from 'tinyglobby';
import ts from 'typescript';
import type { ByteString } from '../src/base/bytes.ts';

/** Enough runs for a script to be compiled, and for all lazy initialisation to finish. */
const WARM_RUNS = 200;
const INCRBY_SCRIPT = "return redis.call('INCRBY', KEYS[1], ARGV[1])";
const DEBUGGED_SCRIPT = "local a = 1\nredis.call('INCR', 'a')\nredis.call('INCR', 'a')\nreturn a";

const instrumentCalls: ts.TransformerFactory<ts.SourceFile> = (context) => {
  const { factory } = context;
  const report = () => factory.createCallExpression(factory.createIdentifier('reportCall'), [], []);
  const visit = (node: ts.Node): ts.Node => {
    const visited = ts.visitEachChild(node, visit, context);
    if (node.parent === undefined || !ts.isFunctionLike(node.parent) || !('body' in node.parent))
      return visited;
    if (node.parent.body !== node) return visited;
    return ts.isBlock(visited)
      ? factory.updateBlock(visited, [factory.createExpressionStatement(report()), ...visited.statements])
      : factory.createParenthesizedExpression(factory.createComma(report(), visited as ts.Expression));
  };
  return (file) => visit(file) as ts.SourceFile;
};

function copySources(from: string, to: string): void {
  const compilerOptions = { target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.ES2022 };
  for (const file of globSync('**/*.{ts,cjs}', { cwd: from })) {
    const text = readFileSync(join(from, file), 'utf8');
    const options = { compilerOptions, transformers: { before: [instrumentCalls] } };
    mkdirSync(dirname(join(to, file)), { recursive: true });
    writeFileSync(join(to, file), file.endsWith('.ts') ? ts.transpileModule(text, options).outputText : text);
  }
  writeFileSync(join(to, '../package.json'), '{ "type": "module", "version": "0.0.0" }');
}

/** Returns the top-level directories of the functions on the stack, innermost first. */
function directoriesOnStack(src: string): string[] {
  const { prepareStackTrace } = Error;
  Error.prepareStackTrace = (_, sites) => sites;
  const sites = new Error().stack as unknown as NodeJS.CallSite[];
  Error.prepareStackTrace = prepareStackTrace;
  return sites
    .map((site) => site.getFileName() ?? '')
    .map((name) => (name.startsWith('file:') ? fileURLToPath(name) : name))
    .filter((path) => path.startsWith(src))
    .map((path) => relative(src, path).split(sep)[0] as string);
}

async function countCalls(src: string, scenario: () => unknown): Promise<string> {
  let [calls, crossings] = [0, 0];
  const reportCall = () => {
    const [callee, caller = callee] = directoriesOnStack(src);
    calls++;
    if (caller !== callee) crossings++;
  };
  Object.assign(globalThis, { reportCall });
  await scenario();
  Object.assign(globalThis, { reportCall: () => {} });
  return `${crossings} of ${calls}`;
}

async function measureScenarios(src: string): Promise<Record<string, string>> {
  const load = (file: string) => import(pathToFileURL(join(src, file)).href);
  const { Engine }: typeof import('../src/embedded/engine/engine.ts') =
    await load('embedded/engine/engine.ts');
  const { openDebugger }: typeof import('../src/embedded/engine/debug/open-debugger.ts') = await load(
    'embedded/engine/debug/open-debugger.ts',
  );

  const engine = new Engine({ clock: 'manual' });
  const socket = connect((await engine.listen()).port as number, '127.0.0.1');
  const argv = ['EVALSHA', String(engine.call('SCRIPT', 'LOAD', INCRBY_SCRIPT)), '1', 'counter', '1'];
  const request = `*${argv.length}\r\n${argv.map((arg) => `$${arg.length}\r\n${arg}\r\n`).join('')}`;
  const ask = () => {
    socket.write(request);
    return once(socket, 'data');
  };
  for (let i = 0; i < WARM_RUNS; i++) await ask();
  const evalsha = await countCalls(src, ask);
  socket.destroy();

  const { navigator } = openDebugger(
    engine,
    { source: DEBUGGED_SCRIPT as ByteString, keys: [], args: [] },
    () => {},
  );
  // The first step of each kind initialises state that later ones reuse.
  const secondStep = () => {
    navigator.move('into', 'forward');
    return countCalls(src, () => navigator.move('into', 'forward'));
  };
  const plain = await secondStep();
  const withCommand = await secondStep();
  await engine.close();
  return {
    'EVALSHA over TCP': evalsha,
    'a step of the debugger': plain,
    'a step over redis.call': withCommand,
  };
}

Object.assign(globalThis, { reportCall: () => {} });
// Next to node_modules, so that the copies can resolve their packages.
const directory = mkdtempSync('.calls-');
try {
  const table: Record<string, Record<string, string>> = {};
  for (const [i, sources] of ['src', ...process.argv.slice(2)].entries()) {
    const copy = join(process.cwd(), directory, String(i), 'src');
    copySources(sources, copy);
    table[sources] = await measureScenarios(copy);
  }
  console.log('calls into another top-level directory, as a share of all calls');
  console.table(table);
} finally {
  rmSync(directory, { recursive: true });
}
