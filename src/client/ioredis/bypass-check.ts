/**
 * Decides whether a duplicate may stand in for a client. A duplicate bypasses the client's wrapper, so if that rewrites
 * keys, the duplicate would lock other keys than other processes do.
 */
import { warnOnce } from '../../base/input/warning.ts';
import { fetchServerKey } from '../server-key.ts';
import { ioredisTransport } from './transport.ts';
import { createMethodChecks } from './wrapper.ts';

interface Client {
  readonly options?: { readonly keyPrefix?: string };
}

export class BypassCheck {
  readonly #client: Client;
  readonly #name: string;
  #state: 'unknown' | 'checking' | 'safe' | 'unsafe';

  /** @param name the instance's name, for the warning */
  constructor(client: Client, name: string) {
    this.#name = name;
    this.#client = client;
    this.#state = createMethodChecks(client).isStock('EVALSHA') ? 'safe' : 'unknown';
  }

  get isSafe(): boolean {
    return this.#state === 'safe';
  }

  /** Calls `bypass` if the wrapper leaves a key as it is, which the first call asks the server. */
  whenSafe(key: string, bypass: () => void): void {
    if (this.#state === 'safe') bypass();
    if (this.#state !== 'unknown') return;
    this.#state = 'checking';
    fetchServerKey(ioredisTransport(this.#client), key)
      .then((serverKey) => {
        this.#state = serverKey === (this.#client.options?.keyPrefix ?? '') + key ? 'safe' : 'unsafe';
        if (this.isSafe) bypass();
        else warnOfRewrittenKeys(this.#name);
      })
      .catch(() => {
        this.#state = 'unknown';
      });
  }
}

function warnOfRewrittenKeys(name: string): void {
  warnOnce(
    'TIDELOCK_CLIENT',
    `Redis at ${name} is now a replica, and tidelock can't move the locks to the new master, because the client's wrapper ` +
      'rewrites keys. Lock calls fail until the client reconnects. Set reconnectOnError, or use keyPrefix instead of the wrapper.',
  );
}
