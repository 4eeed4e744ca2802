/**
 * The `servers` object of the current realm.
 *
 * The test and the code under test must get the same engines, whichever entry point and module system they use. So
 * there is a single instance, stored on the global object, and `reset` clears its data. Each entry point may bundle its
 * own copy of this code, and only the copy that created an engine may connect to it, so all use this instance's router.
 */

import { SERVERS_KEY } from '../../base/clock/test-servers.ts';
import { currentRealm } from '../intercept/base/test-realm.ts';
import { createServers, type Servers } from './servers.ts';

const globalState = globalThis as { [SERVERS_KEY]?: Servers };

/**
 * The embedded servers that Redis clients connect to. They are shared by the whole process, or by one test file if the
 * test runner isolates files.
 *
 * @example
 * ```ts
 * import { servers } from 'tidelock/register';
 *
 * servers.at().call('SET', 'greeting', 'hello'); // seed localhost:6379
 * await servers.stop(); // simulate an outage
 * servers.reset(); // start again, without data
 * ```
 */
export const servers: Servers = (globalState[SERVERS_KEY] ??= createServers(currentRealm()));
