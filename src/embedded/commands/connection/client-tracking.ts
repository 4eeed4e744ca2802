/** CLIENT TRACKING, CACHING, TRACKINGINFO and GETREDIR: the commands for client-side caching. */
import { type ByteString, bytes } from '../../../base/bytes.ts';
import { SYNTAX_ERROR } from '../../../base/error-reply.ts';
import { ErrorReply, MapReply, OK, SetReply } from '../../../base/reply.ts';
import type { ClientTracking, TrackingMode, TrackingOptions } from '../../core/client/client-tracking.ts';
import { integerArg, isKeyword } from '../../core/command/argument.ts';
import { type Argv, arg, type CommandSpec } from '../../core/command/command.ts';
import { command } from '../../core/run/handler.ts';
import type { Server } from '../../core/run/server.ts';

const ERRORS = {
  oneRedirect: new ErrorReply('ERR A client can only redirect to a single other client'),
  noSuchClient: new ErrorReply('ERR The client ID you want redirect to does not exist'),
  prefixWithoutBroadcast: new ErrorReply('ERR PREFIX option requires BCAST mode to be enabled'),
  switchBroadcast: new ErrorReply(
    "ERR You can't switch BCAST mode on/off before disabling tracking for this client, and then re-enabling it with a different mode.",
  ),
  optWithBroadcast: new ErrorReply('ERR OPTIN and OPTOUT are not compatible with BCAST'),
  bothOpts: new ErrorReply("ERR You can't specify both OPTIN mode and OPTOUT mode"),
  switchOpt: new ErrorReply(
    "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, and then re-enabling it with a different mode.",
  ),
  notTracking: new ErrorReply(
    'ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled',
  ),
  cachingYes: new ErrorReply('ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.'),
  cachingNo: new ErrorReply('ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.'),
};

const baseSpec = {
  group: 'connection',
  since: '6.0.0',
  complexity: 'O(1)',
  flags: 'noscript loading stale',
  acl: 'slow connection',
} as const satisfies Partial<CommandSpec>;

export const clientTracking = command(
  {
    ...baseSpec,
    name: 'tracking',
    summary: 'Turns invalidation messages for client-side caching on or off.',
    complexity: 'O(1); commands that modify tracked keys do some extra work',
    arity: -3,
    syntax: 'status(ON|OFF) [REDIRECT client-id] [PREFIX prefix ...PREFIX] [BCAST] [OPTIN] [OPTOUT] [NOLOOP]',
  },
  ({ server, session }, argv) => {
    const parsed = parseArguments(server, argv);
    if (isKeyword(argv[2], 'ON')) server.tracking.start(session, validateOptions(parsed, session.tracking));
    else if (isKeyword(argv[2], 'OFF')) server.tracking.stop(session);
    else throw SYNTAX_ERROR;
    return OK;
  },
);

interface ParsedArguments extends Omit<TrackingOptions, 'mode' | 'noLoop'> {
  readonly keywords: ReadonlySet<string>;
}

function parseArguments({ clients: { sessions } }: Server, argv: Argv): ParsedArguments {
  const keywords = new Set<string>();
  const prefixes: ByteString[] = [];
  let redirectClientId = 0;
  for (let i = 3; i < argv.length; i++) {
    const argument = arg(argv, i).toUpperCase();
    const value = argv[i + 1];
    if (argument === 'REDIRECT' && value !== undefined) {
      if (redirectClientId !== 0) throw ERRORS.oneRedirect;
      redirectClientId = integerArg(value);
      if (!sessions.has(redirectClientId)) throw ERRORS.noSuchClient;
      i++;
    } else if (argument === 'PREFIX' && value !== undefined) {
      prefixes.push(value);
      i++;
    } else if (['BCAST', 'OPTIN', 'OPTOUT', 'NOLOOP'].includes(argument)) keywords.add(argument);
    else throw SYNTAX_ERROR;
  }
  return { keywords, prefixes, redirectClientId };
}

/** Validates the options against each other and against the client's current settings, and returns the new settings. */
function validateOptions(
  { keywords, prefixes, redirectClientId }: ParsedArguments,
  present: ClientTracking | undefined,
): TrackingOptions {
  const mode = modeOf(keywords);
  const isBroadcast = mode === 'broadcast';
  if (!isBroadcast && prefixes.length > 0) throw ERRORS.prefixWithoutBroadcast;
  if (present !== undefined && (present.mode === 'broadcast') !== isBroadcast) throw ERRORS.switchBroadcast;
  if (isBroadcast && (keywords.has('OPTIN') || keywords.has('OPTOUT'))) throw ERRORS.optWithBroadcast;
  if (keywords.has('OPTIN') && keywords.has('OPTOUT')) throw ERRORS.bothOpts;
  if ((mode === 'optin' && present?.mode === 'optout') || (mode === 'optout' && present?.mode === 'optin'))
    throw ERRORS.switchOpt;
  if (isBroadcast) checkOverlap(prefixes, present?.prefixes ?? []);
  return {
    mode,
    redirectClientId,
    noLoop: keywords.has('NOLOOP'),
    prefixes: isBroadcast && prefixes.length === 0 ? [bytes('')] : prefixes,
  };
}

function modeOf(options: ReadonlySet<string>): TrackingMode {
  if (options.has('BCAST')) return 'broadcast';
  if (options.has('OPTIN')) return 'optin';
  return options.has('OPTOUT') ? 'optout' : 'default';
}

/** Rejects overlapping prefixes, which would send a client two invalidations for one key. */
function checkOverlap(prefixes: readonly ByteString[], present: readonly ByteString[]): void {
  for (const [i, prefix] of prefixes.entries()) {
    throwIfOverlapping(prefix, present, 'an existing prefix');
    throwIfOverlapping(prefix, prefixes.slice(i + 1), 'another provided prefix');
  }
}

function throwIfOverlapping(prefix: ByteString, others: readonly ByteString[], what: string): void {
  const other = others.find((each) => each.startsWith(prefix) || prefix.startsWith(each));
  if (other !== undefined)
    throw new ErrorReply(
      `ERR Prefix '${prefix}' overlaps with ${what} '${other}'. Prefixes for a single client must not overlap.`,
    );
}

export const clientCaching = command(
  {
    ...baseSpec,
    name: 'caching',
    summary: 'Controls whether the keys of the next command are tracked.',
    arity: 3,
    syntax: 'mode(YES|NO)',
  },
  ({ session: { tracking } }, argv) => {
    if (tracking === undefined) throw ERRORS.notTracking;
    if (isKeyword(argv[2], 'YES')) {
      if (tracking.mode !== 'optin') throw ERRORS.cachingYes;
    } else if (!isKeyword(argv[2], 'NO')) throw SYNTAX_ERROR;
    else if (tracking.mode !== 'optout') throw ERRORS.cachingNo;
    tracking.hasCachingOverride = true;
    return OK;
  },
);

export const clientTrackingInfo = command(
  {
    ...baseSpec,
    name: 'trackinginfo',
    summary: 'Returns the CLIENT TRACKING settings of this connection.',
    since: '6.2.0',
    arity: 2,
    syntax: '',
  },
  ({ session: { tracking } }) =>
    new MapReply([
      bytes('flags'),
      new SetReply(flagsOf(tracking).map(bytes)),
      bytes('redirect'),
      tracking?.redirectClientId ?? -1,
      bytes('prefixes'),
      tracking?.prefixes ?? [],
    ]),
);

function flagsOf(tracking: ClientTracking | undefined): readonly string[] {
  if (tracking === undefined) return ['off'];
  const { mode, hasCachingOverride, noLoop, isRedirectBroken } = tracking;
  const caching = mode === 'optin' ? 'caching-yes' : 'caching-no';
  return [
    'on',
    ...(mode === 'default' ? [] : [mode === 'broadcast' ? 'bcast' : mode]),
    ...(hasCachingOverride ? [caching] : []),
    ...(noLoop ? ['noloop'] : []),
    ...(isRedirectBroken ? ['broken_redirect'] : []),
  ];
}

export const clientGetRedir = command(
  {
    ...baseSpec,
    name: 'getredir',
    summary: 'Returns the ID of the connection that invalidation messages are redirected to.',
    arity: 2,
    syntax: '',
  },
  ({ session: { tracking } }) => tracking?.redirectClientId ?? -1,
);
