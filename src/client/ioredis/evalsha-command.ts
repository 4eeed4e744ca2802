/**
 * Builds the command objects with which ioredis and iovalkey send a script. As with `defineCommand`, a command only chooses
 * between EVAL and EVALSHA when it is written to a socket, so it also chooses correctly if it is queued, redirected or resent.
 *
 * The client flattens the arguments and encodes the request again for each server, which takes longer than everything else
 * it does for a command. Here the arguments are already flat, and a request that goes to several servers is encoded once.
 */

import { tryOrUndefined } from '../../base/error.ts';
import type { Operand, ScriptCall } from '../transport/sender.ts';
import { type CommandClass, type CommandOptions, socketOf } from './internals.ts';
import { RequestEncoder } from './request-encoder.ts';

/**
 * Creates the command object for one attempt of a call.
 * @param isShared whether the operands are strings, and the same arrays may be sent to another server next
 */
export type EvalshaFactory = (
  call: ScriptCall,
  client: object,
  options: CommandOptions,
  isShared: boolean,
) => InstanceType<CommandClass>;

/** Matches the errors after which a cluster client resends a command that hasn't run. */
const REDIRECTION_PATTERN = /^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN) /;
const COMMAND_NAME = 'evalsha';
const NO_ARGUMENTS: readonly string[] = [];

/** A request together with its RESP encoding, kept for reuse. */
interface EncodedRequest {
  readonly sha1: string;
  readonly keys: readonly string[];
  readonly scriptArgs: readonly string[];
  readonly commandArgs: readonly string[];
  readonly resp: string;
}

const factoriesByCommandClass = new WeakMap<CommandClass, EvalshaFactory>();

/** All clients share one command subclass, because with one per client V8 couldn't optimise the code that handles commands. */
export function evalshaFactoryFor(Command: CommandClass): EvalshaFactory {
  const factory = factoriesByCommandClass.get(Command) ?? createFactory(Command);
  factoriesByCommandClass.set(Command, factory);
  return factory;
}

function createFactory(Command: CommandClass): EvalshaFactory {
  const Evalsha = defineEvalshaClass(Command);
  const encodeShared = createCachingEncoder();
  return (call, client, options, isShared) => {
    const { script, keys, args } = call;
    // The base class copies and inspects each argument, which is only needed for a key prefix and for Buffers.
    const isPlain = !options.keyPrefix && (isShared || (keys.every(isString) && args.every(isString)));
    const shared =
      isPlain && isShared ? encodeShared(script.sha1, keys as string[], args as string[]) : undefined;
    const commandArgs = shared?.commandArgs ?? joinArguments(script.sha1, keys, args);
    const command = new Evalsha(COMMAND_NAME, isPlain ? NO_ARGUMENTS : commandArgs, options);
    if (isPlain) command.args = commandArgs;
    command.call = call;
    command.client = client;
    command.isOnCluster = command.client.isCluster === true;
    command.text = shared?.resp;
    command.isUnanswered = false;
    return command;
  };
}

const isString = (operand: Operand): boolean => typeof operand === 'string';

function defineEvalshaClass(Command: CommandClass) {
  // The fields use `declare`, because V8 would initialise real class fields in a separate call.
  return class Evalsha extends Command {
    declare call: ScriptCall | undefined;
    declare client: { readonly isCluster?: boolean };
    /** Read in advance, because a wrapper may throw by the time that a queued command is written. */
    declare isOnCluster: boolean;
    /** The encoded request, if it is shared. */
    declare text: string | undefined;
    /** Whether the command has been written, and the server may have run it. */
    declare isUnanswered: boolean;

    /** @param socket ioredis 4 doesn't pass it */
    override toWritable(
      socket: object = tryOrUndefined(() => socketOf(this.client)) ?? this.client,
    ): string | Buffer {
      const { call } = this;
      if (call === undefined) return super.toWritable(socket);
      call.mayHaveRun ||= this.isUnanswered;
      this.isUnanswered = true;
      if (this.isOnCluster) this.watchForRedirection();
      if (call.chooseCommand(socket) === 'EVALSHA') return this.text ?? super.toWritable(socket);
      return new Command('eval', [call.script.source, ...this.args.slice(1)]).toWritable(socket);
    }

    watchForRedirection(): void {
      const { reject } = this;
      this.reject = (error) => {
        if (REDIRECTION_PATTERN.test(error.message)) this.isUnanswered = false;
        reject.call(this, error);
      };
    }

    /**
     * Drops a shared request once it has been answered. ioredis assigns closures to its commands, which V8 allocates in
     * the old generation until it has optimised that code. They would keep each batch alive until a full collection.
     */
    override transformReply(reply: unknown): unknown {
      if (this.text !== undefined) this.args = NO_ARGUMENTS;
      this.call = this.text = undefined;
      return super.transformReply(reply);
    }
  };
}

/** Returns an encoder that reuses the encoding of an identical recent request. */
function createCachingEncoder() {
  const encoder = new RequestEncoder();
  const encode = (sha1: string, keys: readonly string[], scriptArgs: readonly string[]): EncodedRequest => {
    const commandArgs = joinArguments(sha1, keys, scriptArgs);
    return { sha1, keys, scriptArgs, commandArgs, resp: encoder.encode(commandArgs) };
  };
  let last: EncodedRequest | undefined;
  // Cache the last two requests, because lock and release requests alternate.
  let before: EncodedRequest | undefined;
  return (sha1: string, keys: readonly string[], args: readonly string[]) => {
    if (last === undefined || last.scriptArgs !== args || last.keys !== keys || last.sha1 !== sha1) {
      const again = before?.scriptArgs === args && before.keys === keys && before.sha1 === sha1;
      const next = again ? before : encode(sha1, keys, args);
      before = last;
      last = next;
    }
    return last as EncodedRequest;
  };
}

/** Uses indexed loops, which are faster than `concat`, because that calls into V8's runtime. */
function joinArguments<Arg>(sha1: string, keys: readonly Arg[], args: readonly Arg[]): (Arg | string)[] {
  const joined = new Array<Arg | string>(2 + keys.length + args.length);
  joined[0] = sha1;
  joined[1] = String(keys.length);
  for (let i = 0; i < keys.length; i++) joined[2 + i] = keys[i]!;
  for (let i = 0; i < args.length; i++) joined[2 + keys.length + i] = args[i]!;
  return joined;
}
