/** How the scripts that a program sends are called in its files. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { CallSources } from '../../../../src/cli/debug/program/call-source.ts';
import type { HandedCall } from '../../../../src/engine/script/handed-call.ts';

const folder = mkdtempSync(join(tmpdir(), 'tidelock-source-'));
afterAll(() => rmSync(folder, { recursive: true }));

const TIME = "local now = redis.call('TIME')[1]";

it('knows a script by the name of its variable and its command, also if it shares lines with others', () => {
  mkdirSync(join(folder, 'src'));
  writeFileSync(
    join(folder, 'src/limit.ts'),
    `const TIME = \`${TIME}\`;
export const TAKE = \`
  \${TIME}
  return redis.call('INCR', KEYS[1]) + now
\`;
export const LOOK = \`
  \${TIME}
  return now
\`;
redis.defineCommand('look', { lua: LOOK });
`,
  );
  const source = bytes(`\n  ${TIME}\n  return now\n`);
  const call = { kind: 'script', name: 'a'.repeat(40), source } as HandedCall;
  expect(new CallSources(folder).sourceOf(call).names).toEqual(['LOOK', 'look']);
});
