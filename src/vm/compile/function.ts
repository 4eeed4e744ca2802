/**
 * Generates the JS for one Lua function: a factory that takes the upvalues and returns the closure,
 * `(u0,u1)=>function(r0,r1,...va){…}`.
 */
import {
  argA,
  argAx,
  argB,
  argBx,
  argC,
  argSBx,
  ENVIRONMENT_NAME,
  OP,
  opOf,
  type Proto,
} from '../code/proto.ts';
import { writeGetGlobal, writeGetTable, writeSelf, writeSetGlobal, writeSetTable } from './access.ts';
import {
  writeCall,
  writeIteratorCall,
  writeReturn,
  writeSetList,
  writeTailCall,
  writeVararg,
} from './call.ts';
import { CodeWriter, type CompilationContext, chargeFuelCode } from './code-writer.ts';
import { writeNewTable } from './constructor.ts';
import { MAX_STRUCTURED_BLOCKS, writeDispatch } from './dispatch.ts';
import { analyseFlow, findBlocks, isReducible, lastPcOf, type Terminator } from './flow/block.ts';
import { analyseRegisters, type RegisterFlow } from './flow/register-flow.ts';
import {
  testCondition,
  writeArithmetic,
  writeConcat,
  writeLength,
  writeNot,
  writeUnaryMinus,
} from './operation.ts';
import { type StructureHooks, writeStructure } from './structure.ts';

type InstructionWriter = (writer: CodeWriter, instruction: number) => void;

const WRITER_BY_OPCODE = new Map<number, InstructionWriter>([
  [
    OP.MOVE,
    (writer, instruction) => writer.writeRegister(argA(instruction), writer.readRegister(argB(instruction))),
  ],
  [
    OP.LOADK,
    (writer, instruction) =>
      writer.writeRegister(argA(instruction), writer.constantCode(writer.constant(argBx(instruction)))),
  ],
  [
    OP.LOADBOOL,
    (writer, instruction) =>
      writer.writeRegister(argA(instruction), argB(instruction) !== 0 ? 'true' : 'false'),
  ],
  [OP.LOADNIL, writeNil],
  [OP.GETUPVAL, (writer, instruction) => writer.writeRegister(argA(instruction), `u${argB(instruction)}.v`)],
  [
    OP.SETUPVAL,
    (writer, instruction) =>
      writer.emit(`u${argB(instruction)}.v=${writer.readRegister(argA(instruction))};`),
  ],
  [OP.GETTABUP, writeGetGlobal],
  [OP.GETTABLE, writeGetTable],
  [OP.SETTABUP, writeSetGlobal],
  [OP.SETTABLE, writeSetTable],
  [OP.NEWTABLE, writeNewTable],
  [OP.SELF, writeSelf],
  [OP.ADD, writeArithmetic],
  [OP.SUB, writeArithmetic],
  [OP.MUL, writeArithmetic],
  [OP.MOD, writeArithmetic],
  [OP.POW, writeArithmetic],
  [OP.DIV, writeArithmetic],
  [OP.UNM, writeUnaryMinus],
  [OP.NOT, writeNot],
  [OP.LEN, writeLength],
  [OP.CONCAT, writeConcat],
  [OP.CALL, writeCall],
  [OP.TAILCALL, writeTailCall],
  [OP.RETURN, writeReturn],
  [OP.FORPREP, writeForPreparation],
  [OP.TFORCALL, writeIteratorCall],
  [OP.SETLIST, writeSetListInstruction],
  [OP.CLOSURE, writeClosure],
  [OP.VARARG, writeVararg],
  [OP.EXTRAARG, () => undefined],
]);

function writeNil(writer: CodeWriter, instruction: number): void {
  for (let i = argA(instruction); i <= argA(instruction) + argB(instruction); i++)
    writer.writeRegister(i, 'undefined');
}

function writeSetListInstruction(writer: CodeWriter, instruction: number): void {
  const batch = argC(instruction) === 0 ? argAx(writer.proto.code[writer.pc + 1]!) : argC(instruction);
  writeSetList(writer, instruction, batch);
}

function writeClosure(writer: CodeWriter, instruction: number): void {
  const child = writer.proto.children[argBx(instruction)]!;
  const upvalues = child.upvalues
    .filter(({ name }) => name !== ENVIRONMENT_NAME)
    .map(({ inStack, index }) => (inStack ? `r${index}` : `u${index}`));
  writer.writeRegister(argA(instruction), `${writer.context.factoryNameOf(child)}(${upvalues})`);
}

function writeForPreparation(writer: CodeWriter, instruction: number): void {
  const [index, limit, stride] = [0, 1, 2].map((i) => writer.readRegister(argA(instruction) + i)) as [
    string,
    string,
    string,
  ];
  const guard = [0, 1, 2]
    .filter((i) => !writer.isNumber(argA(instruction) + i))
    .map((i) => `typeof ${writer.readRegister(argA(instruction) + i)}!=='number'`);
  if (guard.length > 0) {
    writer.emit(`if(${guard.join('||')}){x=prepareFor(${index},${limit},${stride},${writer.site()});`);
    writer.emit(`${index}=x[0];${limit}=x[1];${stride}=x[2];}`);
  }
  writer.emit(`${index}=${index}-${stride};`);
}

/**
 * Returns the step of a numeric `for` loop if it is a constant, and undefined otherwise. The step is a constant if the
 * instruction before FORPREP loads a constant into the step's register, and no jump skips that instruction. A step such
 * as `x or 2` compiles to such a jump.
 */
function constantLoopStep(proto: Proto, pc: number): number | undefined {
  const a = argA(proto.code[pc]!);
  const body = pc + 1 + (proto.code[pc]! >>> 14) - 0x1ffff;
  const load = proto.code[body - 2];
  if (load === undefined || opOf(load) !== OP.LOADK || argA(load) !== a + 2) return undefined;
  const before = proto.code[body - 3];
  if (before !== undefined && opOf(before) === OP.JMP && argSBx(before) === 1) return undefined;
  const value = proto.constants[argBx(load)];
  return typeof value === 'number' ? value : undefined;
}

function loopCondition(writer: CodeWriter, pc: number): string {
  const a = argA(writer.proto.code[pc]!);
  if (opOf(writer.proto.code[pc]!) === OP.TFORLOOP) return `${writer.readRegister(a + 1)}!==undefined`;
  const [index, limit, stride] = [0, 1, 2].map((i) => writer.readRegister(a + i)) as [string, string, string];
  writer.emit(`${index}=${index}+${stride};`);
  const step = constantLoopStep(writer.proto, pc);
  if (step === undefined) return `${stride}>0?${index}<=${limit}:${limit}<=${index}`;
  return step > 0 ? `${index}<=${limit}` : `${limit}<=${index}`;
}

function writeTakenBranch(writer: CodeWriter, ending: Terminator & { kind: 'test' | 'loop' }): void {
  const instruction = writer.proto.code[ending.pc]!;
  const a = argA(instruction);
  switch (opOf(instruction)) {
    case OP.TESTSET:
      writer.writeRegister(a, writer.readRegister(argB(instruction)));
      return;
    case OP.FORLOOP:
      writer.writeRegister(a + 3, writer.readRegister(a));
      return;
    case OP.TFORLOOP:
      writer.writeRegister(a, writer.readRegister(a + 1));
      return;
  }
}

/** Emits the function body, with its entry point at instruction `start`. */
function writeBody(writer: CodeWriter, start = 0): void {
  const { code } = writer.proto;
  const blocks = findBlocks(code, start);
  if (blocks.length > MAX_STRUCTURED_BLOCKS || (start > 0 && !isReducible(blocks))) {
    writeDispatch(writer, blocks, createStructureHooks(writer, undefined));
    return;
  }
  const registers = analyseRegisters(writer, start === 0 ? blocks : findBlocks(code));
  writeStructure(writer, analyseFlow(blocks), createStructureHooks(writer, registers));
}

/** The callbacks that emit blocks and their terminators. Without `registers`, no types are inferred. */
function createStructureHooks(writer: CodeWriter, registers: RegisterFlow | undefined): StructureHooks {
  const { code } = writer.proto;
  const isProbed = writer.context.probe !== undefined;
  return {
    writeBody: (block) => {
      writer.facts = new Map(registers?.factsAtStart[block.reversePostorderIndex]);
      writer.blockStart = block.start;
      for (writer.pc = block.start; writer.pc < block.end; writer.pc++) {
        if (isProbed) writer.emitProbe(writer.pc);
        const instruction = code[writer.pc]!;
        const write = WRITER_BY_OPCODE.get(opOf(instruction));
        if (write === undefined) throw new Error(`no such instruction: ${opOf(instruction)}`);
        write(writer, instruction);
        registers?.transfer(writer.facts, writer.pc);
      }
      if (isProbed && lastPcOf(block) >= block.end) writer.emitProbe(lastPcOf(block));
    },
    writeCondition: (ending) => {
      writer.pc = ending.pc;
      if (ending.kind === 'loop') return loopCondition(writer, ending.pc);
      return writer.wrapConditionInProbe(testCondition(writer, code[ending.pc]!));
    },
    writeTakenBranch: (ending) => writeTakenBranch(writer, ending),
  };
}

/** The temporaries of the generated code, each with a pattern that detects whether the code uses it. */
const USAGE_PATTERN_BY_TEMPORARY = new Map(
  ['n', 'i', 'v', 'x', 'y', 'z', 'm'].map((name) => [name, new RegExp(`\\b${name}=`)]),
);

/** Declares the registers, and the temporaries that the body uses. */
function declareVariables(writer: CodeWriter, registers: readonly string[]): string {
  const body = writer.text();
  // Declare only the temporaries in use, because each takes stack space, which matters in deep recursion.
  const variables = ['n', 'i', 'v', 'x', 'y', 'z', 'm'].filter((name) =>
    USAGE_PATTERN_BY_TEMPORARY.get(name)?.test(body),
  );
  variables.push(...registers);
  writer.proto.code.forEach((instruction) => {
    const cursor = `c${argA(instruction)}=0`;
    if (opOf(instruction) === OP.TFORCALL && !variables.includes(cursor)) variables.push(cursor);
  });
  return variables.length === 0 ? '' : `let ${variables.join(',')};`;
}

/**
 * Returns the JS declarations for a function's registers. A register that a closure captures is wrapped in a `Box`.
 * Parameters are already declared, so they are only included if they need a `Box`.
 */
function registerDeclarations({ proto, capturedRegisters }: CodeWriter): string[] {
  const registers: string[] = [];
  for (let register = 0; register < proto.registerCount; register++) {
    if (register >= proto.parameterCount)
      registers.push(capturedRegisters.has(register) ? `r${register}=new Box(undefined)` : `r${register}`);
    else if (capturedRegisters.has(register)) registers.push(`r${register}=new Box(p${register})`);
  }
  return registers;
}

/** The JS names of a function's upvalues. */
function upvalueNames({ upvalues }: Proto): readonly string[] {
  return upvalues.flatMap(({ name }, i) => (name === ENVIRONMENT_NAME ? [] : [`u${i}`]));
}

/**
 * Generates a factory for entering a function at instruction `start` (on-stack replacement). The resulting function
 * takes the interpreter's registers and varargs.
 */
export function writeOsrEntry(proto: Proto, context: CompilationContext, start: number): string {
  const writer = new CodeWriter(proto, context);
  writeBody(writer, start);
  const registers = Array.from({ length: proto.registerCount }, (_, i) => {
    const value = `registers[${i}]`;
    return writer.capturedRegisters.has(i)
      ? `r${i}=${value} instanceof Box?${value}:new Box(${value})`
      : `r${i}=${value}`;
  });
  const body = `(function(registers,va){${declareVariables(writer, registers)}${writer.text()}})`;
  return `(function(${upvalueNames(proto)}){return ${body}})`;
}

/** Generates a function's factory. `unit` is the JS name of the object that can create its generator form. */
export function writeFunction(proto: Proto, context: CompilationContext, unit: string): string {
  const writer = new CodeWriter(proto, context);
  const params: string[] = [];
  for (let i = 0; i < proto.parameterCount; i++)
    params.push(writer.capturedRegisters.has(i) ? `p${i}` : `r${i}`);
  if (proto.isVararg) params.push('...va');
  const passed = upvalueNames(proto);
  const head = new CodeWriter(proto, context);
  if (context.mode === 'generator') head.spendFuel(proto.code.length);
  else head.emit(`if(${chargeFuelCode(proto.code.length)}<0&&S.enter(${unit},[${passed}]))return NONE;`);
  const start =
    proto.implicitArg === 'table' ? `${writer.readRegister(proto.parameterCount)}=extraArguments(va);` : '';
  writeBody(writer);
  const body = `{${head.text()}${declareVariables(writer, registerDeclarations(writer))}${start}${writer.text()}}`;
  if (context.mode === 'generator') return generatorFactoryCode(passed, params, body);
  const text = `function(${params})${body}`;
  // Parentheses make V8 compile the main function eagerly. Otherwise it would preparse it now and parse it again later.
  return `(function(${passed}){return ${proto.lineDefined === 0 ? `(${text})` : text}})`;
}

/**
 * Generates the factory for a generator form. All closures share one `function*` and pass their upvalues as arguments,
 * because V8 takes 3 µs to prepare a new generator function for its first call, and every coroutine may have its own
 * closure.
 */
function generatorFactoryCode(passed: readonly string[], params: readonly string[], body: string): string {
  const all = [...passed, ...params];
  const form = passed.length === 0 ? 'form' : `(${params})=>form(${all})`;
  return `(()=>{const form=function*(${all})${body};return(${passed})=>${form}})()`;
}
