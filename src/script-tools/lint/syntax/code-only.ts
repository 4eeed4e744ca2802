/** Separates Lua code from its comments and strings with the VM's lexer. The text does not have to compile. */
import { TOKEN } from '../../../vm/code/token.ts';
import { readTokens } from './token-list.ts';

/** After this many lexical errors, the text is probably not Lua, so the rest of it is returned unchanged. */
const MAX_LEXICAL_ERRORS = 100;

const blankOut = (text: string): string => text.replace(/[^\r\n]/g, ' ');

/** Replaces comments and the contents of strings with spaces. Offsets and line breaks stay as they are. */
export function blankCommentsAndStrings(source: string): string {
  let code = '';
  for (let faults = 0; code.length < source.length && faults < MAX_LEXICAL_ERRORS; faults++) {
    const rest = source.slice(code.length);
    const { tokens, lexicalErrorAt } = readTokens(rest);
    let end = 0;
    for (const token of tokens.slice(0, -1)) {
      const text = rest.slice(token.start, token.end);
      code += blankOut(rest.slice(end, token.start));
      code += token.kind === TOKEN.STRING ? `'${blankOut(text.slice(1, -1))}'` : text;
      end = token.end;
    }
    // Resume after the character that caused the lexical error.
    code +=
      blankOut(rest.slice(end, lexicalErrorAt)) +
      (lexicalErrorAt === undefined ? '' : rest.charAt(lexicalErrorAt));
  }
  return code + source.slice(code.length);
}
