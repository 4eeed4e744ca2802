/**
 * Hides the error reply to one command from ioredis's `reconnectOnError`. tidelock sends FUNCTION LOAD ahead on each new
 * connection, and expects a replica, or a master that has the library, to refuse it. A client that reconnected on that error
 * would get a new connection, and the same error, at every call.
 *
 * ioredis has no such option for a single command, so the client's own option is wrapped until the reply has arrived.
 */

interface ReplyError {
  readonly command?: { readonly args?: readonly unknown[] };
}

interface Options {
  readonly reconnectOnError?: ((error: ReplyError) => unknown) | null;
}

interface Filter {
  /** The last argument of each unanswered command. */
  readonly pending: unknown[];
  readonly remove: () => void;
}

const filtersByOptions = new WeakMap<Options, Filter>();

/** @param lastArgument identifies the command that `send` sends */
export async function withoutReconnectOnError<Reply>(
  client: { readonly options?: object },
  lastArgument: unknown,
  send: () => Promise<Reply>,
): Promise<Reply> {
  const options: Options = client.options ?? {};
  if (typeof options.reconnectOnError !== 'function') return send();
  const { pending, remove } = filtersByOptions.get(options) ?? addFilter(options);
  pending.push(lastArgument);
  try {
    return await send();
  } finally {
    pending.splice(pending.indexOf(lastArgument), 1);
    if (pending.length === 0) remove();
  }
}

function addFilter(options: Options): Filter {
  const original = options.reconnectOnError;
  const pending: unknown[] = [];
  const filtered = (error: ReplyError) =>
    !pending.includes(error.command?.args?.at(-1)) && original?.call(options, error);
  const remove = () => {
    filtersByOptions.delete(options);
    if (options.reconnectOnError === filtered) Reflect.set(options, 'reconnectOnError', original);
  };
  const filter = { pending, remove };
  filtersByOptions.set(options, filter);
  Reflect.set(options, 'reconnectOnError', filtered);
  return filter;
}
