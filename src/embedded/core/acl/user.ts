/** An ACL user: a name, password hashes, and the selectors that define its permissions. */

import type { ByteString } from '../../../base/bytes.ts';
import { crypto } from '../../../base/platform/node.ts';
import type { ServerBehaviour } from '../../compat/compat.ts';
import type { CommandTable } from '../command/command-table.ts';
import { CommandSet } from './command-set.ts';
import { throwRuleError } from './rule-error.ts';
import { Selector } from './selector.ts';

const PASSWORD_HASH_PATTERN = /^[0-9a-f]{64}$/;

/** The engine settings that apply to all users. */
export interface UserSettings {
  readonly commands: CommandTable;
  /** `acl-pubsub-default` determines whether new selectors can access all channels. */
  readonly config: { readonly 'acl-pubsub-default': 'allchannels' | 'resetchannels' };
  readonly compat: Pick<
    ServerBehaviour,
    | 'release'
    | 'sanitizesPayloads'
    | 'ignoresPayloadFlag'
    | 'allowsAclComments'
    | 'joinsOpenSelectors'
    | 'keepsCommandRules'
    | 'limitsDatabases'
  >;
}

export class User {
  readonly name: ByteString;
  readonly settings: UserSettings;
  isEnabled = false;
  /** The `nopass` flag: any password is accepted. */
  hasNoPassword = false;
  /** The flag for sanitising RESTORE payloads. It is stored but has no effect, since payloads are always validated. */
  #sanitizePayloadFlag: 'sanitize-payload' | 'skip-sanitize-payload' | undefined;
  #passwordHashes: readonly string[] = [];
  /** The first selector holds the user's root permissions. The others come from rules in parentheses. */
  #selectors: readonly Selector[];
  #isUnrestricted = false;

  constructor(name: ByteString, settings: UserSettings) {
    this.name = name;
    this.settings = settings;
    this.#selectors = [this.#newSelector()];
    if (settings.compat.sanitizesPayloads) this.#sanitizePayloadFlag = 'sanitize-payload';
  }

  get selectors(): readonly Selector[] {
    return this.#selectors;
  }

  /** SHA-256 of each password, in hex. */
  get passwordHashes(): readonly string[] {
    return this.#passwordHashes;
  }

  /** Whether the user may do everything, so that requests need no permission check. */
  get isUnrestricted(): boolean {
    return this.#isUnrestricted;
  }

  /**
   * Whether the user is enabled and needs no password. If this is true for the `default` user, new connections start
   * out authenticated.
   */
  get allowsPasswordlessLogin(): boolean {
    return this.isEnabled && this.hasNoPassword;
  }

  acceptsPassword(password: ByteString): boolean {
    if (!this.isEnabled) return false;
    if (this.hasNoPassword) return true;
    const given = Buffer.from(hashPassword(password));
    return this.#passwordHashes.filter((hash) => crypto.timingSafeEqual(Buffer.from(hash), given)).length > 0;
  }

  /**
   * Applies ACL SETUSER rules atomically: if one is invalid, the user is left unchanged.
   * @param onRule called before each rule, so that the caller can tell which one failed
   * @throws AclRuleError if a rule is invalid
   */
  applyRules(rules: readonly string[], onRule: (rule: string) => void = () => {}): void {
    const next = new User(this.name, this.settings);
    next.copyFrom(this);
    for (const rule of rules) {
      onRule(rule);
      if (rule !== '') next.#applyRule(rule);
    }
    this.copyFrom(next);
  }

  copyFrom(other: User): void {
    this.isEnabled = other.isEnabled;
    this.hasNoPassword = other.hasNoPassword;
    this.#sanitizePayloadFlag = other.#sanitizePayloadFlag;
    this.#passwordHashes = other.#passwordHashes;
    this.#selectors = other.#selectors.map((selector) => selector.clone());
    this.#isUnrestricted = this.#selectors.some((selector) => selector.isUnrestricted);
  }

  /** The flags that ACL GETUSER lists. */
  flags(): readonly string[] {
    return [
      this.isEnabled ? 'on' : 'off',
      ...(this.hasNoPassword ? ['nopass'] : []),
      ...(this.#sanitizePayloadFlag === undefined || this.settings.compat.ignoresPayloadFlag
        ? []
        : [this.#sanitizePayloadFlag]),
    ];
  }

  /** Returns ACL rules that reproduce this user. See CommandSet.describe for `keepsRules`. */
  describe(keepsRules?: boolean): string {
    const [own, ...others] = this.#selectors.map((selector) => selector.describe(keepsRules));
    const passwords = this.#passwordHashes.map((hash) => `#${hash}`);
    return [...this.flags(), ...passwords, own, ...others.map((each) => `(${each})`)].join(' ');
  }

  #applyRule(rule: string): void {
    const arg = rule.toLowerCase();
    if (arg === 'on' || arg === 'off') this.isEnabled = arg === 'on';
    else if (arg === 'sanitize-payload' || arg === 'skip-sanitize-payload') this.#sanitizePayloadFlag = arg;
    else if (arg === 'nopass' || arg === 'resetpass') {
      this.hasNoPassword = arg === 'nopass';
      this.#passwordHashes = [];
    } else if (arg === 'clearselectors') this.#selectors = this.#selectors.slice(0, 1);
    else if (arg === 'reset') {
      this.copyFrom(new User(this.name, this.settings));
      this.#sanitizePayloadFlag = 'sanitize-payload';
    } else if (/^[>#<!]/.test(rule)) this.#changePassword(rule);
    else if (rule.startsWith('(') && rule.endsWith(')')) this.#addSelector(rule.slice(1, -1));
    else this.#selectors[0]?.applyRule(rule);
  }

  #changePassword(rule: string): void {
    const isHash = rule[0] === '#' || rule[0] === '!';
    const hash = isHash ? rule.slice(1) : hashPassword(rule.slice(1) as ByteString);
    if (isHash && !PASSWORD_HASH_PATTERN.test(hash)) throwRuleError('notHash');
    const others = this.#passwordHashes.filter((each) => each !== hash);
    if (rule[0] === '<' || rule[0] === '!') {
      if (others.length === this.#passwordHashes.length) throwRuleError('noSuchPassword');
      this.#passwordHashes = others;
    } else {
      if (others.length === this.#passwordHashes.length) this.#passwordHashes = [...others, hash];
      this.hasNoPassword = false;
    }
  }

  #newSelector(): Selector {
    const { commands, compat } = this.settings;
    const selector = new Selector(new CommandSet(commands, compat.keepsCommandRules), compat.limitsDatabases);
    selector.applyRule(this.settings.config['acl-pubsub-default']);
    return selector;
  }

  #addSelector(rules: string): void {
    const selector = this.#newSelector();
    for (const rule of rules.split(/\s+/)) if (rule !== '') selector.applyRule(rule);
    this.#selectors = [...this.#selectors, selector];
  }
}

function hashPassword(password: ByteString): string {
  return crypto.hash('sha256', Buffer.from(password, 'latin1'), 'hex');
}

/**
 * Joins the arguments from `(` to `)` into one selector rule (ACLMergeSelectorArguments in Redis). `unmatched` is the
 * first argument of a selector that is never closed.
 */
export function joinSelectorArgs(
  args: readonly string[],
  { joinsOpenSelectors }: Pick<ServerBehaviour, 'joinsOpenSelectors'>,
): {
  readonly rules: readonly string[];
  readonly unmatched: string | undefined;
} {
  const rules: string[] = [];
  let open: string[] = [];
  for (const arg of args) {
    const isWhole = arg.endsWith(')');
    const isInOpen = joinsOpenSelectors && open.length > 0;
    // In Redis 7.0, a `(` inside an unclosed selector discards that selector and starts a new one.
    if (arg.startsWith('(') && !isWhole && !isInOpen) open = [arg];
    else if (open.length === 0) rules.push(arg);
    else {
      open.push(arg);
      if (isWhole) rules.push(open.splice(0).join(' '));
    }
  }
  return { rules, unmatched: open[0] };
}
