/** Recognises the code blocks that can run in the playground: Lua scripts with a `try` comment, and redis-cli commands. */
import type { LinkState } from '../../src/script-tools/playground/page/shared/link.ts';

/**
 * Gives a script's keys and arguments, as for `tidelock eval`. Each `|` starts a command that creates test data:
 * `<!-- try apples pears , 2 | SET apples 7 | SET pears 1 -->`
 */
const TRY_COMMENT = /^<!-- try ?(.*?) -->$/m;
const REDIS_CLI = /^redis-cli (?:-c |-[hpn] \S+ )*([a-z].*)$/gim;

const EMPTY = {
  script: '',
  keys: '',
  args: '',
  data: '',
  functionName: '',
  server: '',
  nowMs: 1_767_225_600_000,
};

/** Returns the playground's input for a code block, or undefined if the block can't run there. */
export function sampleOf(code: string, precedingText: string): LinkState | undefined {
  const call = TRY_COMMENT.exec(precedingText)?.[1];
  if (call !== undefined) {
    const [words = '', ...data] = call.split(' | ');
    const [keys = '', args = ''] = words.split(/(?:^| ), /);
    return { ...EMPTY, script: code.trimEnd(), keys, args, data: data.join('\n') };
  }
  const commands = [...code.matchAll(REDIS_CLI)].map(([, command = '']) => command.replace(/ +#.*$/, ''));
  return commands.length === 0 ? undefined : { ...EMPTY, typed: commands.join('\n') };
}
