/** Tests LOLWUT. tidelock draws its own pictures, but their sizes and the errors match redis-server. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { EngineConnection } from '../../../support/commands/differential.ts';
import { type Oracle, oracleAvailable, RawConnection, requireOracle } from '../../../support/redis/oracle.ts';
import { REFERENCE_COMPAT } from '../../../support/redis/reference-server.ts';

/** These servers also draw a picture without the VERSION option, and tidelock does not. */
const HAS_ART = REFERENCE_COMPAT.startsWith('redis-8') || REFERENCE_COMPAT === 'valkey-9.1';

/** Returns an error or plain text unchanged. For a picture, returns the number of characters in each line. */
function shapeOf(raw: string): unknown {
  if (!/[\x1b\u00e2]/.test(raw)) return raw;
  const drawing = Buffer.from(raw, 'latin1').toString().split('\r\n')[1] ?? '';
  return drawing
    .replace(/\x1b\[[\d;]*m/g, '')
    .split('\n')
    .filter((line) => /^[ \u2800-\u28ff]+$/.test(line))
    .map((line) => line.length);
}

describe.skipIf(!oracleAvailable)('LOLWUT (needs redis-server)', () => {
  let oracle: Oracle;
  let theirs: RawConnection;
  const ours = new EngineConnection(new Engine({ compat: REFERENCE_COMPAT }));
  beforeAll(async () => {
    oracle = await requireOracle();
    theirs = await RawConnection.connect(oracle.port);
  });
  afterAll(async () => {
    theirs.close();
    await oracle.stop();
  });

  it.each([
    ...(HAS_ART ? [] : ['', 'VERSION', '3 x']),
    ...['VERSION x', 'VERSION 4', 'VERSION 7 1 x'],
    ...['VERSION 5', 'VERSION 5 20 2 2', 'version 5 0 0 0', 'VERSION 5 -3 -4 -2', 'VERSION 5 30 7 5 x'],
    ...['VERSION 5 x', 'VERSION 5 3 x', 'VERSION 5 3 1 x', 'VERSION 5 2000 200 1'],
    ...['VERSION 6', 'VERSION 6 20 10', 'VERSION 6 0 0', 'VERSION 6 -3 -4', 'VERSION 6 x', 'VERSION 6 1 x'],
  ])('matches redis-server in picture size and errors for the arguments "%s"', async (options) => {
    const request = ['LOLWUT', ...options.split(' ').filter((arg) => arg !== '')];
    expect(shapeOf(ours.call(request))).toEqual(shapeOf(await theirs.call(...request)));
  });
});
