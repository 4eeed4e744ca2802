/** Loads a script's initial data from the options `--data` and `--before`. */
import { fromText } from '../../base/bytes.ts';
import { splitArguments } from '../../base/split-arguments.ts';
import type { CompatServer } from '../../embedded/compat/compat.ts';
import type { Engine } from '../../embedded/engine/engine.ts';
import { loadInto } from '../../embedded/persistence/load/load.ts';
import { isAof, loadAofInto, warnAboutDroppedData } from './aof-contents.ts';
import { resolveDataPath } from './data-path.ts';
import { createLoadingBar } from './loading-bar.ts';
import { loadFromServer } from './server-data.ts';
import { parseServerOption } from './server-option.ts';

export interface DataOptions {
  /** An RDB file, an AOF, a data directory, or the URL of a server. */
  readonly data?: string;
  /** Redis commands to run before the script. */
  readonly before?: readonly string[];
  /** The server version to emulate. */
  readonly compat?: CompatServer;
  /** False hides the warning about a password in the URL. */
  readonly authWarning?: boolean;
  /** What messages call the options. An editor's launch configuration has fields instead of flags. */
  readonly names?: { readonly data: '--data' | '"data"'; readonly before: string };
}

const FLAG_NAMES = { data: '--data', before: '--before' } as const;

/**
 * Loads `data` into an empty engine, then runs the `before` commands.
 * @throws Error with a one-line message for the user
 */
export async function seedEngine(engine: Engine, options: DataOptions): Promise<void> {
  const { data, before = [], names = FLAG_NAMES } = options;
  if (data !== undefined) await loadData(engine, data, options);
  for (const line of before) {
    const [name, ...args] = splitArguments(fromText(line)) ?? [];
    if (name === undefined)
      throw new Error(`${names.before} expects a Redis command with balanced quotes, but got: ${line}`);
    engine.call(name, ...args.map((arg) => Buffer.from(arg, 'latin1')));
  }
}

/** Matches the scheme at the start of a URL. */
const URL_SCHEME_PATTERN = /^[a-z]+:\/\//i;

async function loadData(
  engine: Engine,
  given: string,
  { authWarning, names = FLAG_NAMES }: DataOptions,
): Promise<void> {
  if (URL_SCHEME_PATTERN.test(given)) {
    await loadFromServer(engine, parseServerOption(given, { source: names.data, authWarning }));
    return;
  }
  const { core } = engine;
  const path = await resolveDataPath(given);
  const bar = createLoadingBar();
  const options = { onProgress: bar.show, skipModules: true, onLoaded: () => {} };
  const loading = isAof(path) ? loadAofInto(core, path, options) : loadInto(core, path, options);
  warnAboutDroppedData(await loading.finally(() => bar.stop()));
}
