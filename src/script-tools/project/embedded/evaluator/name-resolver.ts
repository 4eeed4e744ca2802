/** Resolves variables, class fields and imports to their values, and doubts those that the source may change. */
import { type Declaration, type TokenPosition, textOf } from '../source/declaration.ts';
import type { SourceFile } from '../source/file-position.ts';
import type { Fragment } from '../source/fragment.ts';
import { languageOf } from '../source/host-language.ts';
import { SourceModule, type SourceModules } from '../source/source-file.ts';
import { applyChanges, type Change } from './change.ts';
import {
  findFieldChanges,
  findImportChanges,
  findVariableChanges,
  isExported,
  isReadAfterExport,
} from './exactness.ts';
import { findArgumentWrites } from './mutation.ts';
import {
  concatenate,
  type Evaluator,
  fileContentsAsValue,
  type ImportMode,
  MAX_REFERENCE_DEPTH,
  type Scope,
  toFragments,
  UNKNOWN,
  type Value,
  withLineBreak,
} from './value.ts';

const NO_ARGUMENTS: ReadonlyMap<string, Value> = new Map();

export class NameResolver {
  readonly #evaluator: Evaluator;
  readonly #sourceModules: SourceModules;
  readonly #importMode: ImportMode;
  readonly #valueByDeclaration = new Map<Declaration, Value>();

  constructor(evaluator: Evaluator, sourceModules: SourceModules, importMode: ImportMode) {
    this.#evaluator = evaluator;
    this.#sourceModules = sourceModules;
    this.#importMode = importMode;
  }

  /** Returns the scope of a module's top level. */
  createScope(sourceModule: SourceModule, referenceDepth = 0): Scope {
    return { evaluator: this.#evaluator, sourceModule, argumentsByName: NO_ARGUMENTS, referenceDepth };
  }

  /** Resolves the name in `this.name` or `Limiter.name`. */
  resolveField(use: TokenPosition, scope: Scope): Value {
    const { sourceModule } = scope;
    const [only, another] = sourceModule.declarations.byName.get(textOf(use.tokens[use.index]) ?? '') ?? [];
    if (only === undefined || another !== undefined) return UNKNOWN;
    return this.#check(this.#evaluateDeclaration(only, scope), scope, () =>
      findFieldChanges(sourceModule, only, use),
    );
  }

  /** The first pass over a file skips this for speed. The checks only understand JavaScript, so matching trusts other languages. */
  #check(value: Value, { sourceModule }: Scope, findChanges: () => readonly Change[]): Value {
    const isWanted =
      this.#importMode === 'all'
        ? languageOf(sourceModule.file.path) === undefined
        : this.#importMode === 'exact';
    if (!isWanted || value.kind === 'unknown') return value;
    const isObject = value.kind === 'members' || value.kind === 'list';
    const changes = findChanges();
    const imported =
      isObject && this.#evaluator.isExact
        ? changes.flatMap((change) => this.#findImportedWrites(change, sourceModule))
        : [];
    return applyChanges(value, [...changes, ...imported], this.#evaluator);
  }

  /** Follows an escaping value into a function that is imported from another of the project's files. */
  #findImportedWrites({ call, path }: Change, from: SourceModule): readonly Change[] {
    const imported = call && from.declarations.imports.get(call.callee);
    if (call === undefined || imported === undefined) return [];
    const file = this.#openImport(from, imported.from);
    return file instanceof SourceModule
      ? findArgumentWrites(file, { ...call, callee: imported.name }, path)
      : [];
  }

  /** Returns the result of importing a file: a module's exports, or the text of a Lua file. */
  importFile(name: string | undefined, from: SourceModule): Value {
    const file = name === undefined ? undefined : this.#openImport(from, name);
    if (file === undefined) return UNKNOWN;
    if (file instanceof SourceModule) return this.#createNamespace(file, 0);
    return fileContentsAsValue(file);
  }

  #openImport(from: SourceModule, name: string): SourceModule | SourceFile | undefined {
    const file = this.#sourceModules.resolveImport(from.file, name);
    return this.#importMode === 'scripts' && file instanceof SourceModule && !file.mayHaveScript
      ? undefined
      : file;
  }

  #createNamespace(sourceModule: SourceModule, referenceDepth: number): Value {
    const getMember = (name: string) => this.#resolveExport(sourceModule, name, referenceDepth);
    return { kind: 'members', getMember, immutability: 'shallow' };
  }

  #resolveExport(sourceModule: SourceModule, name: string, referenceDepth: number): Value {
    const offset = sourceModule.declarations.resolve(name, Number.POSITIVE_INFINITY)?.offset ?? 0;
    return this.#shareWithImporters(
      this.#findExport(sourceModule, name, referenceDepth),
      sourceModule,
      offset,
    );
  }

  /** Any module may import an object and change it, and those modules aren't read. */
  #shareWithImporters(value: Value, { file }: SourceModule, offset: number): Value {
    if (!this.#evaluator.isExact) return value;
    return applyChanges(
      value,
      [{ kind: 'escape', path: [], place: file.positionOf(offset) }],
      this.#evaluator,
    );
  }

  #findExport(sourceModule: SourceModule, name: string, referenceDepth: number): Value {
    const { exports, starExports } = sourceModule.declarations;
    const scope = this.createScope(sourceModule, referenceDepth);
    if (referenceDepth > MAX_REFERENCE_DEPTH) return UNKNOWN;
    const shown = exports.get(name) ?? name;
    if (typeof shown !== 'string') return this.#resolveImport(shown, sourceModule, referenceDepth + 1);
    const own = sourceModule.declarations.resolve(shown, Number.POSITIVE_INFINITY);
    if (own !== undefined && (exports.has(name) || isExported(sourceModule, own)))
      return this.resolveVariable(shown, { declaration: own, at: own.block.end }, scope);
    if (exports.has(name) && sourceModule.declarations.imports.has(shown))
      return this.resolveName(shown, 0, scope);
    const common = sourceModule.declarations.resolve('exports', Number.POSITIVE_INFINITY);
    const all =
      common === undefined
        ? UNKNOWN
        : this.resolveVariable('exports', { declaration: common, at: common.block.end }, scope);
    const member = all.kind === 'members' ? all.getMember(name) : UNKNOWN;
    if (member.kind !== 'unknown') return member;
    for (const from of starExports) {
      const value = this.#resolveImport({ from, name }, sourceModule, referenceDepth + 1);
      if (value.kind !== 'unknown') return value;
    }
    // An ES module keeps its other variables private. Generated CommonJS exports them in many ways, such as through getters.
    if (own === undefined || sourceModule.findWord('export').length > 0) return UNKNOWN;
    const value = this.resolveVariable(shown, { declaration: own, at: own.block.end }, scope);
    return all.kind === 'members' ? this.#evaluator.doubt(value) : value;
  }

  #resolveImport(
    { from, name }: { readonly from: string; readonly name: string },
    sourceModule: SourceModule,
    depth: number,
  ): Value {
    const file = this.#openImport(sourceModule, from);
    if (file === undefined) return UNKNOWN;
    if (!(file instanceof SourceModule)) return fileContentsAsValue(file);
    if (name === '*') return this.#createNamespace(file, depth);
    return this.#resolveExport(file, name, depth);
  }

  resolveName(name: string, at: number, scope: Scope): Value {
    const given = scope.argumentsByName.get(name);
    if (given !== undefined) return given;
    const { sourceModule, referenceDepth } = scope;
    const declaration = sourceModule.declarations.resolve(name, at);
    if (declaration !== undefined) {
      const value = this.resolveVariable(name, { declaration, at }, scope);
      const isShared = this.#evaluator.isExact && isReadAfterExport(sourceModule, name, declaration, at);
      return isShared ? this.#shareWithImporters(value, sourceModule, declaration.offset) : value;
    }
    const imported = sourceModule.declarations.imports.get(name);
    if (imported === undefined) return UNKNOWN;
    const value = this.#resolveImport(imported, sourceModule, referenceDepth + 1);
    return this.#check(value, scope, () => findImportChanges(sourceModule, name, at));
  }

  resolveVariable(
    name: string,
    { declaration, at }: { readonly declaration: Declaration; readonly at: number },
    scope: Scope,
  ): Value {
    return this.#check(this.#evaluateDeclaration(declaration, scope), scope, () =>
      findVariableChanges(scope.sourceModule, name, declaration, at),
    );
  }

  /** Evaluates a declared variable, including everything that is appended to it. */
  #evaluateDeclaration(declaration: Declaration, { sourceModule, referenceDepth }: Scope): Value {
    const known = this.#valueByDeclaration.get(declaration);
    if (known !== undefined) return known;
    this.#valueByDeclaration.set(declaration, UNKNOWN); // Guards against a circular definition.
    const scope = this.createScope(sourceModule, referenceDepth + 1);
    const { tokens, index } = declaration.value;
    const first = this.#evaluator.evaluateExpression(tokens, index, scope).value;
    const own =
      declaration.member === undefined
        ? first
        : first.kind === 'members'
          ? first.getMember(declaration.member)
          : UNKNOWN;
    const all = declaration.appendedValues.map(({ value, block, addsLineBreak }): readonly Fragment[] => {
      const added = this.#evaluator.evaluateExpression(value.tokens, value.index, scope);
      const isSure = block === declaration.block;
      const range = [value.tokens[value.index], value.tokens[added.nextIndex - 1]] as const;
      const fragments = toFragments(isSure ? added.value : UNKNOWN, range, scope);
      return addsLineBreak ? withLineBreak(fragments) : fragments;
    });
    const sum = all.length === 0 || own.kind !== 'text' ? own : concatenate([own.fragments, ...all]);
    const value = all.length > 0 && own.kind === 'text' && own.isNumber ? UNKNOWN : sum;
    this.#valueByDeclaration.set(declaration, value);
    return value;
  }
}
