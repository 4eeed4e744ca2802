/** Written for 0.6.0: restoring a backup, and finding out who holds a lock. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { Engine, type RestoreReport } from 'tidelock';
import { LockUnavailable, Redlock } from 'tidelock/redlock';

const home = mkdtempSync('fifth-');
const [dir, backup] = [join(home, 'data'), join(home, 'backup.rdb')];
const engine = await Engine.open({ dir, appendonly: true });
engine.call('SET', 'k', 'saved');
await engine.save(backup);
engine.call('SET', 'k', 'latest');
await engine.close();

async function read(): Promise<unknown> {
  const opened = await Engine.open({ dir });
  const value = opened.call('GET', 'k');
  await opened.close();
  return value;
}

const report: RestoreReport = await Engine.restoreBackup(backup, { dir });
console.log(await read()); // saved
await Engine.restoreBackup(String(report.previousDir), { dir });
console.log(await read()); // latest

const server = new Engine();
const locks = new Redlock([server], { renew: true, label: 'billing' });
const lock = await locks.acquire('order:1');
const error = await new Redlock([server])
  .acquire('order:1', { waitMs: 0 })
  .catch((thrown: unknown) => thrown);
console.log(error instanceof LockUnavailable && error.holder?.label); // billing
console.log(error instanceof LockUnavailable && error.holder?.pid === process.pid); // true
console.log((await lock.release()).wasHeld); // true
await locks.close();
