/** Decodes the requests on one connection. A `setup` sends the same bulk of data before every schedule, which is only decoded once. */
import type { Command } from '../../../embedded/core/command/command.ts';
import { RequestDecoder } from '../../../embedded/wire/decoder.ts';
import type { NameTable } from '../../../embedded/wire/name-table.ts';
import type { Request } from './server.ts';

const MIN_CACHED_BYTES = 4_096;
const MAX_CACHED_INPUTS = 32;

export class RequestReader {
  readonly #decoder: RequestDecoder<Command>;
  #cache: { readonly input: Buffer; readonly requests: readonly Request[] }[] = [];

  constructor(commandTable: NameTable<Command>) {
    this.#decoder = new RequestDecoder(commandTable);
  }

  /** Returns the requests that this input completes. */
  read(input: Buffer): readonly Request[] {
    if (input.length < MIN_CACHED_BYTES || this.#hasPartialRequest) return this.#decode(input);
    const known = this.#cache.find((each) => each.input.equals(input));
    const requests = known?.requests ?? this.#decode(input);
    if (known === undefined && !this.#hasPartialRequest)
      this.#cache = [{ input: Buffer.from(input), requests }, ...this.#cache].slice(0, MAX_CACHED_INPUTS);
    return requests.map(({ argv, command }) => ({ argv: [...argv], command }));
  }

  get #hasPartialRequest(): boolean {
    return this.#decoder.pendingBytes > 0 || this.#decoder.partialRequest.count > 0;
  }

  #decode(input: Buffer): readonly Request[] {
    const decoder = this.#decoder;
    const requests: Request[] = [];
    decoder.feed(input, 0, input.length);
    while (decoder.next()) requests.push({ argv: decoder.argv, command: decoder.command });
    decoder.copyUnreadInput();
    return requests;
  }
}
