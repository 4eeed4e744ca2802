/** Finds and runs what `.ci/runtimes` has installed: Bun, Deno, Wrangler and Valkey GLIDE. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { GlideClient } from '../../src/redlock.ts';

const DIRECTORY = process.env.TEST_RUNTIMES ?? process.cwd();

export const RUNTIME_PATHS = {
  bun: join(DIRECTORY, 'conda/bin/bun'),
  'newest bun': join(DIRECTORY, 'node_modules/.bin/bun'),
  deno: join(DIRECTORY, 'node_modules/.bin/deno'),
  glide: join(DIRECTORY, 'node_modules/@valkey/valkey-glide'),
  wrangler: join(DIRECTORY, 'node_modules/wrangler/bin/wrangler.js'),
  /** mock-fs 5.5 fails to load in the newest releases of Node 26. */
  'Node 26.1': join(DIRECTORY, 'node-26.1/bin/node'),
  'Node 20': join(DIRECTORY, 'node-20/bin/node'),
} as const;

/** The oldest supported Bun and the newest, whose fake timers and Redis client differ. */
export const BUN_VERSIONS = ['bun', 'newest bun'] as const;

export function isInstalled(name: keyof typeof RUNTIME_PATHS): boolean {
  return existsSync(RUNTIME_PATHS[name]);
}

/** Returns an environment in which a runtime neither calls home nor writes outside of `directory`. */
export function offlineEnvironment(directory: string): NodeJS.ProcessEnv {
  return {
    PATH: process.env.PATH,
    HOME: directory,
    TMPDIR: directory,
    NO_COLOR: '1',
    DO_NOT_TRACK: '1',
    DENO_NO_UPDATE_CHECK: '1',
    WRANGLER_SEND_METRICS: 'false',
    WRANGLER_SEND_ERROR_REPORTS: 'false',
    WRANGLER_HIDE_BANNER: 'true',
    CLOUDFLARE_CF_FETCH_ENABLED: 'false',
  };
}

/** Runs a program until it exits by itself. @throws with its output if it fails, or is still running after 170 s */
export async function runOffline(
  directory: string,
  [program = '', ...args]: readonly string[],
): Promise<{ stdout: string; stderr: string }> {
  const options = { cwd: directory, env: offlineEnvironment(directory), timeout: 170_000 };
  return promisify(execFile)(program, args, options).catch((error: Record<string, string>) => {
    throw new Error(`${program} ended with ${error.signal ?? error.code}:\n${error.stdout}${error.stderr}`);
  });
}

export interface Glide extends GlideClient {
  get(key: string): Promise<unknown>;
  exec(batch: object, raisesErrors: boolean): Promise<unknown[]>;
  close(): void;
}

interface GlideModule {
  readonly GlideClient: { createClient(config: object): Promise<Glide> };
  readonly GlideClusterClient: GlideModule['GlideClient'];
  readonly Batch: new (isAtomic: boolean) => { customCommand(args: string[]): unknown };
  readonly Logger: { setLoggerConfig(level: 'off'): void };
}

/** Loads GLIDE, and stops it from logging every error reply. */
export function loadGlide(): GlideModule {
  const glide = createRequire(import.meta.url)(RUNTIME_PATHS.glide) as GlideModule;
  glide.Logger.setLoggerConfig('off');
  return glide;
}
