import type { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { createProgram } from '../../src/cli/program.ts';
import { commandsBelow, parseCommandLine, pathOf, SILENT_RUN } from '../support/cli/parse-command-line.ts';

function helpOf(command: Command): string {
  let help = '';
  command.configureOutput({ writeOut: (text) => (help += text), getOutHelpWidth: () => 80 }).outputHelp();
  return help;
}

/** The `tidelock …` command lines under "Examples:". */
function examplesOf(command: Command): readonly string[] {
  const [, section = ''] = helpOf(command).split('\nExamples:\n');
  return section.match(/(?<=^ {2}(?:[^#].*\| )?npx )tidelock .*/gm) ?? [];
}

const COMMANDS = commandsBelow(createProgram()).map((each) => [`tidelock ${pathOf(each)}`, each] as const);

describe.each(COMMANDS)('%s --help', (name, command) => {
  it('has a help group heading, a one-line summary and a longer description', () => {
    expect(command.helpGroup()).toMatch(/^[A-Z].*:$/);
    expect(command.summary()).toMatch(/^[A-Z].{9,63}[^.]$/);
    expect(command.description().length).toBeGreaterThan(command.summary().length);
  });

  it('describes every argument and option', () => {
    const all = [...command.registeredArguments, ...command.options];
    expect(all.filter(({ description }) => description === '').map((each) => each.name())).toEqual([]);
  });

  it('has examples that the command accepts without a warning', async () => {
    const examples = examplesOf(command);
    expect(examples).not.toEqual([]);
    for (const example of examples) {
      expect(`${example} `).toContain(`${name} `);
      expect(await parseCommandLine(example.replace('tidelock ', '')), example).toEqual(SILENT_RUN);
    }
  });
});

describe('tidelock --help', () => {
  it('fits in 80 columns and 52 lines', () => {
    const lines = helpOf(createProgram()).trimEnd().split('\n');
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    expect(lines.length).toBeLessThanOrEqual(52);
  });
});

describe('createProgram', () => {
  it.each([
    [[], []],
    [['--help'], []],
    [['--version'], []],
    [['lnit'], []],
    [['lint', 'eval'], ['lint']],
    [['help', 'lint'], ['lint']],
    [['-h', 'lab', 'run'], ['lab']],
  ])('for %j, loads only %j, and has the same help', (args, names) => {
    const program = createProgram(args);
    const loaded = program.commands.filter((each) => each.description() !== '');
    expect(loaded.map((each) => each.name())).toEqual(names);
    expect(helpOf(program)).toBe(helpOf(createProgram()));
  });
});
