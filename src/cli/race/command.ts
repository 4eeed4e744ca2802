/** The `race` subcommand and its options. It exits with 1 for a race, and with 2 if nothing could be checked. */
import { type Command, InvalidArgumentError } from 'commander';
import { FAULTS, type Fault } from '../../race/schedule/move.ts';
import { race } from './race.ts';

function readFaults(words: string): readonly Fault[] {
  return words.split(',').map((word) => {
    const found = FAULTS.find((fault) => fault === word.trim().replace('-', ' '));
    if (found === undefined) throw new InvalidArgumentError(`the faults are ${FAULTS.join(', ')}.`);
    return found;
  });
}

function readPositive(word: string): number {
  if (!(Number(word) > 0)) throw new InvalidArgumentError('a number above 0 is needed.');
  return Number(word);
}

export function addRace(program: Command): void {
  program
    .command('race')
    .description('Find race conditions by running concurrent callers in every interleaving.')
    .argument('<file>', 'a module that exports `clients`: functions that are given a Redis client')
    .option('-s, --seconds <n>', 'the time limit of the search (default: 4)', readPositive)
    .option('-n, --schedules <n>', 'the most schedules to try, instead of a time limit', readPositive)
    .option('-f, --faults <kinds>', `the faults to inject: ${FAULTS.join(', ')}`, readFaults)
    .option('-o, --order <letters>', 'run only the schedule with this replay code, such as abba')
    .option('--svg <file>', 'write a picture of the race')
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
    .addHelpText(
      'after',
      `
The module may also export these options of explore: setup, finally, always, refused, steps,
background, client, sharesClient, faults.
  // seats.race.ts
  import { reserve } from './seats.ts';
  export const clients = [(redis) => reserve(redis, 'alice'), (redis) => reserve(redis, 'bob')];

  tidelock race seats.race.ts`,
    )
    .action(race);
}
