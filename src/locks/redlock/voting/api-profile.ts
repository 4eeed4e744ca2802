/** Everything in which the locks behind `tidelock/redlock`, the drop-in and `tidelock lock` differ, apart from their options. */

import type { Api } from '../instance/checklist.ts';
import type { KeyLayout } from '../message/key.ts';
import { loadScripts, type Scripts } from '../script/scripts.ts';

export interface ApiProfile {
  /** The API whose options the warnings name. */
  readonly api: Api;
  readonly layout: KeyLayout;
  /**
   * Whether a request gives up at once if the client is known to be disconnected, and a release after a second. The drop-in
   * waits for up to ten seconds instead, because the redlock package never gives up a request that its client has queued.
   */
  readonly failsFast: boolean;
  readonly scripts: Scripts;
  /** The clients' own key prefix. It decides the hash slot of a key without a hash tag, which only the drop-in has. */
  readonly keyPrefix?: string | undefined;
}

/** Fills in the profile of `tidelock/redlock`. */
export function resolveProfile(given: Partial<ApiProfile>): ApiProfile {
  return { api: 'main', layout: { naming: 'prefixed' }, failsFast: true, scripts: loadScripts(), ...given };
}
