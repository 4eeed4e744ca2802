import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { nearestName } from '../../src/base/input/name-suggestion.ts';
import { checkOptions } from '../../src/base/option-name.ts';

const NAMES = ['ttlMs', 'waitMs', 'retry', 'signal', 'databases', 'maxMemoryBytes'];
const OWNER = {
  ownerName: 'Thing',
  aliases: { retryCount: 'waitMs', maxmemory: 'set it with CONFIG SET maxmemory' },
};

function errorFor(options: unknown): string {
  try {
    checkOptions(options, NAMES, OWNER);
    return 'accepted';
  } catch (error) {
    return `${(error as Error).name}: ${(error as Error).message}`;
  }
}

describe('option name validation', () => {
  it.each([
    [undefined, 'accepted'],
    [{}, 'accepted'],
    [{ ttlMs: 1, signal: undefined }, 'accepted'],
    [{ nonsense: undefined }, 'accepted'],
    [{ ttl: 1 }, "TypeError: Thing has no option 'ttl': did you mean 'ttlMs'?"],
    [{ TTL_MS: 1 }, "TypeError: Thing has no option 'TTL_MS': did you mean 'ttlMs'?"],
    [{ ttlMs: 1, singal: 1 }, "TypeError: Thing has no option 'singal': did you mean 'signal'?"],
    [{ database: 1 }, "TypeError: Thing has no option 'database': did you mean 'databases'?"],
    [{ retryCount: 1 }, "TypeError: Thing has no option 'retryCount': did you mean 'waitMs'?"],
    [{ retryCont: 1 }, "TypeError: Thing has no option 'retryCont': did you mean 'waitMs'?"],
    [{ waitMss: 1 }, "TypeError: Thing has no option 'waitMss': did you mean 'waitMs'?"],
    [{ maxmemory: 1 }, "TypeError: Thing has no option 'maxmemory': set it with CONFIG SET maxmemory"],
    [{ port: 1 }, `TypeError: Thing has no option 'port': valid options are ${NAMES.join(', ')}`],
    [
      { constructor: 1 },
      `TypeError: Thing has no option 'constructor': valid options are ${NAMES.join(', ')}`,
    ],
    [null, 'TypeError: Thing takes an object of options, not null'],
    [6379, 'TypeError: Thing takes an object of options, not 6379'],
    ['ttlMs', 'TypeError: Thing takes an object of options, not a string'],
    [['ttlMs'], 'TypeError: Thing takes an object of options, not an array'],
  ])('given the options %j, accepts them (undefined) or throws this error: %s', (options, expected) => {
    expect(errorFor(options)).toBe(expected);
  });

  it('suggests the right name when any one letter is missing', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...NAMES), fc.nat(), (name, at) => {
        const index = at % name.length;
        return nearestName(name.slice(0, index) + name.slice(index + 1), NAMES) === name;
      }),
    );
  });
});
