/** Applies the guard to redis-cli and valkey-cli. Their wrappers (wrappers.ts) run this check before each call. */
import { tryOrUndefined } from '../../../base/error.ts';
import { DEFAULT_PORT, normalizeAddress, toAddress } from '../../intercept/base/address.ts';
import { checkServer } from './verdict.ts';

const OFFLINE_OPTIONS = ['-v', '--version', '--help', '--intrinsic-latency'];
/** The options that can precede a command and take no value. Any other option takes the next word, unless that is an option too. */
const SWITCH_PATTERN =
  /^-([2346cex]|-(askpass|tls|insecure|(no-)?raw|csv|(quoted-)?json|quoted-input|verbose|no-auth-warning))$/;
/** With these options, the remaining words aren't a command. */
const MODE_OPTIONS = ['--eval', '--pipe', '--lru-test', '--cluster'];

export function isCliCallAllowed(args: readonly string[]): boolean {
  return listCliAddresses(args).every((address) => checkServer(address) === undefined);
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
  return { options, command: args[at] };
}

/** `--cluster` takes `host:port` for each node, or a host and a port as two words. */
function listNodes(words: readonly string[]): readonly string[] {
  const [host = '', port = ''] = words;
  const nodes = !/^-|:/.test(host) && /^\d+$/.test(port) ? [`${host}:${port}`] : words;
  return nodes.flatMap((word) => (/:\d+$/.test(word) && tryOrUndefined(() => normalizeAddress(word))) || []);
}
