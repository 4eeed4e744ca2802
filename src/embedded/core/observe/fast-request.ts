/** Identifies requests that are normally fast, and so don't need to be timed individually. */
import { type Command, FLAGS } from '../command/command.ts';

/**
 * A request with up to this many arguments takes only microseconds, even if the command does work for each argument.
 */
const MAX_FAST_REQUEST_ARGS = 64;

/**
 * Overrides for commands whose `fast` flag is misleading. Each value is the maximum number of arguments, including the
 * command name, with which a request still counts as fast. Some of these commands have the flag but can be slow,
 * because they take a count or do work for each subscriber. Others lack the flag, although their cost only depends on
 * the number of arguments.
 */
const MAX_ARGUMENTS_BY_COMMAND: Readonly<Record<string, number>> = {
  lpop: 2,
  rpop: 2,
  spop: 2,
  zpopmin: 2,
  zpopmax: 2,
  srandmember: 2,
  hrandfield: 2,
  zrandmember: 2,
  xautoclaim: 0,
  publish: 0,
  spublish: 0,
  discard: 0,
  swapdb: 0,
  mset: MAX_FAST_REQUEST_ARGS,
  msetnx: MAX_FAST_REQUEST_ARGS,
  del: MAX_FAST_REQUEST_ARGS,
  geoadd: MAX_FAST_REQUEST_ARGS,
  geopos: MAX_FAST_REQUEST_ARGS,
  geohash: MAX_FAST_REQUEST_ARGS,
  bitfield: MAX_FAST_REQUEST_ARGS,
  blpop: MAX_FAST_REQUEST_ARGS,
  brpop: MAX_FAST_REQUEST_ARGS,
  exec: Number.POSITIVE_INFINITY,
};

/**
 * Returns the largest argument count for which a request counts as fast and needn't be timed individually. There is no
 * limit for scripts, because the script runner itself reports a slow script.
 */
export function maxFastArgumentCount({ name, mask, complexity }: Command): number {
  if ((mask & FLAGS.skip_monitor) !== 0) return Number.POSITIVE_INFINITY;
  return (
    MAX_ARGUMENTS_BY_COMMAND[name] ??
    ((mask & FLAGS.fast) !== 0 || /^(O\(1\))?$/.test(complexity) ? MAX_FAST_REQUEST_ARGS : 0)
  );
}
