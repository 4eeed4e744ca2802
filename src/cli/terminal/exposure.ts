/** The options and warnings for servers that other machines can reach. */
import { Option } from 'commander';
import { isLoopback } from '../../base/input/loopback.ts';
import type { Core } from '../../embedded/core/core.ts';

/** The options of `cluster` and `sentinel` that `serve` accepts as settings. */
export interface ExposureOptions {
  readonly protectedMode?: string | undefined;
  readonly enableDebugCommand?: string | undefined;
}

export function createProtectedModeOption(): Option {
  return new Option('--protected-mode <value>', 'refuse other machines unless a password is set')
    .choices(['yes', 'no'])
    .default('yes');
}

export function createDebugCommandOption(): Option {
  return new Option('--enable-debug-command <value>', 'allow DEBUG, which is on by default').choices([
    'yes',
    'no',
    'local',
  ]);
}

export function toExposureConfig({
  protectedMode = 'yes',
  enableDebugCommand = 'yes',
}: ExposureOptions): Record<string, string> {
  return { 'protected-mode': protectedMode, 'enable-debug-command': enableDebugCommand };
}

/** Returns the warnings for a server that listens on `hosts`. There are none for loopback addresses. */
export function exposureWarnings(
  { config, users }: Core,
  hosts: readonly string[],
  { isDebugChosen }: { readonly isDebugChosen: boolean },
): readonly string[] {
  const open = hosts.filter((host) => !isLoopback(host)).join(' ');
  if (open === '') return [];
  const warnings: string[] = [];
  if (users.default.hasNoPassword && config['protected-mode'])
    warnings.push(
      'Protected mode: no password is set for the default user, so connections from other machines are refused. To accept them, use --requirepass or --protected-mode no',
    );
  else if (users.default.allowsPasswordlessLogin)
    warnings.push(
      `Warning: no password is set, so anyone who can reach ${open} can read and change the data`,
    );
  if (!isDebugChosen)
    warnings.push(
      `DEBUG is enabled on ${open}, unlike in redis-server, so a client can stall the server. To turn it off, use --enable-debug-command no`,
    );
  return warnings;
}
