/** The start-up warnings for a server that is more open than its settings suggest, or than redis-server would be. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { bytes, toText } from '../../base/bytes.ts';
import type { Core } from '../../embedded/core/core.ts';
import { pathOf } from '../../embedded/network/settings/setting-path.ts';
import { exposureWarnings } from '../terminal/exposure.ts';
import { type Setting, settingText } from './setting.ts';

/** The settings that name the files which decide who may connect. */
const ACCESS_FILE_SETTINGS = ['aclfile', 'tls-ca-cert-file', 'tls-ca-cert-dir'];

export function securityWarnings(core: Core, settings: readonly Setting[]): readonly string[] {
  const { config, files } = core;
  const text = (name: string): string | undefined => settingText(settings, name);
  const usesBind = config['tls-port'] !== 0 || (config.port !== 0 && files?.loopbackOnlyPort === undefined);
  const hosts = usesBind ? config.bind.split(' ') : [];
  const warnings = [
    ...cancelledPasswordWarnings(core),
    ...exposureWarnings(core, hosts, { isDebugChosen: text('enable-debug-command') !== undefined }),
    ...ACCESS_FILE_SETTINGS.flatMap((name) => shadowedFileWarnings(core, name, text(name) ?? '')),
  ];
  if (files?.loopbackOnlyPort !== undefined)
    warnings.push(
      `--port 0 has opened the unencrypted port ${files.loopbackOnlyPort} to this machine, where redis-server would open none. To turn it off, use --no-port instead`,
    );
  if (usesBind && text('bind') === '')
    warnings.push(
      `bind is empty, so tidelock listens on ${config.bind}, where redis-server would open no port. To turn the port off, use --no-port`,
    );
  if (config['tls-replication'] && !text('tls-ca-cert-file') && !text('tls-ca-cert-dir'))
    warnings.push(
      'tls-replication accepts a master with any publicly trusted certificate, because no CA is set. Pass yours with --tls-ca-cert-file',
    );
  return warnings;
}

function cancelledPasswordWarnings({ config, users }: Core): readonly string[] {
  const { hasNoPassword } = users.default;
  if (
    config.requirepass === '' ||
    (!hasNoPassword && users.default.acceptsPassword(bytes(config.requirepass)))
  )
    return [];
  return [
    `requirepass has no effect, because the aclfile or a user line replaces the default user${hasNoPassword ? ', which now has no password' : ''}. Set the password there, in a "user default" line`,
  ];
}

function shadowedFileWarnings({ config }: Core, setting: string, path: string): readonly string[] {
  const used = resolve(pathOf(path, config));
  const inDir = resolve(toText(bytes(config.dir)), path);
  if (path === '' || used === inDir || !existsSync(inDir)) return [];
  return [`${setting}: tidelock reads ${used}, where redis-server would read ${inDir}. Use an absolute path`];
}
