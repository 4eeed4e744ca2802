/**
 * Checks the conventions of the source code that Biome has no rule for, above all the imports between its layers. The
 * others are in biome.json.
 */
import { basename, dirname, join, relative } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  CITED_IN_BUILD,
  collectWords,
  findStaleNames,
  findStaleTitleNames,
} from './support/comment-names.ts';
import { filesBelow, ROOT, readProjectFile, withSlashes } from './support/project-files.ts';
import {
  componentOf,
  findCycle,
  findMutableModuleState,
  importsOf,
  listWords,
  onlyReExports,
  readSources,
  type Source,
  topLevelDirectoryOf,
  undocumentedExports,
} from './support/source-code.ts';

const MAX_DIRECTORY_FILES = 20;
/** These contain one file for each command family, lint rule or lock script, so they may be larger. */
const UNIFORM_DIRECTORIES = new Set(['embedded/commands', 'script-tools/lint/rule', 'locks/redlock/script']);
/**
 * Public options and errors, which are at the top of their directory so that readers find them. Its subdirectories import
 * them, so for the direction of imports, each counts as a directory of its own.
 */
const STANDALONE_FILES = new Set(['locks/redlock/option.ts', 'locks/redlock/error.ts']);
const VAGUE_NAMES = new Set(['utils', 'helpers', 'common', 'misc', 'types', 'manager', 'data']);

/** The parts of src, and the parts that each may import. Entry points may import any. */
const PARTS: Readonly<Record<string, readonly string[]>> = {
  base: [],
  vm: ['base'],
  embedded: ['base', 'vm'],
  client: ['base', 'types of embedded'],
  locks: ['base', 'client'],
  'script-tools': ['base', 'vm', 'embedded', 'client'],
  'test-tools': ['base', 'vm', 'embedded', 'client', 'locks'],
  'test-runners': ['base', 'embedded', 'script-tools', 'test-tools'],
  cli: ['base', 'vm', 'embedded', 'client', 'locks', 'script-tools', 'test-tools'],
};

/** The files that may import a package or a Node module at run time. */
const PACKAGES: readonly (readonly [name: RegExp, importers: RegExp])[] = [
  [/^node:(crypto|events|async_hooks|diagnostics_channel|os)$/, /^(client|locks)\//],
  [
    /^node:/,
    /^(base\/(file|platform|package-loader|peer)|vm\/fengari|script-tools\/(?!lint)|test-tools|test-runners|cli)/,
  ],
  [/^node:/, /^embedded\/(network|persistence|replication|scripting|topology|upstash)\//],
  [/^(@noble\/hashes|buffer)\//, /^base\/platform\//],
  [/^@exodus\/bytes\//, /^base\/file\/decode\.ts$/],
  [/^(commander|cli-progress)$/, /^cli\//],
  [/^(diff|js-tokens|get-tsconfig|tinyglobby|vscode|@codemirror\/|@lezer\/)/, /^(script-tools|cli)\//],
  [/^(get-tsconfig|fast-check|resolve\.exports|ioredis|redis)$/, /^test-tools\//],
  [/^vitest$/, /^test-runners\/vitest\//],
];

/** Code that only certain files may use, and the alternative for the others. */
const RESTRICTED: readonly (readonly [code: RegExp, files: RegExp, instead: string])[] = [
  [/\bnew Date\b(?!\([^)])/, /^cli\/|playground\/page\//, 'use the clock of a World'],
  [/['`]fengari[/'`]/, /^vm\/fengari\/link\.ts$/, 'use src/vm/fengari/parser.ts: only link.ts loads fengari'],
  [
    /(\.\.|vm)\/dump\/[\w-]+\.ts'/,
    /^vm\/runtime\/host\.ts$/,
    'compile with src/vm/fengari/parser.ts: src/vm/dump serves only string.dump',
  ],
  [
    /\bHOST_KEY\b|\bfindInstalledHost\b|'tidelock\.host'/,
    /^base\/host\/|^test-tools\/|\/wiring\/host\.ts$|\/(library-loader|define-script)\.ts$/,
    'take what you need from the Host that wiring/ has resolved',
  ],
  [
    /\(globalThis\b|\bglobalThis[.[]/,
    /^(?!locks\/|client\/)|\/outside-trace\.ts$/,
    'add no hook beside src/base/host/host.ts',
  ],
];

/** The parts that must not know who is watching them, each with the one file that may name a test runner or a tool. */
const UNAWARE_PARTS: readonly (readonly [part: string, exception?: string, ownTerm?: RegExp])[] = [
  ['vm'],
  ['embedded', 'embedded/core/run/tool-advice.ts'],
  ['client', 'client/lock/to-instance.ts'],
  // The locks have an `ApiProfile`.
  ['locks', 'locks/redlock/wiring/environment.ts', /(?<!tidelock )\bprofile\b/g],
];

/**
 * The names of test runners and of our tools, as they appear in the result of `splitWords`. Redis and the engine have their own
 * meanings for debug, coverage and portable, so those only count as a command or a variable.
 */
const WATCHER_NAMES = [
  /\b(jest|vitest|mocha|jasmine|playwright|(node|bun) test|test worker|node env)\b/,
  /\b(fuzz(er|ing)?|profil(er?|ing)|lint(er)?|playground|explorer?|lab|simulation|(script|under|running) tools?)\b/,
  /\btidelock (coverage|debug|portable|play|race|exec|test|register)\b/,
];

/** Turns `isInJest`, `JEST_WORKER_ID` and `jest-worker` alike into lowercase words. */
const splitWords = (text: string): string =>
  text
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .replace(/[^a-z]+/g, ' ');

/** Mutable module-level variables, each with the reason why engines can't affect each other through it. */
const SHARED_STATE: Readonly<Record<string, string>> = {
  'base/memory/stack.ts stackCheck': 'a stateless function that is created on first use',
  'base/memory/stack.ts checksUntilQuickCheck':
    'counts down to when a faster, equivalent function is created',
  'base/memory/free-memory.ts processMemoryBudget': 'the memory of the process, which all engines share',
  'base/memory/buffer-pool.ts bufferPool': 'spare memory, whose contents are never read',
  'base/memory/heap.ts collector': "V8's heap, which all engines share",
  'test-tools/race/environment.ts firstCallByTest': 'one entry for each test, held weakly',
  'test-tools/intercept/redis/node-redis.ts movingSockets': 'one entry for each socket, held weakly',
  'test-tools/race/missing-await.ts ownJestHandlers': "the handlers that it has added to the process's Jest",
  'test-tools/race/missing-await.ts testsBySearch': 'the searches that are running in the process',
  'base/structs/hash-table/hash.ts seedOfProcess': 'a random number that has no visible effect',
  'base/input/warning.ts printedWarnings':
    'a warning is printed once per process, however many Redlock objects it has',
  'locks/node-redlock/ignored-settings.ts meantNames': 'a bounded cache of a pure function',
  'embedded/network/ioredis-connector.ts queuesByCore': 'one entry for each engine, held weakly',
  'vm/error/error.ts currentRecorder': 'set by code that enters a VM, and restored afterwards',
  'vm/value/hash.ts usesValkeyTables': 'set by code that enters a VM, and restored afterwards',
  'vm/value/cons-string.ts flattenSink': 'written, but never read',
  'base/package-loader/loader.cjs loaded': 'the modules of this copy of the package',
  'base/package-loader/loader.cjs retained': 'the files of this copy of the package',
  'base/package-loader/loader.cjs codeCache': 'what V8 compiled of them, which has no visible effect',
  'embedded/engine/compile-cache.ts sharedCompileCache': 'a cache with the same result for all engines',
  'embedded/network/command-names.ts nameTableCache': 'a cache with the same result for all engines',
  'client/ioredis/evalsha-command.ts factoriesByCommandClass':
    'a cache with the same result for all clients of a class',
  'client/ioredis/expected-error.ts filtersByOptions':
    "one entry for each of the user's clients, held weakly",
  'script-tools/project/embedded/source/token-range.ts enclosingBrackets':
    'a cache for each list of tokens, held weakly',
  'client/transport/sender.ts transportsWithoutEval': "marks some of the user's clients, held weakly",
  'client/transport/stock-method.ts stockMethods': 'a cache with the same result for all clients of a class',
  'client/bun/adapter.ts connectionsByClient':
    "one entry for each of the user's clients, shared by all locks",
  'client/node-redis/outage.ts requestsByClient': "one entry for each of the user's clients, held weakly",
  'client/node-redis/on-disk.ts nodeRedisHandoffs': 'counts the messages on a channel of the process',
  'client/transport/connection.ts sentByConnection': 'one entry for each connection, held weakly',
  'client/transport/connection.ts connectionsByClient':
    "one entry for each of the user's clients, held weakly",
  'client/script/call.ts transportsByClient': "one entry for each of the user's clients, held weakly",
  'client/script/call.ts warnedClients': "one entry for each of the user's clients, held weakly",
  'script-tools/typed-script/function-client.ts waitersByCluster':
    "one entry for each of the user's clients, held weakly",
  'script-tools/typed-script/library-loader.ts keptSourcesByClient':
    "one entry for each of the user's clients, held weakly",
  'client/glide.ts identitiesByClient': "one entry for each of the user's clients, held weakly",
  'client/direct-command.ts probesByClient': "one entry for each of the user's clients, held weakly",
  'client/former-master.ts mastersByClient': "one entry for each of the user's clients, shared by all locks",
  'client/server-probe.ts probesByWatch': "one entry for each of the user's clients, shared by all locks",
  'client/lock/to-instance.ts restartRecordsByClient':
    "one entry for each of the user's clients, shared by all locks",
  'client/subscriber.ts subscribersByWatch': "one entry for each of the user's clients, shared by all locks",
  'locks/redlock/fence/transaction/transaction-fence.ts openTransactions':
    'each entry belongs to one async context, and names its fence',
  'locks/redlock/fence/transaction/transaction-log.ts runningCallbacks':
    'each entry belongs to one async context, and must see the transactions of all fences',
  'locks/redlock/hold/abandoned-callbacks.ts abandonedCallbacks':
    "only delays releases after a drain has timed out, because one Redlock's callback can be nested in another's lock",
  'locks/redlock/hold/scope.ts lockScopes':
    'the async context, in which each Redlock only looks for its own locks',
  'locks/node-redlock/error.ts reasonsByError': 'one entry for each error with a reason, held weakly',
  'locks/node-redlock/plain-quorum.ts known': "one entry for each set of the user's clients, held weakly",
  'client/connection-watch.ts watchesByClient':
    "one entry for each of the user's clients, shared by all locks",
};

let sources: readonly Source[] = [];
beforeAll(() => void (sources = readSources()));
afterAll(() => void (sources = []));

const allImports = () => sources.flatMap(importsOf);
const ownImports = () => allImports().filter(({ isPackage, to }) => !isPackage && !to.endsWith('.lua'));
const isEntryPoint = (path: string): boolean => !path.includes('/');

describe('imports', () => {
  it('only go from a layer of src/ to the layers that it may depend on', () => {
    const wrong = ownImports().filter(({ from, to, isTypeOnly }) => {
      if (isEntryPoint(from) || topLevelDirectoryOf(from) === topLevelDirectoryOf(to)) return false;
      const allowed = PARTS[topLevelDirectoryOf(from)] ?? [];
      const names = [topLevelDirectoryOf(to), ...(isTypeOnly ? [`types of ${topLevelDirectoryOf(to)}`] : [])];
      return !names.some((name) => allowed.includes(name));
    });
    expect(wrong, 'reverse the dependency, or declare an interface in the lower part').toEqual([]);
  });

  it('form no cycle between the directories of one layer', () => {
    const edges = ownImports().map(({ from, to }) => ({ from: componentOf(from), to: componentOf(to) }));
    expect(findCycle(edges)).toEqual([]);
  });

  it('never go both ways between two subdirectories', () => {
    const unitOf = (path: string): string => (STANDALONE_FILES.has(path) ? path : dirname(path));
    const edges = ownImports().map(({ from, to }) => [unitOf(from), unitOf(to)] as const);
    const known = new Set(edges.map(String));
    const mutual = edges.filter(([from, to]) => from < to && known.has(`${to},${from}`));
    expect(mutual, 'move the shared code to a directory of its own, or merge the two').toEqual([]);
  });

  it('never go from one command family in embedded/commands to another', () => {
    const familyOf = (path: string): string | undefined => /^embedded\/commands\/(\w+)/.exec(path)?.[1];
    const wrong = ownImports().filter(
      ({ from, to }) => familyOf(to) && ![undefined, 'table', familyOf(to)].includes(familyOf(from)),
    );
    expect(wrong, 'move the shared code to src/embedded/core').toEqual([]);
  });

  it('load packages and Node modules only where they are allowed', () => {
    const wrong = allImports()
      .filter(({ isPackage, isTypeOnly, from }) => isPackage && !isTypeOnly && !isEntryPoint(from))
      .filter(
        ({ from, to }) =>
          // Importing node:process opens process.stdin, which breaks synchronous reads. Use the global.
          to === 'node:process' ||
          !PACKAGES.some(([name, importers]) => name.test(to) && importers.test(from)),
      );
    expect(wrong, 'do without it, or add it to PACKAGES').toEqual([]);
  });
});

it.each(UNAWARE_PARTS)(
  'the code in %s names no test runner or tool outside its chosen file',
  (part, exception, ownTerm = /^$/) => {
    const wrong = sources
      .filter(({ path }) => topLevelDirectoryOf(path) === part && path !== exception)
      .flatMap((source) =>
        listWords(source)
          .filter(({ text }) =>
            WATCHER_NAMES.some((name) => name.test(splitWords(text).replace(ownTerm, ''))),
          )
          .map(({ text, line }) => `${source.path}:${line} ${text}`),
      );
    expect(wrong, 'let the tool pass in what it needs, such as a ScriptObserver or a Host').toEqual([]);
  },
);

describe('sizes and names', () => {
  it(`a directory has at most ${MAX_DIRECTORY_FILES} files`, () => {
    const counts = new Map<string, number>();
    for (const { path } of sources) counts.set(dirname(path), (counts.get(dirname(path)) ?? 0) + 1);
    const full = [...counts].filter(
      ([directory, count]) => count > MAX_DIRECTORY_FILES && !UNIFORM_DIRECTORIES.has(directory),
    );
    expect(full, 'move some files to a subdirectory').toEqual([]);
  });

  it('a file name is specific', () => {
    expect(pathsOf(sources.filter(({ path }) => VAGUE_NAMES.has(basename(path, '.ts'))))).toEqual([]);
  });
});

describe('source files', () => {
  it('keep no mutable state at module level, where all engines would share it', () => {
    const variables = sources
      .filter(({ path }) => !/^(test-tools\/(lab|simulation)|cli)\//.test(path))
      .flatMap((source) => findMutableModuleState(source).map((name) => `${source.path} ${name}`))
      .filter((variable) => !(variable in SHARED_STATE));
    expect(variables, 'make it a field of the object that owns it').toEqual([]);
  });

  it("call the functions on this test's RESTRICTED list only in the files that the list allows", () => {
    const wrong = sources.flatMap(({ path, text }) =>
      text.split('\n').flatMap((line, index) => {
        const code = line.replace(/^\s*(\/\/|\/?\*).*$/, '');
        return RESTRICTED.filter(([pattern, allowed]) => pattern.test(code) && !allowed.test(path)).map(
          ([, , instead]) => `${path}:${index + 1} ${instead}`,
        );
      }),
    );
    expect(wrong).toEqual([]);
  });

  it('only re-export if they are entry points, except for the two that exist to run their setup', () => {
    const withCode = sources.filter((source) => isEntryPoint(source.path) && !onlyReExports(source));
    expect(pathsOf(withCode).toSorted()).toEqual(['lua-loader.ts', 'register.ts']);
  });

  it('start with a header comment', () => {
    expect(pathsOf(sources.filter(({ text }) => !/^(#!.*\n)?\/\*\*/.test(text)))).toEqual([]);
  });

  it("have no comment that cites a name which doesn't exist", () => {
    const scripts = filesBelow(join(ROOT, 'lua/locks'), /\.lua$/).map((path) => readProjectFile(path));
    const advice = "use the current name, or add another project's name to OTHER_NAMES in comment-names.ts";
    expect(findStaleNames(sources, scripts), advice).toEqual([]);
  });

  it("have no name that doesn't exist in the build's comments, or in the title of a test", () => {
    const code = sources.map(({ text }) => text);
    expect
      .soft(
        findStaleNames(
          readSources(join(ROOT, 'build')),
          [...code, readProjectFile(join(ROOT, 'tsup.config.ts'))],
          CITED_IN_BUILD,
        ),
      )
      .toEqual([]);
    const words = collectWords(code);
    const stale = filesBelow(join(ROOT, 'test'), /\.test\.ts$/).flatMap((path) =>
      findStaleTitleNames(path, words).map((name) => `${relative(ROOT, path)} ${name}`),
    );
    expect(stale).toEqual([]);
  });

  it('have a doc comment for every public export', () => {
    const entryPoints = ['index', 'redlock', 'node-redlock', 'lab', 'race', 'lint', 'scripts'];
    expect(entryPoints.flatMap((name) => undocumentedExports(sources, `${name}.ts`))).toEqual([]);
  });

  it('have tests in the matching directory of test/', () => {
    const tests = filesBelow(join(ROOT, 'test'), /\.test\.ts$/).map((path) =>
      withSlashes(relative(join(ROOT, 'test'), path)).replace('/differential/', '/commands/'),
    );
    const tested = new Set(tests.map(componentOf));
    const untested = sources.filter(({ path }) => !isEntryPoint(path) && !tested.has(componentOf(path)));
    expect(pathsOf(untested)).toEqual([]);
  });
});

function pathsOf(files: readonly { readonly path: string }[]): readonly string[] {
  return files.map(({ path }) => path);
}
