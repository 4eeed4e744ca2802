/** Every command line in the manual and the examples stays silent, because cron mails every warning. */
import { join, relative } from 'node:path';
import { expect, it, vi } from 'vitest';
import { createLockServers } from '../../../src/cli/lock/server.ts';
import { createProgram } from '../../../src/cli/program.ts';
import { parseCommandLine } from '../../support/cli/parse-command-line.ts';
import { listPages } from '../../support/docs/page.ts';
import { filesBelow, ROOT, readProjectFile } from '../../support/project-files.ts';

const NAMES = createProgram().commands.map((each) => each.name());
/** Matches the arguments after `tidelock`, up to a shell operator, a comment, or the end of a code span or a string. */
const COMMAND_LINE = new RegExp(
  `(?<![\\w/-])tidelock(?:@\\w+)? (?=((?:${NAMES.join('|')})(?![\\w-])(?:'[^'\\n]*'|(?<= )"[^"\\n]*"|[^\`'"#|<>&;\\n])*))`,
  'g',
);

interface Sample {
  readonly file: string;
  readonly line: string;
  /** False for a mention in a sentence, such as `tidelock lock --max-ttl`, which may lack arguments. */
  readonly isComplete: boolean;
}

function findSamples(file: string): readonly Sample[] {
  const text = readProjectFile(file).replace(/\\\n/g, ' ');
  return [...text.matchAll(COMMAND_LINE)].map(({ 1: line = '', index }) => ({
    file,
    line: line.trim(),
    isComplete:
      /(?:^|\n)(?:\$ |.*\| )?npx $/.test(text.slice(Math.max(0, index - 200), index)) &&
      !/ \[|…/.test(line) &&
      text[index + 'tidelock '.length + line.length] !== '<',
  }));
}

const EXAMPLES = filesBelow(join(ROOT, 'examples'), /\.(?:ts|md)$/).map((path) => relative(ROOT, path));
const SAMPLES = ['README.md', 'build/locks-package/README.md', ...listPages(), ...EXAMPLES].flatMap(
  findSamples,
);

it('finds samples of every subcommand', () => {
  const complete = SAMPLES.filter(({ isComplete }) => isComplete);
  expect(new Set(complete.map(({ line }) => line.split(' ')[0]))).toEqual(new Set(NAMES));
});

it('accepts each complete command line, and prints no warning for any', async () => {
  const noisy: string[] = [];
  for (const { file, line, isComplete } of SAMPLES) {
    const { runs, stderr } = await parseCommandLine(line);
    if (stderr.length > 0 && (runs || isComplete)) noisy.push(`${file}: ${line}: ${stderr[0]}`);
  }
  expect(noisy).toEqual([]);
});

it('prints no warning for the URLs in them', () => {
  const printed = vi.spyOn(console, 'error');
  const url = SAMPLES.flatMap(({ line }) => line.match(/\brediss?(?:\+sentinel)?:\/\/[^\s…]+/g) ?? []);
  expect(createLockServers({ url, prefix: '', authWarning: true })).not.toEqual([]);
  expect(printed).not.toHaveBeenCalled();
  printed.mockRestore();
});
