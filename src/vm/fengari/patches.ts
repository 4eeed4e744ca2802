/**
 * Every change that tidelock makes to fengari. fengari ports the compiler of Lua 5.3, but Redis runs Lua 5.1: these
 * patches restore 5.1's grammar, limits, evaluation order and line numbers (compare lparser.c and lcode.c of 5.1.5).
 * The instruction set stays that of 5.3. They are written for the exact version that package.json pins.
 */

/** Replaces `find`, which must occur exactly once. With `findEnd`, replaces everything up to and including that text. */
export interface Patch {
  readonly reason: string;
  readonly find: string;
  readonly findEnd?: string;
  readonly replace: string;
  /** Replace every occurrence of `find`, of which there must be at least one. */
  readonly replacesAll?: true;
}

const GRAMMAR_PATCHES: readonly Patch[] = [
  {
    reason: 'a statement takes at most one `;`, `break` ends its block, and a block is one nesting level',
    find: 'while (!block_follow(ls, 1)) {',
    findEnd: '        statement(ls);\n    }',
    replace: `enterlevel(ls);
      for (let last = false; !last && !block_follow(ls, 1); testnext(ls, 59)) {
        last = ls.t.token === R.TK_RETURN || ls.t.token === R.TK_BREAK;
        statement(ls);
      }
      leavelevel(ls);`,
  },
  {
    reason: 'there is no empty statement, and a statement is not a nesting level',
    find: 'enterlevel(ls);\n    switch(ls.t.token) {',
    findEnd: 'break;\n        }',
    replace: 'switch (ls.t.token) {',
  },
  {
    reason: 'a statement leaves no nesting level',
    find: '/* free registers */\n    leavelevel(ls);',
    replace: '',
  },
  {
    reason: 'the `;` after `return` belongs to the block',
    find: "testnext(ls, 59 /* (';').charCodeAt(0) */);  /* skip optional semicolon */",
    replace: '',
  },
  {
    reason: 'any expression statement other than a call is an assignment',
    find: "if (ls.t.token === 61 /* ('=').charCodeAt(0) */ || ls.t.token === 44 /* (',').charCodeAt(0) */) {",
    replace: 'if (v.v.k !== expkind.VCALL) {',
  },
  {
    reason: 'a call has the line of its arguments, whose `(` must not start a new line',
    find: 'const funcargs = function(ls, f, line) {',
    replace: `const funcargs = function(ls, f) {
      let line = ls.linenumber;
      if (ls.t.token === 40 && line !== ls.lastline)
        llex.luaX_syntaxerror(ls, "ambiguous syntax (function call x new statement)");`,
  },
  {
    reason: 'a vararg function has the implicit local `arg`',
    find: 'f.is_vararg = true;  /* declared vararg */',
    replace: 'f.is_vararg = f.hasArg = true; new_localvarliteral(ls, "arg"); nparams++;',
  },
];

const CONTROL_FLOW_PATCHES: readonly Patch[] = [
  {
    reason: '`break` is a jump to the end of the loop, not a `goto`',
    find: 'const gotostat = function(ls, pc) {',
    findEnd: '\n};',
    replace: `const breakstat = function(ls) {
      let fs = ls.fs, bl = fs.bl, upval = 0;
      for (; bl && !bl.isloop; bl = bl.previous) upval |= bl.upval;
      if (!bl) llex.luaX_syntaxerror(ls, "no loop to break");
      if (upval) closeupvalues(fs, bl);
      bl.breaklist = luaK_concat(fs, bl.breaklist, luaK_jump(fs));
    };`,
  },
  {
    reason: 'the jump of `break` has the line of that keyword',
    find: 'gotostat(ls, luaK_jump(ls.fs));',
    replace: 'llex.luaX_next(ls); breakstat(ls);',
  },
  {
    reason: 'a loop collects the jumps of its `break` statements',
    find: 'bl.isloop = isloop;',
    replace: 'bl.isloop = isloop; bl.breaklist = NO_JUMP;',
  },
  {
    reason: 'upvalues are closed by an instruction of their own, after the locals have left the scope',
    find: 'const leaveblock = function(fs) {',
    findEnd: '\n};',
    replace: `const closeupvalues = function(fs, bl) {
      luaK_codeAsBx(fs, OP_JMP, bl.nactvar + 1, 0);
    };
    const leaveblock = function(fs) {
      let bl = fs.bl;
      fs.bl = bl.previous;
      removevars(fs, bl.nactvar);
      if (bl.previous && bl.upval) closeupvalues(fs, bl);
      fs.freereg = fs.nactvar;
      luaK_patchtohere(fs, bl.breaklist);
    };`,
  },
  {
    reason: 'closing upvalues needs this opcode',
    find: '        OP_GETUPVAL,',
    replace: 'OP_GETUPVAL, OP_JMP,',
  },
  {
    reason: '`repeat` closes its upvalues separately for leaving and for repeating',
    find: 'luaK_patchclose(fs, condexit, bl2.nactvar);\n    leaveblock(fs);',
    replace: `{ breakstat(ls); luaK_patchtohere(fs, condexit); leaveblock(fs); condexit = luaK_jump(fs); }
      else leaveblock(fs);`,
  },
  {
    reason: 'the test of an `if` has the line of its condition, and `if … then break` is no special case',
    find: 'expr(ls, v);  /* read condition */\n    checknext(ls, R.TK_THEN);',
    findEnd: 'jf = v.f;\n    }',
    replace: 'jf = cond(ls); checknext(ls, R.TK_THEN); enterblock(fs, bl, false);',
  },
  {
    reason: 'locals are out of scope at the final `return`',
    find: 'luaK_ret(fs, 0, 0);  /* final return */\n    leaveblock(fs);',
    replace: 'leaveblock(fs); luaK_ret(fs, 0, 0);',
  },
  {
    reason: 'the back jump of a generic `for` has the line of the last statement',
    find: 'luaK_patchlist(fs, endfor, prep + 1);\n    luaK_fixline(fs, line);',
    replace: 'luaK_patchlist(fs, endfor, prep + 1); if (isnum) luaK_fixline(fs, line);',
  },
];

const LIMIT_PATCHES: readonly Patch[] = [
  {
    reason: 'the message for a limit has other words, and names no token',
    find: 'let msg = lobject.luaO_pushfstring(L, to_luastring("too many %s (limit is %d) in %s", true),',
    findEnd: 'llex.luaX_syntaxerror(fs.ls, msg);',
    replace: 'semerror(fs.ls, where + " has more than " + limit + " " + what);',
  },
  {
    reason: 'too much nesting has its own message',
    find: 'checklimit(ls.fs, L.nCcalls, LUAI_MAXCCALLS, to_luastring("JS levels", true));',
    replace: 'if (L.nCcalls > LUAI_MAXCCALLS) semerror(ls, "chunk has too many syntax levels");',
  },
  {
    reason: 'too many assignment targets have their own message',
    find: 'checklimit(ls.fs, nvars + ls.L.nCcalls, LUAI_MAXCCALLS, to_luastring("JS levels", true));',
    replace: 'checklimit(ls.fs, nvars, LUAI_MAXCCALLS - ls.L.nCcalls, "variables in assignment");',
  },
  {
    reason: 'a function has at most 60 upvalues, not counting the table of globals',
    find: 'checklimit(fs, fs.nups + 1, lfunc.MAXUPVAL, to_luastring("upvalues", true));',
    replace: `if (name !== fs.ls.envn)
      checklimit(fs, fs.nups + (searchupvalue(fs, fs.ls.envn) < 0 ? 1 : 0), 60, "upvalues");`,
  },
  {
    reason: 'the number of inner functions is limited',
    find: 'f.p[fs.np++] = clp;',
    replace: 'fs.np = f.addFunction(clp);',
  },
];

const CODE_GENERATOR_PATCHES: readonly Patch[] = [
  { reason: 'a function has fewer than 250 registers', find: 'MAXREGS = 255;', replace: 'MAXREGS = 250;' },
  {
    reason: 'running out of registers has another message',
    find: 'function or expression needs too many registers',
    replace: 'function or expression too complex',
  },
  {
    reason: 'in `t[k] = v` and `t[k]`, an upvalue `t` is read before `k` and `v` are evaluated',
    find: 'if (e.k !== lparser.expkind.VUPVAL || hasjumps(e))',
    replace: '',
  },
  {
    reason: 'registers start as nil, so the first `local x` of a function needs no instruction',
    find: 'let l = from + n - 1;',
    replace: 'if (fs.pc === 0 && fs.lasttarget < 0 && from >= fs.nactvar) return; let l = from + n - 1;',
  },
  {
    reason: 'there is no previous instruction to merge with at the start of a function',
    find: 'if (fs.pc > fs.lasttarget) {',
    replace: 'if (fs.pc > 0 && fs.pc > fs.lasttarget) {',
  },
  {
    reason: 'a range of nils is only extended upwards',
    find: '(from <= pfrom && pfrom <= l + 1)',
    replace: 'false',
  },
  {
    reason: 'a unary operator has the line of its last token',
    find: 'luaK_fixline(fs, line);\n};\n\n/*\n** Emit code for binary',
    replace: '};\n/* Emit code for binary',
  },
  {
    reason: 'a binary operator has the line of its last token',
    find: 'luaK_fixline(fs, line);\n};\n\n\n/*\n** Emit code for comparisons',
    replace: '};\n/* Emit code for comparisons',
  },
  {
    reason: 'for speed, pending jumps are only patched if there are any',
    find: 'dischargejpc(fs);',
    replace: 'if (fs.jpc !== NO_JUMP) dischargejpc(fs);',
  },
  {
    reason: 'an expression that yields zero is folded too',
    find: 'isNaN(n) || n === 0',
    replace: 'isNaN(n)',
  },
  {
    reason: 'each function has its own constants, in which 0 and -0 are the same',
    find: 'const addk = function(fs, key, v) {',
    findEnd: '\n};',
    replace: 'const addk = function(fs, key, v) { return fs.f.addConstant(v.value); };',
  },
];

/** The parser runs without fengari's VM, so there is no Lua stack to anchor its objects on. */
const WITHOUT_VM_PATCHES: readonly Patch[] = [
  {
    reason: 'the main function is not pushed on a stack',
    find: 'let cl = lfunc.luaF_newLclosure(L, 1);',
    findEnd: 'sethvalue(lexstate.h);',
    replace: 'let cl = {};',
  },
  { reason: 'nothing is popped from a stack', find: 'delete L.stack[--L.top];', replace: '' },
];

/**
 * Patches that make fengari faster. A new process compiles its first scripts before V8 has optimised anything, so every
 * call and allocation matters.
 */
const SPEED_PATCHES: readonly Patch[] = [
  {
    reason: 'for speed, integer fields start as 0: after NaN, V8 would box every value that they hold',
    find: ' NaN',
    replace: ' 0',
    replacesAll: true,
  },
  {
    reason: 'for speed, looking up a local variable makes no calls',
    find: 'for (let i = fs.nactvar - 1; i >= 0; i--) {',
    findEnd: '.varname))',
    replace: `const active = fs.ls.dyd.actvar.arr, first = fs.firstlocal, locals = fs.f.locvars;
      for (let i = fs.nactvar - 1; i >= 0; i--) { if (locals[active[first + i].idx].varname === n)`,
  },
];

/** The files of fengari that tidelock runs, in load order, with their patches. */
export const PATCHES_BY_FILE: Readonly<Record<string, readonly Patch[]>> = {
  'lopcodes.js': [
    {
      reason: 'for speed, an instruction decodes its operands on demand instead of after every change',
      find: 'const fullins = function(ins) {',
      findEnd: '\n};',
      replace: `class Instruction {
        constructor(code) { this.code = code; }
        get opcode() { return this.code & 0x3f; }
        get A() { return (this.code >> 6) & 0xff; }
        get B() { return this.code >>> 23; }
        get C() { return (this.code >> 14) & 0x1ff; }
        get sBx() { return (this.code >>> 14) - MAXARG_sBx; }
      }
      const fullins = (ins) => (typeof ins === "number" ? new Instruction(ins) : ins);`,
    },
    {
      reason: 'for speed, setting an operand makes no calls',
      find: 'i.code = (i.code & MASK0(size, pos))',
      findEnd: 'return fullins(i);',
      replace: 'const mask = ((1 << size) - 1) << pos; i.code = (i.code & ~mask) | ((v << pos) & mask);',
    },
  ],
  'lcode.js': CODE_GENERATOR_PATCHES,
  'lparser.js': [
    ...GRAMMAR_PATCHES,
    ...CONTROL_FLOW_PATCHES,
    ...LIMIT_PATCHES,
    ...WITHOUT_VM_PATCHES,
    ...SPEED_PATCHES,
    {
      reason: 'the first instruction is not a jump target',
      find: 'fs.lasttarget = 0;',
      replace: 'fs.lasttarget = -1;',
    },
    {
      // The language server and the debug adapter run on the editor's Node, which may be 22.
      reason: 'Node 22 can miscompile the two comparisons, so that `local a, b = ...` sets b to nil',
      find: 'return k === expkind.VCALL || k === expkind.VVARARG;',
      replace: 'return ((1 << k) & ((1 << expkind.VCALL) | (1 << expkind.VVARARG))) !== 0;',
    },
  ],
};
