/** Clients are recognised by their methods, so that no client library has to be imported. */

export function hasMethod(client: unknown, method: string): boolean {
  return typeof (client as Record<string, unknown> | null | undefined)?.[method] === 'function';
}
