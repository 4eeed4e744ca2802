/**
 * A client's CLIENT TRACKING settings. They are stored in `session.tracking`, which is undefined while tracking is off.
 */
import type { ByteString } from '../../../base/bytes.ts';

/**
 * Selects the keys for which a client receives invalidations. `default`: keys that it has read. `optin` and `optout`:
 * the same, subject to a preceding CLIENT CACHING. `broadcast`: all keys that match its prefixes.
 */
export type TrackingMode = 'default' | 'optin' | 'optout' | 'broadcast';

export interface TrackingOptions {
  readonly mode: TrackingMode;
  /** NOLOOP: the client gets no invalidations for its own writes. */
  readonly noLoop: boolean;
  /** REDIRECT: the ID of the client that receives the invalidations, or 0 for this client. */
  readonly redirectClientId: number;
  /** The key prefixes, in `broadcast` mode. */
  readonly prefixes: readonly ByteString[];
}

export interface ClientTracking extends TrackingOptions {
  /** Set by CLIENT CACHING YES or NO, which overrides the mode's default for the next request or transaction. */
  hasCachingOverride: boolean;
  /** Whether the REDIRECT target has disconnected. */
  isRedirectBroken: boolean;
}
