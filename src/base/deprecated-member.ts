/**
 * Keeps a member in the published types that has since become internal. A class merges with an interface that extends
 * this type. In our source, the class's own declaration takes precedence; the build strips that one, and leaves this.
 */

// biome-ignore lint/suspicious/noExplicitAny: released programs use its members, whose classes must not be published
type OpaqueInternalType = any;

export interface DeprecatedCoreMember {
  /** @deprecated This is internal to tidelock, and may change in any release. */
  readonly core: OpaqueInternalType;
}

export interface DeprecatedLocalMember {
  /** @deprecated This is internal to tidelock, and may change in any release. */
  readonly local: OpaqueInternalType;
}

export interface DeprecatedMonitorMember {
  /** @deprecated This is internal to tidelock, and may change in any release. */
  readonly monitor: OpaqueInternalType;
}
