import { describe, expect, it } from 'vitest';
import { quickSample } from '../support/quick-sample.ts';
import { isAtLimits, readPrograms } from './program.ts';
import { programContract } from './program-contract.ts';

describe('every Lua test program', () => {
  it('starts with a comment that describes what it tests', () => {
    const undescribed = readPrograms().filter(({ source }) => !/^-- (?!\w+: )\S+ /.test(source));
    expect(undescribed.map(({ name }) => name)).toEqual([]);
  });
});

const programs = readPrograms().filter((program) => !isAtLimits(program));
const selected = new Set(quickSample(programs, 80).map(({ name }) => name));

programContract(({ name }) => selected.has(name));
