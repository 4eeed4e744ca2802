import { expect, it } from 'vitest';
import { COMPAT_SERVERS } from '../../../src/embedded/compat/compat.ts';
import { Engine } from '../../../src/index.ts';

it('the compat option selects the behaviour where server versions differ', () => {
  const answer = (engine: Engine): unknown => {
    try {
      return engine.call('BITCOUNT', 'missing', 0, 'x');
    } catch (error) {
      return (error as Error).message;
    }
  };
  expect(answer(new Engine())).toBe(0);
  expect(answer(new Engine({ compat: 'redis-8.0' }))).toBe('ERR value is not an integer or out of range');
  expect(answer(new Engine({ compat: { keptEvalScripts: 500 } }))).toBe(0);
});

it('an unknown compat value throws an error that lists the valid ones', () => {
  const options = { compat: 'redis-9' as 'redis-8.0' };
  expect(() => new Engine(options)).toThrow(
    `compat must be one of ${COMPAT_SERVERS.join(', ')}, got the string 'redis-9'`,
  );
});

it.each([
  ['redis-7.0', 'redis', '7.0.15', '7.0.15', 0x07000f, []],
  ['redis-8.0', 'redis', '8.0.2', '8.0.2', 0x080002, ['vectorset']],
  ['valkey-8.1', 'valkey', '8.1.1', '7.2.4', 0x070204, []],
  ['valkey-9.1', 'valkey', '9.1.2', '7.2.4', 0x070204, ['lua']],
] as const)(
  "with compat %s, clients and scripts see that server's name and version",
  (compat, product, version, redis, number, modules) => {
    const engine = new Engine({ compat });
    expect(engine.call('HELLO', 3)).toMatchObject({ server: product, version });
    expect(engine.call('MODULE', 'LIST')).toMatchObject(modules.map((name) => ({ name, ver: 1 })));
    expect(engine.eval('return {redis.REDIS_VERSION, redis.REDIS_VERSION_NUM}')).toEqual([redis, number]);
    const info = String(engine.call('INFO', 'server'));
    expect(info).toContain(`redis_version:${redis}\r\n`);
    expect(info.includes(`valkey_version:${version}\r\n`)).toBe(product === 'valkey');
    if (product === 'valkey')
      expect(engine.eval('return {server == redis, server.SERVER_NAME, server.VALKEY_VERSION}')).toEqual([
        1,
        product,
        version,
      ]);
  },
);
