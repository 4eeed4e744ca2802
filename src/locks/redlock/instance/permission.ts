/** Adds the missing permission to an ACL error. Redis 7.0 and earlier don't name the command or the key. */
import type { Script } from '../../../client/transport/script.ts';

const UNNAMED_COMMAND =
  /can't run this command or subcommand.{0,100}?(\w{40}).{0,100}?user_script:(\d+)\.?\s*$/;
const UNNAMED_KEY = /access (one|at least one) of the keys/;
const ADVICE = ' (the Redis user needs';

/** @param prefix the prefix of tidelock's own keys */
export function nameMissingPermission(error: Error, scripts: readonly Script[], prefix: string): void {
  if (error.message.includes(ADVICE)) return;
  const [, sha1, line] = UNNAMED_COMMAND.exec(error.message) ?? [];
  const code = scripts.find((script) => script.sha1 === sha1)?.source.split('\n')[Number(line) - 1] ?? '';
  const commands = [...code.matchAll(/redis\.call\('(\w+)'/g)].map(
    ([, name = '']) => `+${name.toLowerCase()}`,
  );
  if (commands.length > 0) error.message += `${ADVICE} the permission ${commands.join(' ')})`;
  else if (UNNAMED_KEY.test(error.message))
    error.message += `${ADVICE} access to the lock's key and to ~${prefix}*)`;
}
