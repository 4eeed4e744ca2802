/** The source files of the project, and what test/tidy.test.ts checks in their syntax trees. */
import { dirname, relative, resolve } from 'node:path';
import ts from 'typescript';
import { filesBelow, readProjectFile, SRC, withSlashes } from './project-files.ts';

export interface Source {
  readonly path: string;
  readonly text: string;
  readonly tree: ts.SourceFile;
}

/** Parses every source file. The syntax trees take 200 MB, so release them after use. */
export function readSources(directory = SRC): readonly Source[] {
  return filesBelow(directory, /(?<!\.d)\.ts$|package-loader[\\/][^/]+\.cjs$/).map((path) => {
    const text = readProjectFile(path);
    return {
      path: withSlashes(relative(directory, path)),
      text,
      tree: ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true),
    };
  });
}

/** Whether a file consists of nothing but `export … from` statements. */
export function onlyReExports({ tree }: Source): boolean {
  return tree.statements.every((each) => ts.isExportDeclaration(each) && each.moduleSpecifier !== undefined);
}

/** Returns a file's identifiers, strings and regular expressions, with the line of each. Comments are left out. */
export function listWords({ tree }: Source): readonly { readonly text: string; readonly line: number }[] {
  const words: { text: string; line: number }[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isMemberName(node) || ts.isLiteralExpression(node) || ts.isTemplateLiteralToken(node))
      words.push({ text: node.text, line: tree.getLineAndCharacterOfPosition(node.getStart(tree)).line + 1 });
    else ts.forEachChild(node, visit);
  };
  visit(tree);
  return words;
}

/** The part of src that contains a file, such as `embedded`. An entry point is its own part. */
export function topLevelDirectoryOf(path: string): string {
  return path.split('/')[0]!;
}

/** The first directory inside a file's part, such as `embedded/core`, or the part if the file is directly in it. */
export function componentOf(path: string): string {
  return dirname(path).split('/').slice(0, 2).join('/');
}

interface Edge {
  readonly from: string;
  readonly to: string;
}

/** An import between two paths relative to src, or from a path to a package. */
interface Import extends Edge {
  readonly isPackage: boolean;
  readonly isTypeOnly: boolean;
}

export function importsOf(source: Source): readonly Import[] {
  return source.tree.statements.flatMap((statement) => {
    if (!ts.isImportDeclaration(statement) && !ts.isExportDeclaration(statement)) return [];
    const specifier = statement.moduleSpecifier;
    if (specifier === undefined || !ts.isStringLiteral(specifier)) return [];
    const isPackage = !specifier.text.startsWith('.');
    const to = isPackage ? specifier.text : resolveImportTarget(source, specifier.text);
    return [{ from: source.path, to, isPackage, isTypeOnly: isTypeOnly(statement) }];
  });
}

function isTypeOnly(statement: ts.ImportDeclaration | ts.ExportDeclaration): boolean {
  if (ts.isExportDeclaration(statement)) return statement.isTypeOnly;
  const clause = statement.importClause;
  if (clause === undefined) return false;
  if (clause.isTypeOnly) return true;
  const named = clause.namedBindings;
  return (
    clause.name === undefined &&
    named !== undefined &&
    ts.isNamedImports(named) &&
    named.elements.every((element) => element.isTypeOnly)
  );
}

function resolveImportTarget(source: Source, from: string): string {
  return withSlashes(relative(SRC, resolve(SRC, dirname(source.path), from)));
}

/** The names that a file exports and that have no doc comment where they are declared. */
export function undocumentedExports(sources: readonly Source[], path: string): readonly string[] {
  const { statements } = sourceAt(sources, path).tree;
  return statements.flatMap((statement) => {
    if (
      ts.isExportDeclaration(statement) &&
      statement.exportClause &&
      ts.isNamedExports(statement.exportClause)
    )
      return statement.exportClause.elements
        .map(({ name }) => name.text)
        .filter((name) => !isDocumented(sources, path, name));
    const isExported =
      ts.canHaveModifiers(statement) && ts.getModifiers(statement)?.[0]?.kind === ts.SyntaxKind.ExportKeyword;
    return isExported && !hasComment(statement) ? namesOf(statement) : [];
  });
}

function sourceAt(sources: readonly Source[], path: string): Source {
  const source = sources.find((each) => each.path === path);
  if (source === undefined) throw new Error(`there is no src/${path}`);
  return source;
}

/** Follows a name through exports and imports to its declarations. */
function isDocumented(sources: readonly Source[], path: string, name: string): boolean {
  const source = sourceAt(sources, path);
  return source.tree.statements.some((statement) => {
    if (namesOf(statement).includes(name)) return hasComment(statement);
    const names = ts.isExportDeclaration(statement)
      ? statement.exportClause
      : ts.isImportDeclaration(statement)
        ? statement.importClause?.namedBindings
        : undefined;
    const from =
      'moduleSpecifier' in statement
        ? (statement.moduleSpecifier as ts.StringLiteral | undefined)?.text
        : undefined;
    if (from === undefined || names === undefined || !('elements' in names)) return false;
    const found = [...names.elements].find((each) => each.name.text === name);
    return (
      found !== undefined &&
      isDocumented(sources, resolveImportTarget(source, from), (found.propertyName ?? found.name).text)
    );
  });
}

function namesOf(statement: ts.Statement): readonly string[] {
  if (ts.isVariableStatement(statement))
    return statement.declarationList.declarations.map(({ name }) => name.getText());
  const { name } = statement as ts.Statement & { readonly name?: ts.Node };
  return name === undefined ? [] : [name.getText()];
}

function hasComment(statement: ts.Statement): boolean {
  return ts.getJSDocCommentsAndTags(statement).some((each) => ts.isJSDoc(each) && each.comment !== undefined);
}

/** Returns the nodes of one cycle in a graph, or an empty array. Edges from a node to itself are ignored. */
export function findCycle(edges: readonly Edge[]): readonly string[] {
  const targets = new Map<string, Set<string>>();
  for (const { from, to } of edges)
    if (from !== to) targets.set(from, (targets.get(from) ?? new Set()).add(to));
  const done = new Set<string>();
  const visit = (node: string, trail: readonly string[]): readonly string[] => {
    if (trail.includes(node)) return [...trail.slice(trail.indexOf(node)), node];
    if (done.has(node)) return [];
    for (const next of targets.get(node) ?? []) {
      const cycle = visit(next, [...trail, node]);
      if (cycle.length > 0) return cycle;
    }
    done.add(node);
    return [];
  };
  return [...targets.keys()].map((node) => visit(node, [])).find((cycle) => cycle.length > 0) ?? [];
}

/**
 * Variables of a module and static fields that can be assigned again, or that contain a collection which is empty at
 * first.
 */
export function findMutableModuleState({ tree }: Source): readonly string[] {
  return tree.statements.flatMap((statement) => {
    if (ts.isClassDeclaration(statement))
      return statement.members.filter(isMutableStatic).map((m) => m.name?.getText() ?? '');
    if (!ts.isVariableStatement(statement)) return [];
    const { declarations, flags } = statement.declarationList;
    const isConstant = (flags & ts.NodeFlags.Const) !== 0;
    return declarations
      .filter(({ type }) => !isConstant || !type?.getText().startsWith('Readonly'))
      .filter(({ initializer }) => !isConstant || (initializer !== undefined && isMutable(initializer)))
      .map(({ name }) => name.getText());
  });
}

function isMutableStatic(member: ts.ClassElement): boolean {
  if (!ts.isPropertyDeclaration(member)) return false;
  const kinds = new Set(member.modifiers?.map(({ kind }) => kind));
  return kinds.has(ts.SyntaxKind.StaticKeyword) && !kinds.has(ts.SyntaxKind.ReadonlyKeyword);
}

function isMutable(value: ts.Expression): boolean {
  if (!ts.isNewExpression(value)) return false;
  const name = value.expression.getText();
  const isCollection = /^(Map|Set|WeakMap|WeakSet)$/.test(name);
  return isCollection
    ? (value.arguments?.length ?? 0) === 0
    : /(Collector|Cache|Pool|Registry|Memo|Room)$/.test(name);
}
