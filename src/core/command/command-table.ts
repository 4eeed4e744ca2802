/**
 * CommandTable: the commands by name. They are declared in families, and a family is loaded when one of its commands is
 * first looked for, because most programs use few commands and need not wait for the others.
 */
import { type ByteString, toUpper } from '../../base/bytes.ts';
import { isIn, type Release } from '../../compat/release.ts';
import { type ByCategory, byCategory } from './category.ts';
import { type Command, numbered, type TableFacts } from './command.ts';
import { rowsOf } from './version-difference.ts';

/** What a family has. */
export interface FamilyContents {
  /** The names of the commands in lower case, separated by spaces. */
  readonly names: string;
  /** How many commands there are, subcommands included. */
  readonly count: number;
}

/** Commands that are loaded together. */
export interface CommandFamily extends FamilyContents {
  readonly load: () => readonly Command[];
}

export function contentsOf(commands: readonly Command[]): FamilyContents {
  return {
    names: commands.map(({ name }) => name).join(' '),
    count: commands.reduce((sum, { subcommands = [] }) => sum + 1 + subcommands.length, 0),
  };
}

/** A family that is not loaded yet, and the first id of its commands. */
interface Unloaded {
  readonly family: CommandFamily;
  readonly firstId: number;
}

/** A command under a name in one of its two usual spellings: all lower case, or all upper case. */
interface Spelled {
  readonly name: string;
  readonly command: Command;
}

/** Size of the cache of names found last: a power of two. */
const PLACES = 512;

/** A name's place in the cache. Of 189 commands 54 share one: they replace each other, which costs a look-up in a Map. */
function placeOf(name: string): number {
  return (name.charCodeAt(0) + 26 * name.charCodeAt(1) + 59 * name.length) & (PLACES - 1);
}

/** Where a request finds its command, by the name in lower case. */
export type CommandsByName = Pick<CommandTable, 'get'>;

export class CommandTable {
  /** Lower-case name to command; containers hold their subcommands. */
  #commands = new Map<string, Command>();
  #unloaded: readonly Unloaded[];
  /** By both usual spellings, because converting a name to lower case first takes as long as a short command. */
  readonly #spelled = new Map<string, Spelled>();
  /** A cache of the names found last: 2 ns where a Map takes 12. */
  readonly #recent: (Spelled | undefined)[] = new Array(PLACES).fill(undefined);

  /** Commands by the names that were taken from them. */
  readonly #renamed = new Map<string, Command>();

  /** Commands and subcommands: their ids are 0 up to this. */
  readonly idCount: number;

  readonly #families: readonly CommandFamily[];
  /** The only release whose commands it has. */
  readonly #release: Release | undefined;
  /** What that release makes of a command. */
  readonly #change: Omit<TableFacts, 'nextId'>;
  readonly #ofReleases = new Map<string, CommandTable>();
  #categories: ByCategory | undefined;

  constructor(families: readonly CommandFamily[], release?: Release) {
    this.#families = families;
    this.#release = release;
    this.#change = release === undefined ? {} : { release, rowOf: rowsOf(release) };
    let idCount = 0;
    this.#unloaded = families.map((family) => {
      const firstId = idCount;
      idCount += family.count;
      return { family, firstId };
    });
    this.idCount = idCount;
  }

  /** A table of commands that are there already. */
  static of(commands: readonly Command[]): CommandTable {
    return new CommandTable([{ ...contentsOf(commands), load: () => commands }]);
  }

  /** The table of what this release has; the same one each time. */
  ofRelease(release: Release): CommandTable {
    const name = `${release.product} ${release.version}`;
    const made = this.#ofReleases.get(name) ?? new CommandTable(this.#families, release);
    this.#ofReleases.set(name, made);
    return made;
  }

  /** A table of its own, in which commands can get other names. */
  copy(): CommandTable {
    return CommandTable.of([...this.values()]);
  }

  /** How many commands there are, without subcommands. */
  get size(): number {
    return this.#all().size;
  }

  /** The names that the families declare, in lower case. None is loaded for them. */
  get declaredNames(): readonly string[] {
    return this.#families.flatMap(({ names }) => names.split(' '));
  }

  /** All commands, family by family. */
  values(): IterableIterator<Command> {
    return this.#all().values();
  }

  /** All commands and subcommands by their categories. */
  get categories(): ByCategory {
    return (this.#categories ??= byCategory(this.values()));
  }

  /** The command of this name in lower case. */
  get(name: string): Command | undefined {
    return this.#commands.get(name) ?? this.#loadFor(name);
  }

  /** The command of a full name such as `get` or `config|get`, in whatever case. */
  withFullName(name: string): Command | undefined {
    const [first = '', second, ...more] = name.toLowerCase().split('|');
    const command = this.get(first);
    if (second === undefined) return command;
    return more.length > 0 ? undefined : command?.subcommandNamed?.get(second);
  }

  /**
   * `rename-command`: gives a command another name, or none where `to` is empty. Logs and masters may still use the old
   * one (findWritten). @throws Error that says why not, as redis-server does
   */
  rename(from: string, to: string): void {
    const commands = this.#all();
    const command = commands.get(from.toLowerCase());
    if (command === undefined) throw new Error('No such command in rename-command');
    if (commands.has(to.toLowerCase())) throw new Error('Target command name already exists');
    commands.delete(from.toLowerCase());
    this.#renamed.set(from.toLowerCase(), command);
    if (to !== '') commands.set(to.toLowerCase(), command);
    this.#recent.fill(undefined);
    this.#categories = undefined;
    for (const [name, spelled] of this.#spelled) if (spelled.command === command) this.#spelled.delete(name);
  }

  /** The command that a log or a master means, which may know it by the name that it had before. */
  findWritten(name: string): Command | undefined {
    return this.find(name) ?? this.#renamed.get(name.toLowerCase());
  }

  /** The command of this name, in whatever case. */
  find(name: string): Command | undefined {
    return this.findSpelled(name) ?? this.get(name.toLowerCase());
  }

  /** The same if it has been loaded, and the name has one of the usual spellings, which are ASCII. */
  findSpelled(name: string): Command | undefined {
    const place = placeOf(name);
    const recent = this.#recent[place];
    if (recent !== undefined && recent.name === name) return recent.command;
    const spelled = this.#spelled.get(name);
    if (spelled !== undefined) this.#recent[place] = spelled;
    return spelled?.command;
  }

  /** Loads the family that has a command of this name, if there is one that is not loaded yet. */
  #loadFor(name: string): Command | undefined {
    const found = this.#unloaded.find(({ family }) => ` ${family.names} `.includes(` ${name} `));
    if (found === undefined) return undefined;
    this.#load(found);
    return this.#commands.get(name);
  }

  /** If the family's file cannot be read, the family stays unloaded, and the next request tries again. */
  #load(unloaded: Unloaded): void {
    const commands = unloaded.family.load();
    this.#unloaded = this.#unloaded.filter((each) => each !== unloaded);
    let id = unloaded.firstId;
    for (const declared of commands) {
      const command = numbered(declared, { nextId: () => id++, ...this.#change });
      if (this.#release !== undefined && !isIn(this.#release, command)) continue;
      this.#commands.set(command.name, command);
      for (const name of [command.name, toUpper(command.name as ByteString)])
        this.#spelled.set(name, { name, command });
    }
  }

  /** The commands of all families; those that are loaded only now go to their places. */
  #all(): Map<string, Command> {
    if (this.#unloaded.length === 0) return this.#commands;
    for (const each of this.#unloaded) this.#load(each);
    const inOrder = [...this.#commands].sort(([, a], [, b]) => a.id - b.id);
    return (this.#commands = new Map(inOrder));
  }
}
