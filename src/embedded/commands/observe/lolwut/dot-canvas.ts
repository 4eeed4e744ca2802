/** DotCanvas: a bitmap that is printed as Braille characters, each of which is 2 dots wide and 4 dots high. */
const DOTS_PER_CHAR_X = 2;
const DOTS_PER_CHAR_Y = 4;
/** The first Braille character, which has no dots. */
const BLANK_BRAILLE_CODE = 0x2800;
/** The bit that represents each dot of a Braille character, listed row by row. */
const BRAILLE_DOT_BITS = [0x01, 0x08, 0x02, 0x10, 0x04, 0x20, 0x40, 0x80];

export class DotCanvas {
  readonly columns: number;
  readonly rows: number;
  readonly #characters: Uint8Array;

  constructor(columns: number, rows: number) {
    this.columns = columns;
    this.rows = rows;
    this.#characters = new Uint8Array(columns * rows);
  }

  /** Draws a dot, ignoring positions outside the canvas. */
  drawDot(x: number, y: number): void {
    const [across, down] = [Math.round(x), Math.round(y)];
    if (
      across < 0 ||
      down < 0 ||
      across >= this.columns * DOTS_PER_CHAR_X ||
      down >= this.rows * DOTS_PER_CHAR_Y
    )
      return;
    const at = Math.floor(down / DOTS_PER_CHAR_Y) * this.columns + Math.floor(across / DOTS_PER_CHAR_X);
    const bit = BRAILLE_DOT_BITS[(down % DOTS_PER_CHAR_Y) * DOTS_PER_CHAR_X + (across % DOTS_PER_CHAR_X)]!;
    this.#characters[at] = this.#characters[at]! | bit;
  }

  render(): string {
    const lines: string[] = [];
    for (let row = 0; row < this.rows; row++) {
      const line = this.#characters.subarray(row * this.columns, (row + 1) * this.columns);
      lines.push(Array.from(line, (bits) => String.fromCharCode(BLANK_BRAILLE_CODE + bits)).join(''));
    }
    return `${lines.join('\n')}\n`;
  }
}
