/**
 * CommandTable: looks up commands by name. Commands are declared in families, and each family is loaded when one of its
 * commands is first looked up, because most applications use only a few commands and shouldn't wait for the rest to
 * load.
 */
import { type ByteString, toUpper } from '../../../base/bytes.ts';
import { includesFeature, type Release } from '../../compat/release.ts';
import { type CategorizedCommands, groupByCategory } from './category.ts';
import { assignIds, type Command, type RegistrationOptions } from './command.ts';
import { createSpecAdjuster } from './version-difference.ts';

/** Describes a family's commands without loading them. */
export interface FamilySummary {
  /** The lowercase command names, separated by spaces. */
  readonly commandNames: string;
  /** How many commands there are, subcommands included. */
  readonly commandCount: number;
}

/** Commands that are loaded together. */
export interface CommandFamily extends FamilySummary {
  readonly load: () => readonly Command[];
}

export function summarizeFamily(commands: readonly Command[]): FamilySummary {
  return {
    commandNames: commands.map(({ name }) => name).join(' '),
    commandCount: commands.reduce((sum, { subcommands = [] }) => sum + 1 + subcommands.length, 0),
  };
}

/** A family that isn't loaded yet, and the first ID reserved for its commands. */
interface UnloadedFamily {
  readonly family: CommandFamily;
  readonly firstId: number;
}

/** A command, with its name in one of the two common spellings: all lowercase or all uppercase. */
interface NamedCommand {
  readonly name: string;
  readonly command: Command;
}

/** Size of the cache of recently used names. Must be a power of two. */
const NAME_CACHE_SIZE = 512;

/**
 * Hashes a command name to an index in the cache of recent names. 54 of 189 commands collide with another, but a
 * collision only costs one Map lookup.
 */
function cacheIndexOf(name: string): number {
  return (name.charCodeAt(0) + 26 * name.charCodeAt(1) + 59 * name.length) & (NAME_CACHE_SIZE - 1);
}

/** Looks up a command by its lowercase name. */
export type CommandsByName = Pick<CommandTable, 'get'>;

export class CommandTable {
  /** Loaded commands by lowercase name. Subcommands are stored in their container command. */
  #commands = new Map<string, Command>();
  #unloadedFamilies: readonly UnloadedFamily[];
  /**
   * Commands by lowercase and by uppercase name, because lowercasing a name takes as long as running a fast command.
   */
  readonly #commandsByExactName = new Map<string, NamedCommand>();
  /** A direct-mapped cache of recently used names. A hit takes 2 ns, compared with 12 ns for a Map. */
  readonly #recentNameCache: (NamedCommand | undefined)[] = new Array(NAME_CACHE_SIZE).fill(undefined);

  /** Commands that were renamed or disabled by `rename-command`, by their original name. */
  readonly #renamedByOriginalName = new Map<string, Command>();

  /** The number of commands and subcommands. Their IDs range from 0 to `idCount - 1`. */
  readonly idCount: number;

  readonly #families: readonly CommandFamily[];
  /** If set, the table only contains the commands of this release. */
  readonly #release: Release | undefined;
  /** The adjustments that `#release` makes to each command's metadata. */
  readonly #releaseAdjustments: Omit<RegistrationOptions, 'nextId'>;
  readonly #tablesByRelease = new Map<string, CommandTable>();
  #categories: CategorizedCommands | undefined;

  constructor(families: readonly CommandFamily[], release?: Release) {
    this.#families = families;
    this.#release = release;
    this.#releaseAdjustments =
      release === undefined ? {} : { release, adjustSpec: createSpecAdjuster(release) };
    let idCount = 0;
    this.#unloadedFamilies = families.map((family) => {
      const firstId = idCount;
      idCount += family.commandCount;
      return { family, firstId };
    });
    this.idCount = idCount;
  }

  /** Creates a table from commands that are already loaded. */
  static of(commands: readonly Command[]): CommandTable {
    return new CommandTable([{ ...summarizeFamily(commands), load: () => commands }]);
  }

  /** Returns the table for a specific release. The result is cached. */
  forRelease(release: Release): CommandTable {
    const name = `${release.product} ${release.version}`;
    const table = this.#tablesByRelease.get(name) ?? new CommandTable(this.#families, release);
    this.#tablesByRelease.set(name, table);
    return table;
  }

  /** Returns an unshared copy of the table, whose commands can safely be renamed. They keep their IDs, which ACL rules refer to. */
  copy(): CommandTable {
    return new CommandTable(this.#families, this.#release);
  }

  /** How many commands there are, without subcommands. */
  get size(): number {
    return this.#loadAllCommands().size;
  }

  /** The lowercase names of all declared commands. Reading this doesn't load any family. */
  get declaredNames(): readonly string[] {
    return this.#families.flatMap(({ commandNames }) => commandNames.split(' '));
  }

  /** All commands, family by family. */
  values(): IterableIterator<Command> {
    return this.#loadAllCommands().values();
  }

  /** All commands and subcommands, grouped by ACL category. */
  get categories(): CategorizedCommands {
    return (this.#categories ??= groupByCategory(this.values()));
  }

  /** Looks up a command by its lowercase name, loading its family if necessary. */
  get(name: string): Command | undefined {
    return this.#commands.get(name) ?? this.#loadFamilyOf(name);
  }

  /** Looks up a command by its full name, such as `get` or `config|get`, ignoring case. */
  findByFullName(name: string): Command | undefined {
    const [first = '', second, ...more] = name.toLowerCase().split('|');
    const command = this.get(first);
    if (second === undefined) return command;
    return more.length > 0 ? undefined : command?.subcommandNamed?.get(second);
  }

  /**
   * Implements `rename-command`. An empty `to` disables the command. The AOF and a master may still use the old name
   * (see `findByOriginalName`).
   * @throws Error with Redis's message if `from` doesn't exist or `to` is taken
   */
  rename(from: string, to: string): void {
    const commands = this.#loadAllCommands();
    const command = commands.get(from.toLowerCase());
    if (command === undefined) throw new Error('No such command in rename-command');
    if (commands.has(to.toLowerCase())) throw new Error('Target command name already exists');
    commands.delete(from.toLowerCase());
    this.#renamedByOriginalName.set(command.name, command);
    if (to !== '') commands.set(to.toLowerCase(), command);
    this.#recentNameCache.fill(undefined);
    this.#categories = undefined;
    for (const [name, spelled] of this.#commandsByExactName)
      if (spelled.command === command) this.#commandsByExactName.delete(name);
  }

  /** Looks up a command from the AOF or a master, which may use its name from before `rename-command`. */
  findByOriginalName(name: string): Command | undefined {
    return this.find(name) ?? this.#renamedByOriginalName.get(name.toLowerCase());
  }

  /** Looks up a command that the server runs for its own purposes, whatever `rename-command` has done to its name. */
  findIgnoringRenames(name: string): Command | undefined {
    return this.#renamedByOriginalName.get(name.toLowerCase()) ?? this.find(name);
  }

  /** Looks up a command by name, ignoring case. */
  find(name: string): Command | undefined {
    return this.findByExactName(name) ?? this.get(name.toLowerCase());
  }

  /**
   * Fast path of `find`. Only finds commands that are already loaded, by an all-lowercase or all-uppercase ASCII name.
   */
  findByExactName(name: string): Command | undefined {
    const index = cacheIndexOf(name);
    const recent = this.#recentNameCache[index];
    if (recent !== undefined && recent.name === name) return recent.command;
    const spelled = this.#commandsByExactName.get(name);
    if (spelled !== undefined) this.#recentNameCache[index] = spelled;
    return spelled?.command;
  }

  /** Loads the family that declares this command, if it isn't loaded yet, and returns the command. */
  #loadFamilyOf(name: string): Command | undefined {
    const found = this.#unloadedFamilies.find(({ family }) =>
      ` ${family.commandNames} `.includes(` ${name} `),
    );
    if (found === undefined) return undefined;
    this.#loadFamily(found);
    return this.#commands.get(name);
  }

  /**
   * Loads a family of commands. If its file cannot be read, the family stays unloaded, and the next request tries
   * again.
   */
  #loadFamily(unloaded: UnloadedFamily): void {
    const commands = unloaded.family.load();
    this.#unloadedFamilies = this.#unloadedFamilies.filter((each) => each !== unloaded);
    let id = unloaded.firstId;
    for (const declared of commands) {
      const command = assignIds(declared, { nextId: () => id++, ...this.#releaseAdjustments });
      if (this.#release !== undefined && !includesFeature(this.#release, command)) continue;
      this.#commands.set(command.name, command);
      for (const name of [command.name, toUpper(command.name as ByteString)])
        this.#commandsByExactName.set(name, { name, command });
    }
  }

  /** Loads any remaining families, and returns all commands in declaration order. */
  #loadAllCommands(): Map<string, Command> {
    if (this.#unloadedFamilies.length === 0) return this.#commands;
    for (const each of this.#unloadedFamilies) this.#loadFamily(each);
    const inOrder = [...this.#commands].sort(([, a], [, b]) => a.id - b.id);
    return (this.#commands = new Map(inOrder));
  }
}
