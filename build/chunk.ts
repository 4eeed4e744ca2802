/** Rewrites the ES module chunks that esbuild emits into the forms that our loader runs in Node. */
import { transformSync } from 'esbuild';

/** Marks an import path as lazy: the module is loaded when one of its exports is first used. */
export const LAZY_PREFIX = 'later:';

/** esbuild puts a chunk's imports at its start, and its exports at its end. */
const IMPORT_PATTERN = /^import(?:\{([^}]*)\}from)?"\.\/([^"]+)\.js";/;
const EXPORT_PATTERN = /export\{([^}]*)\};\s*$/;

/** Matches esbuild's output for an import marked with LAZY_PREFIX, either a named or a namespace import. */
const LAZY_REQUIRE = /\b__toESM\d*\(\s*require\("later:[^"]+"\)(?:,\s*1)?\s*\)|\brequire\("later:[^"]+"\)/g;

/**
 * Matches esbuild's output for `await import()`. It is unwrapped to a plain `require`, because users' bundlers tolerate
 * a missing package if the `require` is directly inside a `try`, but not inside a callback there.
 */
const AWAITED_IMPORT = /\bPromise\.resolve\(\)\.then\(\(\)=>(__toESM\d*\(require\("[^"]+"\)\))\)/g;

/**
 * Matches a line continuation inside a string. These are removed, because bundlers indent the code that they inline,
 * which would change the string.
 */
const LINE_CONTINUATION = /(?<!\\)((?:\\\\)*)\\\n/g;

/**
 * Replaces a chunk's imports with calls to `$load`. No identifier in our sources contains `$`, so the name can't clash.
 */
export function rewriteImportsToLoader(text: string): string {
  let constants = '';
  let rest = text;
  for (let found = IMPORT_PATTERN.exec(rest); found !== null; found = IMPORT_PATTERN.exec(rest)) {
    const [statement, names, chunk] = found;
    // Drop imports without names. They would only fix the load order, which doesn't matter because our modules have no
    // side effects.
    if (names !== undefined) constants += `const{${names.replaceAll(' as ', ':')}}=$load("${chunk}");`;
    rest = rest.slice(statement.length);
  }
  return constants + rest;
}

/**
 * Converts a chunk to a function that sets `module.exports`. Each file that the loader reads is a table of such
 * functions.
 */
export function wrapInFunction(text: string): string {
  const body = rewriteImportsToLoader(restoreClassNames(text.replace(/^#!.*\n/, ''))).replace(
    EXPORT_PATTERN,
    (_, names: string) => {
      const exported = names.split(',').map((each) => each.split(' as '));
      return `module.exports={${exported.map(([local, name = local]) => `${name}:${local}`)}};`;
    },
  );
  const { code } = transformSync(body, {
    format: 'cjs',
    platform: 'node',
    target: 'node26',
    minifyWhitespace: true,
    minifySyntax: true,
    legalComments: 'inline',
    // Keep lines short, because Node prints the whole source line of an uncaught error.
    lineLimit: 120,
    // Compile `import()` to `require`, because Jest doesn't support dynamic imports by default.
    supported: { 'dynamic-import': false },
    logOverride: { 'commonjs-variable-in-esm': 'silent' },
  });
  const requires = code
    .replace(LINE_CONTINUATION, '$1')
    .replace(AWAITED_IMPORT, '$1')
    .replace(
      LAZY_REQUIRE,
      (text) =>
        `$later(()=>${text.replace(LAZY_PREFIX, '')}${text.includes(`${LAZY_PREFIX}node:`) ? ',true' : ''})`,
    )
    .replace(/\brequire\("\.\/([^"]+)\.js"\)/g, '$load("$1")');
  return `(function(module,$load,$later){${requires}})`;
}

/**
 * Restores class names. esbuild emits `var Engine=class _Engine` for a class that refers to itself, and users would see
 * `_Engine` in stack traces.
 */
export function restoreClassNames(text: string): string {
  const form = /\bvar (\w+) ?= ?class _\1\b/g;
  const names = new Set([...text.matchAll(form)].map(([, name]) => name));
  return text
    .replace(form, 'class $1')
    .replace(/\b_(\w+)\b/g, (own, name: string) => (names.has(name) ? name : own));
}

/** Built-ins that are used on hot paths, and that neither fake timers nor promise libraries replace. */
const BUILT_IN_PATTERN =
  /\b(?:Array|BigInt|Buffer|Float64Array|Int32Array|Map|Math|Number|Object|Set|String|Symbol|Uint8Array)\b/g;

/**
 * Returns a declaration that copies the built-ins in a file's text into local constants. In a `node:vm` context, such as
 * a Jest test file, every read of a global goes through an interceptor, which makes it tens of times slower.
 */
export function bindBuiltIns(text: string): string {
  return `const{${[...new Set(text.match(BUILT_IN_PATTERN))]}}=globalThis;`;
}
