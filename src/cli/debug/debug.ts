/** `tidelock debug`: starts the debugger for a terminal, piped input or an editor. */
import { fromText } from '../../base/bytes.ts';
import { ErrorReply } from '../../base/reply.ts';
import { isLibrary } from '../../embedded/scripting/shebang.ts';
import { readNamedScript } from '../../script-tools/project/named-script.ts';
import type { DataOptions } from '../data/source.ts';
import type { TestServerOptions } from '../exec/test-run.ts';
import { percentDecode, splitKeysAndArguments } from '../terminal/script-arguments.ts';
import { debugProgram, type ProgramOptions } from './application/debug-application.ts';
import { serveDebugAdapter } from './dap/transport.ts';
import { isScript } from './target/script-argument.ts';
import { openTarget } from './target/target.ts';
import { LineReader } from './terminal/line-reader.ts';
import { PromptSession } from './terminal/prompt-loop.ts';
import { View } from './terminal/view.ts';

interface DebugOptions extends DataOptions, Pick<ProgramOptions, 'script'>, TestServerOptions {
  /** The port for the Debug Adapter Protocol, or true for standard input and output. */
  readonly dap?: number | true;
  readonly percentEncoded?: true;
}

export async function debug(
  args: readonly string[],
  { dap, script, port, redirect, ...options }: DebugOptions,
): Promise<void> {
  const [first] = args;
  if (dap !== undefined) await serveDebugAdapter(dap);
  else if (first === undefined)
    throw new Error(
      'nothing to debug: pass a script (tidelock debug script.lua key1 , arg1) or a command (tidelock debug npm test)',
    );
  else if (first === '-')
    throw new Error(
      'cannot read the script from standard input, which is used for debugger commands: pass a file instead',
    );
  else if (isScript(first)) await debugScript(first, args.slice(1), options);
  else await debugProgram(args, { script, servers: { port, redirect } });
}

async function debugScript(
  file: string,
  args: readonly string[],
  { percentEncoded, ...options }: DataOptions & Pick<DebugOptions, 'percentEncoded'>,
): Promise<void> {
  const expanded = await readNamedScript(file);
  const view = new View(expanded, process.stdout);
  const [name, ...others] = isLibrary(expanded.text) ? args : [undefined, ...args];
  if (isLibrary(expanded.text) && name === undefined)
    throw new Error(
      `${file} is a function library: add the name of the function, as in tidelock debug ${file} my_function key1 , arg1`,
    );
  const functionName = name === undefined ? undefined : fromText(name);
  const target = {
    expanded,
    functionName,
    ...splitKeysAndArguments(others as readonly string[], percentEncoded && percentDecode),
    ...options,
  };
  const { script, close } = await openTarget(target, (text) => view.printScriptOutput(text));
  const lines = new LineReader(process.stdin, process.stdout);
  await new PromptSession(script, view).run(lines);
  lines.close();
  await close();
  if (script.reply instanceof ErrorReply) process.exitCode = 1;
}
