/**
 * Renders the API reference from the doc comments: one page for each entry point, with a table for each set of options.
 * TypeDoc reads the source code. The Markdown is our own, because typedoc-plugin-markdown nests six levels of headings and
 * doesn't list the options of types such as `Omit<LockOptions, 'waitMs'>`.
 */
import { type DeclarationReflection, type ProjectReflection, ReflectionKind } from 'typedoc';
import { anchorsOf, code, generatedNotice, joinBlocks } from '../markdown.ts';
import { OptionTables } from '../option-tables.ts';
import {
  describe,
  describeBriefly,
  describeFunction,
  type FindLink,
  headingOf,
  methodsOf,
  symbolName,
} from './declaration.ts';
import {
  exportsOf,
  findUnexported,
  isError,
  isUnexported,
  mentionedBy,
  readProject,
  shownMembersOf,
  typesIn,
} from './model.ts';
import { API_PAGES, type ApiPage } from './page.ts';

interface Section {
  readonly level: number;
  readonly heading: string;
  /** Undefined for the heading of a group. */
  readonly declaration?: DeclarationReflection;
  /** Methods of earlier sections that this declaration also has, and links to. */
  readonly sharedMethods?: readonly DeclarationReflection[];
  readonly showsExamples?: boolean;
  /** The section's text, if it replaces the declaration's full description. */
  readonly text?: readonly string[];
}

/** Fewer shared methods than this are described again, because a link would save little. */
const MIN_LINKED_METHODS = 3;

/** The groups that follow the main declarations. A declaration is in the first group that fits. */
const GROUPS: Readonly<Record<string, (declaration: DeclarationReflection) => boolean>> = {
  Functions: (each) => each.kindOf(ReflectionKind.Function),
  'More options': (each) => each.name.endsWith('Options'),
  Errors: isError,
  Classes: (each) => each.kindOf(ReflectionKind.Class),
  Constants: (each) => each.kindOf(ReflectionKind.Variable),
  Types: () => true,
};

/** Returns the text of each page, by its file name. */
export async function renderApiPages(): Promise<ReadonlyMap<string, string>> {
  const project = await readProject();
  const described = new Set<DeclarationReflection>();
  const outlines = API_PAGES.map((page) => {
    const sections = outline(project, page, described);
    for (const { declaration } of sections) if (declaration !== undefined) described.add(declaration);
    const anchors = anchorsOf([page.title, ...sections.map(({ heading }) => heading)]).slice(1);
    return { page, sections, anchors };
  });
  const tables = new OptionTables();
  const pages = outlines.map((own) => {
    const findLink = (target: DeclarationReflection): string | undefined => {
      for (const { page, sections, anchors } of [own, ...outlines]) {
        const index = sections.findIndex(({ declaration }) => declaration === target);
        if (index >= 0) return `${page === own.page ? '' : page.file}#${anchors[index]}`;
      }
      return undefined;
    };
    const blocks = own.sections.flatMap(
      ({ level, heading, declaration, sharedMethods = [], showsExamples = false, text }) => [
        `${'#'.repeat(level)} ${heading}`,
        ...(text ??
          (declaration === undefined ? [] : describe(declaration, { findLink, tables, showsExamples }))),
        linksToMethods(sharedMethods, findLink),
      ],
    );
    const { file, title, introduction } = own.page;
    tables.endPage(file);
    const notice = generatedNotice('the doc comments in src/');
    return [file, joinBlocks([notice, `# ${title}`, introduction, ...blocks])] as const;
  });
  return new Map(pages);
}

/** Lists a page's sections. An unexported type that an earlier page has `described` gets no second section. */
function outline(
  project: ProjectReflection,
  page: ApiPage,
  described: ReadonlySet<DeclarationReflection>,
): readonly Section[] {
  const exported = page.modules
    .flatMap((module) => exportsOf(project, module))
    .filter((each) => !(page.omitsVariables && each.kindOf(ReflectionKind.Variable)));
  const main = page.main.map((name) => {
    const found = exported.find((each) => each.name === name) ?? findUnexported(project, name);
    if (found === undefined) throw new Error(`${page.file} starts with ${name}, which doesn't exist`);
    return found;
  });
  const minorNames: readonly string[] = page.minorExports?.match(/\w+/g) ?? [];
  const others = withSupportingTypes([...main, ...exported], minorNames)
    .filter((each) => !main.includes(each))
    .filter((each) => !(isUnexported(each) && described.has(each)))
    .toSorted((a, b) => a.name.localeCompare(b.name, 'en'));
  const minor = findMinorExports(page.file, minorNames, others);
  const printedMethods = new Map<string, DeclarationReflection>();
  const mainSections = main.flatMap((each) => sectionsOf(each, 2, printedMethods));
  const groupOf = (each: DeclarationReflection) => Object.keys(GROUPS).find((name) => GROUPS[name]?.(each));
  const groups = Object.keys(GROUPS).flatMap((heading) => {
    const sections = others
      .filter((each) => groupOf(each) === heading && !minor.includes(each))
      .flatMap((each) => sectionsOf(each, 3, printedMethods));
    return sections.length === 0 ? [] : [{ level: 2, heading }, ...sections];
  });
  return [...mainSections, ...groups, ...listMinorExports(minor.filter((each) => !isUnexported(each)))];
}

function findMinorExports(
  file: string,
  names: readonly string[],
  declarations: readonly DeclarationReflection[],
): readonly DeclarationReflection[] {
  const unknown = names.filter((name) => !declarations.some((each) => each.name === name));
  if (unknown.length > 0)
    throw new Error(`${file} has no ${unknown.join(', ')}. Remove it from minorExports in page.ts`);
  return declarations.filter((each) => names.includes(each.name));
}

/** Returns the page's last section, with one sentence for each minor function and the names of the minor types. */
function listMinorExports(minor: readonly DeclarationReflection[]): readonly Section[] {
  if (minor.length === 0) return [];
  const functions = minor.filter((each) => each.kindOf(ReflectionKind.Function));
  const types = minor.filter((each) => !functions.includes(each)).map(({ name }) => code(name));
  const text = [
    'Your editor shows the full documentation of these exports.',
    functions.map((each) => `- ${code(headingOf(each))}: ${describeBriefly(each)}`).join('\n'),
    types.length === 0 ? '' : `Types: ${types.join(', ')}.`,
  ];
  return [{ level: 2, heading: 'Other exports', text }];
}

/** Adds the types that a reader meets in these declarations, although the entry point doesn't export them. */
function withSupportingTypes(
  declarations: readonly DeclarationReflection[],
  minorNames: readonly string[],
): DeclarationReflection[] {
  const all = new Set(declarations);
  for (const declaration of all) {
    // Unexported interfaces can lead far into the internals, so their members aren't followed.
    const isFollowed = declarations.includes(declaration) || declaration.kindOf(ReflectionKind.TypeAlias);
    // A minor type's members aren't shown, so the reader doesn't meet their types.
    if (!isFollowed || minorNames.includes(declaration.name)) continue;
    for (const each of mentionedBy([declaration, ...shownMembersOf(declaration)].flatMap(typesIn)))
      if (isUnexported(each) && each.kindOf(ReflectionKind.TypeAlias | ReflectionKind.Interface))
        all.add(each);
  }
  return [...all];
}

/** Lists the sections of a declaration and its methods, and adds those methods to `printedMethods`, by their text. */
function sectionsOf(
  declaration: DeclarationReflection,
  level: number,
  printedMethods: Map<string, DeclarationReflection>,
): readonly Section[] {
  const textOf = (method: DeclarationReflection) =>
    describeFunction(method, () => undefined, false).join('\n');
  const all = methodsOf(declaration);
  const repeated = all.flatMap((method) => printedMethods.get(textOf(method)) ?? []);
  const sharedMethods = repeated.length < MIN_LINKED_METHODS ? [] : repeated;
  const own = all.filter((method) => sharedMethods.length === 0 || !printedMethods.has(textOf(method)));
  // Without a description, only the signatures would match, although the methods may do different things.
  for (const method of own.filter(({ signatures }) => signatures?.some(({ comment }) => comment)))
    printedMethods.set(textOf(method), method);
  const methods = own.map((method) => ({
    level: level + 1,
    heading: headingOf(method, declaration),
    declaration: method,
  }));
  const isSupporting =
    level > 2 &&
    (isError(declaration) || !declaration.kindOf(ReflectionKind.Function | ReflectionKind.Class));
  return [
    { level, heading: headingOf(declaration), declaration, sharedMethods, showsExamples: !isSupporting },
    ...methods,
  ];
}

function linksToMethods(methods: readonly DeclarationReflection[], findLink: FindLink): string {
  const owners = [...new Set(methods.map(({ parent }) => code(parent?.name ?? '')))];
  const links = methods.map((method) => `[${code(`${symbolName(method.name)}()`)}](${findLink(method)})`);
  return links.length === 0 ? '' : `It has these methods of ${owners.join(' and ')}: ${links.join(', ')}.`;
}
