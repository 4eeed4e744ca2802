/**
 * The setup file that `withTidelock` runs before `tidelock/register`. It creates the test file's servers from code that
 * stays loaded in the Jest worker.
 *
 * Jest evaluates every module again for each test file, and a file ends before V8 has optimised the engine. Node's own
 * `require` evaluates it once. Only code is shared: each file gets new engines, which use that file's clock.
 */

import { SERVERS_KEY } from '../../base/clock/test-servers.ts';
import { isRunningUnderTool } from '../../base/debug/script-tool.ts';
import { mainGlobal } from '../../test-tools/intercept/base/realm.ts';
import { currentRealm } from '../../test-tools/intercept/base/test-realm.ts';
import { bridgeServers } from './realm-bridge.ts';
import type * as WorkerCode from './worker.ts';

// Under a tool that keeps its state in Jest's sandbox, `tidelock/register` creates the servers as usual.
if (!isRunningUnderTool() && !(SERVERS_KEY in globalThis)) {
  // Jest replaces `createRequire` in its sandboxes.
  const nodeModule = mainGlobal.process.getBuiltinModule('node:module');
  const shared: typeof WorkerCode = nodeModule.createRequire(import.meta.url)('../jest-worker.cjs');
  Reflect.set(globalThis, SERVERS_KEY, bridgeServers(shared.createServers(currentRealm()), shared));
}
