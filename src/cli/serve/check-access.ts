/** Refuses to start a server that would be more open than its settings ask for. */
import { bytes } from '../../base/bytes.ts';
import type { Core } from '../../embedded/core/core.ts';

/**
 * Call it once the settings and the users are loaded, and before any port opens.
 * @throws Error that says which setting to change
 */
export async function checkAccess({ config, users }: Core): Promise<void> {
  if (config.requirepass !== '' && users.default.allowsPasswordlessLogin)
    throw new Error(
      'requirepass would have no effect, because the aclfile or a user line replaces the default user with one that needs no password. Set the password there, in a "user default" line, or remove requirepass',
    );
  if (config['tls-replication']) {
    const { checkReplicaAuthorities } = await import('../../embedded/network/settings/tls-options.ts');
    checkReplicaAuthorities(config);
  }
}

/** Returns a warning if the ACL rules give the default user another password, or turn it off. */
export function describeReplacedPassword({ config, users }: Core): readonly string[] {
  return config.requirepass === '' || users.default.acceptsPassword(bytes(config.requirepass))
    ? []
    : ['requirepass has no effect, because the aclfile or a user line replaces the default user'];
}
