/** The `play` subcommand and its options. */
import type { Command } from 'commander';
import { beforeOption, dataOption } from '../terminal/data-option.ts';
import { port } from '../terminal/port.ts';
import { isFolder, type PlayOptions, play } from './play.ts';

export function addPlay(program: Command): void {
  program
    .command('play')
    .description('Write, run and step through scripts in the browser.')
    .argument(
      '[what...]',
      'a folder with Lua scripts, a script with keys , arguments, a link of the page, or a command such as npm test',
    )
    .addOption(dataOption())
    .addOption(beforeOption())
    .option('-l, --last', 'open once more what the last command has called')
    .option('-p, --port <port>', 'port on 127.0.0.1; 0 takes a free one', port, 0)
    .passThroughOptions() // Options behind a command belong to it.
    .addHelpText(
      'after',
      `
It prints an address to open in a browser on this machine. The scripts run in the page itself: no server is needed, and nothing is sent.
  tidelock play lua                      the scripts of a folder: they are saved to their files, and changes there are seen
  tidelock play --data dump.rdb lua/take.lua bucket , 1
                                         one script, with data, a key and an argument
  tidelock play npm test                 the last call of a script that failed in the tests, with its data`,
    )
    .action((words: readonly string[], _options, command: Command) =>
      play(withoutOptions(words, command), command.opts<PlayOptions>()),
    );
}

/** Parses the options that follow a directory. After a script or a command, they are its arguments. */
function withoutOptions(words: readonly string[], command: Command): readonly string[] {
  const [first, ...rest] = words;
  if (first === undefined || rest.length === 0 || !isFolder(first)) return words;
  const { operands, unknown } = command.parseOptions(rest);
  if (unknown.includes('--help') || unknown.includes('-h')) command.help();
  if (unknown.length > 0) command.error(`error: unknown option '${unknown[0]}'`);
  return [first, ...operands];
}
