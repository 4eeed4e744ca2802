/**
 * Builds EVALSHA command objects for ioredis and iovalkey directly, for speed. The client's own `evalsha()` flattens
 * the arguments and encodes the request again for each server, which takes longer than everything else it does for a
 * command. Here the arguments are already flat, and a request that goes to several servers is encoded once.
 */

/** The command class of ioredis 5 and 6 and of iovalkey, which users may instantiate and extend. */
export type CommandClass = new (
  name: string,
  args: readonly string[],
  options: { readonly replyEncoding: 'utf8'; readonly keyPrefix?: string },
) => { args: readonly unknown[]; toWritable(socket: object): string | Buffer };

/** The part of a client that sends command objects. */
export interface CommandSender {
  sendCommand(command: object): Promise<unknown>;
}

/**
 * Finds a client's command class. Clients don't export it, so this captures the command object that the client would
 * send for EVALSHA. Returns undefined for clients of other libraries.
 */
export function commandClassOf(client: object): CommandClass | undefined {
  if (!('sendCommand' in client) || !('evalsha' in client) || typeof client.evalsha !== 'function')
    return undefined;
  let sent: object = {};
  const sendCommand = (command: object) => {
    sent = command;
  };
  const asking = Object.create(client, { sendCommand: { value: sendCommand } });
  try {
    Promise.resolve(client.evalsha.call(asking, '', 0)).catch(() => {});
  } catch {
    // A client with `#private` members can't be called through another object.
    return undefined;
  }
  const found = sent.constructor as CommandClass | undefined;
  return typeof found?.prototype?.toWritable === 'function' ? found : undefined;
}

/** Creates an EVALSHA command object. */
export type EvalshaFactory = (sha1: string, keys: readonly string[], args: readonly string[]) => object;

/**
 * Drops the arguments of a command that has been answered. ioredis assigns closures to its commands, which V8 allocates
 * in the old generation until it has optimised that code. They would keep each batch alive until a full collection.
 */
export function dropArguments(command: { args?: readonly unknown[]; text?: string }): void {
  command.args = NO_ARGUMENTS;
  if (command.text !== undefined) command.text = '';
}

const COMMAND_NAME = 'evalsha';
const ENCODED_COMMAND_NAME = encodeBulkHeader(COMMAND_NAME.length) + COMMAND_NAME;
const COMMAND_OPTIONS = { replyEncoding: 'utf8' } as const;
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

/**
 * Returns a factory of EVALSHA commands for clients with this command class. If the client has a key prefix, the
 * factory creates ordinary commands that the client encodes itself, so that it can add the prefix.
 */
export function evalshaFactoryFor(Command: CommandClass, keyPrefix?: string): EvalshaFactory {
  if (keyPrefix) {
    const options = { ...COMMAND_OPTIONS, keyPrefix };
    return (sha1, keys, args) =>
      new Command(COMMAND_NAME, [sha1, String(keys.length), ...keys, ...args], options);
  }
  let make = factoriesByCommandClass.get(Command);
  if (make === undefined) {
    make = createCachingFactory(Command);
    factoriesByCommandClass.set(Command, make);
  }
  return make;
}

/**
 * Creates an EVALSHA factory whose commands reuse the encoding of an identical recent request. All clients share one
 * command subclass, because with a subclass per client V8 couldn't optimise the code that handles commands.
 */
function createCachingFactory(Command: CommandClass): EvalshaFactory {
  class Evalsha extends Command {
    /** The encoded request. It uses `declare`, because V8 would initialise a real class field in a separate call. */
    declare text: string;

    constructor({ commandArgs, resp }: EncodedRequest) {
      // Pass no arguments, because the base class would copy and inspect each of them.
      super(COMMAND_NAME, NO_ARGUMENTS, COMMAND_OPTIONS);
      this.args = commandArgs;
      this.text = resp;
    }

    override toWritable(): string {
      return this.text;
    }
  }
  let last: EncodedRequest | undefined;
  // Cache the last two requests, because lock and release requests alternate.
  let before: EncodedRequest | undefined;
  return (sha1, keys, args) => {
    if (last === undefined || last.scriptArgs !== args || last.keys !== keys || last.sha1 !== sha1) {
      const again = before?.scriptArgs === args && before.keys === keys && before.sha1 === sha1;
      [last, before] = [again ? before : encodeRequest(sha1, keys, args), last];
    }
    return new Evalsha(last as EncodedRequest);
  };
}

/**
 * Encodes a request as the client does, into a string that is later written as UTF-8. (The encoder in src/embedded/wire works on
 * bytes instead.)
 */
function encodeRequest(sha1: string, keys: readonly string[], scriptArgs: readonly string[]): EncodedRequest {
  // Indexed loops are faster than `concat`, which calls into V8's runtime.
  const commandArgs = new Array<string>(2 + keys.length + scriptArgs.length);
  commandArgs[0] = sha1;
  commandArgs[1] = String(keys.length);
  for (let i = 0; i < keys.length; i++) commandArgs[2 + i] = keys[i]!;
  for (let i = 0; i < scriptArgs.length; i++) commandArgs[2 + keys.length + i] = scriptArgs[i]!;
  let resp = encodeArguments(commandArgs, false);
  // RESP lengths are in bytes. Nearly all requests are ASCII, so use the string lengths first, and only encode again
  // with byte lengths if the result contains other characters.
  if (Buffer.byteLength(resp) > resp.length) resp = encodeArguments(commandArgs, true);
  return { sha1, keys, scriptArgs, commandArgs, resp };
}

/** The text between two words, by the length of the second. */
const BULK_HEADER_BY_LENGTH = Array.from({ length: 256 }, (_, length) => encodeBulkHeader(length));

function encodeBulkHeader(length: number): string {
  return `\r\n$${length}\r\n`;
}

/** Uses `join`, which allocates one string. Concatenation would allocate one for each part, and then flatten them. */
function encodeArguments(args: readonly string[], countsBytes: boolean): string {
  const parts = new Array<string>(2 * args.length + 2);
  parts[0] = `*${args.length + 1}${ENCODED_COMMAND_NAME}`;
  for (let i = 0; i < args.length; i++) {
    const arg = args[i]!;
    const length = countsBytes ? Buffer.byteLength(arg) : arg.length;
    parts[2 * i + 1] =
      length < BULK_HEADER_BY_LENGTH.length ? BULK_HEADER_BY_LENGTH[length]! : encodeBulkHeader(length);
    parts[2 * i + 2] = arg;
  }
  parts[2 * args.length + 1] = '\r\n';
  return parts.join('');
}
