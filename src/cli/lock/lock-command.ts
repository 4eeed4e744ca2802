/** Splits the arguments of `tidelock lock`, whose options may come before or after the lock's name. */
import { Command, type ParseOptionsResult } from 'commander';

/** Command lines that were written before these options existed pass them on to the command, and must keep working. */
const LATER_OPTIONS = ['--max-ttl', '--wait-for-disk', '--tolerate-data-loss', '--clock-rate-bound'];

/** Needs `passThroughOptions()`, which makes commander stop at the first operand. */
export class LockCommand extends Command {
  override parseOptions(args: string[]): ParseOptionsResult {
    const first = super.parseOptions(args);
    const [name, ...rest] = first.operands;
    if (name === undefined || isAfterSeparator(args, first.operands)) return first;
    const { operands, unknown } = super.parseOptions(rest);
    if (!isAfterSeparator(rest, operands)) this.#rejectAmbiguousOptions(operands);
    return { operands: [name, ...operands], unknown };
  }

  /**
   * Without `--`, an option such as `-n` could be meant for either program, and a wrong guess is harmful both ways:
   * rsync would lose its dry run, or the lock would be taken on another server.
   */
  #rejectAmbiguousOptions([command, ...args]: readonly string[]): void {
    const options = this.options.filter(({ long = '' }) => !LATER_OPTIONS.includes(long));
    const isOwn = (arg: string) =>
      arg === '--' ||
      options.some(({ long, short }) => arg.split('=')[0] === long || arg.slice(0, 2) === short);
    const argument = args.find(isOwn);
    if (argument !== undefined)
      this.error(
        `error: '${argument.split('=')[0]}' could be meant for tidelock or for ${command}. Put tidelock's options first, then --, then the command.`,
      );
  }
}

function isAfterSeparator(args: readonly string[], operands: readonly string[]): boolean {
  return args.at(-operands.length - 1) === '--';
}
