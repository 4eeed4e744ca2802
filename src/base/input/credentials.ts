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
