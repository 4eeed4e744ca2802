/** The configuration of an editor (`launch.json` in VS Code): what a session debugs. People write it by hand. */
import { splitQuotedWords } from '../../../base/quoted-words.ts';
import { COMPAT_SERVERS, type CompatServer } from '../../../compat/compat.ts';
import { isScript } from '../target/script-word.ts';

export interface Configuration {
  /** The path of a Lua file, or with `args` a program whose scripts are debugged. */
  readonly program?: string;
  /** The same as one text, such as `npm test`. */
  readonly command?: string;
  /** The folder in which the program runs. */
  readonly cwd?: string;
  /** Which scripts of the program are debugged: a file, a function, or text of a script. */
  readonly script?: string;
  /** The function to be called, if the file is a library. */
  readonly function?: string;
  readonly keys?: readonly (string | number)[];
  readonly args?: readonly (string | number)[];
  /** As the options of `tidelock debug`. */
  readonly data?: string;
  readonly before?: readonly string[];
  readonly compat?: CompatServer;
  readonly stopOnEntry?: boolean;
  readonly noDebug?: boolean;
}

type Check = readonly [isRight: (value: unknown) => boolean, what: string];

const isText = (value: unknown): boolean => typeof value === 'string';
const isWord = (value: unknown): boolean => isText(value) || typeof value === 'number';
const TEXT: Check = [isText, 'a text'];
const WORDS: Check = [
  (value) => Array.isArray(value) && value.every(isWord),
  'a list of texts and numbers, such as ["apples", 2]',
];
const YES_OR_NO: Check = [(value) => typeof value === 'boolean', 'true or false'];

const FIELDS: Readonly<Record<keyof Configuration, Check>> = {
  program: TEXT,
  command: TEXT,
  cwd: TEXT,
  script: TEXT,
  function: TEXT,
  keys: WORDS,
  args: WORDS,
  data: TEXT,
  before: [
    (value) => Array.isArray(value) && value.every(isText),
    'a list of commands, such as ["SET apples 7"]',
  ],
  compat: [
    (value) => COMPAT_SERVERS.some((server) => server === value),
    `one of ${COMPAT_SERVERS.join(', ')}`,
  ],
  stopOnEntry: YES_OR_NO,
  noDebug: YES_OR_NO,
};

/** Editors add fields of their own. @throws Error that names the field */
export function checkConfiguration(given: Configuration): Configuration {
  for (const [name, [isRight, what]] of Object.entries(FIELDS)) {
    const value = given[name as keyof Configuration];
    if (value !== undefined && !isRight(value)) throw new Error(`"${name}" in the configuration is ${what}`);
  }
  return given;
}

/** The words of a program to run; undefined if the configuration is for a single script. */
export function programWords({ program, command, args = [] }: Configuration): readonly string[] | undefined {
  if (command !== undefined) return splitQuotedWords(command) ?? [command];
  return program === undefined || isScript(program) ? undefined : [program, ...args.map(String)];
}

/** Messages for a terminal name its options, which are fields here. */
export function inWordsOfEditor(message: string): string {
  return message.replace(/--(data|before|compat)\b/g, '"$1"');
}
