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
  return new Option(
    '--enable-debug-command <value>',
    'who may run DEBUG; local means clients on this machine',
  )
    .choices(['yes', 'no', 'local'])
    .default('local');
}

export function toExposureConfig({
  protectedMode = 'yes',
  enableDebugCommand = 'local',
}: ExposureOptions): Record<string, string> {
  return { 'protected-mode': protectedMode, 'enable-debug-command': enableDebugCommand };
}

/** Returns the warnings for a server that listens on `hosts`. There are none for loopback addresses. */
export function exposureWarnings({ config, users }: Core, hosts: readonly string[]): readonly string[] {
  const open = hosts.filter((host) => !isLoopback(host)).join(' ');
  if (open === '') return [];
  if (users.default.hasNoPassword && config['protected-mode'])
    return [
      'Protected mode: no password is set for the default user, so connections from other machines are refused. To accept them, use --requirepass or --protected-mode no',
    ];
  return users.default.allowsPasswordlessLogin
    ? [`Warning: no password is set, so anyone who can reach ${open} can read and change the data`]
    : [];
}
