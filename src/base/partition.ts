/**
 * Network partitions simulated by tests. Servers in the same process are identified by address, such as
 * `127.0.0.1:7000`.
 */
export class CutLinks {
  readonly #pairs = new Set<string>();

  cut(a: string, b: string): void {
    this.#pairs.add(pairOf(a, b));
  }

  heal(): void {
    this.#pairs.clear();
  }

  isCut(a: string, b: string): boolean {
    return this.#pairs.size > 0 && this.#pairs.has(pairOf(a, b));
  }
}

function pairOf(a: string, b: string): string {
  return a < b ? `${a} ${b}` : `${b} ${a}`;
}
