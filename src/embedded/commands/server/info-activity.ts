/** The INFO sections that describe server activity. */

import { process } from '../../../base/platform/node.ts';
import { infoWithoutReplication } from '../../core/port/replication-info.ts';
import type { Context } from '../../core/run/context.ts';
import type { InfoFields } from './newer-info.ts';

export function persistenceFields({ server }: Context): InfoFields {
  return server.persistence.get()?.getInfo() ?? {};
}

export function replicationFields({ server }: Context): InfoFields {
  return server.replication.ifCreated?.getInfo() ?? infoWithoutReplication(server);
}

export function cpuFields(): InfoFields {
  const { user, system } = process.cpuUsage();
  // Other runtimes can't measure the main thread separately.
  const thread = process.threadCpuUsage?.() ?? { user, system };
  return {
    used_cpu_sys: (system / 1e6).toFixed(6),
    used_cpu_user: (user / 1e6).toFixed(6),
    used_cpu_sys_children: '0.000000',
    used_cpu_user_children: '0.000000',
    used_cpu_sys_main_thread: (thread.system / 1e6).toFixed(6),
    used_cpu_user_main_thread: (thread.user / 1e6).toFixed(6),
  };
}

export function commandStatsFields({ server }: Context): InfoFields {
  const fields: Record<string, string> = {};
  for (const command of server.commands.categories.all) {
    const calls = server.stats.callCountsByCommandId[command.id] ?? 0;
    const rejected = server.stats.rejectedCallsById[command.id] ?? 0;
    if (calls === 0 && rejected === 0) continue;
    const micros = Math.round(server.stats.totalMicrosOf(command));
    const each = calls === 0 ? 0 : micros / calls;
    fields[`cmdstat_${command.fullName}`] =
      `calls=${calls},usec=${micros},usec_per_call=${each.toFixed(2)},rejected_calls=${rejected},failed_calls=${server.stats.failedCallsById[command.id] ?? 0}`;
  }
  return fields;
}

export function errorStatsFields({ server }: Context): InfoFields {
  const fields: Record<string, string> = {};
  for (const [code, count] of server.stats.errorsByCode.entries())
    fields[`errorstat_${code.replace(/[#:\r\n]/g, '_')}`] = `count=${count}`;
  return fields;
}

/** Each command's latency in µs, at the percentiles set by `latency-tracking-info-percentiles`. */
export function latencyStatsFields({ server }: Context): InfoFields {
  const percentiles = server.config['latency-tracking-info-percentiles']
    .split(' ')
    .filter((each) => each !== '');
  const fields: Record<string, string> = {};
  for (const command of server.commands.categories.all) {
    const histogram = server.stats.histogramOf(command);
    if (histogram === undefined) continue;
    fields[`latency_percentiles_usec_${command.fullName}`] = percentiles
      .map((each) => `p${each}=${histogram.percentile(Number(each)).toFixed(3)}`)
      .join(',');
  }
  return fields;
}
