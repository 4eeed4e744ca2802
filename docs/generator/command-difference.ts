/** The hand-written parts of docs/embedded/commands.md: the introduction, and the ways in which commands differ from Redis. */

export const INTRODUCTION = `tidelock supports every command of Redis 7.0, and the newer Redis and Valkey commands listed below. All of them are available
by default. To get only the commands of one server version, set [\`compat\`](guide.md#match-your-production-version). To see a command's syntax, run
\`COMMAND DOCS\` with its name.

Commands from Redis modules aren't supported, except for [JSON](json.md) and vector sets. That excludes RediSearch (\`FT.*\`),
RedisTimeSeries (\`TS.*\`) and RedisBloom (\`BF.*\`).

tidelock's tests compare each reply byte for byte with redis-server 7.0.15, in both RESP2 and RESP3. Newer commands are compared with
Redis 8.0 and 8.8, and Valkey 8.1 and 9.1. The JSON commands [aren't compared with a server](json.md#differences-from-redis).`;

export const GENERAL_DIFFERENCES = `Two more differences aren't specific to one command:

- After \`CLIENT REPLY OFF\`, \`QUIT\` or a protocol error closes the connection immediately.
- Inside \`EXEC\`, a message that a client publishes to itself arrives before the reply. A client that kills its own connection still
  receives the remaining replies.`;

/** Options that `COMMAND DOCS` describes, as a newer server's does, but that tidelock rejects. */
export const REJECTED_OPTIONS: readonly string[] = ['CLUSTER SETSLOT TIMEOUT', 'CLUSTER SYNCSLOTS'];

export const DIFFERENCES: Readonly<Record<string, string>> = {
  client: 'Inside a transaction, `CLIENT REPLY` applies to the whole transaction.',
  cluster:
    "Works only on the nodes of a [cluster](cluster.md). Other engines reply that cluster support is disabled. Valkey's `SYNCSLOTS`, and the `TIMEOUT` option of `SETSLOT`, are rejected.",
  command:
    'Command descriptions and `HELP` texts are worded differently. Arguments keep their Redis 7.0 names, whatever `compat` is set to.',
  config:
    'Some settings [are accepted but have no effect](../reference/server-settings.md). `key-load-delay` and `rdb-key-save-delay` add no delay.',
  debug:
    "By default, only allowed from this machine (`enable-debug-command local`). `DEBUG HELP` lists the supported subcommands. `DEBUG OBJECT` doesn't report an address or a serialized length. `QUICKLIST-PACKED-THRESHOLD` and `REPLYBUFFER` are accepted but do nothing. A script can't run another script, even with `SET-DISABLE-DENY-SCRIPTS`. `CONFIG-REWRITE-FORCE-ALL` writes the same file as `CONFIG REWRITE`.",
  info: "Fork and allocator statistics aren't available. Command timings are sampled: tidelock times the first 16 calls of a command, and then one call in 128. `errorstats` lists up to 128 error codes from scripts, and counts any others as `ERRORSTATS_OVERFLOW`.",
  lolwut: 'Draws different pictures.',
  memory:
    "Sizes refer to the JavaScript heap, so they don't match those of Redis. `MEMORY DOCTOR` checks for different problems.",
  migrate: 'Works only from a client connection. Scripts and `engine.call()` get an error.',
  shutdown:
    'Closes the engine, but not the Node process that contains it. If the engine has no data file, `SHUTDOWN SAVE` fails with the error that Redis gives when it cannot write its snapshot.',
  vadd: "Replacing an element's vector is also sent to replicas and written to the AOF. Redis 8.0 doesn't propagate that change.",
};
