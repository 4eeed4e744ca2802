/** Draws rows of rings. The top row is orderly, and lower rings randomly open, rotate and drift apart. */
import { DotCanvas } from './dot-canvas.ts';

export interface RingOptions {
  /** The width in characters. */
  readonly columns: number;
  readonly ringsAcross: number;
  readonly ringsDown: number;
  /** Returns a random number from 0 to 1. */
  readonly random: () => number;
}

/** A drawing with more characters than this is cut off. */
const MAX_DRAWING_CHARACTERS = 2 ** 20;
/** The margin on each side, in dots. */
const MARGIN_DOTS = 2;
/**
 * For a ring in the last row: the maximum offset from its grid position (as a fraction of its size), and the maximum
 * gap in its outline (as a fraction of the circle).
 */
const MAX_OFFSET_RATIO = 0.6;
const MAX_GAP_RATIO = 0.7;

export function drawRings({ columns, ringsAcross, ringsDown, random }: RingOptions): string {
  const margin = columns > 2 ? MARGIN_DOTS : 0;
  const side = Math.floor((2 * (columns - margin)) / ringsAcross);
  const height = side * ringsDown + 2 * margin;
  const rows = Math.max(1, Math.min(Math.ceil(height / 4), Math.floor(MAX_DRAWING_CHARACTERS / columns)));
  const canvas = new DotCanvas(columns, rows);
  for (let down = 0; down < ringsDown; down++) {
    const disorder = ringsDown === 1 ? 0 : down / (ringsDown - 1);
    for (let across = 0; across < ringsAcross; across++) {
      const drift = (): number => (random() - 0.5) * side * MAX_OFFSET_RATIO * disorder;
      const middle = (of: number): number => margin + (of + 0.5) * side + drift();
      const centre = { x: middle(across), y: middle(down) };
      drawArc(canvas, centre, {
        radius: side * 0.42,
        from: random() * 2 * Math.PI,
        length: 2 * Math.PI * (1 - MAX_GAP_RATIO * disorder * random()),
      });
    }
  }
  return canvas.render();
}

function drawArc(
  canvas: DotCanvas,
  centre: { readonly x: number; readonly y: number },
  { radius, from, length }: { readonly radius: number; readonly from: number; readonly length: number },
): void {
  const steps = Math.max(1, Math.ceil(radius * length * 1.5));
  for (let step = 0; step <= steps; step++) {
    const angle = from + (length * step) / steps;
    canvas.drawDot(centre.x + radius * Math.cos(angle), centre.y + radius * Math.sin(angle));
  }
}
