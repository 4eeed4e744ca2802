/** An engine's ACL users. The `default` user always exists, and initially has all permissions. */
import { type ByteString, bytes, compareBytes } from '../../../base/bytes.ts';
import { DenialLog } from './denial-log.ts';
import { User, type UserSettings } from './user.ts';

const DEFAULT_USER_NAME = bytes('default');

export class Users {
  readonly default: User;
  readonly log = new DenialLog();
  readonly #settings: UserSettings;
  readonly #usersByName = new Map<ByteString, User>();

  constructor(settings: UserSettings) {
    this.#settings = settings;
    this.default = this.add(this.createUnregistered(DEFAULT_USER_NAME));
    this.default.applyRules(['on', 'nopass', '~*', '&*', '+@all']);
  }

  /** All users, sorted by name. */
  get all(): readonly User[] {
    return [...this.#usersByName.values()].sort((a, b) => compareBytes(a.name, b.name));
  }

  find(name: ByteString): User | undefined {
    return this.#usersByName.get(name);
  }

  /** Creates a user with no permissions. The user isn't registered until it is passed to `add`. */
  createUnregistered(name: ByteString): User {
    return new User(name, this.#settings);
  }

  add(user: User): User {
    this.#usersByName.set(user.name, user);
    return user;
  }

  delete(name: ByteString): User | undefined {
    const user = this.#usersByName.get(name);
    this.#usersByName.delete(name);
    return user;
  }

  /** Implements `requirepass`: sets the only password of the `default` user. An empty string removes the password. */
  setDefaultPassword(password: string): void {
    this.default.applyRules(password === '' ? ['nopass'] : ['resetpass', `>${password}`]);
  }

  /**
   * Replaces all users, and returns the removed ones. If `users` doesn't include `default`, that user is reset to full
   * permissions.
   */
  replaceAll(users: ReadonlyMap<ByteString, User>): readonly User[] {
    const gone = this.all.filter((user) => user !== this.default);
    for (const user of gone) this.#usersByName.delete(user.name);
    for (const user of users.values()) if (user.name !== DEFAULT_USER_NAME) this.add(user);
    this.default.copyFrom(users.get(DEFAULT_USER_NAME) ?? new Users(this.#settings).default);
    return gone;
  }

  /** Replaces all users with copies of another engine's users. */
  copyFrom(other: Users): void {
    for (const user of this.all)
      if (user !== this.default && other.find(user.name) === undefined) this.delete(user.name);
    for (const user of other.all)
      (this.find(user.name) ?? this.add(this.createUnregistered(user.name))).copyFrom(user);
  }
}
