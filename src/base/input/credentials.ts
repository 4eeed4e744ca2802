/** Keeps passwords out of errors, which applications log and send to error trackers. */

/** Whether a path is really a URL, or its `user:password@host` part. A scheme of one letter is a drive on Windows. */
export function isUrl(path: string): boolean {
  return /^\s*[a-z][a-z+]+:\/\//i.test(path) || /^(?![a-z]:[\\/])[^:\\/]*:.*@/i.test(path);
}

/** Whether a string contains a URL, or the `user:password@host` part of one. */
export function mayContainPassword(text: string): boolean {
  return text.includes('://') || /^[^:]*:.*@/s.test(text);
}

/**
 * Redacts the password in a client's error, in place. ioredis 5 attaches the failed command with its arguments, even
 * if that is AUTH, and its cluster wraps such an error in another.
 */
export function redactAuthArguments<Failure extends Error>(error: Failure): Failure {
  for (const each of [error, (error as { readonly lastNodeError?: unknown }).lastNodeError]) {
    const { command } = Object(each) as { readonly command?: { readonly name?: unknown } };
    if (/^(auth|hello)$/i.test(String(command?.name)))
      Reflect.set(Object(each), 'command', { ...command, args: ['***'] });
  }
  return error;
}

/** Redis quotes the first arguments of a command that it doesn't know, such as a disabled EVALSHA. */
const QUOTED_ARGUMENTS_PATTERN = /, with args beginning with: .*/;

/**
 * Redacts the arguments of any command in a client's error, in place. They can be a password, or the locks of all the
 * callers in a batch, who each get this error.
 */
export function redactArguments(error: Error): void {
  const { lastNodeError, origin, previousErrors } = error as Error & Readonly<Record<string, unknown>>;
  for (const each of [error, lastNodeError, origin, previousErrors].flat().map(Object)) {
    if (each.command?.args !== undefined)
      Reflect.set(each, 'command', { name: each.command.name, args: ['***'] });
    // node-redis 3 has the arguments on the error itself.
    if (each.args !== undefined) Reflect.set(each, 'args', ['***']);
    if (!QUOTED_ARGUMENTS_PATTERN.test(each.message)) continue;
    for (const field of ['stack', 'message'])
      Reflect.set(each, field, String(each[field]).replace(QUOTED_ARGUMENTS_PATTERN, ''));
  }
}
