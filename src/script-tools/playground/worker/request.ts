/** Runs the editor's script with the Redis commands that a client would send. */
import { type ByteString, bytes, fromText } from '../../../base/bytes.ts';
import { ErrorReply, type Reply } from '../../../base/reply.ts';
import { splitArguments } from '../../../base/split-arguments.ts';
import { type Session, SYNCHRONOUS_PEER } from '../../../embedded/core/client/session.ts';
import type { Core } from '../../../embedded/core/core.ts';
import type { Engine } from '../../../embedded/engine/engine.ts';
import { setScriptObserver } from '../../../embedded/engine/script/lua-script-runner.ts';
import type { ScriptObserver } from '../../../embedded/engine/script/observer.ts';
import { createSynchronousSession } from '../../../embedded/engine/synchronous-session.ts';
import { isLibrary } from '../../../embedded/scripting/shebang.ts';
import { openCallerSession } from '../../debugger/apply-context.ts';
import type { Input } from '../protocol.ts';

/** Returns the script with its own line endings, which its SHA1 depends on. */
export function sourceOf({ script, lineEnding = '\n' }: Input): ByteString {
  return fromText(script.replaceAll('\n', lineEnding));
}

/** Sends EVAL, FCALL or their read-only form. A library is loaded first, by a client that is allowed to. */
export function sendScript(core: Core, session: Session, input: Input): Reply | undefined {
  const send = (from: Session, argv: readonly string[]) =>
    core.executor.execute(from, core.commands.find(bytes(argv[0]!)), argv as readonly ByteString[]);
  const source = sourceOf(input);
  const [keys = [], args = []] = [input.keys, input.args].map((text) => splitArguments(fromText(text)) ?? []);
  const operands = [`${keys.length}`, ...keys, ...args];
  const suffix = input.context?.isReadonly ? '_RO' : '';
  if (!isLibrary(source)) return send(session, [`EVAL${suffix}`, source, ...operands]);
  const loader = createSynchronousSession(core);
  loader.isUpstash = session.isUpstash;
  const loaded = send(loader, ['FUNCTION', 'LOAD', 'REPLACE', source]);
  if (loaded instanceof ErrorReply) return loaded;
  return send(session, [`FCALL${suffix}`, fromText(input.functionName), ...operands]);
}

/** Runs the script for its caller on a copy of `data`, with an observer. */
export function runObserved(
  data: Engine,
  input: Input,
  observe: (core: Core) => ScriptObserver,
): Reply | undefined {
  const engine = data.fork();
  const { core } = engine;
  try {
    setScriptObserver(core, observe(core));
    const session = openCallerSession(core, SYNCHRONOUS_PEER, input.context);
    session.scriptRunOptions = { maySuspend: false };
    return sendScript(core, session, input);
  } finally {
    void engine.close();
  }
}
