/**
 * Listens to a user's client with one listener per event, because Node warns of a leak above ten. Bundlers and hot reloads
 * load many copies of this module, so they find each other's listener on the client itself.
 */

type Listener = (detail?: unknown) => void;

/** Other versions of this package add to the array under this key, so its format can't change. */
const CALLBACKS_KEY = Symbol.for('tidelock.listener-callbacks');

type SharedListener = Listener & { readonly [CALLBACKS_KEY]?: Listener[] };

/** Adds a callback for the life of the client. */
export function addSharedListener<Event extends string | symbol>(
  client: { on(event: Event, listener: Listener): unknown },
  event: Event,
  callback: Listener,
): void {
  const shared = listListeners(client, event).find((listener) => CALLBACKS_KEY in listener)?.[CALLBACKS_KEY];
  if (shared !== undefined) {
    shared.push(callback);
    return;
  }
  const callbacks = [callback];
  const listener: Listener = (detail) => {
    for (const each of [...callbacks]) each(detail);
  };
  client.on(event, Object.assign(listener, { [CALLBACKS_KEY]: callbacks }));
}

/** A wrapper or a mock may only implement `on`. */
function listListeners(client: object, event: string | symbol): readonly SharedListener[] {
  const listeners = (client as { listeners?(event: string | symbol): unknown }).listeners?.(event);
  return Array.isArray(listeners) ? listeners : [];
}
