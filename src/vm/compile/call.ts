/**
 * Generates JS for calls, returns, varargs and generic `for` loops, in both plain and generator form.
 *
 * Each call first stores its site in `S.at`, so that builtins can report where an error occurred. A call returns either
 * a single value or an array of values. If the next instruction consumes all results, they are left in `m`.
 */

import { argA, argB, argC } from '../code/proto.ts';
import { MAX_C_CALL_DEPTH } from '../runtime/state.ts';
import { VALUE_OFFSET } from '../value/lua-table.ts';
import { SEGMENT_SIZE } from '../value/segmented-array-tail.ts';
import { NODE_STRIDE } from '../value/slots.ts';
import {
  argumentsOf,
  directCall,
  endsWithVarargs,
  multiValueStart,
  registerExpressions,
  toSpreadableArguments,
} from './arguments.ts';
import { builtinOf, writeBuiltinCall } from './builtin-call.ts';
import type { CodeWriter } from './code-writer.ts';

/** Emits `into = f(…)`. In generator form, emits the code that starts and drives the callee's generator. */
function writeInvocation(writer: CodeWriter, instruction: number, into: string): void {
  const callee = writer.registerAsVariable(argA(instruction), 'x');
  const site = writer.site();
  const args = argumentsOf(writer, argA(instruction) + 1, argB(instruction));
  writer.emit(`S.at=${site};`);
  if (writer.context.mode === 'generator') {
    // Inline `coroutine.yield`, with the same check as `Threads.mayYield`. Creating a generator for the call would make
    // yielding twice as slow.
    writer.emit(`if(${callee}===YIELD&&S.current!==undefined&&S.current.resumeCallDepth===S.depth)`);
    writer.emit(`${into}=yield [${toSpreadableArguments(args)}];`);
    writer.emit(
      `else{${into}=start(${callee},[${toSpreadableArguments(args)}],${site});${driveGeneratorCode(into)}}`,
    );
    return;
  }
  const slow = `callValue(${callee},[${toSpreadableArguments(args)}],${site})`;
  const target = writer.context.hasLongLivedClosures ? `(${callee}.compiled??${callee})` : callee;
  writer.emit(`${into}=typeof ${callee}==='function'?${directCall(target, args)}:${slow};`);
}

/** The JS that drives a callee's generator to completion, forwarding its yields. */
function driveGeneratorCode(name: string): string {
  const loop = `for(let g=${name},k=g.next();;k=g.next(yield k.value))if(k.done){${name}=k.value;break}`;
  const guarded = `if(++S.nesting>MAX_NESTING)${name}=yield new FreshStackCall(${name});else{${loop}}S.nesting--;`;
  return `for(;;)if(${name} instanceof Gen){${guarded}}else if(${name} instanceof TailCall)${name}=restart(${name});else break;`;
}

/** Propagates an error that the callee returned rather than threw (see `TailCall.error`). */
const propagateErrorCode = (name: string): string => `if(${name}.error!==undefined)return ${name};`;

/** CALL: calls a function and stores its results. */
export function writeCall(writer: CodeWriter, instruction: number): void {
  const wanted = argC(instruction) - 1;
  if (wanted === 1 && isSelectCall(writer, instruction)) writeSelectCall(writer, instruction);
  else writeCallWithResultCount(writer, instruction, wanted);
}

/** Whether a call has the form `(select(i, ...))`: two arguments, the second is `...`, and one result is used. */
function isSelectCall(writer: CodeWriter, instruction: number): boolean {
  return (
    argB(instruction) === 0 && endsWithVarargs(writer) && multiValueStart(writer) === argA(instruction) + 2
  );
}

/**
 * Emits a fast path for `select(i, ...)` and `select('#', ...)`. If the callee really is `select` at run time, the code
 * reads one vararg or their count directly, without building a result list.
 */
function writeSelectCall(writer: CodeWriter, instruction: number): void {
  const a = argA(instruction);
  const which = writer.registerAsVariable(a + 1, 'y');
  writer.emit(`if(${writer.readRegister(a)}===SELECT&&((i=${which}|0)===${which}?i>0:${which}==='#')){`);
  writer.writeRegister(a, `${which}==='#'?va.length:va[i-1]`);
  writer.emit('}else{');
  writeCallWithResultCount(writer, instruction, 1);
  writer.emit('}');
}

function writeCallWithResultCount(writer: CodeWriter, instruction: number, wanted: number): void {
  const a = argA(instruction);
  const isOpen = wanted < 0;
  const builtin = wanted > 1 ? undefined : builtinOf(writer, instruction);
  if (builtin !== undefined) {
    writeBuiltinCall(
      writer,
      instruction,
      isOpen ? 'm' : wanted === 0 ? 'x' : writer.readRegister(a),
      builtin,
    );
    writer.isResultSingleValue = isOpen;
    return;
  }
  writeInvocation(writer, instruction, isOpen ? 'm' : 'x');
  if (isOpen) {
    writer.isResultSingleValue = false;
    if (writer.context.mode === 'plain')
      writer.emit(`if(Array.isArray(m)){${propagateErrorCode('m')}m=finish(m);}`);
    return;
  }
  if (wanted === 0) {
    if (writer.context.mode === 'plain')
      writer.emit(`if(Array.isArray(x)){${propagateErrorCode('x')}finish(x);}`);
  } else if (wanted === 1) {
    if (writer.context.mode === 'plain')
      writer.emit(`if(Array.isArray(x)){${propagateErrorCode('x')}x=firstOf(x);}`);
    writer.writeRegister(a, writer.context.mode === 'plain' ? 'x' : 'Array.isArray(x)?x[0]:x');
  } else writeMultipleResults(writer, a, wanted);
}

function writeMultipleResults(writer: CodeWriter, start: number, wanted: number): void {
  writer.emit('if(Array.isArray(x)){');
  if (writer.context.mode === 'plain')
    writer.emit(`${propagateErrorCode('x')}x=finish(x);}if(Array.isArray(x)){`);
  for (let i = 0; i < wanted; i++) writer.writeRegister(start + i, `x[${i}]`);
  writer.emit('}else{');
  for (let i = 0; i < wanted; i++) writer.writeRegister(start + i, i === 0 ? 'x' : 'undefined');
  writer.emit('}');
}

/**
 * TAILCALL: returns a `TailCall` for the caller to execute (a trampoline), so that tail calls can't overflow the stack.
 * Code that isn't compiled as a generator does this only once every `TAIL_CALLS_PER_TRAMPOLINE` tail calls, and makes an ordinary call
 * the rest of the time. As in C Lua, builtins are always called directly.
 */
export function writeTailCall(writer: CodeWriter, instruction: number): void {
  const builtin = builtinOf(writer, instruction);
  if (builtin !== undefined) {
    writeBuiltinCall(writer, instruction, 'x', builtin);
    writer.emit('return x;');
    return;
  }
  const site = writer.site();
  const callee = writer.registerAsVariable(argA(instruction), 'x');
  const args = toSpreadableArguments(argumentsOf(writer, argA(instruction) + 1, argB(instruction)));
  const isDue = writer.context.mode === 'plain' ? '--S.tail<0&&' : '';
  writer.emit(`if(${isDue}${callee}?.isBuiltin!==true)return postpone(${callee},[${args}],${site});`);
  writeInvocation(writer, instruction, 'x');
  writer.emit('return x;');
}

/** RETURN: returns a single value as itself, and any other number of values as an array. */
export function writeReturn(writer: CodeWriter, instruction: number): void {
  writer.emit(`return ${returnExpression(writer, argA(instruction), argB(instruction))};`);
}

function returnExpression(writer: CodeWriter, a: number, packedCount: number): string {
  if (packedCount === 1) return 'NONE';
  if (packedCount === 2) return writer.readRegister(a);
  if (packedCount > 2) return `[${registerExpressions(writer, a, a + packedCount - 1)}]`;
  const open = endsWithVarargs(writer) ? 'va' : 'm';
  const fixed = registerExpressions(writer, a, multiValueStart(writer));
  if (fixed.length === 0) return open;
  const spread = open === 'va' ? '...va' : writer.isResultSingleValue ? 'm' : '...(Array.isArray(m)?m:[m])';
  return `[${fixed},${spread}]`;
}

/**
 * VARARG: copies a fixed number of varargs into registers. If the instruction asks for all varargs, no code is emitted,
 * because the next instruction reads the varargs array `va` directly.
 */
export function writeVararg(writer: CodeWriter, instruction: number): void {
  const count = argB(instruction) - 1;
  for (let i = 0; i < count; i++) writer.writeRegister(argA(instruction) + i, `va[${i}]`);
}

/** SETLIST: stores up to 50 array items of a table constructor. */
export function writeSetList(writer: CodeWriter, instruction: number, batch: number): void {
  const a = argA(instruction);
  const first = (batch - 1) * 50 + 1;
  const args = argumentsOf(writer, a + 1, argB(instruction) === 0 ? 0 : argB(instruction) + 1);
  if (args.withSpread !== '...va')
    writer.emit(`setList(${writer.readRegister(a)},${first},[${toSpreadableArguments(args)}]);`);
  else if (first > 1) writer.emit(`setList(${writer.readRegister(a)},${first},va);`);
  else writer.emit(`setVarargs(${writer.readRegister(a)},va);`);
}

/**
 * TFORCALL: calls the iterator of a generic `for`. The iterators of `pairs` and `ipairs` are recognised by identity and
 * inlined. The generated code caches the position of the last key in a cursor variable, and revalidates it because the
 * table may have changed. At the maximum call depth the iterator is called instead of inlined, so that the call
 * overflows the stack as in C Lua.
 */
export function writeIteratorCall(writer: CodeWriter, instruction: number): void {
  const a = argA(instruction);
  const count = argC(instruction);
  const [iterator, state, control] = [
    writer.readRegister(a),
    writer.readRegister(a + 1),
    writer.readRegister(a + 2),
  ];
  const [key, value] = [writer.readRegister(a + 3), writer.readRegister(a + 4)];
  const site = writer.site();
  const pad = (from: number): string => {
    let text = '';
    for (let i = from; i < count; i++) text += `${writer.readRegister(a + 3 + i)}=undefined;`;
    return text;
  };
  const cursor = `c${a}`;
  const mayCall = `S.depth<${MAX_C_CALL_DEPTH - 1}`;
  writer.emit(
    `if(${iterator}===NEXT&&${state} instanceof T&&${mayCall}){${cursor}=advance(${state},${control},${cursor},${site});`,
  );
  const pair = (keyText: string, valueText: string): string =>
    `{${key}=${keyText};${count > 1 ? `${value}=${valueText};` : ''}}`;
  // Fast path that reads a hash node's key and value together. It excludes tables with a very long array part, because
  // their cursors map to nodes differently.
  const isNode = `${cursor}>=(i=${state}.array.length)&&i<=${SEGMENT_SIZE}`;
  const ofNode = pair(`(n=${state}.nodes)[i=(${cursor}-i)*${NODE_STRIDE}]`, `n[i+${VALUE_OFFSET}]`);
  const ofOther = pair(`${state}.keyAt(${cursor})`, `${state}.valueAt(${cursor})`);
  writer.emit(`if(${cursor}<0){${pad(0)}}else{if(${isNode})${ofNode}else${ofOther}`);
  writer.emit(
    `${pad(2)}}}else if(${iterator}===INEXT&&${state} instanceof T&&typeof ${control}==='number'&&${mayCall}){`,
  );
  writer.emit(`i=${control}+1;v=i<(n=${state}.array).length&&i>0?n[i]:${state}.getNumber(i);`);
  writer.emit(`if(v===undefined){${pad(0)}}else{${key}=i;${count > 1 ? `${value}=v;` : ''}${pad(2)}}}else{`);
  writer.emit(`S.at=${site};x=callIterator(${iterator},${state},${control},${site});`);
  if (writer.context.mode === 'generator') writer.emit(driveGeneratorCode('x'));
  if (count === 1) writer.emit(`${key}=Array.isArray(x)?x[0]:x;`);
  else writeResults(writer, a + 3, count);
  writer.emit('}');
}

function writeResults(writer: CodeWriter, start: number, count: number): void {
  writer.emit('if(Array.isArray(x)){');
  for (let i = 0; i < count; i++) writer.writeRegister(start + i, `x[${i}]`);
  writer.emit('}else{');
  for (let i = 0; i < count; i++) writer.writeRegister(start + i, i === 0 ? 'x' : 'undefined');
  writer.emit('}');
}
