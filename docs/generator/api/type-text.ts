/** Prints types and signatures as TypeScript, without the details that only matter to the compiler. */
import type { ParameterReflection, SignatureReflection, SomeType, TypeParameterReflection } from 'typedoc';
import { mentionedBy } from './model.ts';

/** Longer signatures and unions are printed on several lines. */
export const MAX_LINE_LENGTH = 90;

/** Types of other packages that TypeDoc expands, with the names by which their users know them. */
const EXPANDED_TYPES: readonly (readonly [expansion: RegExp | string, name: string])[] = [
  ['<ArrayBufferLike>', ''],
  ["Redis<'legacy'>", 'Redis'],
  [/RedisClient<RedisDefaultModules.*WithScripts<[^>]*>/g, 'RedisClientType'],
];

export function typeText(type: SomeType | undefined): string {
  // TypeDoc's own text for a function type drops the `...` of a rest parameter.
  const [signature, ...overloads] = (type?.type === 'reflection' && type.declaration.signatures) || [];
  if (signature !== undefined && overloads.length === 0)
    return `${typeParametersText(signature.typeParameters)}(${parameterTexts(signature).join(', ')}) => ${typeText(signature.type)}`;
  // Every optional property accepts `undefined`.
  const text = (type?.toString() ?? 'unknown')
    .replaceAll('"', "'")
    .replace(/(\?: [^;{}]+?) \| undefined/g, '$1');
  return EXPANDED_TYPES.reduce((result, [expansion, name]) => result.replaceAll(expansion, name), text);
}

export function typeParametersText(parameters: readonly TypeParameterReflection[] = []): string {
  const texts = parameters.map(({ name, type }) => (type ? `${name} extends ${typeText(type)}` : name));
  return texts.length === 0 ? '' : `<${texts.join(', ')}>`;
}

/** Prints a signature on one line, or with one line for each parameter if it is long. */
export function signatureText(name: string, signature: SignatureReflection): string {
  const line = signatureLine(name, signature);
  const parameters = parameterTexts(signature);
  if (line.length <= MAX_LINE_LENGTH || parameters.length === 0) return line;
  const lines = parameters.map((text) => `  ${text}${text.startsWith('...') ? '' : ','}`);
  return enclose(name, signature, `\n${lines.join('\n')}\n`);
}

export function signatureLine(name: string, signature: SignatureReflection): string {
  return enclose(name, signature, parameterTexts(signature).join(', '));
}

function enclose(name: string, { typeParameters, type }: SignatureReflection, parameters: string): string {
  const result = name.startsWith('new ') ? '' : `: ${typeText(type)}`;
  return `${name}${typeParametersText(typeParameters)}(${parameters})${result}`;
}

/** Leaves out `...none: never[]`, which only makes the compiler reject arguments. */
function parameterTexts({ parameters = [] }: SignatureReflection): readonly string[] {
  return parameters
    .filter(({ type }) => typeText(type) !== 'readonly never[]')
    .map((parameter) => {
      const { flags, type, defaultValue } = parameter;
      const name = `${flags.isRest ? '...' : ''}${parameterName(parameter)}`;
      if (!flags.isOptional && defaultValue === undefined) return `${name}: ${typeText(type)}`;
      return `${name}?: ${typeText(type).replace(/ \| undefined$/, '')}`;
    });
}

/** A destructured parameter has no name in the source, so it is named after its type. */
export function parameterName({ name, type }: ParameterReflection): string {
  if (name !== '__namedParameters') return name;
  const [{ name: typeName = 'Options' } = {}] = type?.type === 'reference' ? mentionedBy([type]) : [];
  return typeName.endsWith('Options') ? 'options' : typeName.replace(/^./, (letter) => letter.toLowerCase());
}
