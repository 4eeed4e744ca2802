/**
 * Detects a Redis client that resolves a command which it has never sent. node-redis 5 can write a command to a socket
 * that has just been reset, and then give it the reply to the next connection's handshake. No lock can cope with that.
 */

type Argument = string | Buffer;

interface CommandSender {
  sendCommand(args: readonly Argument[], ...rest: readonly unknown[]): Promise<unknown>;
}

/** Checks the replies of one simulated process. */
export class ReplyCheck {
  /** The pending commands that haven't reached the network, in RESP. */
  readonly #unsent = new Set<Buffer>();
  readonly #onWrongReply: (command: string) => void;

  constructor(onWrongReply: (command: string) => void) {
    this.#onWrongReply = onWrongReply;
  }

  /** Watches a node-redis client. It patches the process's own copy of the class, so that also covers the lock's clients. */
  watch(client: object): void {
    let owner: object | null = client;
    while (owner !== null && !Object.hasOwn(owner, 'sendCommand')) owner = Object.getPrototypeOf(owner);
    if (owner === null) return;
    const prototype = owner as CommandSender;
    const { sendCommand } = prototype;
    const track = this.#track.bind(this);
    prototype.sendCommand = function (args, ...rest) {
      return track(args, () => sendCommand.call(this, args, ...rest));
    };
  }

  /** Records bytes that the process has written to an open connection. */
  onSent(bytes: Buffer): void {
    for (const request of this.#unsent) if (bytes.includes(request)) this.#unsent.delete(request);
  }

  #track(args: readonly Argument[], send: () => Promise<unknown>): Promise<unknown> {
    const request = encodeRequest(args);
    this.#unsent.add(request);
    return send().then(
      (reply) => {
        if (this.#unsent.delete(request)) this.#onWrongReply(String(args[0]));
        return reply;
      },
      (error: unknown) => {
        this.#unsent.delete(request);
        throw error;
      },
    );
  }
}

function encodeRequest(args: readonly Argument[]): Buffer {
  const parts = Array.from(args, (arg) => (Buffer.isBuffer(arg) ? arg : Buffer.from(String(arg))));
  return Buffer.concat(parts.flatMap((part) => [Buffer.from(`\r\n$${part.length}\r\n`), part]));
}
