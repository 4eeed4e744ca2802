/** The text of a chunk that esbuild has written as ES module, in the forms in which Node runs it. */
import { transformSync } from 'esbuild';

/** Imported paths that begin with this are loaded when they are first used. */
export const LATER = 'later:';

/** esbuild writes what a chunk needs of others at its beginning, and what it exports at its end. */
const IMPORT = /^import(?:\{([^}]*)\}from)?"\.\/([^"]+)\.js";/;
const EXPORT = /export\{([^}]*)\};\s*$/;

/** What esbuild makes of an import that LATER marks: by names, or as a whole. */
const LATE_REQUIRE = /\b__toESM\d*\(\s*require\("later:[^"]+"\)(?:,\s*1)?\s*\)|\brequire\("later:[^"]+"\)/g;

/**
 * What esbuild makes of `await import()`. Bundlers leave out a package that is not installed if its `require` stands in a `try`,
 * but not in a function there.
 */
const AWAITED_IMPORT = /\bPromise\.resolve\(\)\.then\(\(\)=>(__toESM\d*\(require\("[^"]+"\)\))\)/g;

/** Where a line has ended within a string. Bundlers indent the code that they take in, and with it the rest of the string. */
const STRING_GOES_ON = /(?<!\\)((?:\\\\)*)\\\n/g;

/** An ES module that gets the other chunks from `$load`: no name in our sources has a `$`, so none is hidden by it. */
export function withLoader(text: string): string {
  let constants = '';
  let rest = text;
  for (let found = IMPORT.exec(rest); found !== null; found = IMPORT.exec(rest)) {
    const [statement, names, chunk] = found;
    // An import without names would only keep an order, which nothing relies on: our modules have no side effects.
    if (names !== undefined) constants += `const{${names.replaceAll(' as ', ':')}}=$load("${chunk}");`;
    rest = rest.slice(statement.length);
  }
  return constants + rest;
}

/** A function that sets `module.exports`: an item of one of the files that the loader reads. */
export function asFunction(text: string): string {
  const body = withLoader(withClassNames(text.replace(/^#!.*\n/, ''))).replace(EXPORT, (_, names: string) => {
    const exported = names.split(',').map((each) => each.split(' as '));
    return `module.exports={${exported.map(([local, name = local]) => `${name}:${local}`)}};`;
  });
  const { code } = transformSync(body, {
    format: 'cjs',
    platform: 'node',
    target: 'node20',
    minifyWhitespace: true,
    minifySyntax: true,
    legalComments: 'inline',
    // Node prints the whole line in which an error was thrown.
    lineLimit: 120,
    // Jest has no other `import()` than `require`.
    supported: { 'dynamic-import': false },
    logOverride: { 'commonjs-variable-in-esm': 'silent' },
  });
  const requires = code
    .replace(STRING_GOES_ON, '$1')
    .replace(AWAITED_IMPORT, '$1')
    .replace(LATE_REQUIRE, (text) => `$later(()=>${text.replace(LATER, '')})`)
    .replace(/\brequire\("\.\/([^"]+)\.js"\)/g, '$load("$1")');
  return `(function(module,$load,$later){${requires}})`;
}

/** esbuild writes `var Engine=class _Engine` of a class that names itself, and users would read that in stack traces. */
function withClassNames(text: string): string {
  const form = /\bvar (\w+)=class _\1\b/g;
  const names = new Set([...text.matchAll(form)].map(([, name]) => name));
  return text
    .replace(form, 'class $1')
    .replace(/\b_(\w+)\b/g, (own, name: string) => (names.has(name) ? name : own));
}
