/**
 * Parses plain Lua 5.1: compiles it to bytecode, and converts that to the form that the VM runs. This takes a fifth of
 * the time that fengari's parser (fengari/parser.ts) needs in a young process, which reads the texts that are not plain.
 */
import { RUN_ROOM, showChunkName } from '../code/chunk-name.ts';
import { argA, argB, argBx, argC, CONSTANT_BIT, ENVIRONMENT, OP, opOf, type Proto } from '../code/proto.ts';
import type { Reading } from '../fengari/parser.ts';
import type { FunctionCode } from './function-code.ts';
import { largeOperand, OPCODE, threeOperands, withA, withOpcode } from './instruction.ts';
import { NotPlain, PlainLexer } from './plain-lexer.ts';
import { compileFunctions } from './statement-reader.ts';

/** Longer texts are rare. */
const MAX_LENGTH = 2 ** 16;
/** How many blocks and expressions may be nested here, and how many C calls below it. C allows 200 of all together. */
const MAX_LEVELS = 60;
/** C's limits are 200 local variables and 250 registers. */
const MAX_REGISTERS = 200;
const MAX_UPVALUES = 60;

/** The main function of a chunk; undefined if the text is not plain. */
export function parsePlain(text: string, name: string, { depth, pay }: Reading): Proto | undefined {
  if (text.length > MAX_LENGTH || depth > MAX_LEVELS) return undefined;
  try {
    const functions = compileFunctions(new PlainLexer(text), MAX_LEVELS);
    pay(text.length);
    const chunk = { text, name };
    const source = showChunkName(name, RUN_ROOM);
    const places = new Map(functions.map((code, place) => [code, place]));
    const convert = (code: FunctionCode): Proto =>
      functionOf(code, {
        children: code.children.map(convert),
        chunk,
        place: places.get(code) as number,
        source,
      });
    return convert(functions[0] as FunctionCode);
  } catch (thrown) {
    if (thrown instanceof NotPlain) return undefined;
    throw thrown;
  }
}

const VARARGS = { HAS_ARG: 1, NEEDS_ARG: 4 } as const;

/** One literal: V8 makes a new hidden class for each object that begins with a spread and goes on. */
function functionOf(
  code: FunctionCode,
  { children, chunk, place, source }: Pick<Proto, 'children' | 'chunk' | 'place' | 'source'>,
): Proto {
  const { registers, upvalues, varargs } = code;
  if (registers > MAX_REGISTERS || upvalues.length > MAX_UPVALUES) throw new NotPlain();
  const hasArg = (varargs & VARARGS.HAS_ARG) !== 0;
  return {
    code: convertInstructions(code),
    lines: Int32Array.from(code.lines),
    constants: code.constants,
    locals: code.locals,
    upvalues: [
      ...upvalues.map(({ name, from, index }) => ({ name, inStack: from === 'register', index })),
      { name: ENVIRONMENT, inStack: false, index: 0 },
    ],
    params: code.parameters,
    isVararg: varargs !== 0,
    arg: !hasArg ? 'absent' : (varargs & VARARGS.NEEDS_ARG) !== 0 ? 'table' : 'nil',
    registers,
    lineDefined: code.lineDefined,
    children,
    chunk,
    place,
    source,
  };
}

/** Instructions that have another number in 5.3, but the same operands. */
const SAME: readonly number[] = (Object.keys(OPCODE) as (keyof typeof OPCODE)[]).map((name) =>
  name in OP ? OP[name as keyof typeof OP] : OP.EXTRAARG,
);

/** Converts 5.1's instructions to 5.3's, one for one. */
function convertInstructions({ instructions, children, upvalues }: FunctionCode): Int32Array {
  const code = new Int32Array(instructions.length);
  for (let pc = 0; pc < code.length; pc++) {
    const word = instructions[pc] as number;
    const a = argA(word);
    switch (opOf(word)) {
      case OPCODE.GETGLOBAL:
        code[pc] = threeOperands(OP.GETTABUP, a, upvalues.length, globalName(word));
        break;
      case OPCODE.SETGLOBAL:
        code[pc] = threeOperands(OP.SETTABUP, upvalues.length, globalName(word), a);
        break;
      case OPCODE.LOADNIL:
        code[pc] = threeOperands(OP.LOADNIL, a, argB(word) - a, 0);
        break;
      case OPCODE.CLOSE:
        code[pc] = largeOperand(OP.JMP, a + 1, NO_OFFSET);
        break;
      case OPCODE.TFORLOOP:
        code[pc] = withOpcode(word, OP.TFORCALL);
        code[++pc] = withA(withOpcode(instructions[pc] as number, OP.TFORLOOP), a + 2);
        break;
      case OPCODE.CLOSURE:
        code[pc] = withOpcode(word, OP.CLOSURE);
        // The instructions after it say which variables it captures, which is in `upvalues`.
        for (let i = children[argBx(word)]?.upvalues.length ?? 0; i > 0; i--) code[++pc] = OP.EXTRAARG;
        break;
      case OPCODE.SETLIST:
        code[pc] = withOpcode(word, OP.SETLIST);
        if (argC(word) === 0) code[++pc] = OP.EXTRAARG | ((instructions[pc] as number) << 6);
        break;
      default:
        code[pc] = withOpcode(word, SAME[opOf(word)] as number);
    }
  }
  return code;
}

/** The offset 0 of a jump. */
const NO_OFFSET = 0x1ffff;

/** The operand for the name of a global variable. */
function globalName(word: number): number {
  const constant = argBx(word);
  if (constant >= CONSTANT_BIT) throw new NotPlain();
  return constant | CONSTANT_BIT;
}
