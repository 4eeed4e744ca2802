/**
 * Tests that data, commands, scripts and engines work without Node, by bundling them and running them in a real
 * browser.
 */
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { beforeAll, describe, expect, it } from 'vitest';
import { browserBuildOptions } from '../../../build/browser.ts';
import { chromiumPath } from '../../support/installed.ts';
import { launchChromium } from '../../support/lab/browser.ts';

async function bundle(): Promise<string> {
  const { outputFiles } = await build({
    ...browserBuildOptions('0'),
    entryPoints: [fileURLToPath(new URL('../../../src/embedded/engine/engine.ts', import.meta.url))],
    globalName: 'tidelock',
  });
  return outputFiles?.[0]?.text ?? '';
}

let code: string;
beforeAll(async () => {
  code = await bundle();
});

interface Bundled {
  readonly Engine: typeof import('../../../src/embedded/engine/engine.ts').Engine;
}

describe('an engine bundled without Node APIs', () => {
  it.skipIf(chromiumPath === undefined)('runs commands and scripts in a browser', async () => {
    const browser = await launchChromium();
    try {
      const page = await browser.newPage();
      const errors: string[] = [];
      page.on('pageerror', ({ message }) => errors.push(message));
      await page.addScriptTag({ content: code });
      const seen = await page.evaluate(() => {
        const { Engine } = (globalThis as never as { tidelock: Bundled }).tidelock;
        const engine = new Engine({ clock: 'manual' });
        engine.call('ZADD', 'scores', 2, 'bob', 1, 'älice');
        engine.call('SET', 'session', 'x', 'PX', 100);
        engine.clock.advance(101);
        const script = `
          local total = 0
          for _, word in ipairs(cjson.decode(ARGV[1])) do total = total + redis.call('INCRBY', KEYS[1], word) end
          return {total, redis.sha1hex('a'), string.format('%5.1f', 2.25)}`;
        return [
          engine.call('ZRANGE', 'scores', 0, -1),
          engine.call('EXISTS', 'session'),
          engine.eval(script, ['sum'], ['[1,2,3]']),
          engine.eval(script, ['sum'], ['[1,2,3]']),
          engine.call('RESTORE', 'copy', 0, engine.callBuffer('DUMP', 'scores') as Uint8Array),
          engine.call('DEBUG', 'DIGEST-VALUE', 'copy'),
        ];
      });
      expect(errors).toEqual([]);
      expect(seen).toMatchObject([
        ['älice', 'bob'],
        0,
        [10, '86f7e437faa5a7fce15d1ddcb9eaeaea377667b8', '  2.2'],
        [28, '86f7e437faa5a7fce15d1ddcb9eaeaea377667b8', '  2.2'],
        'OK',
        [expect.stringMatching(/^[0-9a-f]{40}$/)],
      ]);
    } finally {
      await browser.close();
    }
  });
});
