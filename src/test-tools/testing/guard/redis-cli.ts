/** Applies the guard to redis-cli and valkey-cli. Their wrappers (wrappers.ts) run this check before a call, unless it has saved the call's options. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tryOrUndefined } from '../../../base/error.ts';
import { DEFAULT_PORT, normalizeAddress, toAddress } from '../../intercept/base/address.ts';
import { mainGlobal } from '../../intercept/base/realm.ts';
import { FIRST_EPHEMERAL_PORT } from './listeners.ts';
import { listPortHolders } from './processes.ts';
import { findRule, formatRule } from './rule.ts';
import { checkServer } from './verdict.ts';

const OFFLINE_OPTIONS = ['-v', '--version', '--help', '--intrinsic-latency'];
/** The options that can precede a command and take no value. Any other option takes the next word, unless that is an option too. */
const SWITCH_PATTERN =
  /^-([2346cex]|-(askpass|tls|insecure|(no-)?raw|csv|(quoted-)?json|quoted-input|verbose|no-auth-warning))$/;
/** With these options, the remaining words aren't a command. */
const MODE_OPTIONS = ['--eval', '--pipe', '--lru-test', '--cluster'];

/** Each line holds a process ID, and a rule with the options that it allows for as long as that process runs. */
export const ALLOWED_CALLS_FILE = 'allowed';
/** Follows the rule and each option in that file. */
export const WORD_END = '\x1f';
const MAX_SAVED_CALLS = 32;
const PASSWORD_PATTERN = /^(-a|--pass)$|@/;

/** @param directory that of the wrapper */
export function isCliCallAllowed(args: readonly string[], directory: string): boolean {
  const addresses = listCliAddresses(args);
  if (addresses.some((address) => checkServer(address) !== undefined)) return false;
  if (addresses[0] !== undefined && !args.includes('--cluster'))
    tryOrUndefined(() => saveOptions(args, addresses[0]!, join(directory, ALLOWED_CALLS_FILE)));
  return true;
}

function saveOptions(args: readonly string[], address: string, file: string): void {
  const words = args.slice(0, splitArguments(args).commandIndex);
  const isComplete = splitArguments([...words, 'command']).commandIndex === words.length;
  const rule = findRule(mainGlobal.process.env);
  if (!rule || !isComplete || words.some((word) => PASSWORD_PATTERN.test(word) || /\p{Cc}/u.test(word)))
    return;
  // The user may start a server on a low port once the tests' own has exited (see late-server.ts).
  const port = Number(/:(\d+)$/.exec(address)?.[1]);
  const [pid] = port < FIRST_EPHEMERAL_PORT ? listPortHolders(port) : [rule.rootPid];
  if (pid === undefined) return;
  const lines = tryOrUndefined(() => readFileSync(file, 'utf8').match(/^.+\n/gm)) ?? [];
  const line = `${pid} ${[formatRule(rule).join(' '), ...words, '\n'].join(WORD_END)}`;
  // Overwriting the file could splice the lines of two processes.
  writeFileSync(`${file}.${process.pid}`, [line, ...lines].slice(0, MAX_SAVED_CALLS).join(''));
  renameSync(`${file}.${process.pid}`, file);
}

/** Returns the servers to which a call may send anything but `PING`. */
export function listCliAddresses(args: readonly string[]): readonly string[] {
  const { options, command } = splitArguments(args);
  const has = (names: readonly string[]): boolean => options.some(([name]) => names.includes(name));
  if (has(OFFLINE_OPTIONS) || (command?.toLowerCase() === 'ping' && !has(MODE_OPTIONS))) return [];
  if (has(['--cluster'])) return listNodes(args.slice(args.indexOf('--cluster') + 2));
  let target = { host: 'localhost', port: `${DEFAULT_PORT}`, path: '' };
  for (const [name, value = ''] of options)
    if (name === '-h') target.host = value;
    else if (name === '-p') target.port = value;
    else if (name === '-s') target.path = value;
    else if (name === '-u') {
      // Unlike a URL parser, redis-cli accepts a password that isn't percent-encoded.
      const [, host, port] = /^\w+:\/\/(?:.*@)?(\[.*?\]|[^:/]*)(?::(\d+))?/.exec(value) ?? [];
      target = { ...target, ...(host && { host }), ...(port && { port }) };
    }
  return [normalizeAddress(toAddress({ ...target, port: Number.parseInt(target.port, 10) }))];
}

function splitArguments(args: readonly string[]) {
  const options: (readonly [name: string, value: string | undefined])[] = [];
  let at = 0;
  for (let name = args[at]; name?.startsWith('-'); name = args[at]) {
    const hasValue = !SWITCH_PATTERN.test(name) && args[at + 1]?.startsWith('-') === false;
    options.push([name, hasValue ? args[at + 1] : undefined]);
    at += hasValue ? 2 : 1;
  }
  return { options, command: args[at], commandIndex: at };
}

/** `--cluster` takes `host:port` for each node, or a host and a port as two words. */
function listNodes(words: readonly string[]): readonly string[] {
  const [host = '', port = ''] = words;
  const nodes = !/^-|:/.test(host) && /^\d+$/.test(port) ? [`${host}:${port}`] : words;
  return nodes.flatMap((word) => (/:\d+$/.test(word) && tryOrUndefined(() => normalizeAddress(word))) || []);
}
