/**
 * Generates the definitions of redis.call and redis.pcall from the command table, with an overload for each command.
 */
import type { Command } from '../../embedded/core/command/command.ts';
import { parseSyntax } from '../../embedded/core/command/syntax.ts';
import { isAllowedInScripts, scriptCommands } from '../../script-tools/lint/editor/command.ts';
import { formatUnionType } from '../../script-tools/lint/value/format-type.ts';
import { possibleRepliesOf } from '../../script-tools/lint/value/reply.ts';
import { isOptional } from '../../script-tools/lint/value/syntax-match.ts';
import { TOKEN_BY_KEYWORD } from '../../vm/code/token.ts';

const LUA_ARGUMENT_TYPE = 'string|number';

export function generateCommandDefinitions(): string {
  const commands = [...scriptCommands()].sort((a, b) => (a.name < b.name ? -1 : 1));
  const callable = commands.flatMap(
    (command) => command.subcommands?.filter(isAllowedInScripts) ?? [command],
  );
  return `---@meta

---The commands that scripts may call.
---@alias redis.Command
${commands.map(({ name, summary }) => `---| '${name.toUpperCase()}' # ${summary}\n`).join('')}
${generateDefinition('call', 'Runs a Redis command. If the command fails, the script stops with that error.', callable)}
${generateDefinition('pcall', 'Runs a Redis command. If the command fails, returns the error as `{ err = … }`.', callable)}`;
}

function generateDefinition(name: 'call' | 'pcall', text: string, commands: readonly Command[]): string {
  const error = name === 'pcall' ? '|{ err: string }' : '';
  const overloads = commands.flatMap((command) => {
    const reply = formatUnionType(possibleRepliesOf(command));
    // If the reply type is unknown, the general signature already covers the command.
    return reply === 'any'
      ? []
      : [`---@overload fun(${parametersOf(command).join(', ')}): ${reply}${error}\n`];
  });
  return `---${text}
---@param command redis.Command|string
---@param ... ${LUA_ARGUMENT_TYPE}
---@return any
${overloads.join('')}function redis.${name}(command, ...) end
`;
}

/**
 * Returns an overload's parameters: the command name in upper or lower case, then its arguments up to the first
 * optional or variadic one.
 */
function parametersOf(command: Command): readonly string[] {
  const names = command.fullName.split('|').map((name, i) => {
    return `${['command', 'subcommand'][i]}: '${name.toUpperCase()}'|'${name}'`;
  });
  const args = parseSyntax(command);
  const end = args.findIndex(
    (argument) => isOptional(argument) || argument.parts !== undefined || argument.flags !== undefined,
  );
  const fixed = end < 0 ? args : args.slice(0, end);
  const taken = new Set<string>();
  const own = fixed.map((argument) => `${parameterName(argument.name, taken)}: ${LUA_ARGUMENT_TYPE}`);
  return [...names, ...own, ...(end < 0 ? [] : [`...: ${LUA_ARGUMENT_TYPE}`])];
}

function parameterName(name: string, taken: Set<string>): string {
  const plain = name.replace(/\W/g, '_');
  let free = TOKEN_BY_KEYWORD.has(plain) ? `${plain}_` : plain;
  for (let i = 2; taken.has(free); i++) free = `${plain}${i}`;
  taken.add(free);
  return free;
}
