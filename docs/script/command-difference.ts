/** The words of docs/commands.md that no table knows: its head, and where a command differs from redis-server 7.0. */

export const HEAD = `# Commands

The tests compare each reply with redis-server 7.0.15, byte by byte, in RESP2 and RESP3; later commands with Redis 8.0 and Valkey 8.1
and 9.1. An engine has all of these, unless [\`compat\`](compatibility.md) names a server. \`COMMAND DOCS name\` explains each.
\`npm run docs\` writes this page.

Two differences concern all commands. After \`CLIENT REPLY OFF\`, QUIT and protocol errors close the connection at once. Inside EXEC,
a message that a client publishes to itself arrives before the reply, and a client that kills itself still gets the remaining
replies.`;

export const DIFFERENCES: Readonly<Record<string, string>> = {
  client: '`REPLY` inside EXEC takes effect for the whole of it',
  cluster: 'for nodes of a [cluster](cluster.md); other engines answer that cluster support is disabled',
  command:
    'its texts, and every `HELP`, are in our own words; arguments have their names of 7.0 with every `compat`',
  config:
    'some settings [have no effect](cli.md#settings); `key-load-delay` and `rdb-key-save-delay` delay nothing',
  debug:
    'allowed unless `enable-debug-command` is `no`; `DEBUG HELP` lists the subcommands that are there; `OBJECT` shows no address and no serialized length; `QUICKLIST-PACKED-THRESHOLD` and `REPLYBUFFER` are accepted and do nothing; with `SET-DISABLE-DENY-SCRIPTS` scripts still cannot run scripts; `CONFIG-REWRITE-FORCE-ALL` writes what `CONFIG REWRITE` does',
  info: 'no fork and no allocator to tell of; of the calls after the first 16, one in 128 is timed; `errorstats` has up to 128 codes of scripts, and counts further ones together',
  lolwut: 'the drawings are our own',
  memory: "sizes are those of V8's heap; `DOCTOR` knows other troubles",
  migrate: 'only for clients: scripts and `engine.call` get an error',
  vadd: 'a new vector for an element also goes to replicas and logs; 8.0 keeps it to itself',
  shutdown:
    'closes the engine, not the process around it; without a file `SAVE` answers as where it cannot be written',
};
