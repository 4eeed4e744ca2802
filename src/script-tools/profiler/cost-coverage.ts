/**
 * Says whether the profiler knows a command's cost. A command needs a cost model, a documented complexity of O(1), or a
 * place in the list below. The growth of a script that runs any other command is reported as unknown.
 */
import type { Command } from '../../embedded/core/command/command.ts';

/**
 * The commands whose work is constant, or logarithmic, for each argument, each element of the reply and each member that
 * they add or remove. Every command is charged for those.
 */
const CONSTANT_PER_ELEMENT: ReadonlySet<string> = new Set(
  `append bitfield bitfield_ro delex getrange mget mset msetex msetnx setrange substr
  pfadd pfcount pfmerge
  copy del exists restore restore-asking touch
  hdel hexpire hexpireat hexpiretime hgetall hgetdel hgetex hkeys hmget hmset hpersist hpexpire hpexpireat
  hpexpiretime hpttl hrandfield hset hsetex httl hvals
  blmpop lmpop lpop lpush lpushx ltrim rpop rpush rpushx
  sadd smembers smismember spop srandmember srem
  bzmpop zmpop zmscore zpopmax zpopmin zrandmember geohash geopos
  xack xackdel xadd xautoclaim xclaim xdel xdelex xgroup|destroy xnack xrange xread xreadgroup xrevrange xtrim
  publish spublish pubsub|numpat pubsub|numsub pubsub|shardnumsub`.split(/\s+/),
);

/** @param command a command without subcommands, or a subcommand */
export function hasKnownCost({ cost, complexity, fullName }: Command): boolean {
  return cost !== undefined || complexity === 'O(1)' || CONSTANT_PER_ELEMENT.has(fullName);
}
