/** Accepts options after a first operand that isn't a script or a command, such as the name of a lock. */
import type { Command } from 'commander';

/** Needs `passThroughOptions()`, which makes commander stop at the first operand, and again at the second. */
export function parseOptionsAfterFirstOperand(
  command: Command,
  appliesTo: (operand: string, context: { readonly followsSeparator: boolean }) => boolean,
): Command {
  const parseOptions = command.parseOptions.bind(command);
  command.parseOptions = (args) => {
    const parsed = parseOptions(args);
    const [first, ...rest] = parsed.operands;
    const followsSeparator = args.at(-parsed.operands.length - 1) === '--';
    if (first === undefined || rest.length === 0 || !appliesTo(first, { followsSeparator })) return parsed;
    const { operands, unknown } = parseOptions(rest);
    return { operands: [first, ...operands], unknown };
  };
  return command;
}
