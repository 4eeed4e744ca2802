/** Maps changed files to the tests of their parts. Selecting tests by their imports doesn't help, because most import the whole engine. */

/** The first rule that matches a file applies. Each names the filters for Vitest, in which `$1` is the matched directory. */
const RULES: readonly (readonly [RegExp, ...filters: string[]])[] = [
  [/^(?:src\/base|test\/support|build\/runner)\/|^(?:vitest\.config\.ts|package(?:-lock)?\.json)$/, 'test/'],
  [/^test\/(?:package|soak|windows)\//],
  [/^(test\/.*\.test\.ts)$/, '$1'],
  [/^(?:docs\/|examples\/|[A-Z]+\.md$)|\/README\.md$/, 'test/docs'],
  [/^(?:src\/locks|test\/locks|lua\/locks|lua\/fence)\//, 'test/locks'],
  [/^(?:src|test)\/client\//, 'test/client', 'test/locks/redlock', 'test/script-tools/typed-script'],
  [/^(?:(?:src|test)\/vm|lua)\//, 'test/vm', 'scripting'],
  [/^(?:src|test)\/(embedded\/[^/]+)\//, 'test/$1', 'test/embedded/differential'],
  [/^(?:src|test)\/((?:script-tools|test-tools)\/[^/]+|[^/]+)\//, 'test/$1'],
];
/** Only `npm run test:package` covers these. */
const PACKAGED =
  /^(?:src\/test-runners|build|examples|test\/package)\/|^src\/[^/]+$|^(?:package\.json|tsup\.config\.ts)$/;

export function selectTests(files: readonly string[]): { filters: string[]; needsPackage: boolean } {
  const filters = files.flatMap((file) => {
    const [pattern, ...names] = RULES.find(([each]) => each.test(file)) ?? [];
    const own = names.map((name) => name.replace('$1', pattern?.exec(file)?.[1] ?? ''));
    // Any source file can break the rules on style and imports, or outdate the generated reference.
    return file.startsWith('src/') ? [...own, 'test/tidy.test.ts', 'test/docs/reference.test.ts'] : own;
  });
  return { filters: [...new Set(filters)].sort(), needsPackage: files.some((file) => PACKAGED.test(file)) };
}
