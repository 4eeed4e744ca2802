import { describe, expect, it } from 'vitest';
import { runProgram } from '../support/program.ts';

describe('with fake timers installed', () => {
  it('a client still receives replies if process.nextTick was wrapped before import and then stalls', async () => {
    const program = `
      const { nextTick } = process;
      let stands = false;
      process.nextTick = (...call) => stands || nextTick.apply(process, call);
      const { Engine } = await import('tidelock');
      process.nextTick = nextTick;
      const { Redis } = await import('ioredis');
      const redis = new Redis(new Engine().ioredis());
      await redis.ping();
      stands = true;
      console.log(await redis.set('key', 1), await redis.get('key'));
      redis.disconnect();`;
    expect(await runProgram(program)).toBe('OK 1\n');
  });
});

describe('importing the package', () => {
  it("doesn't touch stdin, so a synchronous read still waits for input", async () => {
    const source = `
      import { readFileSync, writeSync } from 'node:fs';
      import 'tidelock';
      writeSync(1, 'read: ');
      writeSync(1, readFileSync(0, 'utf8'));`;
    expect(await runProgram(source, [], 'input')).toBe('read: input');
  });
});
