/**
 * Version checks for the user's Redis clients and tools. package.json accepts every version, because a narrower range makes
 * npm refuse to install tidelock even for users who never touch the feature. So each feature checks what it loads.
 */

export interface PeerRequirement {
  /**
   * The name of the feature that needs the package. The error message starts with it: "… requires <name> <minimum> or
   * later".
   */
  readonly feature: string;
  readonly name: string;
  /** The oldest supported version, such as `4` or `0.18`. */
  readonly minimum: string;
}

/** Whether the version `installed` is `minimum` or later. */
export function isAtLeast(installed: string, minimum: string): boolean {
  const parts = installed.split('.').map((part) => Number.parseInt(part, 10));
  const differences = minimum.split('.').map((part, index) => (parts[index] ?? 0) - Number(part));
  return (differences.find((each) => each !== 0) ?? 0) >= 0;
}

/** @throws Error if `installed` is older than the minimum. The message says what to install. */
export function checkPeerVersion(installed: string, { feature, name, minimum }: PeerRequirement): void {
  if (isAtLeast(installed, minimum)) return;
  throw new Error(
    `${feature} requires ${name} ${minimum} or later, but ${installed} is installed. Upgrade ${name} to use it.`,
  );
}
