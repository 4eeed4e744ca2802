/** Explains the common errors of scripts. The patterns match the wording of Redis 6 to 8 and of Valkey. */

const CALL = /call\b/;
const NIL_SOURCES =
  'redis.call returns false for a missing key or field, tonumber() returns nil for that or for an empty string, and an argument that was not passed is nil.';

/** Each row contains an error, the lines of Lua that can raise it, and what it usually means. */
const MEANINGS: readonly (readonly [message: RegExp, code: RegExp, advice: string])[] = [
  [
    /arguments must be strings or integers/,
    CALL,
    `An argument of this command is nil, false or a table. ${NIL_SOURCES}`,
  ],
  [
    /attempt to perform arithmetic on .{0,200}string/,
    /[-+*/%^]/,
    'A string here is not a number. ioredis sends null and undefined as an empty string.',
  ],
  [
    /attempt to perform arithmetic/,
    /[-+*/%^]/,
    `A value here is missing. ${NIL_SOURCES} Give it a default, as in (value or 0).`,
  ],
  [/attempt to concatenate/, /\.\./, `A value next to ".." is missing. ${NIL_SOURCES}`],
  [
    /attempt to compare (?:string with number|number with string)/,
    /[<>]/,
    'Arguments and most replies are strings. Convert them with tonumber() before you compare them with a number.',
  ],
  [/attempt to compare/, /[<>]/, `One side of this comparison is missing. ${NIL_SOURCES}`],
  [
    /attempt to (?:index|get length of)/,
    /[[.:#]/,
    'A value here is not a table. A missing key is false, a missing element is nil, and JSON null is cjson.null.',
  ],
  [
    /attempt to call/,
    /\(/,
    "The function doesn't exist. Redis runs Lua 5.1, and a local function must be defined above its first use.",
  ],
  [
    /too many results to unpack|stack overflow \(.{0,200}unpack/,
    /unpack/,
    'unpack() fails with about 8,000 elements or more, so a collection has grown. Process it in batches.',
  ],
  [
    /bad argument #\d+ to|'for' \w+(?: value)? must be/,
    /\(|\bfor\b/,
    `A value here is missing or has the wrong type. ${NIL_SOURCES}`,
  ],
  [
    /Expected .{0,200} but found/,
    /decode/,
    'cjson.decode got something that is not JSON, such as an empty string.',
  ],
  [
    /nonexistent global variable/,
    /\w/,
    "The name is misspelled, is declared further down, or is something that Redis doesn't give scripts, such as os or require.",
  ],
  [
    /modify a readonly table|create global variable/,
    /=|function/,
    'Scripts can\'t create globals. Add "local".',
  ],
  [
    /not an integer or out of range|value is not an integer/,
    CALL,
    'The command needs an integer, but got a fraction, an empty string or a huge number, or the key contains one. Round with math.floor().',
  ],
  [/not a (?:valid )?float/, CALL, 'The command needs a number, but got nan, an empty string or other text.'],
  [
    /invalid expire time/,
    CALL,
    'The TTL is zero, negative or huge. A remaining time can reach 0, and TTL returns -1 or -2 if there is none.',
  ],
  [
    /wrong number of arg/i,
    CALL,
    'The command got too few or too many arguments, often from unpack() of an empty table.',
  ],
  [
    /Unknown (?:Redis )?command/,
    CALL,
    'The command is misspelled, or this server is too old for it or has disabled it.',
  ],
  [
    /\bWRONGTYPE\b/,
    CALL,
    'The key contains another data type. Other code may use the same name, or the keys may be in the wrong order.',
  ],
  [
    /\bOOM\b/,
    CALL,
    'The server has reached maxmemory, so it rejects writes. The script itself may be correct.',
  ],
  [
    /\bREADONLY\b|Write commands are not allowed/,
    CALL,
    'The script writes, but ran on a replica or as read-only. After a failover, the client has to reconnect.',
  ],
  [
    /non local key|do not hash to the same slot|undeclared key|\bCROSSSLOT\b/,
    CALL,
    'On a cluster, pass every key in KEYS, and give them all the same hash tag, as in {user:1}:cart.',
  ],
  [
    /\bNOPERM\b|ACL failure|can't (?:run this command|access at least one)/,
    CALL,
    "The user's ACL rules don't allow this command or key.",
  ],
  [/\bnear '/, /(?!)/, "The script doesn't compile. To see where, run npx tidelock lint."],
];

const findRow = (message: string) => MEANINGS.find(([pattern]) => pattern.test(message));

export function findMeaning(message: string): string | undefined {
  return findRow(message)?.[2];
}

/** Whether a line of Lua could raise an error. */
export function mayRaise(code: string, message: string): boolean {
  const name = /\b(?:local|global|field|upvalue|variable|to) '(\w+)'/.exec(message)?.[1] ?? '';
  return !/^\s*(?:--|$)/.test(code) && code.includes(name) && (findRow(message)?.[1] ?? /\S/).test(code);
}
