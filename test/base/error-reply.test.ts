import { describe, expect, it } from 'vitest';
import { bytes } from '../../src/base/bytes.ts';
import {
  replaceLineBreaks,
  unknownCommand,
  unknownSubcommand,
  WRONG_TYPE,
} from '../../src/base/error-reply.ts';

describe('predefined error replies', () => {
  it('start with an error code such as WRONGTYPE or ERR', () => {
    expect(WRONG_TYPE.code).toBe('WRONGTYPE');
    expect(unknownCommand(bytes('x'), []).code).toBe('ERR');
  });

  it('replace line breaks, so that the reply fits on one line', () => {
    expect(replaceLineBreaks('a\r\nb')).toBe('a  b');
    expect(unknownCommand(bytes('a\nb'), [bytes('c\rd')]).text).not.toMatch(/[\r\n]/);
  });

  it('truncate a command name at the first NUL or after 128 bytes, as Redis does', () => {
    expect(unknownSubcommand('config', bytes('ab\0cd')).text).toBe(
      "ERR unknown subcommand 'ab'. Try CONFIG HELP.",
    );
    expect(unknownCommand(bytes('x'.repeat(500)), []).text.length).toBeLessThan(200);
  });
});
