/**
 * An ACL selector: a set of allowed commands, with the keys and channels they may access. Each user has at least one.
 */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { compileGlob, type GlobMatcher } from '../../../base/structs/glob.ts';
import type { CommandSet } from './command-set.ts';
import { throwRuleError } from './rule-error.ts';

interface KeyPattern {
  readonly text: string;
  readonly matches: GlobMatcher;
  readonly allowsRead: boolean;
  readonly allowsWrite: boolean;
}

interface ChannelPattern {
  readonly text: string;
  readonly matches: GlobMatcher;
}

/** The kinds of access that a command needs to a key. */
export interface RequiredKeyAccess {
  readonly read: boolean;
  readonly write: boolean;
}

/** Characters that patterns may not contain, because rules are separated by whitespace. */
const WHITESPACE_OR_NUL_PATTERN = /[\s\0]/;

export class Selector {
  readonly commands: CommandSet;
  /** The allowed key patterns, or undefined if all keys are allowed. */
  #keyPatterns: readonly KeyPattern[] | undefined = [];
  /** The allowed channel patterns, or undefined if all channels are allowed. */
  #channelPatterns: readonly ChannelPattern[] | undefined = [];

  /** The allowed databases, or undefined if all databases are allowed. */
  #databases: readonly number[] | undefined;
  readonly #supportsDatabaseRules: boolean;

  /** @param supportsDatabaseRules whether database rules such as `db=1,2` are supported (Valkey 9) */
  constructor(commands: CommandSet, supportsDatabaseRules = false) {
    this.commands = commands;
    this.#supportsDatabaseRules = supportsDatabaseRules;
  }

  get hasAllDatabases(): boolean {
    return this.#databases === undefined;
  }

  mayUseDatabase(database: number | 'all'): boolean {
    return this.#databases === undefined || (database !== 'all' && this.#databases.includes(database));
  }

  /** Whether everything is allowed, so that requests need no permission check. */
  get isUnrestricted(): boolean {
    return (
      this.#keyPatterns === undefined &&
      this.#channelPatterns === undefined &&
      this.#databases === undefined &&
      this.commands.allowsAll
    );
  }

  /** The allowed channel patterns, or undefined if all channels are allowed. */
  get channelPatterns(): readonly string[] | undefined {
    return this.#channelPatterns?.map(({ text }) => text);
  }

  /** Applies one rule, such as `+get`, `~orders:*` or `resetchannels`. @throws AclRuleError if the rule is invalid */
  applyRule(rule: string): void {
    const arg = rule.toLowerCase();
    if (arg === 'allkeys' || arg === '~*') this.#keyPatterns = undefined;
    else if (arg === 'resetkeys') this.#keyPatterns = [];
    else if (arg === 'allchannels' || arg === '&*') this.#channelPatterns = undefined;
    else if (arg === 'resetchannels') this.#channelPatterns = [];
    else if (arg === 'allcommands' || arg === '+@all') this.commands.setAll(true);
    else if (arg === 'nocommands' || arg === '-@all') this.commands.setAll(false);
    else if (rule[0] === '~' || rule[0] === '%') this.#addKeyPattern(rule);
    else if (rule[0] === '&') this.#addChannelPattern(rule.slice(1));
    else if (rule[0] === '+' || rule[0] === '-') this.#applyCommandRule(rule);
    else if (!this.#supportsDatabaseRules) throwRuleError('syntax');
    else if (arg === 'alldbs') this.#databases = undefined;
    else if (arg === 'resetdbs') this.#databases = [];
    else if (arg.startsWith('db=')) this.#databases = parseDatabaseList(arg.slice('db='.length));
    else throwRuleError('syntax');
  }

  mayUseKey(key: ByteString, access: RequiredKeyAccess): boolean {
    if (this.#keyPatterns === undefined) return true;
    return this.#keyPatterns.some(
      ({ matches, allowsRead, allowsWrite }) =>
        (allowsRead || !access.read) && (allowsWrite || !access.write) && matches(key),
    );
  }

  /** Whether all keys may be read. SORT with BY or GET needs this, because its keys are not known before it runs. */
  get mayReadAllKeys(): boolean {
    return this.#keyPatterns?.some(({ text, allowsRead }) => allowsRead && text === '*') ?? true;
  }

  /**
   * Whether a channel may be used. A PSUBSCRIBE pattern is allowed only if it is identical to one of the selector's
   * channel patterns.
   */
  mayUseChannel(channel: ByteString, isPattern: boolean): boolean {
    if (this.#channelPatterns === undefined) return true;
    return this.#channelPatterns.some(({ text, matches }) =>
      isPattern ? text === channel : matches(channel),
    );
  }

  clone(): Selector {
    const copy = new Selector(this.commands.clone(), this.#supportsDatabaseRules);
    copy.#databases = this.#databases;
    copy.#keyPatterns = this.#keyPatterns;
    copy.#channelPatterns = this.#channelPatterns;
    return copy;
  }

  /** Formats the key patterns as ACL rules. */
  describeKeys(): string {
    if (this.#keyPatterns === undefined) return '~*';
    return this.#keyPatterns
      .map(
        ({ text, allowsRead, allowsWrite }) =>
          `${allowsRead && allowsWrite ? '' : allowsRead ? '%R' : '%W'}~${text}`,
      )
      .join(' ');
  }

  describeChannels(): string {
    if (this.#channelPatterns === undefined) return '&*';
    return this.#channelPatterns.map(({ text }) => `&${text}`).join(' ');
  }

  /** Formats the databases for ACL GETUSER. Returns undefined if the imitated server has no database rules. */
  describeDatabases(): string | undefined {
    if (!this.#supportsDatabaseRules) return undefined;
    if (this.#databases === undefined) return 'alldbs';
    return this.#databases.length === 0 ? '' : `db=${this.#databases.join(',')}`;
  }

  /** Returns ACL rules that reproduce this selector. See CommandSet.describe for `keepsRules`. */
  describe(keepsRules?: boolean): string {
    const channels = this.#channelPatterns === undefined ? '&*' : `resetchannels ${this.describeChannels()}`;
    const databases = this.#databases === undefined ? '' : this.describeDatabases() || 'resetdbs';
    return [this.describeKeys(), channels.trim(), databases, this.commands.describe(keepsRules)]
      .filter((part) => part !== '')
      .join(' ');
  }

  #addKeyPattern(rule: string): void {
    const [, sort, text] =
      /^(~|%(?:rw?|wr?)(?:~|$))(.*)$/is.exec(rule) ??
      throwRuleError(this.#keyPatterns === undefined ? 'keysAfterAll' : 'syntax');
    if (this.#keyPatterns === undefined) throwRuleError('keysAfterAll');
    if (text === undefined || sort === undefined || WHITESPACE_OR_NUL_PATTERN.test(text))
      throwRuleError('syntax');
    const known = this.#keyPatterns.find((pattern) => pattern.text === text);
    const added: KeyPattern = {
      text,
      matches: compileGlob(bytes(text)),
      allowsRead: sort === '~' || /r/i.test(sort) || known?.allowsRead === true,
      allowsWrite: sort === '~' || /w/i.test(sort) || known?.allowsWrite === true,
    };
    this.#keyPatterns =
      known === undefined
        ? [...this.#keyPatterns, added]
        : this.#keyPatterns.map((each) => (each === known ? added : each));
  }

  #addChannelPattern(text: string): void {
    if (this.#channelPatterns === undefined) throwRuleError('channelsAfterAll');
    if (WHITESPACE_OR_NUL_PATTERN.test(text)) throwRuleError('syntax');
    if (this.#channelPatterns.some((pattern) => pattern.text === text)) return;
    this.#channelPatterns = [...this.#channelPatterns, { text, matches: compileGlob(bytes(text)) }];
  }

  #applyCommandRule(rule: string): void {
    const isAllowed = rule[0] === '+';
    if (rule[1] === '@') this.commands.setCategory(rule.slice(2).toLowerCase(), isAllowed);
    else this.commands.setCommand(rule.slice(1), isAllowed);
  }
}

/** Parses a list of database numbers such as `1,2`, and sorts it. @throws AclRuleError if a number is invalid */
function parseDatabaseList(text: string): readonly number[] {
  const args = text.split(',');
  if (args.some((arg) => !/^-?\d+$/.test(arg))) throwRuleError('syntax');
  if (args.some((arg) => arg.startsWith('-'))) throwRuleError('databaseOutOfRange');
  return [...new Set(args.map(Number))].sort((a, b) => a - b);
}
