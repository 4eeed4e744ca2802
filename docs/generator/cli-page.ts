/** Renders docs/reference/cli.md from the commands, options and help texts of the `tidelock` command. */
import type { Argument, Command, Option } from 'commander';
import { createProgram } from '../../src/cli/program.ts';
import { code, fence, generatedNotice, joinBlocks, sentence, slugify, table } from './markdown.ts';
import { OptionTables } from './option-tables.ts';

const INTRODUCTION = `This page lists every \`tidelock\` command with its arguments, its options and an example. For more examples, run
\`npx tidelock <command> --help\`. Some commands also read [environment variables](environment.md).`;

export function renderCliPage(): string {
  const commands = subcommandsOf(createProgram());
  const overview = commands.map((command) => [
    linkTo(command),
    prose(command.summary() || command.description()),
  ]);
  const tables = new OptionTables();
  // exec is rendered first, so that it describes the options for servers, and the other commands link to it.
  const sections = new Map(
    commands
      .toSorted((a, b) => Number(b.name() === 'exec') - Number(a.name() === 'exec'))
      .map((command) => [command, sectionOf(command, 2, tables)]),
  );
  return joinBlocks([
    generatedNotice('the commands in src/cli'),
    '# Command-line reference',
    INTRODUCTION,
    table(['Command', 'Description'], overview),
    ...commands.flatMap((command) => sections.get(command) ?? []),
  ]);
}

function subcommandsOf(command: Command): readonly Command[] {
  return command
    .createHelp()
    .visibleCommands(command)
    .filter((each) => each.name() !== 'help');
}

function fullName(command: Command): string {
  return command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`;
}

function linkTo(command: Command): string {
  return `[${code(fullName(command))}](#${slugify(fullName(command))})`;
}

function sectionOf(command: Command, level: number, tables: OptionTables): readonly string[] {
  const help = command.createHelp();
  const options = help.visibleOptions(command).filter(({ long }) => long !== '--help');
  const argumentRows = help.visibleArguments(command).map((each) => rowOf(each.name(), each));
  return [
    `${'#'.repeat(level)} ${fullName(command)}`,
    prose(command.description()),
    fence('text', help.commandUsage(command)),
    table(['Argument', 'Default', 'Description'], argumentRows),
    ...tables.render(
      linkTo(command),
      'options',
      ['Option', 'Default', 'Description'],
      options.map((each) => rowOf(each.flags, each)),
    ),
    ...notesOf(command),
    ...subcommandsOf(command).flatMap((each) => sectionOf(each, level + 1, tables)),
  ];
}

/** A default is either known to commander, or written in the description as `(default: …)`. */
function rowOf(name: string, item: Argument | Option): readonly string[] {
  const [written = '', writtenDefault] = / \(default: ([^()]*)\)/.exec(item.description) ?? [];
  const value = [item.defaultValue ?? []].flat().join(', ');
  const described = item.defaultValueDescription ?? writtenDefault;
  const isRequired = 'mandatory' in item && item.mandatory;
  const choices = item.argChoices ? ` One of ${item.argChoices.map(code).join(', ')}.` : '';
  const shownDefault = described ?? value;
  // A description that starts with the default value lists the values, which must keep their spelling.
  const [firstWord] = /^\w+/.exec(item.description) ?? [];
  const text = prose(item.description.replace(written, ''));
  return [
    code(name),
    isRequired ? 'Required' : isLiteral(shownDefault) ? code(shownDefault) : prose(shownDefault),
    `${sentence(firstWord === shownDefault ? text.replace(firstWord, code) : text)}${choices}`,
  ];
}

/** Whether a default is a value that you can pass, as opposed to a phrase such as "no limit". */
const isLiteral = (text: string): boolean => /^\S+$/.test(text) && text !== 'none';

/** Converts the text that `--help` prints after the options. Indented lines are examples or lists, and become code blocks. Only the first example is kept. */
function notesOf(command: Command): readonly string[] {
  let printed = '';
  const output = { ...command.configureOutput() };
  command.configureOutput({ writeOut: (text) => void (printed += text) });
  command.outputHelp();
  const notes = printed.replace(command.helpInformation(), '');
  command.configureOutput(output);
  const runs = notes.match(/(?:^ +\S.*\n*)+|(?:^\S.*\n?)+/gm) ?? [];
  return runs.map((run) => {
    if (!run.startsWith(' ')) return run.trim() === 'Examples:' ? '' : prose(run.trim());
    const lines = run.replace(/^ {2}/gm, '').trimEnd();
    const isPasteable = /^(tidelock|npx|#) /.test(lines) && !/\S {2,}[^\s#]/.test(lines);
    return isPasteable ? fence('sh', lines.split('\n\n')[0] ?? '') : fence('text', lines);
  });
}

/** Marks up plain text: commands, URLs, options and environment variables become code, and paths in docs/ become links. */
function prose(text: string): string {
  const tokens =
    /`[^`]*`|npm install [\w -]+$|redis-cli --\w+|--- @include \S+|\b(?:redis[\w+]*|unix):\/\/\S*[^\s,;.)]|(?<![\w-])--[a-z][\w-]*(?: \d+\b)?|\b[A-Z]+(?:_[A-Z]+)+\b|\bdocs\/[\w/-]+\.md(?:#[\w-]+)?|[<*\\]/g;
  return text.replace(tokens, (token) => {
    if (token.startsWith('`')) return token;
    if (token.startsWith('docs/')) return `[${token}](../${token.slice('docs/'.length)})`;
    return token.length === 1 ? `\\${token}` : code(token);
  });
}
