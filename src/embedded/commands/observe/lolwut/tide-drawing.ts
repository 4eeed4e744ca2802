/** Draws the moon over the sea for LOLWUT, in the four greys that every terminal supports. */

export interface TideOptions {
  readonly columns: number;
  readonly rows: number;
  /** Returns a random number from 0 to 1. */
  readonly random: () => number;
}

/** ANSI foreground and background colour codes, from black to white. */
const GREY_ANSI_CODES = ['0;30;40', '0;90;100', '0;37;47', '0;97;107'] as const;
const [BLACK, DARK, LIGHT, WHITE] = [0, 1, 2, 3] as const;
type Grey = 0 | 1 | 2 | 3;

const STAR_DENSITY = 0.015;
/** The fraction of the picture's height that is sky. */
const SKY_HEIGHT_RATIO = 0.6;

export function drawTide({ columns, rows, random }: TideOptions): string {
  const horizon = Math.round(rows * SKY_HEIGHT_RATIO);
  const moon = { x: columns * (0.2 + 0.6 * random()), y: rows * 0.25, radius: Math.max(1, rows * 0.16) };
  const phase = random() * 2 * Math.PI;
  const greyAt = (x: number, y: number): Grey => {
    // Halve the horizontal distance so that the moon looks round: a terminal character is twice as high as it is wide.
    const fromMoon = (x - moon.x) / 2;
    if (y < horizon) {
      if (Math.hypot(fromMoon, y - moon.y) <= moon.radius) return WHITE;
      return random() < STAR_DENSITY ? LIGHT : BLACK;
    }
    const depth = y - horizon + 1;
    const isLit = Math.abs(fromMoon) < moon.radius * (0.4 + 0.6 * random()) && random() < 0.7;
    if (isLit) return depth % 2 === 1 ? WHITE : LIGHT;
    return Math.sin(x / (1 + depth) + phase + depth * 2) > 0.3 ? LIGHT : DARK;
  };
  let picture = '';
  for (let y = 0; y < rows; y++) {
    for (let x = 0; x < columns; x++) picture += `\x1b[${GREY_ANSI_CODES[greyAt(x, y)]}m \x1b[0m`;
    picture += '\n';
  }
  return picture;
}
