/** Applies the rule to a client in this thread, and reports the ones that it blocks. */
import { writeSync } from 'node:fs';
import { tryOrUndefined } from '../../../base/error.ts';
import { mainGlobal, oncePerProcess } from '../../intercept/base/realm.ts';
import { findRegistration } from '../../intercept/base/registration.ts';
import { isForeign, isNamed, type Peer } from './rule.ts';
import { findScope, resolveRule } from './scope.ts';

const reportedAddresses = oncePerProcess('blocked addresses', () => new Set<string>());

/**
 * Returns the error for a client that may not use a server.
 * @param address the normalized address that the client asked for
 * @param peer its connected socket, unless native code opens that
 * @param argument an object that the calling code has created
 */
export function checkServer(address: string, peer?: Peer, argument?: unknown): Error | undefined {
  const scope = findScope(argument);
  if (scope === undefined || isNamed(resolveRule(scope, argument), address)) return undefined;
  if (!isForeign(scope.rule, address, peer) || findRegistration(argument)?.router.isReal(address))
    return undefined;
  const message =
    `tidelock blocked a Redis command to ${address}, because your tests didn't start that server and could delete its data. ` +
    'Connect to REDIS_URL, or run the tests with "tidelock exec --redirect". ' +
    `To use the real server, set TIDELOCK_PASSTHROUGH=${address}.`;
  if (!reportedAddresses.has(address)) printLine(message);
  reportedAddresses.add(address);
  return new mainGlobal.Error(message);
}

/** A client may swallow its error, and test runners capture `process.stderr`. */
export function printLine(line: string): void {
  tryOrUndefined(() => writeSync(2, `${line}\n`));
}
