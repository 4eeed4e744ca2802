/**
 * Writes docs/commands.md from the command table: each command of Redis 7.0, its state here, and how it differs.
 * Run: npm run docs. After a merge conflict in the page, run it again.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { commandTable } from '../../src/commands/table.ts';
import { isIn, type Origin } from '../../src/compat/release.ts';
import type { Command } from '../../src/core/command/command.ts';
import { type Argument, readSyntax } from '../../src/core/command/syntax.ts';
import { DIFFERENCES, HEAD } from './command-difference.ts';

/** Group to command to its subcommands, as COMMAND DOCS of redis-server 7.0.15 lists them. */
type Listing = Readonly<Record<string, Readonly<Record<string, string>>>>;

const PAGE = fileURLToPath(new URL('../commands.md', import.meta.url));
const LISTING = new URL('./redis-7.0-commands.json', import.meta.url);

const words = (text: string): readonly string[] => text.split(' ').filter((word) => word !== '');

/** The page as it should be. */
export function renderCommandsPage(): string {
  const listing = JSON.parse(readFileSync(LISTING, 'utf8')) as Listing;
  const ofRedis7 = Object.values(listing).flatMap((commands) => Object.entries(commands));
  const known = new Set(ofRedis7.map(([name]) => name));
  const newer = [...commandTable.values()].filter(({ name }) => !known.has(name)).toSorted(byName);
  const isThere = (name: string): boolean => commandTable.get(name) !== undefined;
  const groups = Object.entries(listing).map(
    ([group, commands]) => `| ${group} | ${Object.keys(commands).filter(isThere).map(titleOf).join(' ')} |`,
  );
  const missing = [...known].filter((name) => !isThere(name));
  const later = groupBy(newer, versionsOf).map(
    ([since, commands]) => `| ${since} | ${commands.map(({ name }) => titleOf(name)).join(' ')} |`,
  );
  const notes = [
    ...ofRedis7.flatMap(([name, subcommands]) => noteRow(commandTable.get(name), words(subcommands))),
    ...newer.flatMap(({ name }) =>
      name in DIFFERENCES ? [`| ${titleOf(name)} | ${DIFFERENCES[name]} |`] : [],
    ),
  ];
  return `${[
    HEAD,
    table('Commands of Redis 7.0', '| group | commands |', groups),
    ...(missing.length === 0 ? [] : [`Not there: ${missing.map(titleOf).join(' ')}`]),
    table('Later commands', '| since | commands |', later.toSorted()),
    table('Later options, and what differs', '| command | notes |', notes),
  ].join('\n\n')}\n`;
}

const byName = (a: Command, b: Command): number => (a.name < b.name ? -1 : 1);
const titleOf = (name: string): string => `\`${name.toUpperCase()}\``;

function table(title: string, head: string, rows: readonly string[]): string {
  const line = head.replace(/[^|]+/g, '---');
  return [`## ${title}`, '', head, line, ...rows].join('\n');
}

/** `7.4, Valkey 9.0` */
function versionsOf({ since = '', valkeySince = '' }: Origin): string {
  const short = (version: string): string => version.split('.').slice(0, 2).join('.');
  const ofValkey = valkeySince === '' ? [] : [`Valkey ${short(valkeySince)}`];
  return [...(since === '' ? [] : [short(since)]), ...ofValkey].join(', ');
}

function groupBy<Item>(items: readonly Item[], keyOf: (item: Item) => string): [string, Item[]][] {
  const keys = [...new Set(items.map(keyOf))];
  return keys.map((key) => [key, items.filter((item) => keyOf(item) === key)]);
}

/** What a command has that 7.0 lacks, and how it differs; none where it is all the same. `known`: its subcommands in 7.0. */
function noteRow(command: Command | undefined, known: readonly string[]): readonly string[] {
  if (command === undefined) return [];
  const without = known.filter((each) => !command.subcommandNamed?.has(each));
  const notes = [
    ...additions(command, known),
    ...(without.length > 0 ? [`without ${without.map(titleOf).join(', ')}`] : []),
    ...(DIFFERENCES[command.name] === undefined ? [] : [DIFFERENCES[command.name]]),
  ];
  return notes.length === 0 ? [] : [`| ${titleOf(command.name)} | ${notes.join('; ')} |`];
}

/** Subcommands and options that 7.0 does not have, by the versions that brought them: `since 7.2: SETINFO, KILL with MAXAGE`. */
function additions(command: Command, known: readonly string[]): readonly string[] {
  const optionsOf = (row: Command, subcommand: string) =>
    laterOptions(readSyntax(row)).map(({ token, name, ...origin }) => ({
      since: versionsOf(origin),
      subcommand,
      word: `\`${token ?? name}\``,
    }));
  const added = [
    ...optionsOf(command, ''),
    ...(command.subcommands ?? []).flatMap((each) =>
      known.includes(each.name)
        ? optionsOf(each, each.name)
        : [{ since: versionsOf(each), subcommand: '', word: titleOf(each.name) }],
    ),
  ];
  return groupBy(added, ({ since }) => since).map(([since, ofVersion]) => {
    const lists = groupBy(ofVersion, ({ subcommand }) => subcommand).map(([subcommand, all]) => {
      const list = [...new Set(all.map(({ word }) => word))].join(' ');
      return subcommand === '' ? list : `${titleOf(subcommand)} with ${list}`;
    });
    return `since ${since}: ${lists.join(', ')}`;
  });
}

/** The outermost arguments that 7.0 lacks. */
function laterOptions(args: readonly Argument[]): readonly Argument[] {
  return args.flatMap((each) =>
    isIn({ product: 'redis', version: [7, 0] }, each) ? laterOptions(each.parts ?? []) : [each],
  );
}

if (process.argv[1] === fileURLToPath(import.meta.url)) writeFileSync(PAGE, renderCommandsPage());
