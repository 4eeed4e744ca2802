/**
 * A script's exact source must equal the string that JavaScript computes. If that is uncertain, extraction returns
 * nothing.
 */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are programs in strings
import { runInNewContext } from 'node:vm';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { toText } from '../../../../../src/base/bytes.ts';
import { readEmbeddedScripts } from '../../../../../src/script-tools/project/embedded/read-source-files.ts';
import { SourceModules } from '../../../../../src/script-tools/project/embedded/source/source-file.ts';

/** `«X»` in a source becomes a script that contains the value of X. */
const expand = (source: string): string =>
  source.replace(/«(.*?)»/g, (_, value) => `\`\n  return redis.call('GET', '\${${value}}')\n\``);

function exactText(source: string): string | undefined {
  const scripts = readEmbeddedScripts(new Map([['a.ts', expand(source)]]), new SourceModules('.'));
  const script = (scripts.find(({ name }) => name === 'S') ?? scripts[0])?.evaluateExactly();
  if (script === undefined) throw new Error('no script was found');
  expect(script.escapePlaces).toEqual([]);
  return script.dynamicFragments.length === 0 ? toText(script.text) : undefined;
}

it.each([
  "const P = 'a'; const S = «P»;",
  "const P: string = 'a' as const\nconst S = «P + 'b' + 1»",
  'const N = -1.5, M = 60; const S = «N + "" + M»;',
  "let P = 'a'; const S = «P».trim();",
  "const P = { a: { b: 'c' } } as const; const S = «P.a.b».trimStart();",
  "const P = Object.freeze({ a: 'b' }); const { a } = P; const S = «a»;",
  "const S = [«'a'», '', '-- end'].filter(Boolean).join('\\n');",
  "const key = (name: string) => `k:${name}`; const S = «key('a')»;",
  "function key(name: string) { return 'k:' + name; } const S = «key('a')»;",
  "const S = «'__P__ __P__'».replace(/__P__/g, 'a');",
  "let S = «'a'»; S += '-- more';",
  "class A { static readonly P = 'a'; } const S = «A.P»;",
  "const P = 'a'; function other(P: string) { return P; } const S = «P»;",
  "const P = 'a'; { const P = 'b'; } if (P) { console.log(P); } const S = «P»;",
  'const N = 60 * 1000; const S = «N»;',
  'const S = «1 + 2»;',
  'const S = «1e3»;',
  "enum E { A = 'a', B = 'b' } const S = «E.B»;",
  "function key(name: string): string { return 'k:' + name; } const S = «key('a')»;",
  "const P = { a: 'b', a: 'c' }; const S = «P.a»;",
  "const P = { a: 'b' } as const; [].concat(P); const S = «P.a»;",
  "const P = Object.freeze({ a: 'b' }); [].concat(P); const S = «P.a»;",
  "const S = «'a'»; function other() { let S = 1; S = 2; }",
  "var S = «'a'»; function other() { var S = 1; }",
  "let S; S = «'a'»;",
])('computes the same string as JavaScript for %s', (source) => {
  const real = runInNewContext(`${ts.transpile(expand(source), { target: ts.ScriptTarget.ES2022 })}; S`, {
    console: { log() {} },
  });
  expect(exactText(source)).toBe(real);
});

it.each([
  "const P = process.env.STAGE ?? 'dev'; const S = «P»;",
  "const S = «isMs ? 'a' : 'b'»;",
  "const S = «'a'» || other;",
  "class A { constructor(o) { this.p = o.p || 'a'; } run() { const S = «this.p»; } }",
  "class A { p = 'a'; set(p) { this.p = p; } run() { const S = «this.p»; } }",
  "const prefix = 'a'; const S = «options.prefix»;",
  "const P = 'a'; function make(P: string) { const S = «P»; }",
  "const P = 'a'; const make = ({ P }: Options): Script => { const S = «P»; };",
  "const P = 'a'; for (const P of all) { const S = «P»; }",
  "const P = 'a'; const S = (P = 'b') => «P»;",
  "let P = 'a'; export function set(value) { P = value; } const S = «P»;",
  'let N = 1; N++; const S = «N»;',
  "const P = { a: 'b', ...overrides }; const S = «P.a»;",
  "const P = { a: 'b' }; P.a = read(); const S = «P.a»;",
  "const P = { a: 'b' }; Object.assign(P, { a: env.a }); const S = «P.a»;",
  "const P = ['a']; P.push(more); const S = «P.join(':')»;",
  "const S = «['a', 'b'].join()»;",
  "let S = «'a'»; if (isLoud) S += 'redis.log(1, 1)';",
  "const S = «'a'».replace(/\\s+/g, ' ');",
  "const S = «'P'».replace('P', '$&$&');",
  "const S = «'a'».toUpperCase();",
  "const S = minify(«'a'»);",
  "const S = dedent«'a'»;",
])("doesn't claim to know a script's exact text when it is built by %s", (source) => {
  expect(exactText(source)).toBeUndefined();
});
