/** An engine that persists to a SimulatedDisk, and a way to open what that disk would keep after a power loss. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { PersistenceManager } from '../../../../src/embedded/persistence/persistence-manager.ts';
import { SimulatedDisk } from '../snapshot/simulated-disk.ts';

interface Subject {
  readonly engine: Engine;
  readonly log: string[];
  readonly snapshots: PersistenceManager;
}

export async function engineOn(
  disk: SimulatedDisk,
  appendfsync = 'always',
  appendonly = true,
): Promise<Subject> {
  const engine = new Engine({ clock: 'manual' });
  const log: string[] = [];
  const snapshots = new PersistenceManager(engine.core, {
    directory: join('/data'),
    disk,
    log: (text) => log.push(text),
  });
  engine.core.persistence.set(snapshots);
  engine.call('CONFIG', 'SET', 'appendfsync', appendfsync);
  await snapshots.load({ appendonly }, () => {});
  return { engine, log, snapshots };
}

/** Starts an engine with a save point, whose key `k` is `old` in the snapshot file. */
export async function startWithSnapshot({ appendonly = false, appendfsync = 'everysec' } = {}) {
  const disk = new SimulatedDisk();
  const subject = await engineOn(disk, appendfsync, appendonly);
  subject.engine.call('CONFIG', 'SET', 'save', '3600 1');
  subject.engine.call('SET', 'k', 'old');
  subject.engine.call('SAVE');
  return { ...subject, disk };
}

/** Returns the value of `k` in a snapshot. */
export async function readSnapshot(content: Buffer | undefined): Promise<unknown> {
  await using engine = await Engine.load(content as Buffer);
  return engine.call('GET', 'k');
}

export interface ReopenOptions {
  readonly appendonly?: boolean;
  readonly beforeOpen?: (dir: string) => Promise<void>;
}

/** Opens what a disk has kept, as the next start finds it. */
export async function reopen<Result>(
  disk: Pick<SimulatedDisk, 'durableFiles'>,
  look: (engine: Engine) => Result,
  { beforeOpen, ...options }: ReopenOptions = { appendonly: true },
): Promise<Result> {
  const dir = mkdtempSync(join(tmpdir(), 'tidelock-power-'));
  for (const [path, content] of disk.durableFiles) {
    const place = join(dir, path.slice('/data/'.length));
    mkdirSync(dirname(place), { recursive: true });
    writeFileSync(place, content);
  }
  await beforeOpen?.(dir);
  const engine = await Engine.open({ dir, save: '', onLog() {}, ...options });
  try {
    return look(engine);
  } finally {
    await engine.close();
    rmSync(dir, { recursive: true, force: true });
  }
}

export const info = (engine: Engine, field: string): string | undefined =>
  new RegExp(`^${field}:(.*)\r$`, 'm').exec(String(engine.call('INFO', 'persistence')))?.[1];
