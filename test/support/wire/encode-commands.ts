/** Encodes commands as an AOF or a replication stream contains them. Each is a line of words, separated by spaces. */
export function encodeCommands(...lines: readonly string[]): string {
  const encode = (args: readonly string[]): string =>
    `*${args.length}\r\n${args.map((arg) => `$${arg.length}\r\n${arg}\r\n`).join('')}`;
  return lines.map((line) => encode(line.split(' '))).join('');
}
