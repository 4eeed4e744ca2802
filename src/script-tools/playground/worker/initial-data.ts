/** Builds the data that a run starts with, from a dataset and the setup commands. */
import { type ByteString, bytes, fromText, toBuffer } from '../../../base/bytes.ts';
import { splitArguments } from '../../../base/split-arguments.ts';
import type { CompatServer } from '../../../embedded/compat/compat.ts';
import type { Engine } from '../../../embedded/engine/engine.ts';
import { applySettings, createCallEngine } from '../../debugger/apply-context.ts';
import type { Dataset, Input } from '../protocol.ts';

/** Returns an engine with a frozen clock, and a message for everything that couldn't be loaded. */
export function buildInitialData(
  { data, server, nowMs, context }: Input,
  dataset: Dataset | undefined,
): { readonly engine: Engine; readonly setupErrors: readonly string[] } {
  const engine = createCallEngine(nowMs, server === '' ? undefined : (server as CompatServer), context);
  // The page's clients have no loopback address, and its build leaves out the `config` option.
  engine.core.config['enable-debug-command'] = 'yes';
  const loadErrors = restoreDataset(engine, dataset);
  applySettings(engine.core, context);
  const selectError = runSetupLine(engine, `SELECT ${context?.db ?? 0}`) ?? [];
  return { engine, setupErrors: [loadErrors, selectError, runSetupCommands(engine, data)].flat() };
}

/** Returns an error message if the data can't be restored, as on a Server that is older than the data. */
function restoreDataset(engine: Engine, dataset: Dataset | undefined): readonly string[] {
  if (dataset === undefined) return [];
  const { keyspace } = engine.core;
  const buffer = (text: string): Buffer => toBuffer(text as ByteString);
  try {
    for (const { name, payload, ttlMs, isInLastMs, db = 0 } of dataset.keys) {
      engine.call('SELECT', db);
      engine.call('RESTORE', buffer(name), ttlMs, buffer(payload));
      // Every command would delete such a key at once.
      if (isInLastMs) keyspace.databases[db]!.setExpiry(bytes(name), keyspace.nowMs());
    }
    engine.call('FUNCTION', 'RESTORE', buffer(dataset.functions));
    return [];
  } catch (error) {
    return [`The initial data couldn't be loaded: ${(error as Error).message}`];
  }
}

/** Runs the setup commands, one per line, and returns the error messages. Lines that start with # are comments. */
function runSetupCommands(engine: Engine, text: string): readonly string[] {
  const errors: string[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const message = runSetupLine(engine, line);
    if (message !== undefined) errors.push(`line ${index + 1}: ${message}`);
  }
  // DISCARD only succeeds inside a transaction.
  if (runSetupLine(engine, 'DISCARD') === undefined)
    errors.push("MULTI has no EXEC, so the commands after it didn't run.");
  return errors;
}

function runSetupLine(engine: Engine, line: string): string | undefined {
  const [name, ...args] = splitArguments(fromText(line)) ?? [];
  if (name === undefined) return 'missing closing quote';
  try {
    engine.call(name, ...args.map(toBuffer));
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}
