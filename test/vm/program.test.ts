import { describe, expect, it } from 'vitest';
import { isAtLimits, readPrograms } from './program.ts';
import { programContract } from './program-contract.ts';

describe('every program', () => {
  it('says in its first line what it pins', () => {
    const silent = readPrograms().filter(({ source }) => !/^-- (?!\w+: )\S+ /.test(source));
    expect(silent.map(({ name }) => name)).toEqual([]);
  });
});

programContract((program) => !isAtLimits(program));
