/** Encodes commands as an AOF or a replication stream contains them. Each is a line of words, separated by spaces. */
export function encodeCommands(...lines: readonly string[]): string {
  const encode = (words: readonly string[]): string =>
    `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
  return lines.map((line) => encode(line.split(' '))).join('');
}
