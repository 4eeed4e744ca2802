/**
 * Carries the sources' comments through tsup. esbuild keeps a comment between statements only if it starts with `!`, so
 * one plugin adds that mark, and a later one removes it.
 */
import { readFile } from 'node:fs/promises';
import { relative } from 'node:path';
import { type Plugin, transformSync } from 'esbuild';
import ts from 'typescript';

/** esbuild's own comment at the start of a module. `hoistImports` adds one in a better place, and Lua's variables name their file. */
const ESBUILD_FILE_NAME = /^\/\/ (?:[\w/-]+\.ts|lua:\S+|.*lock-scripts\.js)\n/gm;
/** esbuild's annotation of an empty collection, which only gets in a reader's way. */
const PURE_COLLECTION = /\/\* @__PURE__ \*\/ (?=new (?:Weak)?(?:Map|Set)\(\))/g;
const DOC_COMMENT = /\/\*\*.*?\*\//gs;

/**
 * Strips types with TypeScript, which also drops their comments, and marks the comments that remain.
 * @param declarations the package's types. A doc comment that they contain is dropped, because editors show it from there.
 */
export function markComments(declarations: string): Plugin {
  const published = new Set(declarations.match(DOC_COMMENT)?.map(collapseSpaces));
  return {
    name: 'mark-comments',
    setup: ({ onLoad }) =>
      onLoad({ filter: /\.ts$/ }, async ({ path }) => {
        const { outputText } = ts.transpileModule(await readFile(path, 'utf8'), {
          compilerOptions: {
            target: ts.ScriptTarget.ES2022,
            module: ts.ModuleKind.ESNext,
            verbatimModuleSyntax: true,
          },
        });
        const code = hoistImports(
          outputText.replace(DOC_COMMENT, (comment) =>
            published.has(collapseSpaces(comment)) ? '' : comment,
          ),
          `// ${relative('.', path).replaceAll('\\', '/')}`,
        );
        const marks = findComments(code).map((start) => start + '//'.length);
        const pieces = [0, ...marks].map((start, index) => code.slice(start, marks[index]));
        return { contents: pieces.join('!'), loader: 'js' };
      }),
  };
}

function collapseSpaces(text: string): string {
  return text.replace(/\s+/g, ' ');
}

/** Removes the marks. esbuild has dropped all blank lines, so this also puts one before each comment. */
export function unmarkComments(code: string): string {
  return code
    .replace(ESBUILD_FILE_NAME, '')
    .replace(PURE_COLLECTION, '')
    .replace(/(?<=[;}]\n)(?= *\/[/*]!)/g, '\n')
    .replace(/(?<=^ *\/[/*])!/gm, '');
}

/**
 * Ends each doc comment in a class with a semicolon, which is an empty member. esbuild would otherwise copy those comments into
 * an application's bundle, unless it minifies.
 */
export function detachMemberComments(code: string): string {
  const ends: number[] = [];
  const visit = (node: ts.Node): void => {
    const comment = ts.isClassElement(node) ? ts.getLeadingCommentRanges(code, node.pos)?.at(-1) : undefined;
    if (comment?.kind === ts.SyntaxKind.MultiLineCommentTrivia) ends.push(comment.end);
    node.forEachChild(visit);
  };
  visit(parse(code));
  return [0, ...ends].map((start, index) => code.slice(start, ends[index])).join(';');
}

/** Returns a CommonJS file without the comments, which its ES module has already. */
export function dropComments(code: string, moduleName: string): string {
  const printed = transformSync(code, { legalComments: 'none', charset: 'utf8' }).code;
  return `// This is ${moduleName} as CommonJS. Read that file instead: it has the comments.\n${printed}`;
}

/** Moves the imports above `heading` and the file's header comment, which would otherwise be removed along with them. */
function hoistImports(code: string, heading: string): string {
  const imports = parse(code).statements.filter(ts.isImportDeclaration);
  const header = code.slice(0, imports[0]?.getStart() ?? 0);
  return [...imports.map((each) => each.getText()), heading, header, code.slice(imports.at(-1)?.end)].join(
    '\n',
  );
}

/** Returns the offsets of the comments, in ascending order. */
function findComments(code: string): readonly number[] {
  const starts = new Set<number>();
  const add = (start: number): void => void starts.add(start);
  const visit = (node: ts.Node): void => {
    if (ts.isJSDoc(node)) return;
    ts.forEachLeadingCommentRange(code, node.pos, add);
    ts.forEachTrailingCommentRange(code, node.end, add);
    node.getChildren().forEach(visit);
  };
  visit(parse(code));
  return [...starts].sort((a, b) => a - b);
}

function parse(code: string): ts.SourceFile {
  return ts.createSourceFile('module.js', code, ts.ScriptTarget.Latest, true);
}
