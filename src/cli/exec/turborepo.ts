/** Turborepo removes unlisted variables from a task's environment, so tests fall back to the server in their `.env` file. */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { tryOrUndefined } from '../../base/error.ts';
import { listAncestors } from '../../base/file/ancestors.ts';
import { decodeText } from '../../base/file/decode.ts';

const STRING_OR_COMMENT_PATTERN = /("(?:[^"\\]|\\.)*"?)|\/\/.*|\/\*[\s\S]*?(?:\*\/|$)/g;

interface TurboConfig {
  /** Only set in the configuration of a package, which has no global options. */
  readonly extends?: unknown;
  readonly envMode?: unknown;
  readonly globalEnv?: unknown;
  readonly globalPassThroughEnv?: unknown;
}

/** Whether a command in this directory may lose `REDIS_URL` to Turborepo. */
export function mayTurborepoStripVariables(
  args: readonly string[],
  directory: string,
  environment: NodeJS.ProcessEnv,
): boolean {
  // Inside a task, Turborepo has already filtered the environment.
  const config = environment.TURBO_HASH === undefined ? findRootConfig(resolve(directory)) : undefined;
  if (config === undefined) return false;
  const mode =
    /--env-mode[= ](\w+)/.exec(args.join(' '))?.[1] ?? environment.TURBO_ENV_MODE ?? config.envMode;
  return mode !== 'loose' && ![config.globalEnv, config.globalPassThroughEnv].some(listsRedisUrl);
}

function findRootConfig(start: string): TurboConfig | undefined {
  for (const directory of listAncestors(start)) {
    const file = ['turbo.json', 'turbo.jsonc'].map((name) => join(directory, name)).find(existsSync);
    const config = file === undefined ? undefined : readConfig(file);
    if (config !== undefined && config.extends === undefined) return config;
  }
  return undefined;
}

/** The file may contain comments and trailing commas. If it can't be read, assume that it passes nothing on. */
function readConfig(file: string): TurboConfig {
  const read = () =>
    decodeText(readFileSync(file))
      .replace(STRING_OR_COMMENT_PATTERN, '$1')
      .replace(/,(?=\s*[\]}])/g, '');
  return tryOrUndefined(() => JSON.parse(read())) ?? {};
}

/** An entry may contain `*`, and one that starts with `!` excludes variables. */
function listsRedisUrl(list: unknown): boolean {
  const matching = [list]
    .flat()
    .map(String)
    .filter(
      (entry) =>
        /^!?[\w*]+$/.test(entry) &&
        new RegExp(`^${entry.replace('!', '').replace(/\*+/g, '.*')}$`).test('REDIS_URL'),
    );
  return matching.length > 0 && !matching.some((entry) => entry.startsWith('!'));
}
