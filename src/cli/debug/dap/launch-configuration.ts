/** Validates an editor's launch configuration (`launch.json` in VS Code), which users write by hand. */
import { splitArguments } from '../../../base/split-arguments.ts';
import { COMPAT_SERVERS, type CompatServer } from '../../../embedded/compat/compat.ts';
import { isScript } from '../target/script-argument.ts';

export interface LaunchConfiguration {
  /** The path of a Lua file, or an executable to run with `args`, whose scripts are then debugged. */
  readonly program?: string;
  /** A whole command line whose scripts are debugged, such as `npm test`. */
  readonly command?: string;
  /** The command's working directory. */
  readonly cwd?: string;
  /** Selects which of the command's scripts to debug, by file, function name or text. */
  readonly script?: string;
  /** The function to call, if the file is a function library. */
  readonly function?: string;
  readonly keys?: readonly (string | number)[];
  readonly args?: readonly (string | number)[];
  /** `data`, `before` and `compat` work like the options of `tidelock debug`. */
  readonly data?: string;
  readonly before?: readonly string[];
  readonly compat?: CompatServer;
  readonly stopOnEntry?: boolean;
  readonly noDebug?: boolean;
}

type FieldCheck = readonly [isRight: (value: unknown) => boolean, what: string];

const isString = (value: unknown): boolean => typeof value === 'string';
const isArgument = (value: unknown): boolean => isString(value) || typeof value === 'number';
const STRING_CHECK: FieldCheck = [isString, 'a string'];
const ARGUMENT_LIST_CHECK: FieldCheck = [
  (value) => Array.isArray(value) && value.every(isArgument),
  'an array of strings and numbers, such as ["apples", 2]',
];
const BOOLEAN_CHECK: FieldCheck = [(value) => typeof value === 'boolean', 'true or false'];

const CHECK_BY_FIELD: Readonly<Record<keyof LaunchConfiguration, FieldCheck>> = {
  program: STRING_CHECK,
  command: STRING_CHECK,
  cwd: STRING_CHECK,
  script: STRING_CHECK,
  function: STRING_CHECK,
  keys: ARGUMENT_LIST_CHECK,
  args: ARGUMENT_LIST_CHECK,
  data: STRING_CHECK,
  before: [
    (value) => Array.isArray(value) && value.every(isString),
    'an array of commands, such as ["SET apples 7"]',
  ],
  compat: [
    (value) => COMPAT_SERVERS.some((server) => server === value),
    `one of ${COMPAT_SERVERS.join(', ')}`,
  ],
  stopOnEntry: BOOLEAN_CHECK,
  noDebug: BOOLEAN_CHECK,
};

/**
 * Checks the types of the known fields. Unknown fields are allowed, because editors add their own.
 * @throws Error that names the invalid field
 */
export function checkConfiguration(configuration: LaunchConfiguration): LaunchConfiguration {
  for (const [name, [isRight, what]] of Object.entries(CHECK_BY_FIELD)) {
    const value = configuration[name as keyof LaunchConfiguration];
    if (value !== undefined && !isRight(value))
      throw new Error(`"${name}" in the configuration must be ${what}`);
  }
  return configuration;
}

/** Returns the command to run and its arguments, or undefined if the configuration debugs a single script. */
export function commandLineOf({
  program,
  command,
  args = [],
}: LaunchConfiguration): readonly string[] | undefined {
  if (command !== undefined) return splitArguments(command) ?? [command];
  return program === undefined || isScript(program) ? undefined : [program, ...args.map(String)];
}
