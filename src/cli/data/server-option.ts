/** Reads a server's address for every subcommand, and warns about the parts of the URL that have no effect. */
import { printWarning } from '../usage/warning.ts';
import { parseServerUrl, type ServerUrl } from './server-url.ts';

interface UrlContext {
  /** The option or the environment variable that contains the URL. */
  readonly source: '--url' | '--data' | 'REDIS_URL';
  /** False hides the warning about a password in the URL, as `--no-auth-warning` does. */
  readonly authWarning?: boolean | undefined;
  /** Set if the subcommand selects no database. It completes the sentence "… is ignored, because …". */
  readonly ignoresDatabaseBecause?: string;
}

/**
 * Parses a URL. If it has no password, uses REDISCLI_AUTH as redis-cli does.
 * @throws Error that lists the valid forms, and never contains the password
 */
export function parseServerOption(text: string, context: UrlContext): ServerUrl {
  const { user, ...url } = parseServerUrl(text);
  const password = url.password ?? (process.env.REDISCLI_AUTH || undefined);
  const warnings = [
    checkHost(url, context),
    checkPassword({ ...url, ...(user !== undefined && { user }) }, context),
    checkDatabase(url, context),
    checkParameters(url, context),
  ];
  for (const warning of warnings) if (warning !== undefined) printWarning(warning);
  return password === undefined ? url : { ...url, password, ...(user !== undefined && { user }) };
}

function checkHost({ hasDefaultHost }: ServerUrl, { source }: UrlContext): string | undefined {
  if (!hasDefaultHost) return undefined;
  return `the URL in ${source} has no host, so tidelock uses 127.0.0.1. If the host comes from a shell variable, set that variable. Otherwise, write redis://127.0.0.1.`;
}

function checkPassword(
  { user, password }: ServerUrl,
  { source, authWarning }: UrlContext,
): string | undefined {
  // Without a password, Redis logs you in as the user `default`.
  if (password === undefined)
    return (user ?? 'default') === 'default' || process.env.REDISCLI_AUTH
      ? undefined
      : `the user name in ${source} is ignored, because there is no password. Put the password in REDISCLI_AUTH.`;
  if (authWarning === false || source === 'REDIS_URL') return undefined;
  // Without the colon, a user name is read as the password.
  const advice =
    user !== undefined || process.env.REDISCLI_AUTH ? ' Write a user name as redis://user:@host.' : '';
  return `a password in ${source} is visible in the process list; use the environment variable REDISCLI_AUTH instead.${advice}`;
}

/** Redis clients read `?db=`. Reading it here too would move locks and writes away from where earlier versions put them. */
function checkDatabase(
  { address, db = '0', parameters }: ServerUrl,
  context: UrlContext,
): string | undefined {
  const inQuery = Number(parameters.get('db') ?? db);
  if (context.ignoresDatabaseBecause !== undefined)
    return inQuery === 0 && Number(db) === 0
      ? undefined
      : `the database in ${context.source} is ignored, because ${context.ignoresDatabaseBecause}.`;
  if (Object.is(inQuery, Number(db))) return undefined;
  const shown = Number.isNaN(inQuery) ? 'NUMBER' : inQuery;
  const fix = 'path' in address ? 'Connect over TCP, and write it' : 'Write it';
  return `?db=${shown} in the URL is ignored, so tidelock uses database ${db}. ${fix} as redis://host:port/${shown}.`;
}

/**
 * REDIS_URL also configures the application's client, so its other parameters aren't mistakes. `family` needs no
 * warning, because Node tries both IPv4 and IPv6.
 */
function checkParameters({ parameters }: ServerUrl, { source }: UrlContext): string | undefined {
  const hasOthers = [...parameters.keys()].some((name) => name !== 'db' && name !== 'family');
  if (!hasOthers || source === 'REDIS_URL') return undefined;
  return `the parameters after ? or # in ${source} are ignored. Remove them; for TLS, write rediss://, and put a password in REDISCLI_AUTH.`;
}
