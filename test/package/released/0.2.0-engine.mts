/** Written for 0.2.0: persistence, Upstash's protocol, and locks for jobs. */
import { mkdtempSync, rmSync } from 'node:fs';
import { DirectoryInUse, Engine, type LoadReport } from 'tidelock';
import { Redlock } from 'tidelock/redlock';

const dir = mkdtempSync('fourth-');
const engine = await Engine.open({ dir, appendonly: true });
console.log((await Engine.open({ dir }).catch((error: unknown) => error)) instanceof DirectoryInUse); // true

const { url } = await engine.listen({ http: true });
const response = await fetch(`${url}/pipeline`, { method: 'POST', body: '[["SET","k","v"],["INCR","n"]]' });
console.log(await response.text()); // [{"result":"OK"},{"result":1}]
await engine.close();

const reports: LoadReport[] = [];
const reopened = await Engine.open({ dir, onLoaded: (report) => reports.push(report) });
console.log(reports.map(({ keysLoaded, modules }) => `${keysLoaded} ${modules.length}`).join()); // 2 0
// Tests often clean up before they close the engine.
reopened.call('SET', 'k', 'unsaved');
rmSync(dir, { recursive: true });
console.log(await reopened.close()); // undefined

const locks = new Redlock([new Engine()]);
const lock = await locks.acquire('report');
console.log(await locks.tryAcquire('report')); // undefined
await lock.release();
await locks.close();
