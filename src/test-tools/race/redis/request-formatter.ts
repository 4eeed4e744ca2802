/** Formats Redis commands for people. A script appears by name, because its source would hide its arguments. */
import { createHash } from 'node:crypto';
import { hasGuard, removeGuard, splitGuardOperands } from '../../../base/fence/fenced-script.ts';
import { formatArgument } from './format-reply.ts';
import { describeLockScript, withoutCallTag } from './lock-scripts.ts';
import type { Argv } from './server.ts';

const EVAL_COMMAND_PATTERN = /^eval(sha)?(_ro)?$/;
/** Matches a script's first comment if it is short enough to be a name, such as `-- reserve-stock.lua`. */
const NAME_COMMENT_PATTERN = /^\s*--+ *([\w.:/-]{1,40})(?::| *\r?\n)/;
const SHA_PREFIX_LENGTH = 7;

/** The name of a command in lower case. EVALSHA counts as EVAL, since clients switch between the two. */
export function commandName(name: unknown): string {
  return String(name).toLowerCase().replace('evalsha', 'eval');
}

export class RequestFormatter {
  readonly #shaBySource = new Map<string, string>();
  readonly #scriptNameBySha = new Map<string, string>();
  /** For each script behind a fence, the SHA of the user's own. */
  readonly #unguardedShas = new Map<string, string>();

  /** Records the name that a client library has for a script. */
  nameScript(sha: string, name: string): void {
    this.#scriptNameBySha.set(sha, name);
  }

  /**
   * Formats a command. Script names are learned over time, so pass `useNames: false` if the result is compared between
   * schedules.
   */
  format(argv: Argv, useNames: boolean): string {
    const [name = '', first = '', ...rest] = argv;
    const upper = name.toUpperCase();
    const match = EVAL_COMMAND_PATTERN.exec(name.toLowerCase());
    if (match !== null) {
      const sha = match[1] === undefined ? this.#getScriptSha(first) : first;
      const lockText = useNames ? describeLockScript(sha, argv.slice(3, 3 + Number(rest[0]))) : undefined;
      if (lockText !== undefined) return lockText;
      const operands = argv.slice(3);
      const keyCount = Number(rest[0]);
      const own =
        useNames && this.#unguardedShas.has(sha)
          ? splitGuardOperands({ keys: operands.slice(0, keyCount), args: operands.slice(keyCount) })
          : undefined;
      const args = (own ? [...own.keys, ...own.args] : withoutCallTag(sha, operands)).map(formatArgument);
      return [upper.replace('SHA', ''), this.#scriptName(sha, useNames), ...args].join(' ');
    }
    if (upper === 'SCRIPT' && first.toUpperCase() === 'LOAD')
      return `SCRIPT LOAD ${this.#scriptName(this.#getScriptSha(rest[0] ?? ''), useNames)}`;
    return [upper, ...argv.slice(1).map(formatArgument)].join(' ');
  }

  #getScriptSha(source: string): string {
    const known = this.#shaBySource.get(source);
    if (known !== undefined) return known;
    const sha = createHash('sha1').update(source, 'latin1').digest('hex');
    this.#shaBySource.set(source, sha);
    if (hasGuard(source)) this.#unguardedShas.set(sha, this.#getScriptSha(removeGuard(source)));
    const name = NAME_COMMENT_PATTERN.exec(source)?.[1];
    if (name !== undefined && !this.#scriptNameBySha.has(sha)) this.#scriptNameBySha.set(sha, name);
    return sha;
  }

  #scriptName(sha: string, useNames: boolean): string {
    const name = useNames ? this.#scriptNameBySha.get(this.#unguardedShas.get(sha) ?? sha) : undefined;
    return `<${name ?? `script ${sha.slice(0, SHA_PREFIX_LENGTH)}`}>`;
  }
}
