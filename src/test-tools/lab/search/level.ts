/**
 * Picks the level for a user who hasn't chosen one. The `port` level is about ten times faster, but its clients only
 * imitate part of ioredis, so a lock that needs more gets real clients.
 */
import { tryOrUndefined } from '../../../base/error.ts';
import { Project } from '../../simulation/project.ts';
import { defaultLevelOf, type Level } from '../adapter/adapter.ts';
import type { Topology } from '../instance/deployment.ts';
import { planOf } from '../run/plan.ts';
import { directoryOf, simulate } from '../run/run.ts';
import { type LockSetup, MIN_WAIT_MS } from './renewal-probe.ts';

type Subject = Omit<LockSetup, 'level'>;

/** Tries the lock on the stand-in clients, without faults, and holds it for long enough to run its heartbeat. */
export async function pickLevel(
  { adapter, packages }: Subject,
  instances: number,
  topologies: readonly (Topology | undefined)[],
): Promise<Level> {
  const level = topologies.includes('cluster') ? 'socket' : defaultLevelOf(adapter);
  if (level === 'socket' || !canUseRealClients({ adapter, packages })) return level;
  const workload = { rounds: 4, workMs: MIN_WAIT_MS, extends: 0.5, uses: 0.5 };
  const plan = planOf({ instances, clients: 2, workload });
  // If the stand-ins didn't cause an error, it occurs again with real clients, and is reported then.
  const result = await simulate({ seed: 1, plan, adapter, packages }).catch(() => undefined);
  if (result === undefined || result.crash !== undefined || result.missingMethods.size > 0) return 'socket';
  return result.history.events.some(({ kind }) => kind === 'granted') ? 'port' : 'socket';
}

/** Whether the lock takes Redis clients, and their package is installed. */
export function canUseRealClients({ adapter, packages }: Subject): boolean {
  if (!('client' in adapter)) return false;
  const project = new Project(directoryOf(packages));
  return tryOrUndefined(() => project.resolve(adapter.client, project.testFile, 'require')) !== undefined;
}
