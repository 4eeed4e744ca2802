import { describe, expect, it } from 'vitest';
import { bytes } from '../../../../src/base/bytes.ts';
import { Double, ErrorReply, MapReply, type Reply, SetReply, Status } from '../../../../src/base/reply.ts';
import { DEFAULT_BEHAVIOUR } from '../../../../src/embedded/compat/compat.ts';
import { fromLua } from '../../../../src/embedded/scripting/from-lua.ts';
import type { ScriptHost } from '../../../../src/embedded/scripting/host.ts';
import { ScriptRegistry } from '../../../../src/embedded/scripting/run/script-registry.ts';
import { parseShebang } from '../../../../src/embedded/scripting/shebang.ts';
import { toLua } from '../../../../src/embedded/scripting/to-lua.ts';
import { LuaTable } from '../../../../src/vm/index.ts';

const silentHost: ScriptHost = {
  compat: DEFAULT_BEHAVIOUR,
  findCommand: () => undefined,
  call: () => null,
  checkAcl: () => true,
  setReplication: () => {},
  log: () => {},
  random: () => 0.5,
  monotonicMs: () => 0,
  freezeTime: () => {},
};

function run(scripts: ScriptRegistry, source: string): Reply {
  const args = { argv: [], firstKeyIndex: 0, firstArgIndex: 0 };
  return scripts.run(scripts.getOrCompile(bytes(source)), args, { maySuspend: false }) as Reply;
}

describe('Scripts', () => {
  it('compiles a source once, and finds it by upper- or lower-case SHA-1', () => {
    const scripts = new ScriptRegistry(silentHost, Number.POSITIVE_INFINITY);
    const script = scripts.getOrCompile(bytes('return 1'));
    expect(scripts.getOrCompile(bytes('return 1'))).toBe(script);
    expect(scripts.fromSha(bytes(script.sha().toUpperCase()))).toBe(script);
    expect(scripts.usage).toMatchObject({ count: 1, sourceBytes: 8, evictedCount: 0 });
    expect([...scripts.sources()]).toEqual([[script.sha(), 'return 1']]);
  });

  it('does not cache a source that fails to compile', () => {
    const scripts = new ScriptRegistry(silentHost, Number.POSITIVE_INFINITY);
    expect(() => scripts.getOrCompile(bytes('x y'))).toThrow();
    expect(scripts.usage.count).toBe(0);
  });

  it('flush() clears the scripts and the cjson options that they set', () => {
    const scripts = new ScriptRegistry(silentHost, Number.POSITIVE_INFINITY);
    run(scripts, 'cjson.encode_number_precision(3)');
    expect(run(scripts, 'return cjson.encode({1.23456})')).toBe('[1.23]');
    scripts.flush();
    expect(scripts.usage.count).toBe(0);
    expect(run(scripts, 'return cjson.encode({1.23456})')).toBe('[1.23456]');
  });

  it('rethrows a host exception that is not a Lua error, even through pcall', () => {
    const call = () => {
      throw new Error('broken');
    };
    const broken = new ScriptRegistry({ ...silentHost, call }, Number.POSITIVE_INFINITY);
    expect(() => run(broken, "pcall(redis.call, 'x')")).toThrow('broken');
    expect(run(broken, 'return 1')).toBe(1);
  });
});

describe('parseShebang', () => {
  it('parses and strips the shebang line, keeping its newline', () => {
    const head = parseShebang(bytes('#!lua flags=no-writes,allow-oom\nreturn 1'));
    expect(head.body).toBe('\nreturn 1');
    expect([...head.flags]).toEqual(['no-writes', 'allow-oom']);
    expect(head.lacksShebang).toBe(false);
    expect(parseShebang(bytes('return 1'))).toMatchObject({ body: 'return 1', lacksShebang: true });
  });
});

describe('fromLua and toLua', () => {
  it('round-trip replies in RESP3', () => {
    const replies: Reply[] = [
      bytes('text'),
      7,
      [1, [bytes('a')]],
      new Status(bytes('fine')),
      new ErrorReply('ERR x'),
      new Double(1.5),
      new MapReply([bytes('k'), 1]),
      new SetReply([bytes('m')]),
    ];
    for (const reply of replies) expect(fromLua(toLua(reply, 3), 3)).toEqual(reply);
  });

  it('convert a cyclic table to a stack limit error without overflowing the JavaScript stack', () => {
    const table = new LuaTable();
    table.set(1, table);
    let reply = fromLua(table, 2);
    let depth = 0;
    for (; Array.isArray(reply); depth++) reply = reply[0] as Reply;
    expect(depth).toBe(7995);
    expect(reply).toEqual(new ErrorReply('ERR reached lua stack limit'));
  });
});
