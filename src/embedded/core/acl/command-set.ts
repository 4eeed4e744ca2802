/**
 * The set of commands that an ACL selector allows. Some commands may be allowed only with specific first arguments.
 * `describe` produces the same rules as Redis 7.0, which keeps the description short: it first names the categories in
 * which most commands need the same rule, then corrects individual commands.
 */

import { CATEGORIES } from '../command/category.ts';
import type { Command } from '../command/command.ts';
import type { CommandTable } from '../command/command-table.ts';
import { throwRuleError } from './rule-error.ts';

export class CommandSet {
  readonly #commandTable: CommandTable;
  /** Commands that differ from the initial rule: allowed after `-@all`, or not allowed after `+@all`. */
  readonly #exceptionsToDefault = new Set<Command['id']>();
  readonly #allowedFirstArgs = new Map<Command['id'], readonly string[]>();
  /** The rules applied since the initial `+@all` or `-@all`, in order, such as `+@read` and `-get`. */
  #rules: readonly string[] = [];
  readonly #describesOriginalRules: boolean;
  /** True if the initial rule is `+@all`, so that every command not in `#exceptionsToDefault` is allowed. */
  #allowsAllByDefault = false;

  /** @param describesOriginalRules whether `describe` returns the rules as they were given, like Redis 7.2 and later */
  constructor(commands: CommandTable, describesOriginalRules = false) {
    this.#commandTable = commands;
    this.#describesOriginalRules = describesOriginalRules;
  }

  /** Whether all commands are allowed. */
  get allowsAll(): boolean {
    return this.#allowsAllByDefault && this.#exceptionsToDefault.size === 0;
  }

  setAll(isAllowed: boolean): void {
    this.#exceptionsToDefault.clear();
    this.#allowedFirstArgs.clear();
    this.#rules = [];
    this.#allowsAllByDefault = isAllowed;
  }

  /** Allows or forbids the commands of a category. @throws AclRuleError for an unknown category */
  setCategory(category: string, isAllowed: boolean): void {
    const found = this.#commandTable.categories.byCategory.get(category) ?? throwRuleError('unknown');
    for (const command of found) this.#setAllowed(command, isAllowed);
    this.#recordRule(`@${category}`, isAllowed);
  }

  /**
   * Allows or forbids a command, such as `get` or `config|get`. A command with a first argument, such as `select|0`,
   * can be allowed but not forbidden.
   * @throws AclRuleError for an unknown command or an invalid rule
   */
  setCommand(name: string, isAllowed: boolean): void {
    const command = this.#commandTable.findByFullName(name);
    if (command !== undefined) {
      this.#setAllowed(command, isAllowed);
      this.#recordRule(name, isAllowed);
      return;
    }
    const bar = name.lastIndexOf('|');
    if (bar < 0 || !isAllowed) throwRuleError('unknown');
    const parent = this.#commandTable.findByFullName(name.slice(0, bar)) ?? throwRuleError('unknown');
    const argument = name.slice(bar + 1);
    if (name.slice(0, bar).includes('|')) throwRuleError('argumentOfSubcommand');
    if (argument === '') throwRuleError('syntax');
    if (parent.subcommands !== undefined) throwRuleError('unknown');
    const known = this.#allowedFirstArgs.get(parent.id) ?? [];
    const isKnown = known.some((each) => each.toLowerCase() === argument.toLowerCase());
    if (!isKnown) this.#allowedFirstArgs.set(parent.id, [...known, argument]);
    this.#recordRule(name, isAllowed);
  }

  has(command: Command, argv: readonly string[]): boolean {
    if (this.#allows(command)) return true;
    const given = argv[command.fullName.includes('|') ? 2 : 1]?.toLowerCase();
    return this.#allowedFirstArgs.get(command.id)?.some((each) => each.toLowerCase() === given) ?? false;
  }

  clone(): CommandSet {
    const copy = new CommandSet(this.#commandTable, this.#describesOriginalRules);
    copy.#rules = this.#rules;
    copy.#allowsAllByDefault = this.#allowsAllByDefault;
    for (const id of this.#exceptionsToDefault) copy.#exceptionsToDefault.add(id);
    for (const [id, args] of this.#allowedFirstArgs) copy.#allowedFirstArgs.set(id, args);
    return copy;
  }

  /**
   * Returns ACL rules that reproduce this set, starting with `+@all` or `-@all`.
   * @param describesOriginalRules return the rules as they were given, whichever version the engine imitates
   */
  describe(describesOriginalRules = false): string {
    if (describesOriginalRules || this.#describesOriginalRules)
      return [this.#allowsAllByDefault ? '+@all' : '-@all', ...this.#rules].join(' ');
    const isAdded = !this.#allowsAllByDefault;
    if (this.#exceptionsToDefault.size + this.#allowedFirstArgs.size === 0)
      return isAdded ? '-@all' : '+@all';
    const sign = isAdded ? '+' : '-';
    const described = new CommandSet(this.#commandTable);
    described.setAll(!isAdded);
    const rules = [isAdded ? '-@all' : '+@all'];
    const rest = this.clone();
    const left = new Set(CATEGORIES);
    for (
      let best = rest.#pickNextCategory(left, isAdded);
      best !== undefined;
      best = rest.#pickNextCategory(left, isAdded)
    ) {
      described.setCategory(best, isAdded);
      rest.setCategory(best, !isAdded);
      rules.push(`${sign}@${best}`);
      left.delete(best);
    }
    for (const command of this.#commandTable.categories.all) {
      const isAllowed = this.#allows(command);
      if (described.#allows(command) !== isAllowed) {
        rules.push(`${isAllowed ? '+' : '-'}${command.fullName}`);
        described.#setAllowed(command, isAllowed);
      }
      if (isAllowed) continue;
      for (const arg of this.#allowedFirstArgs.get(command.id) ?? [])
        rules.push(`+${command.fullName}|${arg}`);
    }
    return rules.join(' ');
  }

  /** Records a rule, replacing earlier rules for the same name and for its subcommands. */
  #recordRule(name: string, isAllowed: boolean): void {
    const arg = name.toLowerCase();
    const others = this.#rules.filter(
      (rule) => rule.slice(1) !== arg && !rule.slice(1).startsWith(`${arg}|`),
    );
    this.#rules = [...others, `${isAllowed ? '+' : '-'}${arg}`];
  }

  /**
   * Picks the next category for `describe` to name. A command matches if a rule for its category (`+` if `isAdded`,
   * otherwise `-`) would give it the right permission. Among the categories in which most commands match, the one with
   * the fewest mismatches wins, then the one with the most matches.
   */
  #pickNextCategory(categories: ReadonlySet<string>, isAdded: boolean): string | undefined {
    let best: string | undefined;
    let fewest = Number.POSITIVE_INFINITY;
    let max = 0;
    for (const category of categories) {
      let same = 0;
      let different = 0;
      for (const command of this.#commandTable.categories.byCategory.get(category) ?? []) {
        if (this.#allows(command) === isAdded) same++;
        else different++;
      }
      if (same <= different || different > fewest || (different === fewest && same <= max)) continue;
      best = category;
      fewest = different;
      max = same;
    }
    return best;
  }

  #allows({ id }: Command): boolean {
    return this.#exceptionsToDefault.has(id) !== this.#allowsAllByDefault;
  }

  /** Allows or forbids a command, with all its subcommands. */
  #setAllowed(command: Command, isAllowed: boolean): void {
    for (const { id } of [command, ...(command.subcommands ?? [])]) {
      if (isAllowed === this.#allowsAllByDefault) this.#exceptionsToDefault.delete(id);
      else this.#exceptionsToDefault.add(id);
    }
    this.#allowedFirstArgs.delete(command.id);
  }
}
