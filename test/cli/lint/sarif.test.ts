import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { formatSarif } from '../../../src/cli/lint/sarif.ts';

it('contains the fields that SARIF 2.1.0 requires, with paths encoded as URI references', () => {
  const rules = [{ rule: 'syntax', text: 'it does not compile', severity: 'error' as const }];
  const diagnostic = { rule: 'syntax', severity: 'warning', message: 'here' } as const;
  const log = formatSarif('a tool', rules, [
    { ...diagnostic, file: 'lua/a #1?.lua', line: 2, column: 3 },
    { ...diagnostic, file: 'b.lua', line: 1 },
    { ...diagnostic, file: resolve('/c.lua'), line: 1 },
  ]);
  const resultAt = (uri: string, region: object): object => ({
    ruleId: 'syntax',
    level: 'warning',
    message: { text: 'here' },
    locations: [{ physicalLocation: { artifactLocation: { uri }, region } }],
  });
  expect(JSON.parse(log)).toEqual({
    $schema: expect.any(String),
    version: '2.1.0',
    runs: [
      {
        tool: {
          driver: {
            name: 'a tool',
            version: expect.any(String),
            rules: [
              {
                id: 'syntax',
                shortDescription: { text: 'it does not compile' },
                defaultConfiguration: { level: 'error' },
              },
            ],
          },
        },
        columnKind: 'utf16CodeUnits',
        results: [
          resultAt('lua/a%20%231%3F.lua', { startLine: 2, startColumn: 3 }),
          resultAt('b.lua', { startLine: 1 }),
          resultAt(expect.stringMatching(/^file:\/\/\/.*c\.lua$/), { startLine: 1 }),
        ],
      },
    ],
  });
});
