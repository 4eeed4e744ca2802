/** Opens a saved finding in the debugger or the playground, with the data and the time that cause it. */
import { toText } from '../../base/bytes.ts';
import { openDebugger } from '../../script-tools/debugger/open-debugger.ts';
import { ScratchEngine } from '../../script-tools/fuzzer/replay/scratch-engine.ts';
import { LineReader } from '../debug/terminal/line-reader.ts';
import { PromptSession } from '../debug/terminal/prompt-loop.ts';
import { View } from '../debug/terminal/view.ts';
import { datasetOf } from '../play/dataset.ts';
import { playCall } from '../play/play.ts';
import { formatArguments } from '../play/quote-argument.ts';
import { readFinding, type SavedFinding } from './saved-finding.ts';

function openFinding(
  id: string,
): SavedFinding & { readonly scratch: ScratchEngine; readonly summary: string } {
  const saved = readFinding(id);
  const scratch = new ScratchEngine(saved.call.compat, 1);
  scratch.load(saved.call);
  const { file, line, message, change } = saved.finding;
  return { ...saved, scratch, summary: `When ${change}: ${message} (${file}:${line})` };
}

export async function debugFinding(id: string): Promise<void> {
  const { call, origins, scratch, summary } = openFinding(id);
  const { source, keys, args, random, functionName } = call;
  console.log(summary);
  const view = new View(
    {
      text: source,
      origins,
      includedFiles: new Set(
        origins
          .slice(1)
          .map(({ file }) => file)
          .filter((file) => file !== origins[0]?.file),
      ),
      includeErrors: [],
    },
    process.stdout,
  );
  const called = {
    source,
    keys,
    args,
    context: { random },
    ...(functionName !== undefined && { functionName }),
  };
  const script = openDebugger(scratch.engine, called, (text) => view.printScriptOutput(text));
  script.move('into', 'forward');
  const lines = new LineReader(process.stdin, process.stdout);
  await new PromptSession(script, view).run(lines);
  lines.close();
  scratch.close();
}

export async function openFindingInPlayground(id: string): Promise<void> {
  const { call, finding, scriptLine, scratch, summary } = openFinding(id);
  const input = {
    script: toText(call.source),
    functionName: call.functionName ?? '',
    keys: formatArguments(call.keys),
    args: formatArguments(call.args),
    server: call.compat ?? '',
    nowMs: call.nowMs,
    context: { random: call.random },
  };
  const dataset = datasetOf(scratch.engine);
  scratch.close();
  await playCall({ files: [], input, dataset, name: finding.file, caller: summary, line: scriptLine });
}
