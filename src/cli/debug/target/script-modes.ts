/** Declares which options apply to a script and which to a command, for the subcommands that take either. */
import type { Usage } from '../../usage/declaration.ts';
import { isScript } from './script-argument.ts';

const isScriptOrStandardInput = (operand: string): boolean => operand === '-' || isScript(operand);

export const SCRIPT_OR_COMMAND_USAGE: Usage = {
  isScript: isScriptOrStandardInput,
  modes: [
    {
      when: ({ operands: [first] }) => first !== undefined && isScriptOrStandardInput(first),
      refuses: ['--script', '--port', '--redirect'],
      because: 'you passed a script. Leave that out, or pass a command such as npm test',
    },
    {
      when: ({ operands: [first] }) => first !== undefined && !isScriptOrStandardInput(first),
      refuses: ['--data', '--before', '--percent-encoded'],
      because: 'you passed a command, which creates its own data. Leave that out, or pass a script',
    },
  ],
};
