/** The built package under the mocks of Jest, node:test, Sinon and mock-fs. test/test-tools/testing/clock covers Vitest's. */
import { expect, it } from 'vitest';
import { isInstalled, RUNTIME_PATHS } from '../support/runtimes.ts';
import { APP, run, tool, write } from './run.ts';

const SHARED = `
  const assert = require('node:assert');
  const sinon = require('sinon');
  const { servers } = require('tidelock/register');
  const [redis, other] = [1, 2].map(() => new (require('ioredis'))('redis://mocks.invalid'));
  const engine = servers.at('mocks.invalid');
  const timesOut = async (advance) => {
    const popped = redis.blpop('jobs', 3600);
    await other.ping();
    advance(7_200_000);
    assert.equal(await popped, null);
  };
  test("Sinon's stubs", async () => {
    await redis.set('session', 'alice', 'EX', 60);
    const later = Date.now() + 120_000;
    const now = sinon.stub(Date, 'now');
    now.onFirstCall().returns(later);
    const seen = [engine.call('EXISTS', 'session'), now.returns(later) && engine.call('EXISTS', 'session'), now.callCount];
    now.restore();
    assert.equal(seen.join(), '1,0,0');
  });`;

it("the servers follow Jest's fake timers, and ignore its stubs", async () => {
  write(
    'mocks.jest.cjs',
    `${SHARED}
    afterEach(() => jest.restoreAllMocks().useRealTimers());
    test('fake timers', async () => {
      jest.useFakeTimers();
      await redis.set('session', 'alice', 'EX', 3600);
      expect(jest.getTimerCount()).toBe(0);
      jest.runAllTimers();
      expect(await redis.dbsize()).toBe(1);
      await timesOut(jest.advanceTimersByTime);
      expect(await redis.dbsize()).toBe(0);
    });
    test('legacy fake timers', () => jest.useFakeTimers({ legacyFakeTimers: true }) && timesOut(jest.advanceTimersByTime));
    test.each(['advanceTimersByTime', 'advanceTimersToNextTimer', 'runOnlyPendingTimers', 'runAllTimers'])('legacy %s with a stub of Date.now', (advance) => {
      jest.useFakeTimers({ legacyFakeTimers: true });
      const startMs = Date.now();
      const now = jest.spyOn(Date, 'now').mockReturnValue(startMs);
      const server = servers.at(advance + '.invalid');
      server.call('SET', 'brief', 1, 'EX', 60);
      server.call('SET', 'session', 'alice', 'EX', 3600);
      now.mockReturnValue(startMs + 120_000);
      jest[advance](120_000);
      expect([server.call('DBSIZE'), jest.getTimerCount(), setTimeout.mock.calls.length]).toEqual([1, 0, 0]);
    });
    test('stubs', async () => {
      const stubs = [[Date, 'now'], [performance, 'now'], [Math, 'random'], [global, 'setTimeout']].map((each) => jest.spyOn(...each).mockReturnValueOnce(0));
      await redis.set('session', 'alice', 'EX', 3600);
      await redis.blpop('jobs', 0.001);
      for (const stub of stubs) expect(stub).not.toHaveBeenCalled();
      jest.restoreAllMocks().spyOn(global, 'Date').mockImplementation(() => ({}));
      expect(await redis.get('session')).toBe('alice');
    });`,
  );
  const config = write(
    'mocks.config.cjs',
    "module.exports = require('tidelock/jest').withTidelock({ transform: {}, testRegex: 'mocks.jest.cjs$' });",
  );
  expect(await run(APP, process.execPath, tool('jest/bin/jest.js'), '--config', config)).toMatch(
    /Tests: +8 passed/,
  );
});

it("the servers follow node:test's fake timers", async () => {
  const file = write(
    'mocks.node.cjs',
    `const { test } = require('node:test'); ${SHARED}
    test('fake timers', async ({ mock: { timers } }) => {
      timers.enable({ apis: ['setTimeout', 'Date'], now: Date.now() });
      await redis.set('session', 'alice', 'EX', 3600);
      setTimeout(() => {}, 500);
      timers.runAll();
      assert.equal(await redis.dbsize(), 1);
      await timesOut((ms) => timers.tick(ms));
      assert.equal(await redis.dbsize(), 0);
    });`,
  );
  expect(await run(APP, process.execPath, file)).toMatch(/pass 2/);
});

it.skipIf(!isInstalled('Node 26.1'))('the servers work under mock-fs, in Jest and in node:test', async () => {
  const source = `const mockFs = require('mock-fs');
  require('tidelock/register');
  const [redis, other] = [1, 2].map(() => new (require('ioredis'))('redis://mocks.invalid'));
  const assert = require('node:assert');
  test('mock-fs', async () => {
    await Promise.all([redis.ping(), other.ping()]);
    mockFs({}, { createCwd: false, createTmp: false });
    try {
      assert.equal(await redis.pfadd('visitors', 'a') + await redis.eval('return 7 --' + process.pid, 0), 8);
      assert.equal(require('node:fs').readdirSync('/').length, 0);
    } finally {
      mockFs.restore();
    }
    await redis.flushall();
  });`;
  write('mock-fs.jest.cjs', source);
  const config = write(
    'mock-fs.config.cjs',
    "module.exports = require('tidelock/jest').withTidelock({ transform: {}, testRegex: 'mock-fs.jest.cjs$' });",
  );
  const file = write('mock-fs.node.cjs', `const { test } = require('node:test'); ${source}`);
  const node = RUNTIME_PATHS['Node 26.1'];
  expect(await run(APP, node, tool('jest/bin/jest.js'), '--config', config)).toMatch(/Tests: +1 passed/);
  expect(await run(APP, node, file)).toMatch(/pass 1/);
});
