import * as fc from 'fast-check';
import { Command, Redis } from 'ioredis';
import { Command as Command5, Redis as Redis5 } from 'ioredis5';
import { Redis as Valkey, Command as ValkeyCommand } from 'iovalkey';
import { describe, expect, it } from 'vitest';
import { evalshaFactoryFor } from '../../../src/client/ioredis/evalsha-command.ts';
import { commandClassOf } from '../../../src/client/ioredis/internals.ts';
import { ScriptCall } from '../../../src/client/transport/sender.ts';
import { codePoint } from '../../support/code-point.ts';

const SHA1 = 'e0e1f9fabfc9d4800c877a703b823ac0578ff8db';
const SCRIPT = { name: 'one', source: 'return 1', sha1: SHA1 };

interface Sent {
  readonly name: string;
  readonly args: readonly string[];
  toWritable(socket: object): string;
}

describe.each([
  ['ioredis 5', () => new Redis5({ lazyConnect: true }), Command5],
  ['ioredis 6', () => new Redis({ lazyConnect: true }), Command],
  ['iovalkey', () => new Valkey({ lazyConnect: true }), ValkeyCommand],
])('EVALSHA commands that are built directly for %s', (_, makeClient, Class) => {
  it("use the client's own Command class", () => {
    expect(commandClassOf(makeClient())).toBe(Class);
  });

  it('are encoded exactly as the client would encode them', async () => {
    const evalsha = evalshaFactoryFor(Class as never);
    const argv = fc.array(fc.string({ unit: codePoint, maxLength: 12 }), { maxLength: 6 });
    await fc.assert(
      fc.property(argv, argv, fc.boolean(), (keys, args, isShared) => {
        const create = () =>
          evalsha(new ScriptCall(SCRIPT, keys, args), {}, { replyEncoding: 'utf8' }, isShared);
        const [first, ours, socket] = [create(), create(), {}];
        const operands = [String(keys.length), ...keys, ...args];
        const theirs = new Class('evalsha', [SHA1, ...operands]) as Sent;
        expect(first.toWritable(socket)).toBe(
          new Class('eval', [SCRIPT.source, ...operands]).toWritable(socket),
        );
        expect(ours.toWritable(socket)).toBe(theirs.toWritable(socket));
        expect([ours.name, ours.args]).toEqual([theirs.name, theirs.args]);
      }),
    );
  });

  it('can be written after their wrapper has begun to throw', () => {
    const { proxy, revoke } = Proxy.revocable({}, {});
    const command = evalshaFactoryFor(Class as never)(
      new ScriptCall(SCRIPT, [], []),
      proxy,
      { replyEncoding: 'utf8' },
      true,
    );
    revoke();
    expect(command.toWritable({})).toContain(SCRIPT.source);
  });

  it("apply the client's keyPrefix to keys, but not to arguments", () => {
    const evalsha = evalshaFactoryFor(Class as never);
    const command = evalsha(
      new ScriptCall(SCRIPT, ['a', 'b'], ['a']),
      {},
      { replyEncoding: 'utf8', keyPrefix: 'our:' },
      true,
    );
    expect(command.args).toEqual([SHA1, '2', 'our:a', 'our:b', 'a']);
  });
});

describe("a client that isn't ioredis or iovalkey", () => {
  it('has no Command class for building EVALSHA commands directly', () => {
    const evalsha = () => Promise.reject(new Error('NOSCRIPT'));
    expect(commandClassOf({ evalsha })).toBeUndefined();
    expect(commandClassOf({ evalsha, sendCommand: () => {} })).toBeUndefined();
    expect(commandClassOf({})).toBeUndefined();
  });
});
