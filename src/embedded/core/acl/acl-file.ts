/** Formats and parses users as in an ACL file or ACL LIST, one per line: `user alice on >secret ~* +@read`. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { AclRuleError, MESSAGE_BY_REASON } from './rule-error.ts';
import { joinSelectorArgs, type User } from './user.ts';
import type { Users } from './users.ts';

const NO_CHANGES_WARNING =
  'WARNING: ACL errors detected, no change to the previously active ACL rules was performed';

/**
 * Formats the users as an ACL file. If the engine supports the commands of all Redis versions (the default), each
 * user's rules are written as they were given. Rules recomputed from the user's permissions could name newer commands
 * such as VADD, and redis-server 7.0 would refuse to start with such a file.
 */
export function formatUsers({ all }: Users): ByteString {
  const format = (user: User): string =>
    `user ${user.name} ${user.describe(user.settings.compat.release === undefined)}\n`;
  return bytes(all.map(format).join(''));
}

/**
 * Parses an ACL file. On failure, `problem` lists every error in the file, worded as in Redis.
 * @param file the file name to use in error messages
 */
export function parseUsers(
  text: ByteString,
  file: string,
  users: Users,
): { readonly found: ReadonlyMap<ByteString, User> } | { readonly problem: string } {
  const found = new Map<ByteString, User>();
  const problems: string[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    const args = line.replace(/^[ \t\r]+|(?<![ \t\r])[ \t\r]+$/g, '').split(' ');
    if (args.length === 1 && args[0] === '') continue;
    if (users.default.settings.compat.allowsAclComments && args[0]?.startsWith('#')) continue;
    const location = `${file}:${index + 1}`;
    const [keyword, name, ...rest] = args;
    if (keyword !== 'user' || name === undefined)
      problems.push(`${location} should start with user keyword followed by the username. `);
    else if (/[\s\0]/.test(name))
      problems.push(`'${location}: username '${name}' contains invalid characters. `);
    else if (found.has(name as ByteString))
      problems.push(`WARNING: Duplicate user '${name}' found on line ${index + 1}. `);
    else {
      const user = users.createUnregistered(name as ByteString);
      found.set(user.name, user);
      problems.push(...applyRules(user, rest, location));
    }
  }
  return problems.length === 0 ? { found } : { problem: problems.join('') + NO_CHANGES_WARNING };
}

/** Applies rules one at a time, and returns the error messages for the invalid ones. */
export function applyRules(user: User, args: readonly string[], location: string): readonly string[] {
  const { rules, unmatched } = joinSelectorArgs(args, user.settings.compat);
  if (unmatched !== undefined) return [`${location}: Unmatched parenthesis in selector definition.`];
  const problems: string[] = [];
  let hasSyntaxError = false;
  for (const rule of rules) {
    try {
      user.applyRules([rule.replace(/^[\t\r]+|(?<![\t\r])[\t\r]+$/g, '')]);
    } catch (error) {
      if (!(error instanceof AclRuleError)) throw error;
      const isUnknown = error.message === MESSAGE_BY_REASON.unknown;
      const operation = isUnknown ? `Error in applying operation '${rule}': ` : '';
      // Like redis-server, report only the first syntax error on each line.
      if (isUnknown || !hasSyntaxError) problems.push(`${location}: ${operation}${error.message}. `);
      hasSyntaxError ||= !isUnknown;
    }
  }
  return problems;
}
