/** Lists the commands and options of a `tidelock` program, from its `--help`. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

/** Returns one line for each command: its name, a colon, and its options. */
export async function listCommands(cli: string, args: readonly string[] = []): Promise<readonly string[]> {
  const { stdout } = await promisify(execFile)(process.execPath, [cli, ...args, '--help']);
  const sections = stdout
    .split(/\n(?=\S)/)
    .filter((section) => !/^(Usage|Arguments|Examples?):/.test(section));
  const terms = sections.flatMap((section) =>
    /^.*:\n/.test(section) ? (section.match(/(?<=^ {2})\S.*?(?= {2}|$)/gm) ?? []) : [],
  );
  const options = terms
    .filter((term) => term.startsWith('-'))
    .flatMap((term) => term.match(/(?<=^|, )--?[\w-]+/g) ?? []);
  const hasCommands = /^Usage: tidelock(?: lab)? (?:\[options\] \[command\]|<command>)/m.test(stdout);
  const names = hasCommands ? terms.flatMap((term) => /^[a-z]+(?= [[<]|$)/.exec(term) ?? []) : [];
  const below = await Promise.all(
    names.filter((name) => name !== 'help').map((name) => listCommands(cli, [...args, name])),
  );
  return [`${['tidelock', ...args].join(' ')}: ${options.join(' ')}`, ...below.flat()];
}
