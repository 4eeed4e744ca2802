/**
 * A stack frame as a hook sees it (like lua_Debug): its function, its current line, its variables, which the hook may
 * change, and its callers. It is valid until the function returns.
 */

import { ENVIRONMENT_NAME, OP, opOf, type Proto } from '../code/proto.ts';
import type { InterpretedCall } from '../error/call-stack.ts';
import type { Frame } from '../interpret/frame.ts';
import type { Box, Site } from '../runtime/state.ts';
import { calleeName, type ValueName } from '../runtime/value-name.ts';
import type { Coroutine, LuaValue } from '../value/value.ts';

/** A variable of a running function. Assigning to `value` changes the variable. */
export interface Variable {
  readonly name: string;
  value: LuaValue;
}

/** The context in which a call started. */
export interface CallOrigin {
  /** The call site in Lua code, or undefined if a builtin or the host made the call. */
  readonly callSite: Site | undefined;
  /** The running coroutine. */
  readonly coroutine: Coroutine | undefined;
}

export class ActiveCall implements InterpretedCall {
  readonly frame: Frame;
  readonly coroutine: Coroutine | undefined;
  readonly #callSite: Site | undefined;
  outerCall: InterpretedCall | undefined = undefined;
  /** The pc that the hook last saw, for detecting new lines and backward jumps. */
  lastHookedPc = -1;

  constructor(frame: Frame, { callSite, coroutine }: CallOrigin) {
    this.frame = frame;
    this.coroutine = coroutine;
    this.#callSite = callSite;
  }

  /** The function's prototype, which also links to the chunk's source. */
  get proto(): Proto {
    return this.frame.proto;
  }

  get site(): Site {
    return this.frame.site;
  }

  /** The current line. For a caller's frame, this is the line of the call. */
  get line(): number {
    return this.proto.lines[Math.max(0, this.frame.pc)]!;
  }

  /** The name that the function was called by, or undefined if a builtin or the host called it. */
  get name(): ValueName | undefined {
    return this.#callSite && calleeName(this.#callSite.proto, this.#callSite.pc);
  }

  /** Whether this frame replaced its caller through a tail call. In C Lua, such a frame has no name. */
  get isTailCall(): boolean {
    return (
      this.#callSite !== undefined && opOf(this.#callSite.proto.code[this.#callSite.pc]!) === OP.TAILCALL
    );
  }

  /**
   * The nearest Lua caller. For a coroutine's first frame, that is the frame that resumed it. Frames replaced by tail
   * calls are skipped.
   */
  get caller(): ActiveCall | undefined {
    let call = this.outerCall;
    while (call !== undefined && !(call instanceof ActiveCall)) call = call.outerCall;
    return call;
  }

  /** The local variables in scope, parameters first. If several share a name, the last shadows the others. */
  get locals(): readonly Variable[] {
    const { frame } = this;
    const pc = Math.max(0, frame.pc);
    return this.proto.locals
      .filter(({ start, end }) => start <= pc && pc < end)
      .map(({ name }, register) => new Local(frame, name, register))
      .filter(({ name }) => !name.startsWith('('));
  }

  /** The variables that the function captures from enclosing functions. */
  get upvalues(): readonly Variable[] {
    const { upvalues } = this.frame;
    return this.proto.upvalues.flatMap(({ name }, i) =>
      name === ENVIRONMENT_NAME ? [] : [new Upvalue(name, upvalues[i]!)],
    );
  }

  /** Call this when the frame's coroutine is resumed, to link its bottom frame to `resumer`. */
  linkToResumer(resumer: InterpretedCall | undefined): void {
    let first: ActiveCall = this;
    while (first.outerCall instanceof ActiveCall && first.outerCall.coroutine === this.coroutine)
      first = first.outerCall;
    first.outerCall = resumer;
  }
}

class Local implements Variable {
  readonly name: string;
  readonly #frame: Frame;
  readonly #register: number;

  constructor(frame: Frame, name: string, register: number) {
    this.name = name;
    this.#frame = frame;
    this.#register = register;
  }

  get value(): LuaValue {
    return this.#frame.get(this.#register);
  }

  set value(value: LuaValue) {
    this.#frame.set(this.#register, value);
  }
}

class Upvalue implements Variable {
  readonly name: string;
  readonly #box: Box;

  constructor(name: string, box: Box) {
    this.name = name;
    this.#box = box;
  }

  get value(): LuaValue {
    return this.#box.v;
  }

  set value(value: LuaValue) {
    this.#box.v = value;
  }
}
