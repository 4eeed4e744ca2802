/** The options `--data` and `--before` of the commands that run a script. */
import { Option } from 'commander';

export function createDataOption(): Option {
  return new Option(
    '-d, --data <path>',
    'start with a copy of the data in an RDB file, an AOF, a data directory or a running server (redis://…)',
  );
}

export function createBeforeOption(): Option {
  return new Option(
    '-b, --before <command>',
    'run a Redis command first, such as "SET stock 5"; can be repeated',
  ).argParser((command: string, before: readonly string[] = []): readonly string[] => [...before, command]);
}
