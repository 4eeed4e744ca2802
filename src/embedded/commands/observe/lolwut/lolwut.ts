/** LOLWUT: prints the server version, with a drawing for VERSION 5 and 6. The drawings are our own, not Redis's. */
import { fromText } from '../../../../base/bytes.ts';
import { Verbatim } from '../../../../base/reply.ts';
import { integerArg, isKeyword } from '../../../core/command/argument.ts';
import type { Argv } from '../../../core/command/command.ts';
import { command } from '../../../core/run/handler.ts';
import { drawRings } from './ring-drawing.ts';
import { drawTide } from './tide-drawing.ts';

const MAX_COLUMNS = 1000;
const MAX_ROWS = 1000;
const MAX_RINGS = 200;

export const lolwut = command(
  {
    name: 'lolwut',
    summary: 'Shows the emulated Redis version, with a drawing if VERSION is given.',
    since: '5.0.0',
    group: 'server',
    complexity: '',
    arity: -1,
    flags: 'readonly fast',
    acl: 'read fast',
    syntax: '[VERSION version]',
  },
  ({ world, compat }, argv) => {
    const version = argv[2] !== undefined && isKeyword(argv[1], 'VERSION') ? Number(integerArg(argv[2])) : 0;
    const drawing = draw(version, argv, () => world.random());
    const product = compat.namesValkeyInLolwut ? `Valkey ver.${drawing && ' '}` : 'Redis ver. ';
    return new Verbatim(fromText(`${drawing}${product}${compat.version}\n`));
  },
);

function draw(version: number, argv: Argv, random: () => number): string {
  if (version === 5) {
    const columns = clampedSizeArg(argv, 3, { usual: 66, most: MAX_COLUMNS });
    const ringsAcross = clampedSizeArg(argv, 4, { usual: 8, most: MAX_RINGS });
    const ringsDown = clampedSizeArg(argv, 5, { usual: 12, most: MAX_RINGS });
    return `${drawRings({ columns, ringsAcross, ringsDown, random })}\nRings that let go, each in its own time. `;
  }
  if (version !== 6) return '';
  const columns = clampedSizeArg(argv, 3, { usual: 80, most: MAX_COLUMNS });
  const rows = clampedSizeArg(argv, 4, { usual: 20, most: MAX_ROWS });
  return `${drawTide({ columns, rows, random })}\nThe moon, which moves the tide. `;
}

/** Parses a size, clamping it to the allowed range. @throws ErrorReply if it isn't an integer */
function clampedSizeArg(
  argv: Argv,
  at: number,
  { usual, most }: { readonly usual: number; readonly most: number },
): number {
  const given = argv[at];
  return given === undefined ? usual : Math.min(most, Math.max(1, Number(integerArg(given))));
}
