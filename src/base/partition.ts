/**
 * Network partitions simulated by tests. Servers in the same process are identified by address, such as
 * `127.0.0.1:7000`.
 */
export class NetworkPartitions {
  readonly #cutLinks = new Set<string>();

  cut(a: string, b: string): void {
    this.#cutLinks.add(linkKeyOf(a, b));
  }

  heal(): void {
    this.#cutLinks.clear();
  }

  isCut(a: string, b: string): boolean {
    return this.#cutLinks.size > 0 && this.#cutLinks.has(linkKeyOf(a, b));
  }
}

function linkKeyOf(a: string, b: string): string {
  return a < b ? `${a} ${b}` : `${b} ${a}`;
}
