/** The ACL command. */
import type { Command } from '../core/command/command.ts';
import { containerCommand } from '../core/run/handler.ts';
import { helpCommand } from '../core/run/help.ts';
import { load, save } from './acl/file.ts';
import { cat, dryrun, genpass, log, whoami } from './acl/inspect.ts';
import { deluser, getuser, list, setuser, users } from './acl/user.ts';

const help = helpCommand('ACL', { group: 'server', acl: 'slow', since: '6.0.0' }, [
  'CAT [<category>]',
  '    List the command categories, or the commands in one category.',
  'DELUSER <username> [<username> ...]',
  '    Delete users and close their connections.',
  'DRYRUN <username> <command> [<arg> ...]',
  '    Check whether a user may run a command, without running it.',
  'GENPASS [<bits>]',
  '    Generate a secure random password (256 bits by default).',
  'GETUSER <username>',
  '    Show the permissions of a user.',
  'LIST',
  '    Show all users in ACL rule format.',
  'LOAD',
  '    Reload the users from the ACL file.',
  'LOG [<count> | RESET]',
  '    Show recently denied requests, or clear that log.',
  'SAVE',
  '    Write the users to the ACL file.',
  'SETUSER <username> <attribute> [<attribute> ...]',
  '    Create or modify a user.',
  'USERS',
  '    List the names of all users.',
  'WHOAMI',
  '    Show the user that this connection is authenticated as.',
]);

export const aclCommands: readonly Command[] = [
  containerCommand({
    name: 'acl',
    group: 'server',
    summary: 'Manages users and their permissions.',
    since: '6.0.0',
    complexity: 'Depends on the subcommand.',
    arity: -2,
    flags: '',
    acl: 'slow',
    syntax: '',
    subcommands: [
      cat,
      deluser,
      dryrun,
      genpass,
      getuser,
      list,
      load,
      log,
      save,
      setuser,
      users,
      whoami,
      help,
    ],
  }),
];
