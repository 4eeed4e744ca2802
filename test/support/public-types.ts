/** Walks every type that a user can reach from the entry points, with the TypeScript compiler. */
import ts from 'typescript';

export interface PublicTypeFaults {
  /** Interfaces and classes that a value has, but that no entry point exports. With `declaration`, tsc can't name them. */
  readonly unnamed: readonly ts.Symbol[];
  /** Optional properties that users pass, and that reject `undefined` under `exactOptionalPropertyTypes`. */
  readonly exact: readonly ts.Declaration[];
  /** The number of interfaces and classes that the walk has reached. */
  readonly checkedCount: number;
}

/** `'in'` for a value that the user passes to tidelock, and `'out'` for one that the user receives. */
type Direction = 'in' | 'out' | 'unknown';

const OF_PARAMETERS = { in: 'out', out: 'in', unknown: 'unknown' } as const;

/** Generic types can expand forever, so each declaration is only visited with this many type arguments. */
const MAX_INSTANTIATIONS = 50;

/** @param root the directory with the package's own files */
export function findPublicTypeFaults(entries: readonly string[], root: string): PublicTypeFaults {
  const program = ts.createProgram(entries, {
    module: ts.ModuleKind.Preserve,
    target: ts.ScriptTarget.ESNext,
    strict: true,
    exactOptionalPropertyTypes: true,
    types: ['node'],
  });
  const checker = program.getTypeChecker();
  const exported = new Set(
    entries
      .flatMap((entry) => checker.getSymbolAtLocation(program.getSourceFile(entry) as ts.Node) ?? [])
      .flatMap((module) => checker.getExportsOfModule(module))
      .map((each) => (each.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(each) : each)),
  );
  const walk = new TypeWalk(checker, root.replaceAll('\\', '/'));
  for (const symbol of exported) {
    if (symbol.flags & ts.SymbolFlags.Value) walk.visit(checker.getTypeOfSymbol(symbol), 'out');
    if (symbol.flags & ts.SymbolFlags.Type) walk.visit(checker.getDeclaredTypeOfSymbol(symbol), 'unknown');
  }
  return {
    unnamed: [...walk.named].filter((each) => !exported.has(each)),
    exact: [...walk.exact],
    checkedCount: walk.named.size,
  };
}

class TypeWalk {
  readonly named = new Set<ts.Symbol>();
  readonly exact = new Set<ts.Declaration>();
  readonly #checker: ts.TypeChecker;
  readonly #root: string;
  readonly #seen = new Map<Direction, Map<object, Set<ts.Type>>>();

  constructor(checker: ts.TypeChecker, root: string) {
    this.#checker = checker;
    this.#root = root;
  }

  visit(type: ts.Type, direction: Direction): void {
    const seen = this.#seen
      .getOrInsert(direction, new Map())
      .getOrInsert(type.aliasSymbol ?? type.symbol ?? type, new Set());
    const isOwn = type.symbol?.declarations?.every((each) => this.#isOwn(each)) === true;
    if (seen.has(type) || (isOwn && seen.size >= MAX_INSTANTIATIONS)) return;
    seen.add(type);
    for (const part of this.#listParts(type)) this.visit(part, direction);
    if (!(type.flags & ts.TypeFlags.Object)) return;
    if (isOwn && type.symbol.flags & (ts.SymbolFlags.Interface | ts.SymbolFlags.Class))
      this.named.add(type.symbol);
    // An instance of a class is always created by tidelock, even if the user passes it back.
    const own = type.symbol?.flags & ts.SymbolFlags.Class ? 'out' : direction;
    for (const property of type.getProperties()) this.#visitProperty(property, own);
    for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()])
      this.#visitSignature(signature, own);
    if (isOwn) for (const index of this.#checker.getIndexInfosOfType(type)) this.visit(index.type, own);
  }

  #listParts(type: ts.Type): readonly ts.Type[] {
    if (type.isUnionOrIntersection()) return type.types;
    if (type.flags & ts.TypeFlags.Instantiable) return [type.getConstraint() ?? []].flat();
    const isReference = (type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference;
    return isReference ? this.#checker.getTypeArguments(type as ts.TypeReference) : [];
  }

  #visitProperty(property: ts.Symbol, direction: Direction): void {
    const [declaration] = property.declarations ?? [];
    if (!this.#isOwn(declaration) || property.name.startsWith('#')) return;
    const type = this.#checker.getTypeOfSymbol(property);
    const isOption = property.flags & ts.SymbolFlags.Optional && !ts.isMethodSignature(declaration);
    if (direction === 'in' && isOption && !this.#acceptsUndefined(type)) this.exact.add(declaration);
    this.visit(type, direction);
  }

  /** The compiler adds a second kind of `undefined` to the type of an optional property, which only stands for its absence. */
  #acceptsUndefined(type: ts.Type): boolean {
    if (type.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown)) return true;
    return (type.isUnion() ? type.types : [type]).includes(this.#checker.getUndefinedType());
  }

  #visitSignature(signature: ts.Signature, direction: Direction): void {
    if (!this.#isOwn(signature.declaration)) return;
    for (const parameter of signature.parameters)
      this.visit(this.#checker.getTypeOfSymbol(parameter), OF_PARAMETERS[direction]);
    this.visit(signature.getReturnType(), direction);
  }

  #isOwn(node: ts.Declaration | undefined): node is ts.Declaration {
    if (!node?.getSourceFile().fileName.startsWith(this.#root)) return false;
    const isPrivate = ts.getCombinedModifierFlags(node) & ts.ModifierFlags.NonPublicAccessibilityModifier;
    return !isPrivate && !ts.getJSDocTags(node).some(({ tagName }) => tagName.text === 'internal');
  }
}
