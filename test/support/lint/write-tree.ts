/** Writes a syntax tree as Lua. */
import type {
  Block,
  Expression,
  FunctionBody,
  Statement,
  TableItem,
  Variable,
} from '../../../src/script-tools/lint/syntax/tree.ts';

export function writeBlock({ statements }: Block): string {
  return statements.map((each) => `${writeStatement(each)}\n`).join('');
}

const list = (expressions: readonly Expression[]): string => expressions.map(write).join(', ');
const names = (variables: readonly Variable[]): string => variables.map(({ name }) => name).join(', ');

function writeStatement(s: Statement): string {
  switch (s.kind) {
    case 'local':
      return `local ${names(s.variables)}${s.values.length > 0 ? ` = ${list(s.values)}` : ''}`;
    case 'function':
      return `local function ${s.variable.name}${writeBody(s.body)}`;
    case 'assignment':
      return writeAssignment(s.targets, s.values);
    case 'call':
      return write(s.call);
    case 'do':
      return `do ${writeBlock(s.block)} end`;
    case 'if': {
      const clauses = s.clauses.map(
        ({ condition, block }) => `if ${write(condition)} then ${writeBlock(block)}`,
      );
      return `${clauses.join(' else')}${s.elseBlock === undefined ? '' : ` else ${writeBlock(s.elseBlock)}`} end`;
    }
    case 'return':
      return `return ${list(s.values)}`;
    case 'break':
      return 'break';
    case 'while':
      return `while ${write(s.condition)} do ${writeBlock(s.block)} end`;
    case 'repeat':
      return `repeat ${writeBlock(s.block)} until ${write(s.condition)}`;
    case 'numbers':
    case 'each':
      return `for ${names(s.variables)} ${s.kind === 'each' ? 'in' : '='} ${list(s.values)} do ${writeBlock(s.block)} end`;
  }
}

/** `function a.b()` is an assignment in the tree, but compiles to different bytecode than `a.b = function()`. */
function writeAssignment(targets: readonly Expression[], values: readonly Expression[]): string {
  const [target] = targets;
  const [value] = values;
  const isStatement = value?.kind === 'function' && target !== undefined && value.at < target.at;
  if (!isStatement) return `${list(targets)} = ${list(values)}`;
  return `function ${write(target)}${writeBody(value.body)}`;
}

function writeBody({ parameters, isVararg, block }: FunctionBody): string {
  const all = [...parameters.map(({ name }) => name), ...(isVararg ? ['...'] : [])];
  return `(${all.join(', ')}) ${writeBlock(block)} end`;
}

function write(e: Expression): string {
  switch (e.kind) {
    case 'nil':
    case 'true':
    case 'false':
      return e.kind;
    case 'varargs':
      return '...';
    case 'opaque':
      throw new Error('a part is missing');
    case 'number':
      return numeral(e.value);
    case 'string':
      return quoted(e.value);
    case 'function':
      return `function${writeBody(e.body)}`;
    case 'name':
      return e.name;
    case 'group':
      return `(${write(e.inner)})`;
    case 'index':
      return e.key.kind === 'string' && /^[a-z_]\w*$/i.test(e.key.value) && !KEYWORDS.has(e.key.value)
        ? `${write(e.object)}.${e.key.value}`
        : `${write(e.object)}[${write(e.key)}]`;
    case 'call':
      return `${write(e.callee)}(${list(e.args)})`;
    case 'method':
      return `${write(e.object)}:${e.name}(${list(e.args)})`;
    case 'unary':
      return `${e.operator} ${operand(e.operand)}`;
    case 'binary':
      return `${operand(e.left)} ${e.operator} ${operand(e.right)}`;
    case 'table':
      return `{ ${e.items.map(writeItem).join(', ')} }`;
  }
}

const KEYWORDS = new Set(
  'and break do else elseif end false for function if in local nil not or repeat return then true until while'.split(
    ' ',
  ),
);

/** Parentheses have no effect around an expression that has a single value. */
function operand(e: Expression): string {
  return e.kind === 'binary' || e.kind === 'unary' ? `(${write(e)})` : write(e);
}

function writeItem({ key, value }: TableItem): string {
  return key === undefined ? write(value) : `[${write(key)}] = ${write(value)}`;
}

function numeral(value: number): string {
  return value === Number.POSITIVE_INFINITY ? '1e999' : String(value);
}

function quoted(text: string): string {
  const escaped = text.replace(/[^ !#-[\]-~]/g, (each) => `\\${String(each.charCodeAt(0)).padStart(3, '0')}`);
  return `"${escaped}"`;
}
