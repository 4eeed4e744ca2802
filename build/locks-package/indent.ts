/** Indents the built code with tabs, which keeps it readable and makes the package 2% smaller. */
import ts from 'typescript';

/**
 * Template literals, which include the Lua scripts, stay as they are written.
 * @param width the number of spaces that become one tab
 */
export function indentWithTabs(code: string, width = 2): string {
  const literals: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isTemplateLiteral(node)) literals.push(node);
    else node.forEachChild(visit);
  };
  visit(ts.createSourceFile('module.js', code, ts.ScriptTarget.Latest, true));
  const ranges = literals.map((node) => [node.getStart(), node.end] as const);
  return code.replace(new RegExp(`^(?: {${width}})+`, 'gm'), (spaces, offset: number) =>
    ranges.some(([start, end]) => start < offset && offset < end)
      ? spaces
      : '\t'.repeat(spaces.length / width),
  );
}
