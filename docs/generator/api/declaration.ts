/** Renders the description of one class, function or type as Markdown. */
import {
  type Comment,
  type CommentDisplayPart,
  type DeclarationReflection,
  ReflectionKind,
  type SignatureReflection,
  type SomeType,
} from 'typedoc';
import { code, fence, sentence } from '../markdown.ts';
import type { OptionTables } from '../option-tables.ts';
import { isError, mentionedBy, shownMembersOf, typeOf, typesIn } from './model.ts';
import {
  MAX_LINE_LENGTH,
  parameterName,
  signatureLine,
  signatureText,
  typeParametersText,
  typeText,
} from './type-text.ts';

/** Returns the address of a declaration's section, or undefined if it has none. */
export type FindLink = (declaration: DeclarationReflection) => string | undefined;

/** The class names with which a `@throws` tag starts: `Error`, and names of several words, unlike "The" or "Any". */
const ERROR_NAMES = /(?<=^(?:\w+(?:, | or ))*)(?:Error\b|(?:[A-Z][a-z]+){2,})/g;

/** Matches up to the first full stop that ends a word outside a code span. */
const FIRST_SENTENCE = /^(?:`[^`]*`|[^`])*?\.(?= |$)/;

/** Lists the members that get a section of their own. */
export function methodsOf(owner: DeclarationReflection): readonly DeclarationReflection[] {
  return owner.kindOf(ReflectionKind.TypeAlias) ? [] : shownMembersOf(owner).filter(isMethod);
}

const isMethod = (member: DeclarationReflection): boolean =>
  member.kindOf(ReflectionKind.Method | ReflectionKind.Constructor);

export function headingOf(declaration: DeclarationReflection, owner?: DeclarationReflection): string {
  const { name } = declaration;
  if (owner === undefined) return declaration.kindOf(ReflectionKind.Function) ? `${name}()` : name;
  if (declaration.kindOf(ReflectionKind.Constructor)) return `new ${owner.name}()`;
  return name.startsWith('[') ? `${owner.name}\\${symbolName(name)}()` : `${owner.name}.${name}()`;
}

/** TypeDoc calls a method `[dispose]` if its key is `Symbol.dispose`. */
export const symbolName = (name: string): string => name.replace(/^\[/, '[Symbol.');

/** The parts of a page that a section's text depends on. */
export interface SectionContext {
  readonly findLink: FindLink;
  readonly tables: OptionTables;
  /** False for methods and supporting types, whose examples would repeat the guides. Editors still show them. */
  readonly showsExamples: boolean;
}

/** Returns the blocks of a declaration's section, without its heading and its methods. */
export function describe(declaration: DeclarationReflection, context: SectionContext): readonly string[] {
  const { findLink, tables, showsExamples } = context;
  const { comment, signatures = [] } = declaration;
  if (signatures.length > 0 && !declaration.kindOf(ReflectionKind.TypeAlias | ReflectionKind.Interface))
    return describeFunction(declaration, findLink, showsExamples);
  const definition = definitionOf(declaration);
  // Without descriptions, a table would only repeat the definition.
  const isRepetition = definition !== '' && !propertiesOf(declaration).some(commentOf);
  const properties = isRepetition ? [] : propertyTable(declaration, findLink, tables);
  const findNewLink: FindLink = (target) => {
    const link = findLink(target);
    return properties.some((block) => block.includes(`](${link})`)) ? undefined : link;
  };
  return [
    summaryOf(comment),
    definition === '' || describesEachValue(declaration) ? '' : fence('ts', definition),
    ...tagsOf(comment, showsExamples),
    ...properties,
    definition && seeAlso(declaration, findNewLink),
  ];
}

/** Whether a type is a union of strings that its description lists, so that the definition would add nothing. */
function describesEachValue({ type, comment }: DeclarationReflection): boolean {
  const isListed = (each: SomeType): boolean =>
    each.type === 'literal' && new RegExp(`^- \`'?${each.value}'?\``, 'm').test(summaryOf(comment));
  return type?.type === 'union' && type.types.every(isListed);
}

/** Returns the first sentence of a function's description. */
export function describeBriefly({ signatures }: DeclarationReflection): string {
  const [paragraph = ''] = summaryOf(signatures?.[0]?.comment).split('\n\n');
  const [first = oneLine(paragraph)] = FIRST_SENTENCE.exec(oneLine(paragraph)) ?? [];
  return first;
}

export function describeFunction(
  declaration: DeclarationReflection,
  findLink: FindLink,
  showsExamples: boolean,
): readonly string[] {
  const name = nameOfCall(declaration);
  const forms = groupOverloads(declaration.signatures ?? []).map((group) =>
    describeOverloads(name, group, showsExamples),
  );
  // The usual form comes first. It is the one that is documented at the greatest length.
  const proseLength = ([, ...prose]: readonly string[]): number => prose.join('').length;
  return [
    ...forms.toSorted((a, b) => proseLength(b) - proseLength(a)).flat(),
    seeAlso(declaration, findLink),
  ];
}

/** Groups the overloads that share a description. One without a comment shares that of its neighbour. */
function groupOverloads(
  signatures: readonly SignatureReflection[],
): readonly (readonly SignatureReflection[])[] {
  const groups = new Map<string, SignatureReflection[]>();
  let summary = signatures.map(({ comment }) => summaryOf(comment)).find((text) => text !== '') ?? '';
  for (const signature of signatures) {
    summary = summaryOf(signature.comment) || summary;
    groups.set(summary, [...(groups.get(summary) ?? []), signature]);
  }
  return [...groups.values()];
}

function describeOverloads(
  name: string,
  signatures: readonly SignatureReflection[],
  showsExamples: boolean,
): readonly string[] {
  const comments = signatures.map(({ comment }) => comment);
  const parameters = signatures
    .flatMap(({ parameters = [] }) => parameters)
    .filter(({ comment }) => summaryOf(comment) !== '')
    .map((each) => `- ${code(parameterName(each))}: ${sentence(oneLine(summaryOf(each.comment)))}`);
  const unique = (blocks: readonly string[]): string[] => [...new Set(blocks)];
  return [
    fence('ts', signatures.map((each) => signatureText(name, each)).join('\n')),
    ...unique(comments.map(summaryOf)),
    unique(parameters).join('\n'),
    ...unique(comments.flatMap((comment) => tagsOf(comment, showsExamples))),
  ];
}

function nameOfCall(declaration: DeclarationReflection): string {
  const { name, flags, parent } = declaration;
  if (declaration.kindOf(ReflectionKind.Constructor)) return `new ${parent?.name}`;
  if (declaration.kindOf(ReflectionKind.Function)) return `function ${name}`;
  return `${flags.isStatic ? 'static ' : ''}${symbolName(name)}${flags.isOptional ? '?' : ''}`;
}

/** Returns the TypeScript that defines a variable, a type alias or a callable type. A table describes the other types. */
function definitionOf(declaration: DeclarationReflection): string {
  const { name, type, signatures = [], typeParameters } = declaration;
  if (declaration.kindOf(ReflectionKind.Variable)) return `const ${name}: ${typeText(type)}`;
  if (type === undefined) return signatures.map((each) => signatureText('', each)).join('\n');
  const start = `type ${name}${typeParametersText(typeParameters)} =`;
  const line = `${start} ${typeText(type)}`;
  if (line.length <= MAX_LINE_LENGTH || type.type !== 'union') return line;
  return [start, ...type.types.map((each) => `  | ${typeText(each)}`)].join('\n');
}

/** Lists the members that are rows of a table, with the required ones first. */
function propertiesOf(owner: DeclarationReflection): readonly DeclarationReflection[] {
  const methods = methodsOf(owner);
  return shownMembersOf(owner)
    .filter((member) => !methods.includes(member))
    .toSorted((a, b) => Number(a.flags.isOptional) - Number(b.flags.isOptional));
}

const commentOf = ({ comment, getSignature, signatures }: DeclarationReflection): Comment | undefined =>
  comment ?? getSignature?.comment ?? signatures?.[0]?.comment;

function propertyTable(
  owner: DeclarationReflection,
  findLink: FindLink,
  tables: OptionTables,
): readonly string[] {
  const isOptions = owner.name.endsWith('Options');
  const rows = propertiesOf(owner).map((property) => {
    const { name, flags, signatures } = property;
    const comment = commentOf(property);
    const [defaultValue = ''] = tagTexts(comment, '@defaultValue');
    const [signature] = signatures ?? [];
    return [
      code(`${flags.isStatic ? 'static ' : ''}${name}${flags.isOptional && !isOptions ? '?' : ''}`),
      signature ? code(signatureLine('', signature)) : typeCell(typeOf(property), findLink, flags.isOptional),
      isOptions && !flags.isOptional ? 'Required' : defaultCell(defaultValue),
      summaryOf(comment),
    ];
  });
  return tables.render(
    `[${code(owner.name)}](${findLink(owner)})`,
    isOptions ? 'options' : 'properties',
    [isOptions ? 'Option' : isError(owner) ? 'Field' : 'Property', 'Type', 'Default', 'Description'],
    rows,
  );
}

/** Prints each member of a union as a code span, which links to the first type that it mentions. */
function typeCell(type: SomeType | undefined, findLink: FindLink, isOptional: boolean): string {
  const parts = type?.type === 'union' ? type.types : [type];
  return parts
    .filter((part) => !(isOptional && typeText(part) === 'undefined'))
    .map((part) => {
      const [link] = mentionedBy([part]).flatMap((each) => findLink(each) ?? []);
      return link === undefined ? code(typeText(part)) : `[${code(typeText(part))}](${link})`;
    })
    .join(' | ');
}

function seeAlso(declaration: DeclarationReflection, findLink: FindLink): string {
  const links = mentionedBy(typesIn(declaration))
    .filter((each) => each !== declaration && each !== declaration.parent && findLink(each) !== undefined)
    .map((each) => `[${code(each.name)}](${findLink(each)})`);
  return links.length === 0 ? '' : `See ${links.join(', ')}.`;
}

function tagsOf(comment: Comment | undefined, showsExamples: boolean): readonly string[] {
  const errors = tagTexts(comment, '@throws').map(
    (text) => `- ${sentence(oneLine(text).replace(ERROR_NAMES, '`$&`'))}`,
  );
  return [
    ...tagTexts(comment, '@returns').map((text) => `**Returns** ${text}`),
    ...(showsExamples ? tagTexts(comment, '@example') : []),
    errors.length === 0 ? '' : `**Throws**\n\n${errors.join('\n')}`,
    ...tagTexts(comment, '@see').map((text) => `See ${text}`),
  ];
}

/** TypeDoc puts a fence around a default that contains no code span, even if it is a phrase such as "no limit". */
function defaultCell(text: string): string {
  const [, fenced] = /^```\w*\n([\s\S]*?)\n```$/.exec(text) ?? [];
  if (fenced === undefined) return text;
  return /^(none\b|never$|\w[\w,.]* [\w(])/i.test(fenced) ? fenced : code(fenced);
}

const oneLine = (text: string): string => text.replace(/\s*\n\s*/g, ' ');

const summaryOf = (comment: Comment | undefined): string =>
  [partsText(comment?.summary ?? []), ...tagTexts(comment, '@remarks')].join('\n\n').trim();

function tagTexts(comment: Comment | undefined, tag: `@${string}`): readonly string[] {
  return (comment?.getTags(tag) ?? []).map(({ content }) => partsText(content));
}

/** Doc comments name pages of the manual by their path, such as docs/locks/guide.md. Those paths become links. */
function partsText(parts: readonly CommentDisplayPart[]): string {
  const texts = parts.map(({ kind, text }) => {
    if (kind === 'inline-tag') return code(text.trim());
    if (kind !== 'text') return text;
    return text.replaceAll('<', '\\<').replace(/\bdocs\/([\w/-]+\.md(?:#[\w-]+)?)/g, '[$&](../$1)');
  });
  return texts.join('').trim();
}
