/** Reads the data in an AOF by replaying its commands in a temporary engine. */
import { existsSync, statSync } from 'node:fs';
import type { Core } from '../../core/core.ts';
import { Engine } from '../../engine/engine.ts';
import { runLater } from '../../persistence/disk/operation.ts';
import type { ReadOptions } from '../../persistence/load/rdb-input.ts';
import { isLogFile, loadLog } from '../../persistence/log/load-log.ts';
import { LogFolder } from '../../persistence/log/log-folder.ts';
import { DatasetWriter } from '../../persistence/snapshot/dataset-writer.ts';
import { RdbParser, type RdbVisitor } from '../../rdb/file/file-parser.ts';

export function isLog(path: string): boolean {
  return existsSync(path) && (statSync(path).isDirectory() || isLogFile(path));
}

/** @throws LogFileError or RdbFileError */
export async function readLog(
  path: string,
  visitor: RdbVisitor,
  options: Pick<ReadOptions, 'onProgress'>,
): Promise<RdbParser> {
  const engine = new Engine();
  const { core } = engine;
  try {
    await loadLogInto(core, path, options);
    const parser = new RdbParser(visitor);
    const writer = new DatasetWriter(core, { atOnce: true });
    for (let piece = writer.next(); piece !== undefined; piece = writer.next()) parser.push(piece);
    writer.end();
    parser.end();
    return parser;
  } finally {
    await engine.close();
  }
}

/**
 * Replays an AOF, given as a file or as a data directory.
 * @throws LogFileError or RdbFileError
 */
export async function loadLogInto(
  core: Core,
  path: string,
  options: Pick<ReadOptions, 'onProgress'>,
): Promise<void> {
  const paths = statSync(path).isDirectory() ? await LogFolder.in(path).paths() : [path];
  core.keyspace.isLoading = true;
  const files = { paths, repair: `tidelock check --fix ${path}` };
  await runLater(loadLog(core, files, { ...options, skipModules: true }));
  core.keyspace.isLoading = false;
}
