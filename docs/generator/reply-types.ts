/**
 * Renders src/embedded/engine/reply-type.ts, with a TypeScript type for each reply that the command table describes.
 * Run: npm run docs.
 */
import { commandTable } from '../../src/embedded/commands/table.ts';
import { parseReplyNotation, type ReplyShape } from '../../src/embedded/core/command/reply-shape.ts';

/** The file as it should be. */
export function renderReplyTypes(): string {
  const lines = [...commandTable.values()].flatMap(({ name, reply }) =>
    reply === undefined || reply === 'other?' ? [] : [`  ${keyOf(name)}: ${typeOf(reply)};`],
  );
  return `/**
 * The types of replies that \`engine.call\` returns, for commands in upper or lower case. Other commands
 * return \`Plain<string>\`. A reply is a copy, so you can modify it.
 *
 * \`npm run docs\` generates this file from the command table.
 */

/** The type of the reply for each command name, in upper case. */
export interface Replies {
${lines.toSorted().join('\n')}
}

/** A command whose reply type is known, in upper or lower case. */
export type CommandName = keyof Replies | Lowercase<keyof Replies>;

/** The reply of a known command. */
export type CallReply<Name extends CommandName> =
  Uppercase<Name> extends keyof Replies ? Replies[Uppercase<Name>] : never;
`;
}

/** The property name for a command. A name such as JSON.GET needs quotes. */
function keyOf(name: string): string {
  return name.includes('.') ? `'${name.toUpperCase()}'` : name.toUpperCase();
}

/** All replies of a command together. */
function typeOf(reply: string): string {
  const members = new Set(parseReplyNotation(reply).flatMap(({ shape }) => membersOf(shape)));
  if (members.has('string')) for (const each of members) if (each.startsWith("'")) members.delete(each);
  if (members.delete('null')) members.add('null');
  return [...members].join(' | ');
}

function membersOf(form: ReplyShape): readonly string[] {
  switch (form.kind) {
    case 'integer':
    case 'double':
      return ['number'];
    case 'string':
    case 'decimal':
      return ['string'];
    case 'map':
      return ['Record<string, string>'];
    case 'status':
      return form.statuses.map((word) => `'${word}'`);
    case 'choice':
      return form.shapes.flatMap(membersOf);
    case 'tuple':
      return [`[${form.shapes.map((each) => membersOf(each).join(' | ')).join(', ')}]`];
    case 'list': {
      const element = membersOf(form.element);
      return [element.length > 1 ? `(${element.join(' | ')})[]` : `${element}[]`];
    }
    case 'optional':
      return [...membersOf(form.shape), 'null'];
    case 'other':
      return [];
  }
}
