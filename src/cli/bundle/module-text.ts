/** Generates the source of a module that exports a function for each script. */
import { createHash } from 'node:crypto';
import type { Origin } from '../../script/include/whole-script.ts';
import type { Parameter } from '../../typed-script/signature/parameter-name.ts';
import type { Signature } from '../../typed-script/signature/signature.ts';

/**
 * The format of the generated module. `types` is TypeScript. `module` and `commonjs` are JavaScript, with types in
 * JSDoc comments.
 */
export type ModuleKind = 'types' | 'module' | 'commonjs';

export interface NamedScript {
  /** The name of the exported function, in camelCase. */
  readonly name: string;
  /** The name that tidelock 0.1 gave the function, if it differs. It is exported as a deprecated alias. */
  readonly alias?: string | undefined;
  readonly file: string;
  readonly text: string;
  /** The source file and line of each line of `text`. */
  readonly origins: readonly Origin[];
  readonly signature: Signature;
}

const DIGEST = /tidelock bundle ([0-9a-f]{40})/;

export function digestIn(text: string): string | undefined {
  return DIGEST.exec(text)?.[1];
}

export function moduleText(scripts: readonly NamedScript[], kind: ModuleKind): string {
  const definitions = scripts
    .map((script) => definition(script, kind) + aliasDefinition(script, kind))
    .join('\n');
  const types = kind === 'types' && /\bWord\b/.test(scripts.map(typesOf).join()) ? ', type Word' : '';
  const load =
    kind === 'commonjs'
      ? "const { defineScript } = require('tidelock/scripts');"
      : `import { defineScript${types} } from 'tidelock/scripts';`;
  const body = `/* eslint-disable */\n${load}\n\n${definitions}`;
  const digest = createHash('sha1').update(body).digest('hex');
  return `// Written by tidelock bundle ${digest} from the scripts named below. Edit those, not this file.\n${body}`;
}

function definition(script: NamedScript, kind: ModuleKind): string {
  const { name, file, text, signature } = script;
  const about = commentOf(text);
  const type = `import('tidelock/scripts').ClientScript<${typesOf(script).replace(/\bWord\b/g, "import('tidelock/scripts').Word")}>`;
  const lines = kind === 'types' ? about : [...about, `@type {${type}}`];
  const comment =
    lines.length === 0 ? '' : `/**\n${lines.map((line) => ` * ${line}`.trimEnd()).join('\n')}\n */\n`;
  const target = kind === 'commonjs' ? `exports.${name}` : `export const ${name}`;
  const types = kind === 'types' ? `<${typesOf(script)}>` : '';
  const parts = partsOf(script);
  const isOneFile = parts.length === 1 && script.origins[0]?.file === file;
  const required = signature.args.filter(({ isOptional }) => !isOptional).length;
  return [
    `${comment}${target} = defineScript${types}({`,
    `  name: ${quoted(file)},`,
    `  keys: ${signature.hasMoreKeys ? "'list'" : signature.keys.length},`,
    ...(required < signature.args.length ? [`  requiredArgs: ${required},`] : []),
    ...(!isOneFile ? ['  files: [', ...parts.map((part) => `    ${part},`), '  ],'] : []),
    `  source: \`${inTemplate(text)}\`,`,
    '});\n',
  ].join('\n');
}

function aliasDefinition({ name, alias }: NamedScript, kind: ModuleKind): string {
  if (alias === undefined) return '';
  const assignment =
    kind === 'commonjs' ? `exports.${alias} = exports.${name}` : `export const ${alias} = ${name}`;
  return `/** @deprecated Use \`${name}\`. */\n${assignment};\n`;
}

/** Control characters must be escaped, or many tools would treat the module as a binary file. */
const CONTROLS = /[\x00-\x08\x0b-\x1f\x7f]/g;

function inTemplate(text: string): string {
  const escaped = text.replace(/\\|`|\$\{/g, '\\$&');
  return escaped.replace(CONTROLS, (char) => `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`);
}

/**
 * Extracts the script's leading comment, up to its first `@include`, without annotations and `tidelock:` directives.
 */
function commentOf(text: string): readonly string[] {
  const body = text.replace(/^#![^\n]*\n/, '');
  const long = /^\s*--\[(=*)\[(.*?)\]\1\]/s.exec(body)?.[2];
  const [short = ''] = /^(?:[ \t]*--(?!\[=*\[)[^\n]*(?:\n|$))*/.exec(body) ?? [];
  const lines = (long ?? short.replace(/^[ \t]*--+ ?/gm, '')).split(/\r\n?|\n/);
  const end = lines.findIndex((line) => line.startsWith('@include'));
  const kept = lines.slice(0, end < 0 ? undefined : end).filter((line) => !/^\s*(?:@|tidelock:)/.test(line));
  const indent = Math.min(...kept.filter((line) => line.trim() !== '').map((line) => line.search(/\S/)));
  const shown = kept.map((line) => line.slice(Number.isFinite(indent) ? indent : 0).trimEnd());
  const comment = shown.join('\n').trim().replaceAll('*/', '* /').replace(CONTROLS, '');
  return comment === '' ? [] : comment.split('\n');
}

function typesOf({ signature }: NamedScript): string {
  const { keys, args, hasMoreKeys, hasMoreArgs, reply } = signature;
  const words = [
    ...(hasMoreKeys ? ['keys: readonly string[]'] : keys.map(({ name }) => `${name}: string`)),
    ...args.map(argumentType),
    ...(hasMoreArgs ? ['...more: readonly Word[]'] : []),
  ];
  return `[${words.join(', ')}], ${reply}`;
}

function argumentType({ name, isNumber, isOptional }: Parameter): string {
  return `${name}${isOptional ? '?' : ''}: ${isNumber ? 'number' : 'Word'}`;
}

/**
 * Returns source-map entries: the lines of the script at which a different file, or a different part of one, begins.
 */
function partsOf({ origins }: NamedScript): readonly string[] {
  return origins.flatMap(({ file, line }, i) => {
    const before = origins[i - 1];
    if (before?.file === file && before.line === line - 1) return [];
    return [`{ from: ${i + 1}, file: ${quoted(file)}, line: ${line} }`];
  });
}

function quoted(text: string): string {
  return `'${text.replace(/['\\]/g, '\\$&')}'`;
}
