/** The type of a command's handler, and the functions that command families use to declare commands. */
import { type Argv, type Command, type CommandSpec, createUnregisteredCommand } from '../command/command.ts';
import type { Outcome } from '../command/outcome.ts';
import type { Context } from './context.ts';

export type Handler<Arity extends number = number> = (ctx: Context, argv: Argv<Arity>) => Outcome;

/** Declares a command from its metadata and handler. The handler can rely on the declared arity. */
export function command<const Arity extends number>(
  spec: CommandSpec & { readonly arity: Arity },
  handler?: Handler<Arity>,
): Command {
  return createUnregisteredCommand(spec, handler as Handler | undefined);
}

/** Declares a container command such as CONFIG. `handler` runs if no subcommand is given. */
export function containerCommand(
  spec: CommandSpec & { readonly subcommands: readonly Command[] },
  handler?: Handler,
): Command {
  return command(spec, handler);
}

/** Returns a command's handler with its real type. Call it with the context of the engine that owns the command. */
export function handlerOf({ handler }: Command): Handler | undefined {
  return handler as Handler | undefined;
}
