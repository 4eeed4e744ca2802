/**
 * Behaviour that differs between versions of Redis and Valkey. Each row gives the Redis and Valkey versions that
 * introduced the behaviour. Valkey was forked from Redis 7.2, so its version numbers start at 7.2. The rows are grouped
 * by who can observe the difference; unobservable differences aren't imitated.
 */
import { isReleaseInRange, NEVER_INTRODUCED, type Release, type SinceVersions } from './release.ts';

export const DIFFERENCES = {
  // The following differences affect scripts: which globals are available, and what calls return.

  /** Scripts may call blocking commands, which return immediately. */
  callsBlockingInScripts: ['7.2', '7.2'],
  /** Scripts can call os.clock. */
  hasClockInScripts: ['7.4', '8.0'],
  /** Scripts can use `server` as an alias for `redis`. */
  namesServerTable: [NEVER_INTRODUCED, '8.0'],
  /** When a script calls an unknown subcommand, the error names it. */
  namesSubcommandInScripts: [NEVER_INTRODUCED, '9.0'],
  /** Script errors say "Valkey command" instead of "Redis command". */
  callsItselfValkey: [NEVER_INTRODUCED, '9.0'],
  /** Script errors omit the name of the script or function. */
  omitsScriptName: [NEVER_INTRODUCED, '9.0'],
  /** An error object without a message is reported as an unknown error. */
  namesUnknownErrors: ['8.0', '9.0'],
  /** Corrected error messages: redis.log says "log level", and redis.set_repl says "one argument". */
  correctsScriptErrors: ['7.2', '7.2'],
  /** redis.error_reply doesn't trim line breaks from a message that has no error code. */
  keepsLineEndsOfErrors: [NEVER_INTRODUCED, '9.0'],
  /**
   * redis.acl_check_cmd also checks the command's arity. Debian's Redis 8.0.2 does this, although upstream 8.0.6
   * doesn't.
   */
  checksArityInScripts: ['8.0', NEVER_INTRODUCED],

  /**
   * In a cluster, a script gets a specific error if a command's keys span several slots, or are in an unassigned slot.
   */
  hasSlotErrorsInScripts: ['8.0', '8.0'],
  /**
   * In a cluster, a script gets the generic "non local key" error even if the keys span several slots or are in an
   * unassigned slot. The message no longer mentions scripts.
   */
  omitsSlotErrorsInScripts: [NEVER_INTRODUCED, '9.0'],
  /** In the shebang line of a script or library, a word may continue after a closing quote. */
  joinsQuotedWords: [NEVER_INTRODUCED, '9.0'],
  /** A library's source and a function's description are truncated at the first NUL. */
  endsLibraryAtNul: [NEVER_INTRODUCED, '8.0'],

  // The following differences affect replies, so a test that asserts on the exact reply would notice them.

  /** Doubles are printed in their shortest form instead of with 17 digits. */
  shortensDoubles: ['7.2', '7.2'],
  /** GEOPOS and geo searches print coordinates in their shortest form. */
  shortensPositions: ['8.0', NEVER_INTRODUCED],
  /** SCAN and its variants reject an empty or negative cursor. */
  rejectsInvalidCursors: ['7.2', '7.2'],
  /** SCAN rejects an unknown TYPE. */
  rejectsUnknownTypes: [NEVER_INTRODUCED, '8.0'],
  /** SORT and score ranges reject whitespace and hexadecimal numbers. */
  readsPlainScores: ['8.0..<8.8', '9.0'],
  /** MSETEX has its own error for too few key-value pairs. */
  namesMissingPairs: ['8.4', NEVER_INTRODUCED],
  /** LPOS rejects the rank -2^63. */
  limitsRank: ['8.8', NEVER_INTRODUCED],
  /** The HEXPIRE family has new error messages, since it accepts its arguments in any order. */
  rewordsFieldErrors: ['8.4', NEVER_INTRODUCED],
  /** The error for an unknown command without arguments ends after the name. */
  omitsMissingArguments: ['8.8', NEVER_INTRODUCED],
  /** In a cluster, SORT accepts BY and GET patterns that map to the same slot as the sorted key. */
  sortsWithinSlot: ['8.0', '8.0'],
  /** In a cluster, COPY to another database fails with "out of range" instead of "not allowed". */
  limitsCopyInCluster: ['8.0', '8.0'],
  /**
   * In a cluster, SELECT and MOVE fail with "out of range" instead of "not allowed", since a cluster may have several
   * databases.
   */
  limitsDatabasesInCluster: [NEVER_INTRODUCED, '9.0'],
  /** SORT treats a number that overflows a double as infinity, and an empty string as 0. */
  sortsBeyondRange: ['8.0..<8.8', NEVER_INTRODUCED],
  /** SORT parses a number as ZADD does: it rejects an empty string, leading whitespace and overflow. */
  sortsStrictly: ['8.8', NEVER_INTRODUCED],
  /** Blocking commands reject a timeout whose deadline would overflow a 64-bit timestamp. */
  limitsTimeouts: ['7.2', '7.2'],
  /** GETEX validates the expire time before it looks up the key. */
  checksTimeOfGetexFirst: [NEVER_INTRODUCED, '9.0'],
  /** BITCOUNT and BITPOS validate their range before they look up the key. */
  checksBitRangeFirst: ['8.0', '8.0'],
  /** HEXPIRE and the other field expiration commands use Valkey's validation order, messages and keyspace events. */
  treatsFieldsAsValkey: [NEVER_INTRODUCED, '9.0'],
  /** A command only deletes the expired hash fields that it names. Until then, HLEN and HDEL still count them. */
  expiresFieldsOnAccess: ['8.8', NEVER_INTRODUCED],
  /** COPY rejects vector sets. */
  rejectsVectorSetCopy: ['8.0', NEVER_INTRODUCED],
  /** When a geo search starts from a missing member, the error names that member. */
  namesMissingMember: [NEVER_INTRODUCED, '9.0'],
  /** When GEOSEARCH is given no shape, the error also mentions BYPOLYGON. */
  namesPolygons: [NEVER_INTRODUCED, '9.0'],
  /** The error for a command that isn't allowed in a transaction names the command. */
  namesCommandInTransaction: [NEVER_INTRODUCED, '9.0'],
  /** CLIENT PAUSE and CLIENT UNBLOCK ignore extra arguments. */
  ignoresExtraArguments: [NEVER_INTRODUCED, '8.0'],
  /** An invalid ID in CLIENT LIST is a syntax error. */
  rejectsInvalidClientIds: [NEVER_INTRODUCED, '8.0'],
  /** TIME is frozen for the duration of a script or transaction. */
  freezesTime: ['7.2', '7.2'],
  /** CLUSTER KEYSLOT also works when cluster mode is disabled. */
  allowsKeyslotStandalone: [NEVER_INTRODUCED, '9.0'],
  /** READONLY and READWRITE are also accepted when cluster mode is disabled. */
  allowsReadonlyStandalone: [NEVER_INTRODUCED, '8.0'],
  /** Small sets use the listpack encoding, which preserves insertion order. */
  usesListpackForSets: ['7.2', '7.2'],

  // The following differences affect stream consumers: which entries and consumers exist, and how errors are worded.

  /** XREADGROUP, XCLAIM and XAUTOCLAIM create the consumer even if it receives no entries. */
  createsConsumersFirst: ['7.2', '7.2'],
  /** XINFO reports when a consumer last received an entry. */
  reportsConsumerActiveTime: ['7.2', '7.2'],
  /** A group's entries-read counter is validated against its last delivered ID, not the ID being delivered. */
  countsReadFromLast: ['7.2', '7.2'],
  /** A group's lag is known in more cases: when the stream is empty, or all deletions precede the remaining entries. */
  knowsLagOfRest: ['8.0', NEVER_INTRODUCED],
  /**
   * When XADD with an ID like `5-*` runs out of sequence numbers, the error is about the ID, not about the entry's
   * size.
   */
  reportsExhaustedSequence: ['7.2', '7.2'],
  /** XSETID rejects an ID lower than the highest deleted ID. */
  rejectsIdBelowMaxDeleted: ['7.2', '7.2'],
  /** The "unbalanced" error of XREAD and XREADGROUP names the command and the special IDs that it accepts. */
  namesUnbalancedRead: ['7.2', '7.2'],
  /** XREAD's "unbalanced" error also lists `+`. */
  listsPlusForRead: ['8.0', NEVER_INTRODUCED],
  /** XGROUP CREATE and SETID limit ENTRIESREAD to the number of entries ever added. */
  limitsEntriesRead: ['8.4', NEVER_INTRODUCED],
  /** XINFO STREAM reports the idempotency IDs of XADD IDMP. */
  reportsProducers: ['8.6', NEVER_INTRODUCED],
  /** XINFO STREAM FULL reports how many entries were released with XNACK. */
  reportsReleasedEntries: ['8.8', NEVER_INTRODUCED],

  // The following differences affect the content and timing of pub/sub messages, keyspace notifications and replies to
  // blocked commands.

  /** A push caused by the client's own request (PUBLISH, DEBUG PROTOCOL) is sent after the reply. */
  pushesAfterReply: ['7.2', '7.2'],
  /** An expire time in the past raises the `expired` event instead of `del`. */
  expiresAtOnce: [NEVER_INTRODUCED, '8.0'],
  /** MSETEX raises a key's `expire` event before its `set` event. */
  notifiesExpireFirst: ['8.4', NEVER_INTRODUCED],
  /** SET with an expire time in the past stores nothing. */
  storesNothingExpired: ['8.8', '8.0'],
  /** Client tracking covers the keys that a script actually reads, not the keys that it declares. */
  tracksReadsOfScripts: ['7.2', '7.2'],
  /** A tracking client that flushes the database receives the invalidation before the reply, unless it does so in a transaction or script. */
  tellsOfFlushFirst: ['8.0', NEVER_INTRODUCED],
  /** A blocked command is executed again from the start when one of its keys becomes ready. */
  reexecutesBlockedCommands: ['7.2', '7.2'],
  /** An LTRIM that removes nothing doesn't count as a modification for WATCH. */
  ignoresNoOpTrim: [NEVER_INTRODUCED, '9.0'],

  // The following differences affect replicas, the AOF and `effect` listeners.

  /** XREADGROUP propagates the group's entries-read counter even without NOACK. */
  propagatesEntriesRead: ['7.4', '8.0'],
  /**
   * XREADGROUP propagates a new consumer after its deliveries, also if there were none. Its XCLAIM effects carry the
   * group's last ID from before the read. Reading a consumer's history doesn't count as a change.
   */
  propagatesIdleConsumers: ['8.8', NEVER_INTRODUCED],
  /** HINCRBYFLOAT is always propagated as HSETEX KEEPTTL, and HGETDEL as an HDEL of all the fields that it names. */
  propagatesFieldWritesAsGiven: ['8.8', NEVER_INTRODUCED],
  /** In the replication stream, a transaction's first SELECT comes after MULTI. */
  selectsInTransaction: ['8.8', NEVER_INTRODUCED],
  /** The lazyfree options are on by default, so keys that the server deletes itself are propagated as UNLINK. */
  freesLazily: [NEVER_INTRODUCED, '8.0'],

  // The following differences affect ACL commands.

  /** New users get the sanitize-payload flag. */
  sanitizesPayloads: ['7.2', '7.2'],
  /** The sanitize-payload flag is ignored and no longer shown. */
  ignoresPayloadFlag: [NEVER_INTRODUCED, '9.0'],
  /** In ACL SETUSER, a selector ends at the next `)`, even if it contains another `(`. */
  joinsOpenSelectors: ['7.2', '7.2'],
  /** Permission errors include the username, and scripts get the same wording as clients. */
  namesDeniedUser: ['7.2', '7.2'],
  /** A user's command permissions are listed as the rules that were given, not as a computed shorter form. */
  keepsCommandRules: ['7.2', '7.2'],
  /** Users can be restricted to specific databases. */
  limitsDatabases: [NEVER_INTRODUCED, '9.0'],
  /** A line of the ACL file that starts with `#` is a comment. */
  allowsAclComments: ['8.8', NEVER_INTRODUCED],
  /** ACL LOAD only disconnects clients whose user is gone, or may no longer use their channels. */
  keepsClientsOnAclLoad: ['7.4', '8.0'],
  /** HELLO checks the syntax of all options before the password, and only its last AUTH option counts. */
  parsesHelloFirst: ['7.2', '7.2'],
  /** ACL LOG entries include an ID and the timestamps of the first and last denial. */
  numbersDenials: ['7.2', '7.2'],

  // The following differences affect introspection tools: dashboards, `redis-cli` and metrics exporters.

  /** Short lists report the listpack encoding. */
  usesListpackForLists: ['7.2', '7.2'],
  /** Whether a string is encoded as `embstr` also depends on the length of its key. */
  embedsWithKey: ['8.2', '8.0'],
  /** Strings of up to about a hundred bytes can be encoded as `embstr`. */
  embedsLongStrings: [NEVER_INTRODUCED, '9.0'],
  /** Integer values aren't shared between keys, which OBJECT REFCOUNT reveals. */
  sharesNoIntegers: ['8.2', '8.0'],
  /** A key that gets an expire time in the past counts in `expired_keys`. */
  countsPastAsExpired: ['8.8', NEVER_INTRODUCED],
  /** INFO's keyspace section counts the hashes that have fields with a TTL. */
  countsExpiringHashes: ['8.8', NEVER_INTRODUCED],
  /** COMMAND GETKEYSANDFLAGS says that a SET with a condition such as IFEQ reads its key. */
  readsComparedKey: ['8.4', NEVER_INTRODUCED],
  /** ACL CAT lists the category `array`. */
  listsArrayCategory: ['8.8', NEVER_INTRODUCED],
  /** RENAME and MOVE reset the key's LRU/LFU data, as if it were new. */
  resetsAccessOfMovedKeys: ['8.0', '8.0'],
  /** LATENCY LATEST also reports the number of events and their total duration. */
  sumsLatencies: [NEVER_INTRODUCED, '8.0'],
  /** The slow log shows an empty address instead of `?:0` for commands called by scripts. */
  showsNoAddressOfScripts: ['8.0', '8.0'],
  /** For commands called by a script, the slow log shows the client that ran the script. */
  reportsScriptCaller: [NEVER_INTRODUCED, '8.0'],
  /** A maximum length of 0 disables the slow log but keeps its existing entries. */
  keepsSlowLogAtZeroLength: ['8.0', '8.0'],
  /** LOLWUT prints "Valkey" instead of "Redis". */
  namesValkeyInLolwut: [NEVER_INTRODUCED, '9.0'],
  /** Vector sets are a built-in module. */
  hasVectorSets: ['8.0', NEVER_INTRODUCED],
  /** The Lua engine is a built-in module. */
  hasLuaModule: [NEVER_INTRODUCED, '9.1'],
  /** For a command without subcommands, COMMAND returns an empty array instead of an empty set. */
  listsNoSubcommands: [NEVER_INTRODUCED, '9.0'],
  /** Clients share one query buffer, unless they have a partially received request. */
  sharesRequestRoom: ['8.0', '8.0'],
  /** CLIENT LIST shows how many keys a client watches. */
  tellsWatchedKeys: ['7.4', '8.0'],
  /** CLIENT LIST shows which I/O thread serves a client. */
  tellsThreadOfClient: ['8.0', NEVER_INTRODUCED],
  /** CLIENT LIST shows a client's traffic and its number of commands. */
  tellsClientTraffic: ['8.8', NEVER_INTRODUCED],
  /** CLIENT LIST shows the capabilities that a client declared with CLIENT CAPA. */
  tellsCapabilities: [NEVER_INTRODUCED, '8.0'],
  /** JSON errors don't quote the path, or name the type that was found. */
  shortensJsonErrors: ['8.6', NEVER_INTRODUCED],
  /** JSON arithmetic fails instead of wrapping around, and its errors start with ERR. */
  checksJsonArithmetic: ['8.8', NEVER_INTRODUCED],
  /** DEBUG DIGEST hashes scores in their shortest form. */
  digestsShortScores: ['7.2', '7.2'],
  /** DEBUG DIGEST includes whether each hash field has a TTL. */
  digestsFieldExpiry: ['7.4', NEVER_INTRODUCED],
} as const satisfies Readonly<Record<string, SinceVersions>>;

/** The differences that apply to an engine. */
export type Differences = Readonly<Record<keyof typeof DIFFERENCES, boolean>>;

export function differencesOf(release: Release): Differences {
  const entries = Object.entries(DIFFERENCES).map(([name, since]) => [
    name,
    isReleaseInRange(release, since),
  ]);
  return Object.fromEntries(entries) as Differences;
}
