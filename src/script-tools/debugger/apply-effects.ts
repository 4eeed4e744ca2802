/** Applies the writes of a script that ran elsewhere, on a copy of the data. */
import { ErrorReply } from '../../base/reply.ts';
import type { Argv, Command } from '../../embedded/core/command/command.ts';
import type { Effect } from '../../embedded/core/command/effect.ts';
import { resolveSubcommand } from '../../embedded/core/command/request.ts';
import type { Core } from '../../embedded/core/core.ts';

/** Applies the effects as part of the request that is currently running. Returns the first error, if any. */
export function applyEffects(core: Core, effects: readonly Effect[]): ErrorReply | undefined {
  const { ctx } = core.executor;
  for (const { db, argv } of effects) {
    const found = core.commands.findByOriginalName(argv[0]!);
    const command = found?.subcommandNamed === undefined ? found : resolveSubcommand(found, argv);
    ctx.db = core.keyspace.databases[db] ?? ctx.db;
    const outcome = core.executor.invoke(command as Command, argv as Argv);
    if (outcome instanceof ErrorReply) return outcome;
  }
  return undefined;
}
