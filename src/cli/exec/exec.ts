/** `tidelock exec`: runs a command while TCP servers are up, in place of `docker compose up` and `down`. */
import { writeFileSync } from 'node:fs';
import { usesUpstash } from '../../embedded/upstash/environment.ts';
import { warmUp } from '../serve/warm-up.ts';
import { reportFatalError } from '../terminal/output.ts';
import type { CommandOptions } from '../terminal/run-command.ts';
import { CommandNotStarted } from '../terminal/start-command.ts';
import { checkPortsAreFree } from './free-port.ts';
import { type ExecOptions, listRequestedPorts, planServices } from './plan.ts';
import { type RunningService, startCluster, startSentinels, startServers, startUpstash } from './service.ts';
import { runTestsWithAdvice } from './test-run.ts';

export async function exec(
  args: readonly string[],
  options: ExecOptions,
  child?: CommandOptions,
): Promise<void> {
  const plan = planServices(options);
  // The servers in this process read the variable, and so do tests that load `tidelock/register`.
  if (options.addresses !== undefined) process.env.TIDELOCK_ADDRESSES = options.addresses;
  const ports = listRequestedPorts(plan);
  await checkPortsAreFree(ports);
  const services: RunningService[] = [];
  try {
    // Start standalone servers last. Later services override the variables of earlier ones, so REDIS_URL then points to
    // a server that any client can use.
    if (plan.cluster !== undefined) services.push(await startCluster(plan.cluster, plan.settings));
    if (plan.sentinel !== undefined) services.push(await startSentinels(plan.sentinel, plan.settings));
    if (plan.servers !== undefined) services.push(await startServers(plan.servers, plan.settings));
    else if (usesUpstash(process.env)) services.push(await startUpstash(plan.settings));
    const environment = Object.fromEntries(services.flatMap((each) => Object.entries(each.environment)));
    warmUp();
    const servers = {
      port: ports.some((port) => port !== 0) ? ports : options.port,
      redirect: options.redirect,
    };
    process.exitCode = await runTestsWithAdvice(args, environment, { ...child, servers });
  } catch (error) {
    if (!(error instanceof CommandNotStarted)) throw error;
    if (options.startErrorFile === undefined) reportFatalError(error);
    else writeFileSync(options.startErrorFile, error.message);
    process.exitCode = error.exitCode;
  } finally {
    await Promise.all(services.map((service) => service.close()));
  }
}
