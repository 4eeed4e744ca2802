/**
 * Implements `cluster-enabled yes`: runs the server as a single-node cluster. With a data directory, its slots are
 * saved in `cluster-config-file`.
 */
import { readFileSync } from 'node:fs';
import { bytes } from '../../base/bytes.ts';
import { describeSystemError } from '../../base/system-error.ts';
import type { Core } from '../../embedded/core/core.ts';
import { pathOf } from '../../embedded/network/settings/setting-path.ts';
import { pathExists } from '../../embedded/persistence/disk/path-exists.ts';
import { isSingleNodeConfig, startSingleNodeCluster } from '../../embedded/topology/single-node-cluster.ts';
import { replaceFile } from './replace-file.ts';

/** Starts the node. A cluster configuration file that lists other nodes is neither used nor overwritten. */
export function startClusterNode(core: Core, name: string): void {
  const { config, log } = core;
  const path = config.dir === '' ? undefined : pathOf(name, config);
  const found = path !== undefined && pathExists(path) ? readFileSync(path, 'latin1') : undefined;
  const isOurs = found === undefined || isSingleNodeConfig(found);
  if (!isOurs)
    log.write(
      'warning',
      `${path} lists several nodes, but this server only runs as a single-node cluster, so the file is ignored and left unchanged`,
    );
  startSingleNodeCluster(core, {
    port: config.port || config['tls-port'],
    savedConfig: isOurs ? found : undefined,
    saveConfig: (text) => {
      if (path === undefined || !isOurs) return;
      try {
        replaceFile(path, bytes(text));
      } catch (error) {
        log.write('warning', `Cannot save the slots to ${path}: ${describeSystemError(error)}`);
      }
    },
  });
}
