/** Builds the advice for the first wait on a server without lock data, with the command that ends it. */

import { quoteShellWord } from '../../../base/shell-word.ts';
import type { InternalInstance, ServerLocation } from '../../../client/internal-instance.ts';
import type { KeyLayout } from '../message/key.ts';
import type { RestartPolicy } from '../message/restart-policy.ts';
import type { Verdict } from './verdict.ts';

export interface ServerSetup {
  readonly batchers: readonly { readonly instance: InternalInstance; readonly hasSeenDataLoss: boolean }[];
  readonly settings: { readonly prefix: string };
  readonly profile: { readonly layout: KeyLayout };
  readonly restartPolicy: Pick<RestartPolicy, 'quarantinesNewServers'>;
}

const DEFAULT_COMMAND_PREFIX = 'lock:';

/** Returns no sentences if anything shows that the servers aren't all new. */
export function describeHowToEndFirstWait(
  verdicts: readonly Verdict[],
  setup: ServerSetup,
): readonly string[] {
  const isEmpty = (each: Verdict) => each.kind === 'quarantined' && each.why === 'emptied';
  const hasData = (each: Verdict) =>
    each.kind === 'granted' ||
    each.kind === 'held' ||
    (each.kind === 'quarantined' && each.why !== undefined && !isEmpty(each));
  const mayBeNew =
    setup.restartPolicy.quarantinesNewServers &&
    verdicts.some(isEmpty) &&
    !verdicts.some(hasData) &&
    !setup.batchers.some(({ hasSeenDataLoss }) => hasSeenDataLoss);
  if (!mayBeNew) return [];
  return [
    `If this Redis is new, end the wait with \`${formatCommand(setup)}\`, plus your login if it needs one`,
    'Never run that on a Redis that has restarted, been emptied or replaced another, or two clients can hold the same lock',
  ];
}

/** A command takes one prefix, so clients that differ in their `keyPrefix` need one each. */
function formatCommand({ batchers, settings, profile }: ServerSetup): string {
  const locations = batchers.map(({ instance }) => instance.locate?.());
  const groups = Map.groupBy(locations, (each) => (each?.keyPrefix ?? '') + settings.prefix);
  const commands = [...groups].map(([prefix, group]) => {
    const urls = group.flatMap((each) => ['--url', formatUrl(each, profile.layout.database)]);
    const args = prefix === DEFAULT_COMMAND_PREFIX ? urls : [...urls, '--prefix', prefix];
    return `npx tidelock resume-locks --new-server ${args.map((word) => quoteShellWord(word)).join(' ')}`;
  });
  return commands.join(' && ');
}

/**
 * Leaves a placeholder for whatever the client doesn't reveal.
 * @param lockDatabase the database that the scripts select, if they don't use the connection's
 */
function formatUrl(location: ServerLocation | undefined, lockDatabase: number | undefined): string {
  const database = lockDatabase ?? location?.database ?? 'DATABASE';
  const [, host, port] = /^\[?([^/\]]+)\]?:(\d+)$/.exec(location?.address ?? '') ?? [];
  // The command can't select a database over a Unix socket.
  if (location?.address !== undefined && host === undefined && database === 0)
    return `unix://${location.address}`;
  const address = host === undefined ? 'HOST:PORT' : `${host.includes(':') ? `[${host}]` : host}:${port}`;
  return `${location?.isTls ? 'rediss' : 'redis'}://${address}${database === 0 ? '' : `/${database}`}`;
}
