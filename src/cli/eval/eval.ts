/**
 * `tidelock eval`: runs a script or a library's function with keys and arguments, on a temporary engine or on a server.
 */

import { type ByteString, bytes, fromText, toBuffer } from '../../base/bytes.ts';
import { isRunningUnderTool } from '../../base/debug/script-tool.ts';
import { ErrorReply, type Reply } from '../../base/reply.ts';
import type { CompatServer } from '../../embedded/compat/compat.ts';
import { SYNCHRONOUS_PEER } from '../../embedded/core/client/session.ts';
import { Engine } from '../../embedded/engine/engine.ts';
import { mapErrorLines } from '../../embedded/scripting/include/expanded-script.ts';
import { isLibrary } from '../../embedded/scripting/shebang.ts';
import { formatReply, toResp2Reply } from '../../embedded/wire/format-reply.ts';
import { readNamedScript } from '../../script-tools/project/named-script.ts';
import { connect, type RemoteConnection, type TlsOptions } from '../data/connection.ts';
import { parseServerOption } from '../data/server-option.ts';
import type { ServerUrl } from '../data/server-url.ts';
import { seedEngine } from '../data/source.ts';
import { formatLogLine } from '../terminal/log-line.ts';
import { splitKeysAndArguments } from '../terminal/script-arguments.ts';
import { printWarning } from '../usage/warning.ts';
import { createFunctionCall, readVersionedLibrary } from './remote-function.ts';

export interface EvalOptions extends TlsOptions {
  readonly url?: string;
  /** The server version that the temporary engine emulates. */
  readonly compat?: CompatServer;
  /** The temporary engine's initial data, as for `tidelock debug`. */
  readonly data?: string;
  readonly before?: readonly string[];
  readonly raw?: boolean;
  /** Whether to warn about a password given on the command line. `--no-auth-warning` sets it to false. */
  readonly authWarning: boolean;
}

type Request = readonly [ByteString, ...ByteString[]];

export async function runScript(
  file: string,
  operands: readonly string[],
  options: EvalOptions,
): Promise<void> {
  const url =
    options.url === undefined ? undefined : parseServerOption(options.url, { ...options, source: '--url' });
  const local = (['compat', 'data', 'before'] as const).find((name) => options[name] !== undefined);
  if (url !== undefined && local !== undefined)
    throw new Error(
      `--${local} cannot be combined with --url, because it only applies to the temporary server`,
    );
  // Reading the variable would turn a dry run into a write to a real server.
  if (url === undefined && local === undefined && mayExpectRedisUrl())
    printWarning(
      'eval ignores REDIS_URL, and runs the script on a temporary, empty server. To use your server, write --url "$REDIS_URL" before the script. Otherwise, unset the variable.',
    );
  // A guessed script must not change real data.
  const whole = await readNamedScript(file, { mayGuess: url === undefined });
  const script = whole.text;
  const reply =
    url === undefined
      ? await runOnEngine(script, operands, options)
      : await runOnServer(url, options, { script, words: operands });
  const raw = options.raw ?? !process.stdout.isTTY;
  process.stdout.write(toBuffer(formatReply(reply, { raw })));
  if (!(reply instanceof ErrorReply)) return;
  process.exitCode = 1;
  for (const line of mapErrorLines(reply.text, whole)) console.error(line);
}

/** Commands such as `tidelock coverage` set REDIS_URL themselves, and also see the scripts on the temporary server. */
function mayExpectRedisUrl(): boolean {
  return Boolean(process.env.REDIS_URL) && !isRunningUnderTool();
}

function buildEvalRequest(script: ByteString, operands: readonly string[]): Request {
  return [bytes('EVAL'), script, ...withKeyCount(operands)];
}

/** Returns the arguments in the form that EVAL expects: the number of keys, the keys, then the other arguments. */
function withKeyCount(operands: readonly string[]): readonly ByteString[] {
  const { keys, args } = splitKeysAndArguments(operands);
  return [bytes(String(keys.length)), ...keys, ...args];
}

/**
 * Creates a temporary engine that prints its log to standard error, and returns a function that runs a request on it.
 */
async function createEngineCaller(options: EvalOptions): Promise<(request: Request) => Reply> {
  const { compat, data, before } = options;
  const engine = new Engine(compat === undefined ? {} : { compat });
  if (data !== undefined || before !== undefined) await seedEngine(engine, options);
  engine.on('log', (line) => console.error(formatLogLine(line, new Date())));
  const { core } = engine;
  const session = core.clients.open(SYNCHRONOUS_PEER);
  session.mayBlock = false;
  session.scriptRunOptions = { maySuspend: false };
  return (request) =>
    toResp2Reply(core.executor.execute(session, core.commands.find(request[0]), request) ?? null);
}

/**
 * Runs a script on a temporary engine. For a library, loads it and calls the function named by the first argument, or
 * returns the names of all its functions if there are no arguments.
 */
async function runOnEngine(
  source: ByteString,
  operands: readonly string[],
  options: EvalOptions,
): Promise<Reply> {
  const run = await createEngineCaller(options);
  if (!isLibrary(source)) return run(buildEvalRequest(source, operands));
  const [name, ...others] = operands;
  const loaded = run([bytes('FUNCTION'), bytes('LOAD'), source]);
  if (loaded instanceof ErrorReply) return loaded;
  if (name !== undefined) return run([bytes('FCALL'), fromText(name), ...withKeyCount(others)]);
  const [library] = run([bytes('FUNCTION'), bytes('LIST')]) as readonly (readonly Reply[])[];
  const functions = library?.[5] as readonly (readonly Reply[])[];
  return functions.map((each) => each[1] ?? null);
}

async function runOnServer(
  url: ServerUrl,
  options: TlsOptions,
  { script, words: operands }: { readonly script: ByteString; readonly words: readonly string[] },
): Promise<Reply> {
  const library = isLibrary(script) ? readVersionedLibrary(script) : undefined;
  const run =
    library === undefined
      ? createSendAction(buildEvalRequest(script, operands))
      : createFunctionCall(
          library,
          operands[0],
          operands.length === 0 ? [] : withKeyCount(operands.slice(1)),
        );
  const remote = await connect(url, options);
  try {
    return await run(remote);
  } finally {
    remote.close();
  }
}

const createSendAction = (request: Request) => (remote: RemoteConnection) => remote.call(request);
