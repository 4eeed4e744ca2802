/**
 * Puts the scripts' arguments, replies and keys into words. Each script's header comment documents its format. A script
 * or a reply without a translation here is shown as it is.
 */
import type { Hold } from '../model/machine/protocol.ts';
import type { Entry, ScriptCall } from '../model/machine/server.ts';
import { timeAfter } from '../model/world/host.ts';
import type { Deployment } from '../model/world/setting.ts';
import type { ServerProcess } from '../model/world/state.ts';

export const CLIENTS = ['a', 'b', 'c'];
export const NAMES = ['orders', 'reports'];

/** The contents of each key: its value, or for the record `field = value` for each field. */
export type Facts = ReadonlyMap<string, readonly string[]>;

/** A lock's value: a unique name, followed by the host, the process ID and the label. */
const VALUE = /\b\d{24}-\w+(~[\w%.:-]*)?(@\w*)?/g;

export function formatSeconds(ms: number | string | undefined): string {
  return `${Math.round(Number(ms) / 100) / 10} s`;
}

/** Each takes the lock's name, and the arguments of the request from its value on. */
const REQUESTS: Readonly<Record<string, (name: string, args: readonly string[]) => string>> = {
  acquire: (name, [value, ttlMs]) => `lock ${name} for ${value}, for ${formatSeconds(ttlMs)}`,
  wait: (name, [value, ttlMs]) =>
    ttlMs === '0' ? `leave the queue of ${name}` : `lock ${name} for ${value}, or else join its queue`,
  join: (name, [value, , token]) => `copy the lock of ${value} on ${name}, with token ${token}`,
  raise: (name, [, token]) => `raise the token of ${name} to ${token}`,
  extend: (name, [value, ttlMs, , , action, insistsOn]) =>
    action === 'extend'
      ? `extend the lock of ${value} on ${name} to ${formatSeconds(ttlMs)}`
      : `${insistsOn === '-' ? 'confirm or reclaim' : 'insist on'} the lock of ${value} on ${name}`,
  unlock: (name, [value]) => `release ${name}, if ${value} holds it`,
  release: (name, [value]) => `release ${name}, if ${value} holds it; otherwise leave a tombstone`,
  check: () => 'may you have lost locks?',
  inspect: () => 'may you vote?',
  admit: (_, args) => ADMISSIONS[args[3] ?? ''] ?? args.join(' '),
  peek: (name) => `who holds ${name}?`,
};

const ADMISSIONS: Readonly<Record<string, string>> = {
  bootstrap: 'join the quorum as a new server',
  quarantine: 'start a grace period',
  recover: 'end your grace period, and raise your token counter',
};

/** By the reply's first word. Each takes the other words. */
const REPLIES: Readonly<Record<string, (words: readonly string[]) => string>> = {
  unchecked: () => 'you must check me first',
  'needs-facts': () => 'look up my settings, and ask again',
  checked: ([, , , , leftMs]) =>
    Number(leftMs) > 0 ? `yes: my grace period lasts ${formatSeconds(leftMs)} more` : 'no',
  held: ([ttlMs]) => `refused: someone else holds it for ${formatSeconds(ttlMs)} more`,
  quarantined: ([leftMs]) => `no: my grace period lasts ${formatSeconds(leftMs)} more`,
  unrecovered: () => "not yet: my grace period is over, but my token counter hasn't been raised",
  amnesiac: () => "no: I haven't joined the quorum",
  voting: ([high]) => `yes, and my largest token is ${high}`,
  extended: ([untilMs]) => `you hold it${untilMs === undefined ? '' : ', and I am in a grace period'}`,
  lost: () => "you don't hold it",
  again: () => "it doesn't",
  admitted: () => 'done',
  released: ([count]) =>
    count === undefined
      ? 'refused: that attempt has been released'
      : count === '0'
        ? 'nothing to release'
        : 'released',
};

export class Words {
  /** The short name of each lock value. */
  readonly #values = new Map<string, string>();
  #firstToken: number | undefined;

  describeRequest(script: string, { keys, args }: ScriptCall): string {
    const name = NAMES[Number(/\{(\d)\}/.exec(keys.join())?.[1])] ?? '';
    const own = args.slice(
      Math.max(
        0,
        args.findIndex((arg) => /^\d{24}/.test(arg)),
      ),
    );
    return this.rewrite(REQUESTS[unversioned(script)]?.(name, own) ?? `${script} ${args.join(' ')}`);
  }

  describeReply(script: string, { args }: ScriptCall, reply: string | number): string {
    const [word = '', ...words] = String(reply).split(' ');
    if (!/^\d+$/.test(word)) return this.rewrite(REPLIES[word]?.(words) ?? String(reply));
    if (['unlock', 'release'].includes(unversioned(script))) return 'released';
    if (unversioned(script) === 'extend') return 'you hold it';
    // A number instead of a string means that each request got the token that it proposed.
    return this.rewrite(`granted, with token ${typeof reply === 'number' ? args.at(-1) : word}`);
  }

  describeMessage(text: string): string {
    const [value, token] = text.split(' ');
    if (token !== undefined) return this.rewrite(`${value} now holds the lock, with token ${token}`);
    return text === 'try' ? 'the lock is reserved for you' : this.rewrite(text);
  }

  describeHold({ names, token, remainingMs }: Hold): string {
    return this.rewrite(`${NAMES[Number(names[0])]} with token ${token}, for ${formatSeconds(remainingMs)}`);
  }

  factsOf(deployment: Deployment, process: ServerProcess, entries: readonly Entry[]): Facts {
    const withTimes = (text: string) =>
      text.replace(/\b\d{13}\b/g, (ms) => formatSeconds(timeAfter(deployment, process, Number(ms))));
    return new Map(
      entries
        .filter(({ key }) => !key.endsWith(':aof'))
        .map((entry) => [
          this.rewrite(entry.key),
          contentsOf(entry).map((each) => withTimes(this.rewrite(each))),
        ]),
    );
  }

  /** Shortens lock values to `a#1`, for the first attempt of client a, and tokens to `T+1`, counted from the first. */
  rewrite(text: string): string {
    return text
      .replace(VALUE, (value) => this.#nameOf(value.replace(/[~@].*/, '')))
      .replace(/\b\d{14}\b/g, (token) => {
        this.#firstToken ??= Number(token);
        const offset = Number(token) - this.#firstToken;
        return offset === 0 ? 'T' : `T${offset > 0 ? '+' : ''}${offset}`;
      })
      .replace(/\{(\d)\}/, (_, index) => `{${NAMES[index]}}`);
  }

  #nameOf(value: string): string {
    const earlier = [...this.#values.keys()].filter((other) => other[0] === value[0]);
    if (!this.#values.has(value))
      this.#values.set(value, `${CLIENTS[Number(value[0]) - 1]}#${earlier.length + 1}`);
    return this.#values.get(value) ?? value;
  }
}

function contentsOf({ key, type, words, expiresAtMs }: Entry): readonly string[] {
  if (key.startsWith('lock:record:')) return [type === 'raw' ? 'a fresh witness' : 'a stale witness'];
  if (type === 'zset') return [`the waiters ${words.join(' ').match(VALUE)?.join(', ')}`];
  if (type === 'hash')
    return words.flatMap((field, at) =>
      at % 2 === 0 && words[at + 1] !== '' ? `${field} = ${words[at + 1]}` : [],
    );
  const value = words[0]?.replace(/\|0$/, ', reserved').replace('|', ', token ') || 'a tombstone';
  return [expiresAtMs < 0 ? value : `${value}, until ${expiresAtMs}`];
}

function unversioned(script: string): string {
  return script.replace(/-v\d+$/, '');
}
