import { describe, expect, it } from 'vitest';
import { commandTable } from '../../../../src/embedded/commands/table.ts';
import type { Command } from '../../../../src/embedded/core/command/command.ts';
import { CommandTable } from '../../../../src/embedded/core/command/command-table.ts';
import { command, containerCommand } from '../../../../src/embedded/core/run/handler.ts';

const row = {
  summary: '',
  since: '1.0.0',
  group: 'generic',
  complexity: '',
  flags: '',
  acl: '',
  syntax: '',
} as const;

const withSubcommands = (commands: Iterable<Command>): Command[] =>
  [...commands].flatMap((each) => [each, ...(each.subcommands ?? [])]);

const ping = command({ ...row, name: 'ping', arity: 1 }, () => 1);

describe('CommandTable', () => {
  it('loads a command family lazily, when one of its commands is first looked up', () => {
    const loaded: string[] = [];
    const family = (name: string) => ({
      commandNames: name,
      commandCount: 1,
      load: () => {
        loaded.push(name);
        return [command({ ...row, name, arity: 1 }, () => 1)];
      },
    });
    const table = new CommandTable(['get', 'set', 'del'].map(family));
    expect(['DEL', 'Del', 'nothing', 'get set'].map((name) => table.find(name)?.name)).toEqual([
      'del',
      'del',
      undefined,
      undefined,
    ]);
    expect(loaded).toEqual(['del']);
    expect([...table.values()].map(({ name, id }) => [name, id])).toEqual([
      ['get', 0],
      ['set', 1],
      ['del', 2],
    ]);
    expect(loaded).toEqual(['del', 'get', 'set']);
  });

  it('assigns every command and subcommand a unique id below idCount', () => {
    const ids = withSubcommands(commandTable.values()).map(({ id }) => id);
    expect(ids.sort((a, b) => a - b)).toEqual(Array.from({ length: commandTable.idCount }, (_, id) => id));
  });

  it('assigns ids separately in each table', () => {
    const tables = [CommandTable.of([ping]), CommandTable.of([ping])];
    expect(tables.map((table) => [table.get('ping')?.id, table.idCount])).toEqual([
      [0, 1],
      [0, 1],
    ]);
  });

  it('looks up commands case-insensitively, and names subcommands container|subcommand', () => {
    const get = command({ ...row, name: 'get', arity: 3 }, () => 1);
    const table = CommandTable.of([
      containerCommand({ ...row, name: 'config', arity: -2, subcommands: [get] }),
    ]);
    const found = ['config', 'CONFIG', 'Config', 'Config'].map((name) => table.find(name)?.name);
    expect(found).toEqual(['config', 'config', 'config', 'config']);
    expect(table.find('config')?.subcommandNamed?.get('get')?.fullName).toBe('config|get');
    expect(table.find('get')).toBeUndefined();
  });
});
