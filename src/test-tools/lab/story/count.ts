/** Formats a count with its noun, such as `1 client` or `2 clients`. */
export function formatCount(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`;
}
