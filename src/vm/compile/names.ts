/**
 * Assigns JS variable names to the values that generated code receives as arguments: call sites and constant Lua
 * values.
 */
import type { Constant, Proto } from '../code/proto.ts';
import { Site } from '../runtime/state.ts';
import type { LuaValue } from '../value/value.ts';
import { literal } from './literal.ts';

/**
 * The longest string that is emitted as a JS literal. Longer strings are passed as arguments, because a literal is
 * copied into the source, and then again by V8.
 */
const MAX_LITERAL_LENGTH = 256;

/**
 * The most call sites, and the most constants, that get their own parameter. The rest are read from arrays, because a
 * JS function has at most 65,535 parameters and each takes stack space.
 */
const MAX_NAMED_PARAMETERS = 4096;

function canBeLiteral(value: LuaValue): value is Constant {
  if (typeof value === 'string') return value.length <= MAX_LITERAL_LENGTH;
  return typeof value !== 'object' && typeof value !== 'function';
}

/** The JS expression for the call site (`s`) or constant (`k`) with this index. */
function siteOrConstantExpression(name: 's' | 'k', index: number): string {
  return index < MAX_NAMED_PARAMETERS ? `${name}${index}` : `${name}[${index}]`;
}

export class GeneratedNames {
  readonly sites: Site[] = [];
  /** For each function, maps a pc to its 1-based call site number, or to 0 if it has no site. */
  readonly #siteNumbersByProto = new Map<Proto, Int32Array>();
  readonly #nameByConstant = new Map<LuaValue, string>();

  /** Returns the JS name of an instruction's call site, creating the site if necessary. */
  site(proto: Proto, pc: number): string {
    let numbers = this.#siteNumbersByProto.get(proto);
    if (numbers === undefined)
      this.#siteNumbersByProto.set(proto, (numbers = new Int32Array(proto.code.length)));
    if (numbers[pc] === 0) numbers[pc] = this.sites.push(new Site(proto, pc));
    return siteOrConstantExpression('s', numbers[pc]! - 1);
  }

  /** Whether the instruction already has a call site. */
  hasSite(proto: Proto, pc: number): boolean {
    return (this.#siteNumbersByProto.get(proto)?.[pc] ?? 0) > 0;
  }

  /** Returns the JS for a constant Lua value: a literal if possible, otherwise a variable name. */
  constantCode(value: LuaValue): string {
    if (canBeLiteral(value)) return literal(value);
    let name = this.#nameByConstant.get(value);
    if (name === undefined)
      this.#nameByConstant.set(value, (name = siteOrConstantExpression('k', this.#nameByConstant.size)));
    return name;
  }

  /**
   * Returns the parameter names of the generated code. `s` and `k` are the arrays of all call sites and all constants.
   * They are followed by one parameter for each of the first `MAX_NAMED_PARAMETERS` call sites, and then likewise for the
   * constants.
   */
  parameters(): string[] {
    const first = (name: 's' | 'k', all: number): string[] =>
      Array.from({ length: Math.min(all, MAX_NAMED_PARAMETERS) }, (_, i) =>
        siteOrConstantExpression(name, i),
      );
    return ['s', 'k', ...first('s', this.sites.length), ...first('k', this.#nameByConstant.size)];
  }

  /** Returns the arguments for the generated code, in the same order as the names from `parameters()`. */
  arguments(): readonly unknown[] {
    const fixed = [...this.#nameByConstant.keys()];
    return [
      this.sites,
      fixed,
      ...this.sites.slice(0, MAX_NAMED_PARAMETERS),
      ...fixed.slice(0, MAX_NAMED_PARAMETERS),
    ];
  }
}
