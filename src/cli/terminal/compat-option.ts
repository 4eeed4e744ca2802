/** The `--compat` option, shared by the subcommands that create engines. */
import { Option } from 'commander';
import { COMPAT_SERVERS } from '../../embedded/compat/compat.ts';

export function createCompatOption(): Option {
  return new Option(
    '--compat <server>',
    'server version to emulate; by default, Redis 7.0 plus the commands of newer versions',
  ).choices(COMPAT_SERVERS);
}
