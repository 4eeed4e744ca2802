/** Converts the editor's text to a file's bytes, for saving and for downloads. */

export const ENCODINGS = ['utf-8', 'utf-8-bom', 'utf-16le', 'utf-16be'] as const;

/** UTF-16 always has a byte-order mark. */
export interface FileFormat {
  readonly encoding: (typeof ENCODINGS)[number];
  readonly lineEnding: string;
}

/** @param text has LF line endings and no byte-order mark */
export function encodeText(
  text: string,
  { encoding, lineEnding }: FileFormat = { encoding: 'utf-8', lineEnding: '\n' },
): Uint8Array<ArrayBuffer> {
  const whole = (encoding === 'utf-8' ? '' : '\uFEFF') + text.replaceAll('\n', lineEnding);
  if (encoding.startsWith('utf-8')) return new TextEncoder().encode(whole);
  const view = new DataView(new ArrayBuffer(2 * whole.length));
  for (let i = 0; i < whole.length; i++) view.setUint16(2 * i, whole.charCodeAt(i), encoding === 'utf-16le');
  return new Uint8Array(view.buffer);
}
