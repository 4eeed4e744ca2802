/** The differences between JavaScript runtimes that concern the locks. */
import { hostname } from 'node:os';

const globals = globalThis as {
  readonly navigator?: { readonly userAgent?: string };
  readonly Deno?: { readonly permissions: { querySync(permission: object): { readonly state: string } } };
};

export function isCloudflareWorker(): boolean {
  return globals.navigator?.userAgent === 'Cloudflare-Workers';
}

/** Returns the host name, or `deno` if Deno would prompt for permission to read it, or throw. */
export function readHostName(): string {
  const state = globals.Deno?.permissions.querySync({ name: 'sys', kind: 'hostname' }).state ?? 'granted';
  return state === 'granted' ? hostname() : 'deno';
}

/** Whether an environment variable can be read. Deno would otherwise prompt for permission, or throw. */
export function mayReadVariable(variable: string): boolean {
  return (globals.Deno?.permissions.querySync({ name: 'env', variable }).state ?? 'granted') === 'granted';
}
