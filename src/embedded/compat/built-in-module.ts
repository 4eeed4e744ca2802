/** The modules built into newer servers, which clients see in HELLO and MODULE LIST. No other modules can be loaded. */
import { bytes } from '../../base/bytes.ts';
import { EMPTY_ARRAY, MapReply, type Reply } from '../../base/reply.ts';
import type { Differences } from './difference.ts';

/** Returns the built-in modules in the format of MODULE LIST. */
export function builtInModules({ hasVectorSets, hasLuaModule }: Differences): readonly Reply[] {
  return [
    ...(hasVectorSets ? [moduleReply('vectorset', '')] : []),
    ...(hasLuaModule ? [moduleReply('lua', 'lua')] : []),
  ];
}

function moduleReply(name: string, path: string): MapReply {
  const fields = [
    [bytes('name'), bytes(name)],
    [bytes('ver'), 1],
    [bytes('path'), bytes(path)],
    [bytes('args'), EMPTY_ARRAY],
  ];
  return new MapReply(fields.flat() as Reply[]);
}
