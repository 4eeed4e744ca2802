/**
 * Encodes the locks' EVALSHA requests as the client would, into strings that are later written as UTF-8. Most arguments of
 * a script are the same in every call, so their encoding is kept in a template.
 */

interface Template {
  /** Undefined where an argument has varied. */
  readonly args: readonly (string | undefined)[];
  /** The encoded text before each varying argument, and after the last. */
  readonly texts: readonly string[];
}

/** The locks have fewer scripts than this. */
const MAX_TEMPLATES = 64;
/** A longer request is a batch, and their sizes vary. */
const MAX_TEMPLATE_ARGUMENTS = 20;
/** The text between two arguments, by the length of the second. */
const BULK_HEADER_BY_LENGTH = Array.from({ length: 256 }, (_, length) => `\r\n$${length}\r\n`);

export class RequestEncoder {
  readonly #templatesBySha1 = new Map<string, Template[]>();

  /** @param args the arguments of EVALSHA, starting with the SHA1 */
  encode(args: readonly string[]): string {
    const text =
      args.length > MAX_TEMPLATE_ARGUMENTS ? encodeAll(args, false) : fill(this.#templateFor(args), args);
    // RESP lengths are in bytes. Nearly all requests are ASCII, so the lengths of the strings are tried first.
    return Buffer.byteLength(text) > text.length ? encodeAll(args, true) : text;
  }

  #templateFor(args: readonly string[]): Template {
    const byLength = this.#templatesBySha1.get(args[0]!) ?? [];
    const known = byLength[args.length];
    if (known?.args.every((arg, i) => arg === undefined || arg === args[i])) return known;
    if (this.#templatesBySha1.size >= MAX_TEMPLATES) this.#templatesBySha1.clear();
    this.#templatesBySha1.set(args[0]!, byLength);
    return (byLength[args.length] = createTemplate(
      args.map((arg, i) => (known && known.args[i] !== arg ? undefined : arg)),
    ));
  }
}

function createTemplate(args: Template['args']): Template {
  const runs = [[encodeStart(args.length)]];
  for (const arg of args) {
    if (arg === undefined) runs.push([]);
    else runs.at(-1)?.push(encodeBulkHeader(arg.length), arg);
  }
  runs.at(-1)?.push('\r\n');
  return { args, texts: runs.map((run) => run.join('')) };
}

function fill(template: Template, args: readonly string[]): string {
  let text = template.texts[0]!;
  for (let i = 0, next = 1; i < args.length; i++)
    if (template.args[i] === undefined)
      text = text + encodeBulkHeader(args[i]!.length) + args[i] + template.texts[next++];
  return text;
}

/** Uses `join`, which allocates one string. Concatenation would allocate one for each part, and then flatten them. */
function encodeAll(args: readonly string[], countsBytes: boolean): string {
  const parts = new Array<string>(2 * args.length + 2);
  parts[0] = encodeStart(args.length);
  for (let i = 0; i < args.length; i++) {
    const arg = args[i]!;
    parts[2 * i + 1] = encodeBulkHeader(countsBytes ? Buffer.byteLength(arg) : arg.length);
    parts[2 * i + 2] = arg;
  }
  parts[2 * args.length + 1] = '\r\n';
  return parts.join('');
}

function encodeStart(argumentCount: number): string {
  return `*${argumentCount + 1}\r\n$7\r\nevalsha`;
}

function encodeBulkHeader(length: number): string {
  return BULK_HEADER_BY_LENGTH[length] ?? `\r\n$${length}\r\n`;
}
