/** Compares the evaluator with Node on generated modules. A script is shipped with Node's text, shipped with a warning, or refused. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are programs in strings
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { selectScripts } from '../../../../../src/script-tools/project/embedded/embedded-script.ts';
import { Project, readEmbeddedScript } from '../../../../../src/script-tools/project/project.ts';
import { enterProject } from '../../../../support/temporary-project.ts';

const scriptWith = (value: string): string => `\`return redis.call('SET', KEYS[1], '\${${value}}')\``;

function evaluate(source: string, expression = 'S', name = 'S') {
  const real: string = new Function('exports', 'external', `${source}; return ${expression};`)(
    {},
    changeEverything,
  );
  const project = new Project(new Map([['a.js', source]]), '.');
  const accepted = selectScripts(project.scripts, name)
    .map((script) => script.evaluateExactly(name))
    .filter(({ dynamicFragments }) => dynamicFragments.length === 0);
  return {
    real,
    shipped: accepted.map(({ text }) => text),
    isGuess: accepted.some(({ escapePlaces }) => escapePlaces.length > 0),
    isRecognised: project.findMatchingScripts(real).length > 0,
  };
}

/** Plays a function from another module. */
function changeEverything(object: Record<string, unknown>): void {
  for (const [key, value] of Object.entries(object))
    if (typeof value === 'object') changeEverything(value as typeof object);
    else object[key] = 7;
}

/** `§` is the initial value, `@` the place that holds it, and `¤` the object that owns that place. */
const HOLDERS: readonly (readonly [declaration: string, place: string, owner: string])[] = [
  ['let P = §', 'P', ''],
  ['var P = §', 'P', ''],
  ['let first = 0, P = §', 'P', ''],
  ['const O = { P: § }', 'O.P', 'O'],
  ["const O = { inner: { 'P': § } }", 'O.inner.P', 'O.inner'],
  ['class O { static P = §; }', 'O.P', 'O'],
  ['class O { static all = { P: § }; }', 'O.all.P', 'O.all'],
];
const WRITES = [
  ...['=', '+=', '-=', '*=', '/=', '%=', '**=', '<<=', '>>=', '>>>=', '&=', '|=', '^=', '&&='].map(
    (each) => `@ ${each} 3`,
  ),
  ...[
    '@++',
    '--@',
    '(@) = 7',
    '@ = @ + 7',
    '[@] = [7]',
    '[, [@]] = [0, [7]]',
    '[...@] = [7]',
    '[@ = 7] = []',
  ],
  ...[
    '({ x: @ } = { x: 7 })',
    '({ x: { y: @ } } = { x: { y: 7 } })',
    'for (@ of [7]);',
    'for (@ in { x: 1 });',
    'for ([@] of [[7]]);',
  ],
  ...['`${@ = 7}`', 'Date ? (@ = 7) : 0', '0, @ = 7'],
];
const VARIABLE_WRITES = ['({ P } = { P: 7 })', "eval('P = 7')"];
const OWNER_WRITES = [
  ...[
    'delete @',
    "¤['P'] = 7",
    "Object.assign(¤, exports.options, { other: 1, 'P': 7 })",
    '(¤).P = 7',
    'Object.assign(¤, { P: 7 })',
    "Reflect.set(¤, 'P', 7)",
  ],
  ...[
    "Object.defineProperty(¤, 'P', { value: 7 })",
    '{ const alias = ¤; alias.P = 7; }',
    'Date ? Object.assign(¤, { P: 7 }) : 0',
  ],
  ...[
    '{ const set = (target) => { target.P = 7; }; set(¤); }',
    '{ ¤.set = function () { this.P = 7; }; ¤.set(); }',
  ],
  ...['[¤][0].P = 7', '{ const box = { it: ¤ }; box.it.P = 7; }', 'for (const each of [¤]) each.P = 7'],
  "{ const key = 'P'; ¤[key] = 7; }",
  "{ let key = 'P'; Reflect.set(¤, key, 7); }",
  "{ const key = 'P'; Object.assign(¤, { [key]: 7 }); }",
  '{ let alias; alias = ¤; alias.P = 7; }',
  '{ const box = {}; box.it = ¤; box.it.P = 7; }',
  '{ const { it: alias } = { it: ¤ }; alias.P = 7; }',
  '{ const set = (target = ¤) => { target.P = 7; }; set(); }',
  '{ const set = (box) => { box.it.P = 7; }; set({ it: ¤ }); }',
];
/** These write a property whose name the evaluator doesn't know, so they may or may not change `P`. */
const POSSIBLE_WRITES = [
  "¤['p'.toUpperCase()] = 7",
  "for (const name of ['other']) ¤[name] = 7",
  'delete ¤[exports.name]',
  "const key = 'p'.toUpperCase(); ¤[key] = 7",
  "let key = 'other'; key = 'P'; ¤[key] = 7",
  "let key = ''; key += 'P'; ¤[key] = 7",
  "const key = 'other'; ['P'].forEach((key) => { ¤[key] = 7; })",
  "const key = 'other'; for (const key of ['P']) ¤[key] = 7",
  'Object.assign(¤, exports.options)',
  'Object.assign(¤, { other: 1, ...exports.options })',
  "Object.assign(¤, { ['p'.toUpperCase()]: 7 })",
  'Object.assign(¤, { other: 1 } && { P: 7 })',
  'Reflect.set(¤, exports.name, 7)',
  'const alias = ¤; alias[exports.name] = 7',
];
const CONTEXTS = ['%', 'if (Date) %', 'try { % } finally {}', 'change(); function change() { % }'];
const READS = [
  '',
  'String(@)',
  'const copy = @',
  'const table = {}; table[@] = 1',
  'if (@ === 1) {}',
  'exports.other = @',
];
const OWNER_READS = [
  '¤.other = 1',
  "const key = 'other'; ¤[key] = 1",
  'Object.assign(¤, { other: 1 })',
  'Object.keys(¤)',
  'const copy = { ...¤ }',
  'const alias = ¤',
  'function read(it) { return it.P; } read(¤)',
  'exports.owner = ¤',
];

describe.each(HOLDERS)('%s', (declaration, place, owner) => {
  const fill = (statement: string, initial: string) =>
    `${declaration}; ${statement};`.replace('§', initial).replaceAll('@', place).replaceAll('¤', owner);
  const writes = [...WRITES, ...(owner ? OWNER_WRITES : VARIABLE_WRITES)].flatMap((write) =>
    CONTEXTS.map((context) => context.replace('%', write)),
  );

  it('is a wildcard in a script after any change', () => {
    const wrong = writes.filter((write) => {
      const { shipped, isRecognised } = evaluate(`${fill(write, '20')} const S = ${scriptWith(place)}`);
      return shipped.length > 0 || !isRecognised;
    });
    expect(wrong).toEqual([]);
  });

  it("doesn't ship the script that it held before a change", () => {
    const wrong = writes.filter((write) => {
      const { real, shipped } = evaluate(fill(write, scriptWith('20')), `String(${place})`, 'P');
      return shipped.some((text) => text !== real);
    });
    expect(wrong).toEqual([]);
  });

  it.each(owner ? POSSIBLE_WRITES : [])(
    'is shipped with a warning after %j, unless a certain change follows',
    (write) => {
      const shipped = [evaluate(`const S = ${scriptWith('20')}`).real];
      const interpolate = (code: string) => evaluate(`${fill(code, '20')} const S = ${scriptWith(place)}`);
      const hold = (code: string) => evaluate(fill(code, scriptWith('20')), `String(${place})`, 'P');
      expect(interpolate(write)).toMatchObject({ shipped, isGuess: true, isRecognised: true });
      expect(hold(write)).toMatchObject({ shipped, isGuess: true });
      for (const run of [interpolate, hold]) expect(run(`${write}; @ = 7`).shipped).toEqual([]);
    },
  );

  it.each([...READS, ...(owner ? OWNER_READS : [])])('stays exact after %j', (read) => {
    for (const { real, shipped, isGuess } of [
      evaluate(`${fill(read, '20')} const S = ${scriptWith(place)}`),
      evaluate(fill(read, scriptWith('20')), place, 'P'),
    ])
      expect({ shipped, isGuess }).toEqual({ shipped: [real], isGuess: false });
  });
});

it.each([
  ['const O = { inner: { P: 1 } }; const { inner } = O; inner.P = 2', 'O.inner.P'],
  ['const O = { P: 1, get P() { return 2; } }', 'O.P'],
  ['class O { static P = 1; static { this.P = 2; } }', 'O.P'],
  ['var P = 1; if (Date) { var P = 2; }', 'P'],
  ["let P = ''; if (Date) { P = 'a'; }", 'P'],
  ['let f = () => 1; if (Date) { f = () => 2; }', 'f()'],
  ["const P = 'a', O = { P }; O.P += 'b'", 'O.P'],
  ...['L.push(3)', 'L.length = 1', 'L[0] = 3', '[].push.call(L, 3)', 'L.reverse()'].map((change) => [
    `const L = [1, 2]; ${change}`,
    "L.join(':')",
  ]),
])('after %s, %s is a wildcard', (setup, value) => {
  expect(evaluate(`${setup}; const S = ${scriptWith(value)}`)).toMatchObject({
    shipped: [],
    isRecognised: true,
  });
});

it.each([
  ['class A { S = §; } class B { constructor(text) { this.S = text; } }', 'new A().S'],
  ['class A { static S = §; constructor(options) { Object.assign(this, options); } }', 'A.S'],
  ['const O = { S: § }; exports.add?.(O); const other = {}; other.S = 1', 'O.S'],
  ['class A { S = §; constructor(options) { Object.assign(this, options); } }', 'new A().S'],
  [
    "class A { S = §; run() {} constructor() { for (const f of ['run']) this[f] = this[f].bind(this); } }",
    'new A().S',
  ],
  ['let S = §; function clear(S) { S = 1; }', 'S'],
])('ships a script beside a write to something else in %s', (code, expression) => {
  const { real, shipped } = evaluate(code.replace('§', scriptWith('1')), expression);
  expect(shipped).toEqual([real]);
});

it.each(['in O', 'instanceof Date'])(
  "isGuess of a write under a key that only starts with a string: 'x' %s",
  (test) => {
    const code = `const O = { S: ${scriptWith('1')} }; const key = 'x' ${test} ? 'x' : 'S'; O[key] = 'return 2'`;
    expect(evaluate(code, 'O.S').isGuess).toBe(true);
  },
);

describe('an object that other code receives', () => {
  const OBJECTS = 'const O = { P: 1, inner: { P: 2 } }, L = [3, 4]';
  const SCRIPT = scriptWith("O.P + ':' + O.inner.P + L.join(',')");
  const evaluateWith = (code: string, expression?: string) =>
    evaluate(`${OBJECTS}; ${code.replace('§', SCRIPT)}`, expression);

  it.each([
    'const S = §; external(O); external(L)',
    'const S = §; set(O); function set(it) { it.P = 7; }',
    'const S = §; start(); function start() { external({ options: O }); }',
    'function start(options = O) { external(options); start; } const S = §; start()',
    'class A { constructor() { external(O); } } const S = §; new A()',
    'class A { constructor(options) { this.limit = options.P; } } new A(O); const S = §',
    'const read = async (it) => it.P; read(O); const S = §',
    'const read = it => it.P; read(O); const S = §',
    'JSON.stringify({ all: [O, L], ...O }); const S = §',
    'const { P } = O; const S = §',
    'const all = { limits: O, L }; exports.all = all; String(all.limits.P); const S = §',
    'O.valueOf(); class A { constructor() { this.P = 7; } } const S = §',
    "const require = () => Object; const Redis = require('ioredis'); new Redis(O); const S = §",
    'const isSet = O ? O === L : O && 1; L.entries(); L.toSorted(); const S = §',
    "exports.redis?.defineCommand('a', O); const S = §",
  ])('stays exact in %s', (code) => {
    const { real, shipped, isGuess } = evaluateWith(code);
    expect({ shipped, isGuess }).toEqual({ shipped: [real], isGuess: false });
  });

  it.each([
    ['start(); const S = §; function start() { next(); } function next() { external(O); }', 'S'],
    ['start().next(); const S = §; function* start() { external(O); }', 'S'],
    ['function unused() {} external(O); const S = §', 'S'],
    ['const start = function other() { external(O); }; start(); const S = §', 'S'],
    ['class A { static { external(O); } } const S = §', 'S'],
    ['class A { constructor(options) { external(options); } } new A(O); const S = §', 'S'],
    ['const S = () => §; external(O)', 'S()'],
    ['class A { S = §; } external(O)', 'new A().S'],
    ['const A = { get() { const S = §; return S; } }; external(O)', 'A.get()'],
    ['for (const i of [1, 2]) { var S = §; external(O); }', 'S'],
    ['const all = { limits: O }; external(all.limits); const S = §', 'S'],
    ['external(Object.freeze({ O })); const S = §', 'S'],
    ['const { P, ...rest } = O; external(rest); const S = §', 'S'],
    [`const inner = O.inner; external(O); const S = ${scriptWith('inner.P')}`, 'S'],
    ['external(L); const S = §', 'S'],
    [`const F = Object.freeze({ inner: { P: 1 } }); external(F); const S = ${scriptWith('F.inner.P')}`, 'S'],
  ])('is shipped as declared, with a warning, in %s', (code, expression) => {
    expect(evaluateWith(code, expression)).toEqual({
      real: expect.stringContaining('7'),
      shipped: [expect.not.stringContaining('7')],
      isGuess: true,
      isRecognised: true,
    });
  });

  const HARMLESS = [
    'exports.logger?.info({ O, L })',
    'class A { constructor(options) { this.options = options; } } new A(O)',
    'class B { set() { this.options.P = 7; this.P = 7; } } O.valueOf()',
    'const copy = { ...O }; copy.P = 7',
    'const copy = { ...O, inner: { ...O.inner } }; copy.inner.P = 7',
    'const copy = [...L]; copy.push(7)',
    'const read = (it) => it.P; const write = (it) => { it.P = 7; }; read(O); write({})',
    'const change = (it) => { it = { ...it }; it.P = 7; }; change(O)',
    'L.reduceRight(Math.max)',
    'const own = { P: O.P }; own.P = 7',
    'const set = (O) => { const it = O; it.P = 7; }; set({})',
  ];
  const HIDDEN_WRITES = [
    'external(O)',
    'external({ L })',
    'external({ ...O })',
    'Object.values({ O }).forEach(external)',
  ];
  const VISIBLE_WRITES = [
    'O.P = 7',
    'delete O.inner.P',
    'const list = L; list.push(7)',
    'const { inner } = O; inner.P = 7',
    'const copy = { ...O }; copy.inner.P = 7',
    "const set = (it) => Reflect.set(it, 'P', 7); set(O)",
    'class C { constructor(options) { this.options = options; } set() { this.options.P = 7; } } new C(O).set()',
  ];

  it('has no text after a visible write, and is marked as a guess whenever its text is wrong', async () => {
    const declared = evaluateWith('const S = §').real;
    const programs = fc.shuffledSubarray([...HARMLESS, ...HIDDEN_WRITES, ...VISIBLE_WRITES], {
      maxLength: 4,
    });
    await fc.assert(
      fc.property(programs, (blocks) => {
        const { real, shipped, isGuess } = evaluateWith(
          `${blocks.map((block) => `{ ${block}; }`).join(' ')} const S = §`,
        );
        const isWritten = blocks.some((block) => VISIBLE_WRITES.includes(block));
        expect(shipped).toEqual(isWritten ? [] : [declared]);
        expect(shipped.filter((text) => text !== real && !isGuess)).toEqual([]);
      }),
      { numRuns: 500, seed: 1 },
    );
  });

  it('is refused with the place and the fix unless that code is known to read, but may be guessed', async () => {
    const warn = vi.spyOn(console, 'error').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const use = (from: string) =>
      `import { Redis } from '${from}'; ${OBJECTS};\nnew Redis(O);\nconst S = ${SCRIPT};`;
    enterProject({
      'a.mjs': use('ioredis'),
      'b.mjs': use('other'),
      'c.mjs': use('./writer.mjs'),
      'writer.mjs': 'export function Redis(options) { options.P = 7; }',
    });
    const read = (file: string) => readEmbeddedScript({ file, name: 'S' }, false);
    expect((await read('a.mjs')).text).toContain('1:23,4');
    await expect(read('b.mjs')).rejects.toThrow(/^b\.mjs:2: .* S .*"as const" or Object\.freeze/);
    expect((await readEmbeddedScript({ file: 'b.mjs', name: 'S' }, true)).text).toContain('1:23,4');
    await expect(read('c.mjs')).rejects.toThrow('only known at run time');
    expect(warn.mock.calls).toEqual([
      [expect.stringMatching(/^Warning: b\.mjs:2: .* S .*most likely value/)],
    ]);
  });
});

it('never computes another value than Node for a random expression', async () => {
  const { expression } = fc.letrec<{ expression: string }>((tie) => ({
    expression: fc.oneof(
      { maxDepth: 4 },
      fc.constantFrom('6', '60', '1_000', '1e3', '0x10', '.5', '(-2)', '0', 'N', "'3'", 'twice(4)'),
      fc
        .tuple(
          tie('expression'),
          fc.constantFrom(...'+ + - * * / % ** << >> | < || &&'.split(' ')),
          tie('expression'),
        )
        .map((parts) => parts.join(' ')),
      fc
        .tuple(
          fc.constantFrom(
            '(#)',
            'String(#)',
            '(#).toString()',
            '(#).toString(2)',
            '`${#}`',
            'twice(#)',
            '(N ? # : 1)',
          ),
          tie('expression'),
        )
        .map(([form, inner]) => form.replace('#', inner)),
    ),
  }));
  let exactCount = 0;
  await fc.assert(
    fc.property(expression, (value) => {
      const { real, shipped, isRecognised } = evaluate(
        `const N = 7, twice = (n) => n * 2; const P = ${value}; const S = ${scriptWith('P')}`,
      );
      expect([isRecognised, shipped.filter((text) => text !== real)]).toEqual([true, []]);
      exactCount += shipped.length;
    }),
    { numRuns: 1000, examples: [["6 + ('3' && 6)"], ["(N < 1 ? '3' : 6) + 6 + 60"]] },
  );
  expect(exactCount).toBeGreaterThan(500);
});

it("gives each of a factory's scripts its own text, and refuses a variant that it can't compute", () => {
  const made = evaluate(
    `const make = (s) => ${scriptWith('s * 1000')}; const FIRST = make(1); const S = make(60)`,
  );
  expect(made.shipped).toEqual([made.real]);
  expect(
    evaluate(`const FIRST = ${scriptWith('1')}; const S = FIRST.replace(/\\bSET\\b/g, 'APPEND')`).shipped,
  ).toEqual([]);
});

it.each([
  ['b.mjs', 'export const O = Object.freeze({ P: 6 * 60 });', '', undefined],
  ['b.mjs', 'export const O = { P: 1 };', '', 'b.mjs:1: this line lets code change'],
  ['b.mjs', 'export const O = { P: 1 };', 'O.P = 2;', 'only known at run time'],
  ['b.mjs', 'export let O = { P: 1 }; O = { P: 2 };', '', 'only known at run time'],
  ['b.mjs', "const O = { P: 1 }; export * from './c.mjs';", '', undefined],
  ['b.mjs', "import * as O from './c.mjs'; export { O };", '', undefined],
  ['b.cjs', 'const O = Object.freeze({ P: 1 }); module.exports = { O };', '', undefined],
  ['b.cjs', 'const O = { P: 1 }; module.exports = { O };', '', 'lets code change'],
  [
    'b.cjs',
    'const O = { P: 1 }, other = Object.freeze({ P: 2 }); module.exports = { O: other };',
    '',
    undefined,
  ],
  ['b.cjs', 'exports.O = exports.other = void 0; exports.O = Object.freeze({ P: 1 });', '', undefined],
  ['b.cjs', 'exports.O = { P: 1 }; exports.O.P = 2;', '', 'only known at run time'],
])('with an import from %s, %j, followed by %j, the refusal is %s', async (file, source, change, refusal) => {
  enterProject({
    'a.mjs': `import { O } from './${file}'; ${change} export const S = ${scriptWith('O.P')};`,
    [file]: source,
    'c.mjs': 'export const O = Object.freeze({ P: 3 }), P = 4;',
  });
  const { S } = await import(pathToFileURL(resolve('a.mjs')).href);
  const read = readEmbeddedScript({ file: 'a.mjs', name: 'S' }, false);
  if (refusal === undefined) expect((await read).text).toBe(S);
  else await expect(read).rejects.toThrow(refusal);
});

it.each([
  ['export const O = { P: 1 }; const S = §', true],
  ['const O = { P: 1 }; function f() { const S = §; }', true],
  ['export const O = { P: 1 }; function f() { const S = §; }', false],
  ['const O = { P: 1 }; function f() { const S = §; } export { O };', false],
  ['const O = { P: 1 }; function f() { const S = §; } module.exports = { O };', false],
])("in %j, the script is safe from the module's importers: %s", (source, isSafe) => {
  const [script] = new Project(new Map([['a.js', source.replace('§', scriptWith('O.P'))]]), '.').scripts;
  expect(script?.evaluateExactly()).toMatchObject({
    dynamicFragments: [],
    escapePlaces: { length: isSafe ? 0 : 1 },
  });
});
