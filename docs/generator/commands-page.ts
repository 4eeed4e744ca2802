/**
 * Renders docs/embedded/commands.md from the command table: the supported commands, and how they differ from Redis.
 * Run: npm run docs. After a merge conflict in the page, run it again.
 */
import { readFileSync } from 'node:fs';
import { commandTable } from '../../src/embedded/commands/table.ts';
import type { IntroducedIn } from '../../src/embedded/compat/release.ts';
import type { Command } from '../../src/embedded/core/command/command.ts';
import { DIFFERENCES, GENERAL_DIFFERENCES, INTRODUCTION, REJECTED_OPTIONS } from './command-difference.ts';
import { generatedNotice, joinBlocks, table } from './markdown.ts';
import { listNewerOptions } from './newer-options.ts';

/** The commands of each group with their subcommands, as listed by COMMAND DOCS in redis-server 7.0.15. */
type Listing = Readonly<Record<string, Readonly<Record<string, string>>>>;

const LISTING = new URL('./redis-7.0-commands.json', import.meta.url);

const words = (text: string): readonly string[] => text.split(' ').filter((word) => word !== '');

export function renderCommandsPage(): string {
  const listing = JSON.parse(readFileSync(LISTING, 'utf8')) as Listing;
  const ofRedis7 = Object.values(listing).flatMap((commands) => Object.entries(commands));
  const known = new Set(ofRedis7.map(([name]) => name));
  const newer = [...commandTable.values()].filter(({ name }) => !known.has(name)).toSorted(byName);
  const isThere = (name: string): boolean => commandTable.get(name) !== undefined;
  const groups = Object.entries(listing).map(([group, commands]) => [
    group,
    Object.keys(commands).filter(isThere).map(titleOf).join(' '),
  ]);
  const missing = ofRedis7.flatMap(([name, subcommands]) => missingParts(name, words(subcommands)));
  const later = groupBy(newer, versionsOf)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([since, commands]) => [since, commands.map(({ name }) => titleOf(name)).join(' ')]);
  const options = ofRedis7
    .flatMap(([name, subcommands]) => optionRows(commandTable.get(name), words(subcommands)))
    .toSorted((a, b) => sortKey(a).localeCompare(sortKey(b), 'en'));
  const differences = Object.entries(DIFFERENCES).map(([name, text]) => [titleOf(name), text]);
  return joinBlocks([
    generatedNotice('the command table and docs/generator/command-difference.ts'),
    '# Supported Redis commands',
    INTRODUCTION,
    '## Redis 7.0 commands',
    table(['Group', 'Commands'], groups),
    missing.length === 0 ? '' : `Not supported: ${missing.map(titleOf).join(' ')}`,
    '## Commands from newer versions',
    'A version number without a name is a Redis version.',
    table(['Added in', 'Commands'], later),
    '## Options from newer versions',
    'tidelock also supports these subcommands and options, which were added after Redis 7.0.',
    table(['Command', 'Added in', 'Subcommands and options'], options),
    '## Commands that behave differently',
    table(['Command', 'Difference from Redis'], differences),
    GENERAL_DIFFERENCES,
  ]);
}

const byName = (a: Command, b: Command): number => (a.name < b.name ? -1 : 1);
const sortKey = ([command = '', versions = '']: readonly string[]): string =>
  `${command.replaceAll('`', '')}  ${versions}`;
const titleOf = (name: string): string => `\`${name.toUpperCase()}\``;

/** Formats the versions that added a command, such as `7.4, Valkey 9.0`. */
function versionsOf({ since = '', valkeySince = '' }: IntroducedIn): string {
  const short = (version: string): string => version.split('.').slice(0, 2).join('.');
  const ofValkey = valkeySince === '' ? [] : [`Valkey ${short(valkeySince)}`];
  return [...(since === '' ? [] : [short(since)]), ...ofValkey].join(', ');
}

function groupBy<Item>(items: readonly Item[], keyOf: (item: Item) => string): [string, Item[]][] {
  const keys = [...new Set(items.map(keyOf))];
  return keys.map((key) => [key, items.filter((item) => keyOf(item) === key)]);
}

/** Lists a command of Redis 7.0 if tidelock lacks it, or else the subcommands that tidelock lacks. */
function missingParts(name: string, subcommands: readonly string[]): readonly string[] {
  const command = commandTable.get(name);
  if (command === undefined) return [name];
  return subcommands.filter((each) => !command.subcommandNamed?.has(each)).map((each) => `${name} ${each}`);
}

/** Returns a row for each version that added something to a command, which has the subcommands in `known` in Redis 7.0. */
function optionRows(command: Command | undefined, known: readonly string[]): readonly string[][] {
  if (command === undefined) return [];
  const options = listNewerOptions(command, known).filter(
    (option) => !REJECTED_OPTIONS.includes(`${option.command} ${option.keywords}`),
  );
  return groupBy(options, (option) => option.command).flatMap(([name, ofCommand]) =>
    groupBy(ofCommand, ({ origin }) => versionsOf(origin)).map(([versions, ofVersion]) => [
      titleOf(name),
      versions,
      ofVersion.map(({ keywords }) => titleOf(keywords)).join(' '),
    ]),
  );
}
