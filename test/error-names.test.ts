/** A stack trace shows an error's `name`, so that must be the name under which you import its class. */
import { expect, it } from 'vitest';
import { readProjectFile } from './support/project-files.ts';

/** The first three change the process when they are imported, and export no class. The others export a client's own errors. */
const SKIPPED_ENTRIES = ['register', 'lua-loader', 'vitest', 'ioredis', 'redis'];
const ENTRIES = Object.keys(JSON.parse(readProjectFile('package.json')).exports)
  .filter((path) => !/\*|\.json$/.test(path))
  .map((path) => path.slice('./'.length) || 'index')
  .filter((name) => !SKIPPED_ENTRIES.includes(name));

type ErrorClass = new (...args: readonly unknown[]) => Error;

const classes = new Map<string, ErrorClass>();
for (const entry of ENTRIES)
  for (const [name, value] of Object.entries(await import(`../src/${entry}.ts`)))
    if (typeof value === 'function' && value.prototype instanceof Error)
      classes.set(name, value as ErrorClass);

/** The arguments of the constructors that need more than a message. */
const ARGUMENTS: Readonly<Record<string, readonly unknown[]>> = {
  CommandError: [{ code: 'ERR', text: 'ERR a message' }],
  RdbFileError: ['dump.rdb', new Error('a cause')],
  LockLost: [{ resources: ['a'], reason: 'expired', atMs: 0 }],
  LockUnavailable: [{ resources: ['a'], reason: 'refused', verdicts: [], quorum: 1, attempts: 1 }],
  GuaranteeViolation: [{}, undefined, 'a message'],
  NoVerdict: ['a message', { causes: [] }],
  RaceFound: ['a message', { schedule: 'ab' }],
};

it('finds the errors of every product', () => {
  expect([...classes.keys()]).toEqual(
    expect.arrayContaining([
      'DirectoryInUse',
      'LockLost',
      'ExecutionError',
      'GuaranteeViolation',
      'RaceFound',
    ]),
  );
});

it.each([...classes])('%s has the name of its class', (name, Class) => {
  expect(new Class(...(ARGUMENTS[name] ?? ['a message'])).name).toBe(name);
});
