/** Tests which clients wait for a script that is being debugged, and what happens when its client disconnects. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../../src/embedded/engine/engine.ts';
import { RawConnection } from '../../../support/redis/oracle.ts';
import { until } from '../../../support/until.ts';

const SCRIPT = "redis.call('SET', 'k', 'new')\nreturn redis.call('GET', 'k')";
const FIRST_STOP =
  "*2\r\n+* Stopped at 1, stop reason = step over\r\n+-> 1   redis.call('SET', 'k', 'new')\r\n";

let engine: Engine;
let port: number;
let client: RawConnection;
let other: RawConnection;

beforeEach(async () => {
  engine = new Engine();
  engine.call('SET', 'k', 'old');
  port = (await engine.listen({ port: 0 })).port;
  client = await RawConnection.connect(port);
  other = await RawConnection.connect(port);
});
afterEach(async () => {
  client.close();
  other.close();
  await engine.close();
});

async function begin(mode: 'YES' | 'SYNC'): Promise<void> {
  expect(await client.call('SCRIPT', 'DEBUG', mode)).toBe('+OK\r\n');
  expect(await client.call('EVAL', SCRIPT, '0')).toBe(FIRST_STOP);
}

describe('SCRIPT DEBUG YES (on a copy of the data)', () => {
  it("other clients keep working, and the script's writes are discarded", async () => {
    await begin('YES');
    expect(await other.call('SET', 'k', 'others')).toBe('+OK\r\n');
    expect(await client.call('redis', 'GET', 'k')).toBe('*2\r\n+<redis> GET k\r\n+<reply> "old"\r\n');
    expect(await client.call('c')).toBe('*1\r\n+<endsession>\r\n');
    expect(await client.readUntilClosed()).toBe('$3\r\nnew\r\n');
    expect(await other.call('GET', 'k')).toBe('$6\r\nothers\r\n');
  });

  it('CLIENT UNBLOCK has no effect on the debugging client', async () => {
    const id = (await client.call('CLIENT', 'ID')).slice(1, -2);
    await begin('YES');
    expect(await other.call('CLIENT', 'UNBLOCK', id)).toBe(':0\r\n');
    expect(await client.call('c')).toBe('*1\r\n+<endsession>\r\n');
  });

  it('the copy is discarded when the client disconnects', async () => {
    await begin('YES');
    client.close();
    await until('one client', async () => engine.core.clients.sessions.size === 1);
    expect(await other.call('EVAL', SCRIPT, '0')).toBe('$3\r\nnew\r\n');
  });

  it('other clients wait while a script is debugged inside a transaction', async () => {
    expect(
      await client.pipeline([
        ['SCRIPT', 'DEBUG', 'YES'],
        ['MULTI'],
        ['SET', 'm', '1'],
        ['EVAL', SCRIPT, '0'],
      ]),
    ).toEqual(['+OK\r\n', '+OK\r\n', '+QUEUED\r\n', '+QUEUED\r\n']);
    expect(await client.call('EXEC')).toBe(FIRST_STOP);
    const get = other.call('GET', 'm');
    expect(await client.call('c')).toBe('*1\r\n+<endsession>\r\n');
    expect(await client.readUntilClosed()).toBe('*2\r\n+OK\r\n$3\r\nnew\r\n');
    expect(await get).toBe('$1\r\n1\r\n');
    expect(engine.call('GET', 'k')).toBe('old');
  });
});

describe('SCRIPT DEBUG SYNC (on the real data)', () => {
  it("other clients wait, and then see the script's writes", async () => {
    await begin('SYNC');
    const get = other.call('GET', 'k');
    expect(await client.call('s')).toContain('+* Stopped at 2');
    expect(await client.call('c')).toBe('*1\r\n+<endsession>\r\n');
    expect(await get).toBe('$3\r\nnew\r\n');
  });

  it('the script runs to completion if its client disconnects', async () => {
    await begin('SYNC');
    client.close();
    expect(await other.call('GET', 'k')).toBe('$3\r\nnew\r\n');
  });

  it('an infinite script is stopped after its client disconnects', async () => {
    engine.call('CONFIG', 'SET', 'busy-reply-threshold', '50');
    await client.call('SCRIPT', 'DEBUG', 'SYNC');
    await client.call('EVAL', 'while true do pcall(function() end) end', '0');
    client.close();
    expect(await other.call('GET', 'k')).toBe('$3\r\nold\r\n');
  });

  it('an in-process SCRIPT KILL stops the script', async () => {
    await begin('SYNC');
    expect(engine.call('SCRIPT', 'KILL')).toBe('OK');
    expect(await client.read()).toBe('*1\r\n+<endsession>\r\n');
    expect(await client.readUntilClosed()).toMatch(/^-ERR Script killed by user with SCRIPT KILL/);
  });

  it('an infinite loop typed into the debugger is stopped after the busy threshold', async () => {
    engine.call('CONFIG', 'SET', 'busy-reply-threshold', '50');
    await begin('SYNC');
    expect(await client.call('eval', 'while true do end')).toBe(
      '*1\r\n+<error> Script stopped after 50 ms...\r\n',
    );
    expect(await client.call('print')).toContain('No local variables');
  });
});

describe('SCRIPT DEBUG', () => {
  it('applies only to EVAL, not to EVALSHA or FCALL', async () => {
    engine.call('FUNCTION', 'LOAD', "#!lua name=l\nredis.register_function('f', function() return 7 end)");
    await client.call('SCRIPT', 'DEBUG', 'YES');
    expect(await client.call('EVALSHA', 'e0e1f9fabfc9d4800c877a703b823ac0578ff8db', '0')).toBe(
      '-ERR Please use EVAL instead of EVALSHA for debugging\r\n',
    );
    expect(await client.call('FCALL', 'f', '0')).toBe(':7\r\n');
  });

  it('is rejected in a pipeline, in a transaction and in engine.call()', async () => {
    const refused = '-ERR SCRIPT DEBUG must be called outside a pipeline\r\n';
    const piped = await client.pipeline([['PING'], ['SCRIPT', 'DEBUG', 'YES']]);
    expect(piped).toEqual(['+PONG\r\n', refused]);
    const queued = await client.pipeline([['MULTI'], ['SCRIPT', 'DEBUG', 'YES'], ['EXEC']]);
    expect(queued.at(-1)).toBe(`*1\r\n${refused}`);
    expect(() => engine.call('SCRIPT', 'DEBUG', 'YES')).toThrow(
      /the debugger needs an interactive connection/,
    );
    expect(engine.call('SCRIPT', 'DEBUG', 'NO')).toBe('OK');
  });
});
