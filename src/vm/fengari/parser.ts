/** Compiles Lua source to bytecode with fengari's parser and code generator. Every script that runs comes through here. */
import { untilNul } from '../../base/error-reply.ts';
import { checkHeapRoom } from '../../base/memory/heap.ts';
import { COMPILE_CHUNK_NAME_SIZE, formatChunkName, RUNTIME_CHUNK_NAME_SIZE } from '../code/chunk-name.ts';
import { type ChargeFuel, Lexer, LuaSyntaxError } from '../code/lexer.ts';
import { type Chunk, OP, opOf, type Proto } from '../code/proto.ts';
import { LuaError } from '../error/error.ts';
import type { FengariProto } from './host.ts';
import { lparser } from './link.ts';

export interface ParseOptions {
  /**
   * The current depth of C calls. As in C Lua, nested blocks and expressions count towards the same limit
   * (LUAI_MAXCCALLS).
   */
  readonly cCallDepth: number;
  readonly chargeFuel: ChargeFuel;
}

const UNMETERED_PARSE_OPTIONS: ParseOptions = { cCallDepth: 0, chargeFuel: () => undefined };

/**
 * Compiles a chunk, given as a byte string, and returns its main function.
 * @throws LuaError with Lua 5.1's message if it does not compile
 */
export function parse(
  source: string,
  chunkName: string,
  { cCallDepth, chargeFuel } = UNMETERED_PARSE_OPTIONS,
): Proto {
  try {
    const lexer = new Lexer(source, chargeFuel);
    const main = lparser.luaY_parser(
      { nCcalls: cCallDepth },
      lexer,
      null,
      new lparser.Dyndata(),
      chunkName,
    ).p;
    return new ProtoConverter(source, chunkName).convert(main);
  } catch (fault) {
    if (!(fault instanceof LuaSyntaxError)) throw fault;
    throw new LuaError(
      `${formatChunkName(chunkName, COMPILE_CHUNK_NAME_SIZE)}:${fault.line}: ${fault.message}`,
    );
  }
}

/** Free heap is checked once per this many converted functions. Each function needs at least 800 bytes. */
const FUNCTIONS_PER_HEAP_CHECK = 4096;
const HEAP_BYTES_PER_FUNCTION = 1024;

/** Converts fengari's prototypes to `Proto`s, numbering them in source order. */
class ProtoConverter {
  readonly #chunk: Chunk;
  readonly #source: string;
  #functionCount = 0;

  constructor(text: string, name: string) {
    this.#chunk = { text, name: untilNul(name) };
    this.#source = formatChunkName(name, RUNTIME_CHUNK_NAME_SIZE);
  }

  convert(proto: FengariProto): Proto {
    const indexInChunk = this.#functionCount++;
    if (indexInChunk % FUNCTIONS_PER_HEAP_CHECK === FUNCTIONS_PER_HEAP_CHECK - 1)
      checkHeapRoom(FUNCTIONS_PER_HEAP_CHECK * HEAP_BYTES_PER_FUNCTION);
    const code = new Int32Array(proto.code.map((instruction) => instruction.code));
    const { hasArg } = proto;
    return {
      code,
      lines: new Int32Array(proto.lineinfo),
      constants: proto.k,
      children: proto.p.map((child) => this.convert(child)),
      locals: proto.locvars.map(({ varname, startpc, endpc }) => ({
        name: varname,
        start: startpc,
        end: endpc,
      })),
      upvalues: proto.upvalues.map(({ name, instack, idx }) => ({ name, inStack: instack, index: idx })),
      parameterCount: proto.numparams - (hasArg ? 1 : 0),
      isVararg: proto.is_vararg,
      implicitArg: !hasArg ? 'absent' : code.some((word) => opOf(word) === OP.VARARG) ? 'nil' : 'table',
      registerCount: proto.maxstacksize,
      lineDefined: proto.linedefined,
      chunk: this.#chunk,
      indexInChunk,
      displayName: this.#source,
    };
  }
}
