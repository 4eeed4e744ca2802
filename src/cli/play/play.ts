/** `tidelock play`: serves the playground and the user's scripts and data until the process is stopped. */
import { createHash } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { toText } from '../../base/bytes.ts';
import { describeSystemError } from '../../base/system-error.ts';
import { isLibrary } from '../../embedded/scripting/shebang.ts';
import { isLink } from '../../script-tools/playground/page/shared/link.ts';
import type { Project } from '../../script-tools/playground/protocol.ts';
import { parseScriptSelector } from '../../script-tools/project/embedded/source/script-selector.ts';
import { readNamedScript } from '../../script-tools/project/named-script.ts';
import type { DataOptions } from '../data/source.ts';
import { isScript } from '../debug/target/script-argument.ts';
import { openEngine } from '../debug/target/target.ts';
import { splitKeysAndArguments } from '../terminal/script-arguments.ts';
import { datasetOf } from './dataset.ts';
import { type CaptureOptions, captureLastCall, readSavedCall } from './last-call.ts';
import {
  jsonResponse,
  type PageOptions,
  type PageRequest,
  type PageResponse,
  servePage,
} from './page-server.ts';
import { ProjectFiles } from './project-files.ts';
import { formatArguments } from './quote-argument.ts';
import { guessSampleInput } from './sample-input.ts';

export interface PlayOptions extends DataOptions, CaptureOptions {
  readonly port: number;
  /** Reopens the call that `tidelock play <command>` captured last. */
  readonly last?: boolean;
}

export async function play(operands: readonly string[], options: PlayOptions): Promise<void> {
  const [argument = ''] = operands;
  const link = findLink(argument);
  const { port } = options;
  const handleRequest = link === undefined ? await createRequestHandler(operands, options) : undefined;
  const server = await servePage(playgroundDirectory(), {
    port,
    target: resolve(argument),
    ...(handleRequest !== undefined && { handleRequest }),
  }).catch((error: unknown) => {
    throw new Error(`cannot use port ${port}: ${describeSystemError(error)}`);
  });
  console.log(
    `Open ${server.url}${handleRequest === undefined ? '' : '?project'}${link ?? ''}\nPress Ctrl-C to stop.`,
  );
}

/** Serves the playground with one call and its data. */
export async function playCall(project: Project): Promise<void> {
  const server = await servePage(playgroundDirectory(), {
    port: 0,
    handleRequest: async (asked) => respondWithProject(asked, project, project),
  });
  console.log(`Open ${server.url}?project\nPress Ctrl-C to stop.`);
}

/** Returns the handler that serves the user's scripts and data to the page, or undefined for an empty playground. */
export async function createRequestHandler(
  operands: readonly string[],
  options: Omit<PlayOptions, 'port'>,
): Promise<PageOptions['handleRequest']> {
  const [argument] = operands;
  const { data, before, last = false } = options;
  const hasData = data !== undefined || before !== undefined;
  const isCommand = argument !== undefined && !isDirectory(argument) && !isScript(argument);
  if ((options.script !== undefined || options.redirect) && (last || !isCommand))
    throw new Error('--script and --redirect need a command, as in tidelock play --script limit npm test');
  if (argument === undefined && !hasData && !last) return undefined;
  if (hasData && (last || isCommand))
    throw new Error('a captured script call has its own data: remove --data and --before');
  if (last || isCommand) {
    const call = last ? readSavedCall() : await captureLastCall(operands, '.', options);
    return async (asked) => respondWithProject(asked, call, call);
  }
  const { files, input } = await resolveScripts(operands, hasData);
  const dataset = hasData ? await readData(options) : undefined;
  return async (asked) =>
    (await files?.handleRequest(asked)) ??
    respondWithProject(
      asked,
      {
        input,
        files: (await files?.remainingPaths()) ?? [],
        root: pathToFileURL('./').href,
        ...(dataset !== undefined && { dataset }),
      },
      [resolve(argument ?? ''), operands.slice(1), data, before],
    );
}

interface ResolvedScripts {
  /**
   * The files that the playground can open and save. Undefined for a script that is embedded in a source file, because
   * the playground can't save it.
   */
  readonly files?: ProjectFiles;
  readonly input: NonNullable<Project['input']>;
}

/** Parses the arguments: either a directory, or a script with its keys and arguments as for `tidelock debug`. */
async function resolveScripts(
  [argument, ...others]: readonly string[],
  hasData: boolean,
): Promise<ResolvedScripts> {
  if (argument === undefined) return { input: {} };
  if (isDirectory(argument)) {
    if (others.length > 0)
      throw new Error(
        `${argument} is a directory: to pass keys and arguments, give the path of a single script`,
      );
    const files = new ProjectFiles(argument, hasData);
    await files.paths();
    return { files, input: {} };
  }
  const { text } = await readNamedScript(argument);
  const [functionName = '', ...called] = isLibrary(text) ? others : ['', ...others];
  const { keys, args } = splitKeysAndArguments(called);
  const input =
    others.length === 0
      ? guessSampleInput(text, hasData)
      : { functionName, keys: formatArguments(keys), args: formatArguments(args) };
  return parseScriptSelector(argument) !== undefined
    ? { input: { ...input, script: toText(text) } }
    : { files: new ProjectFiles(argument, hasData), input };
}

/** @param identity what stays the same when this project is served again */
function respondWithProject(
  { path }: PageRequest,
  project: Project,
  identity: unknown,
): PageResponse | undefined {
  if (path !== 'project') return undefined;
  return jsonResponse({ ...project, id: createHash('sha1').update(JSON.stringify(identity)).digest('hex') });
}

async function readData(options: DataOptions): Promise<NonNullable<Project['dataset']>> {
  const engine = await openEngine(options);
  try {
    return datasetOf(engine);
  } finally {
    await engine.close();
  }
}

/** Returns the fragment of a playground link, or undefined for any other argument. */
export function findLink(argument: string): string | undefined {
  const fragment = argument.slice(argument.indexOf('#'));
  return isLink(fragment) ? fragment : undefined;
}

export function isDirectory(argument: string): boolean {
  return statSync(argument, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** Returns the directory in the package that contains the built playground. */
function playgroundDirectory(): string {
  const root = dirname(createRequire(import.meta.url).resolve('tidelock/package.json'));
  const directory = join(root, 'dist/playground');
  if (!existsSync(directory)) throw new Error(`${directory} is missing: run npm run build to create it`);
  return directory;
}
