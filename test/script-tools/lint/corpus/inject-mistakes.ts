/** Finds the complete scripts in a repository, injects one mistake at a time, and runs the linter on the result. */
import { readFileSync } from 'node:fs';
import { fromText, toText } from '../../../../src/base/bytes.ts';
import { decodeServerFile, decodeSource } from '../../../../src/base/file/decode.ts';
import { parseIncludeLine, readExpanded } from '../../../../src/embedded/scripting/include/expand.ts';
import type { Rule, RuleName } from '../../../../src/script-tools/lint/diagnostic/rule.ts';
import { createScriptLinter, type ScriptLinter } from '../../../../src/script-tools/lint/lint.ts';
import { RULES } from '../../../../src/script-tools/lint/rule-table.ts';
import { makeSandboxes } from '../../../../src/script-tools/lint/sandbox/globals.ts';
import { checkFiles } from '../../../../src/script-tools/project/check/check-files.ts';
import { listHeaderDeclarations } from '../../../../src/script-tools/project/check/fragment.ts';
import { readEmbeddedScripts } from '../../../../src/script-tools/project/embedded/read-source-files.ts';
import { SourceFile } from '../../../../src/script-tools/project/embedded/source/file-position.ts';
import { isSourceFile } from '../../../../src/script-tools/project/embedded/source/script-selector.ts';
import { SourceModules } from '../../../../src/script-tools/project/embedded/source/source-file.ts';
import type { SeededRandom } from '../../../../src/test-tools/lab/world/random.ts';
import { LuaError } from '../../../../src/vm/index.ts';
import type { Change, MistakeKind } from './change.ts';
import { EXPIRY_MISTAKES } from './expiry.ts';
import { editsIn, generateHost, type Host, LUA_FILE, originalHost, STRINGS, spanIn } from './host.ts';
import { applyEdits, type Edit, ParsedScript } from './parsed-script.ts';
import { PRODUCTION_MISTAKES } from './production-mistakes.ts';
import { TYPOS } from './typos.ts';

export const KINDS: readonly MistakeKind[] = [...PRODUCTION_MISTAKES, ...EXPIRY_MISTAKES, ...TYPOS];
export const isOptIn = (name: RuleName): boolean => (RULES[name] as Rule).isOptional === true;

/** Lua that uses any other global is a script fragment, or isn't meant for Redis. */
const GLOBALS =
  /^(?:redis|KEYS|ARGV|cjson|cmsgpack|struct|bit|string|table|math|to(?:number|string)|type|unpack|i?pairs|next|select|x?pcall|error|assert|[sg]etmetatable|raw\w+|loadstring)$/;
/** The number of characters on each side of a change that are compared to detect duplicates. */
const CONTEXT_LENGTH = 40;

export interface Script {
  readonly path: string;
  readonly text: string;
  readonly host?: Host | undefined;
}

export interface Trial {
  readonly kind: MistakeKind;
  readonly script: Script;
  readonly change: Change;
  /** The form of the string literal. */
  readonly form: string;
  /**
   * Whether the default rules detect it in the Lua file and in the string; then the same with the kind's opt-in rules,
   * if any.
   */
  readonly found: readonly boolean[];
}

/** Returns the candidate scripts in these files: Lua files with their includes expanded, and fully constant strings. */
export async function scriptsIn(files: readonly string[]): Promise<readonly Script[]> {
  const read = async (file: string) => decodeServerFile(readFileSync(file));
  const paths = files.filter((path) => path.endsWith('.lua'));
  const wholes = await Promise.all(
    paths.map(async (path) => ({ path, ...(await readExpanded(path, read)) })),
  );
  const parts = new Set(wholes.flatMap(({ includedFiles }) => [...includedFiles]));
  const lua = wholes
    .filter(({ path }) => !parts.has(path))
    .map(({ path, text }) => {
      const lines = toText(text).split('\n');
      return { path, text: lines.filter((line) => parseIncludeLine(path, line) === undefined).join('\n') };
    });
  const sources = new Map(files.filter(isSourceFile).map((path) => [path, decodeSource(readFileSync(path))]));
  const strings = readEmbeddedScripts(sources, new SourceModules('.')).filter(
    ({ dynamicFragments }) => dynamicFragments.length === 0,
  );
  return [
    ...lua,
    ...strings.map((script) => ({
      path: script.file,
      text: toText(script.text),
      host: originalHost(script),
    })),
  ];
}

export class MistakeInjector {
  readonly #vm = makeSandboxes().vm;
  readonly #linters = [
    {},
    Object.fromEntries(
      (Object.keys(RULES) as RuleName[]).filter(isOptIn).map((name) => [name, 'warning' as const]),
    ),
  ].map((rules) => createScriptLinter({ rules }));
  /** The scripts seen in all repositories so far, without whitespace. */
  readonly #seen = new Set<string>();

  readonly #maxOfAKind: number;

  constructor(maxOfAKind: number) {
    this.#maxOfAKind = maxOfAKind;
  }

  get scriptCount(): number {
    return this.#seen.size;
  }

  /** Injects these kinds of mistakes into the scripts of one repository. */
  async injectMistakes(
    all: readonly Script[],
    kinds: readonly MistakeKind[],
    random: SeededRandom,
  ): Promise<readonly Trial[]> {
    const scripts = all.flatMap((script) =>
      this.#parseIfComplete(script).map((parsed) => ({ script, parsed })),
    );
    // As when linting the whole repository, using a name that a header declares makes a script look like a fragment.
    const declared = new Set(all.flatMap(({ text }) => listHeaderDeclarations(text)));
    const trials: Trial[] = [];
    for (const kind of kinds) {
      const own = random.fork(kind.name);
      const places = scripts
        .flatMap(({ script, parsed }) =>
          kind
            .changes(parsed)
            .flatMap((change) => (change ? [{ script, change, rank: own.nextFloat() }] : [])),
        )
        .sort((a, b) => a.rank - b.rank);
      const [taken, firstForm] = [new Set<string>(), own.nextInt(0, STRINGS.length - 1)];
      for (const { script, change } of places) {
        if (taken.size === this.#maxOfAKind) break;
        const { start, end } = change.edits[0]!;
        const context = script.text.slice(Math.max(0, start - CONTEXT_LENGTH), end + CONTEXT_LENGTH);
        if (
          taken.has(context) ||
          this.#compiles(applyEdits(script.text, change.edits)) === kind.rules.includes('syntax')
        )
          continue;
        const form = STRINGS[(firstForm + taken.add(context).size) % STRINGS.length] ?? LUA_FILE;
        const string =
          script.host && editsIn(script.host, change.edits) ? script.host : generateHost(script.text, form);
        const found: boolean[] = [];
        for (const linter of this.#linters.slice(0, kind.rules.some(isOptIn) ? 2 : 1))
          for (const host of [generateHost(script.text, LUA_FILE), string])
            found.push(await isDetected({ kind, change, host, linter, declared }));
        trials.push({ kind, script, change, form: string.form, found });
      }
    }
    return trials;
  }

  #parseIfComplete({ text }: Script): readonly ParsedScript[] {
    const id = text.replace(/\s+/g, '');
    if (this.#seen.has(id) || !/\bredis\.p?call\b/.test(text) || !this.#compiles(text)) return [];
    const parsed = new ParsedScript(text);
    if (parsed.uses.nodes.some((node) => node.kind === 'name' && !node.variable && !GLOBALS.test(node.name)))
      return [];
    this.#seen.add(id);
    return [parsed];
  }

  #compiles(text: string): boolean {
    try {
      this.#vm.compileLazily(fromText(text.replace(/^#!/, '--')), '@planted');
      return true;
    } catch (error) {
      if (error instanceof LuaError) return false;
      throw error;
    }
  }
}

interface Check {
  readonly kind: MistakeKind;
  readonly change: Change;
  readonly host: Host;
  readonly linter: ScriptLinter;
  readonly declared: ReadonlySet<string>;
}

/** Whether the kind's rules report more diagnostics at the changed spans than they did before the change. */
async function isDetected({ kind, change, host, linter, declared }: Check): Promise<boolean> {
  const spans = kind.rules.includes('syntax')
    ? [{ start: 0, end: host.source.length }]
    : change.places.map((span) => spanIn(host, span));
  const count = async (edits: readonly Edit[]): Promise<number> => {
    const file = new SourceFile(host.path, applyEdits(host.source, edits));
    const moved = (at: number): number =>
      edits.reduce((sum, { start, end, text }) => (end <= at ? sum + text.length - (end - start) : sum), at);
    const { diagnostics } = checkFiles([{ path: file.path, isNamedExplicitly: false }], {
      linters: { linterFor: () => linter },
      readEditorText: (path) => (path === file.path ? file.source : undefined),
      isDeclaredElsewhere: (name) => declared.has(name),
    });
    const offsets = diagnostics
      .filter((each) => each.file === file.path && kind.rules.includes(each.rule))
      .map((each) => file.offsetOf(each));
    return offsets.filter((at) => spans.some(({ start, end }) => moved(start) <= at && at <= moved(end)))
      .length;
  };
  const after = await count(editsIn(host, change.edits) ?? []);
  return after > 0 && after > (await count([]));
}
