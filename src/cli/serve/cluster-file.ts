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

/**
 * Reads the cluster configuration file, and returns the function that starts the node once its port is known.
 * @throws Error if the file lists other nodes, because this one would then answer for keys that they hold
 */
export function prepareClusterNode(core: Core, name: string): () => void {
  const { config, log } = core;
  const path = config.dir === '' ? undefined : pathOf(name, config);
  const savedConfig = path !== undefined && pathExists(path) ? readFileSync(path, 'latin1') : undefined;
  if (savedConfig !== undefined && !isSingleNodeConfig(savedConfig))
    throw new Error(
      `${path} lists several nodes, but this server only runs as a single-node cluster. To serve this node's keys by themselves, pass --cluster-config-file with a new name`,
    );
  const saveConfig = (text: string): void => {
    if (path === undefined) return;
    try {
      replaceFile(path, bytes(text));
    } catch (error) {
      log.write('warning', `Cannot save the slots to ${path}: ${describeSystemError(error)}`);
    }
  };
  return () =>
    startSingleNodeCluster(core, { port: config.port || config['tls-port'], savedConfig, saveConfig });
}
