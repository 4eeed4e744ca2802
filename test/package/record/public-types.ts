/**
 * Records the public names and types of a release, and checks that a later version still offers them.
 *
 * A record is a tree, with one line for each export, member, parameter and result. A line lists the kinds of value that
 * it can have, and the direction in which they flow. Whatever a program could pass (`<`) must still be accepted, and
 * whatever it receives (`>`) must still be of a kind that it knows. Types that no function mentions only need to keep
 * their members (`=`). Generic types and the insides of classes that aren't exported are not compared.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';

type Flow = '<' | '>' | '=';

interface Entry {
  /** `.member`, `(1)` for a parameter, `new(1)`, `()` or `new()` for a result, `[]`, `await`, or an export's name. */
  readonly step: string;
  readonly flow: Flow;
  readonly kinds: readonly string[];
  readonly children: Entry[];
}

const OPPOSITE = { '<': '>', '>': '<', '=': '=' } as const;
/** Matches every other kind. It stands for `any` and for generic types. */
const ANY = 'any';
const { TypeFlags, SymbolFlags, SignatureKind } = ts;
const PRIMITIVES = [
  [TypeFlags.Any | TypeFlags.Instantiable, ANY],
  [TypeFlags.Unknown, 'unknown'],
  [TypeFlags.Undefined | TypeFlags.Void, 'undefined'],
  [TypeFlags.Null, 'null'],
  [TypeFlags.NumberLike, 'number'],
  [TypeFlags.BooleanLike, 'boolean'],
  [TypeFlags.BigIntLike, 'bigint'],
  [TypeFlags.ESSymbolLike, 'symbol'],
] as const;

/** The declarations of the package in a directory. */
export class PublicTypes {
  readonly #root: string;
  readonly #checker: ts.TypeChecker;
  /** The type of each export, by a name such as `tidelock/lab value runLab`. */
  readonly #exports = new Map<string, ts.Type>();
  readonly #exported = new Set<ts.Symbol>();

  constructor(root: string) {
    this.#root = ts.sys.realpath?.(root) ?? root;
    const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
      exports: Record<string, { import?: { types: string }; types?: string }>;
    };
    const files = Object.entries(exports).flatMap(([name, entry]) => {
      const types = entry.import?.types ?? entry.types;
      return types === undefined ? [] : [[name.replace('.', 'tidelock'), join(this.#root, types)] as const];
    });
    const options = { strict: true, module: ts.ModuleKind.Node16, lib: ['lib.esnext.d.ts'], types: ['node'] };
    const program = ts.createProgram(
      files.map(([, file]) => file),
      options,
    );
    this.#checker = program.getTypeChecker();
    for (const [name, file] of files) {
      const module = this.#checker.getSymbolAtLocation(program.getSourceFile(file) as ts.SourceFile);
      for (const each of module === undefined ? [] : this.#checker.getExportsOfModule(module))
        this.#add(name, each);
    }
  }

  #add(module: string, named: ts.Symbol): void {
    const checker = this.#checker;
    const symbol = named.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(named) : named;
    this.#exported.add(symbol);
    if (symbol.flags & SymbolFlags.Value)
      this.#exports.set(`${module} value ${named.name}`, checker.getTypeOfSymbol(symbol));
    if (symbol.flags & SymbolFlags.Type)
      this.#exports.set(`${module} type ${named.name}`, checker.getDeclaredTypeOfSymbol(symbol));
  }

  /** Walks breadth first, and lists the members of a type only where it first occurs. */
  record(): string {
    const roots: Entry[] = [];
    const seen = { '<': new Set<ts.Type>(), '>': new Set<ts.Type>(), '=': new Set<ts.Type>() };
    const queue: { readonly entry: Entry; readonly types: readonly ts.Type[] }[] = [];
    const enter = (step: string, flow: Flow, types: readonly ts.Type[]): Entry => {
      const entry = { step, flow, kinds: this.#kindsOf(types), children: [] };
      queue.push({ entry, types });
      return entry;
    };
    for (const kind of [' value ', ' type ']) {
      for (const [name, type] of this.#exports)
        if (name.includes(kind)) roots.push(enter(name, kind === ' value ' ? '>' : '=', membersOf(type)));
      for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
        const { flow, children } = next.entry;
        const isNew = (type: ts.Type): boolean =>
          !seen[flow].has(type) && (flow !== '=' || !(seen['<'].has(type) || seen['>'].has(type)));
        if (!next.types.some((type) => this.#isOpen(type) && isNew(type))) continue;
        for (const type of next.types) seen[flow].add(type);
        for (const [step, types] of this.#stepsFrom(next.types.filter((type) => this.#isOpen(type))))
          children.push(enter(step, this.#flowAfter(flow, step, types), types));
      }
    }
    return roots.map((root) => format(root, '')).join('');
  }

  /** A program passes on the instances of our classes that it was given, but doesn't implement them. */
  #flowAfter(flow: Flow, step: string, types: readonly ts.Type[]): Flow {
    const next = /\(\d+\)$/.test(step) ? OPPOSITE[flow] : flow;
    return next === '<' && types.some((type) => (type.getSymbol()?.flags ?? 0) & SymbolFlags.Class)
      ? '='
      : next;
  }

  /** Returns a sentence for each thing that a program written against the record can no longer do. */
  breaksOf(record: string): readonly string[] {
    return parse(record).flatMap((entry) => {
      const type = this.#exports.get(entry.step);
      return this.#check(entry, type && membersOf(type), `${entry.step} `);
    });
  }

  #check({ flow, kinds, children }: Entry, types: readonly ts.Type[] | undefined, path: string): string[] {
    if (types === undefined) return [`${path.trim()} is gone`];
    const present = this.#kindsOf(types);
    if (present.includes(ANY)) return [];
    const refused = flow === '<' ? kinds.filter((kind) => kind !== ANY && !covers(present, kind)) : [];
    // New string values, such as error codes, are allowed.
    const known = kinds.map((kind) => (kind.startsWith('"') ? 'string' : kind));
    const surprising = flow === '>' ? present.filter((kind) => !covers(known, kind)) : [];
    const steps = this.#stepsFrom(types, { withForeign: true });
    const problems = [
      ...refused.map((kind) => `${path} no longer accepts ${kind}`),
      ...surprising.map((kind) => `${path} can now be ${kind}`),
    ];
    for (const [step, added] of children.length === 0 ? [] : this.#stepsFrom(types)) {
      const isPassed = /\(\d+\)$/.test(step) ? flow === '>' : flow === '<' && step.startsWith('.');
      const isNeeded = isPassed && !covers(this.#kindsOf(added), 'undefined');
      if (isNeeded && !children.some((child) => child.step === step))
        problems.push(`${path}${step} is now required`);
    }
    return [
      ...problems,
      ...children.flatMap((child) => this.#check(child, steps.get(child.step), path + child.step)),
    ];
  }

  /** Whether a type's members are part of our API. */
  #isOpen(type: ts.Type): boolean {
    if (!['object', 'function', 'array', 'promise'].includes(this.#kindOf(type))) return false;
    const symbol = type.getSymbol();
    if (symbol === undefined || ['array', 'promise'].includes(this.#kindOf(type))) return true;
    return symbol.flags & SymbolFlags.Class
      ? this.#exported.has(symbol) || symbol.name === 'Servers'
      : symbol.name === '__type' || this.#isOurs(symbol);
  }

  #isOurs(symbol: ts.Symbol): boolean {
    return (symbol.declarations ?? []).every((each) =>
      each.getSourceFile().fileName.startsWith(`${this.#root}/dist`),
    );
  }

  /**
   * Returns the types that each step leads to. Overloads and the members of a union are merged. Members that
   * another package declares are left out, unless `withForeign` is set.
   */
  #stepsFrom(
    types: readonly ts.Type[],
    { withForeign = false } = {},
  ): ReadonlyMap<string, readonly ts.Type[]> {
    const checker = this.#checker;
    const forms = { '.': [] as Map<string, ts.Type>[], '(': [] as Map<string, ts.Type>[] };
    const steps = new Map<string, readonly ts.Type[]>();
    const add = (step: string, type: ts.Type): void =>
      void steps.set(step, [...(steps.get(step) ?? []), ...membersOf(type)]);
    for (const type of types) {
      const kind = this.#kindOf(type);
      if (kind === 'array') add('[]', type.getNumberIndexType() ?? checker.getAnyType());
      if (kind === 'promise') add('await', checker.getAwaitedType(type) ?? checker.getAnyType());
      if (kind !== 'object' && kind !== 'function') continue;
      const members = type
        .getProperties()
        .filter(
          (each) =>
            (withForeign || this.#isOurs(each)) && !/^(#|__|prototype$)/.test(each.escapedName as string),
        );
      forms['.'].push(new Map(members.map((each) => [`.${each.name}`, checker.getTypeOfSymbol(each)])));
      const indexed = type.getStringIndexType();
      if (indexed !== undefined) add('[]', indexed);
      for (const [prefix, which] of [
        ['', SignatureKind.Call],
        ['new', SignatureKind.Construct],
      ] as const)
        for (const signature of checker.getSignaturesOfType(type, which)) {
          forms['('].push(
            new Map(
              signature.parameters.map((_, i) => [`${prefix}(${i + 1})`, this.#parameter(signature, i)]),
            ),
          );
          add(`${prefix}()`, signature.getReturnType());
        }
    }
    // A member or parameter that some alternatives lack is optional.
    for (const alternatives of Object.values(forms))
      for (const step of new Set(alternatives.flatMap((form) => [...form.keys()])))
        for (const form of alternatives) add(step, form.get(step) ?? checker.getUndefinedType());
    return steps;
  }

  #parameter(signature: ts.Signature, index: number): ts.Type {
    const symbol = signature.parameters[index]!;
    const type = signature.getTypeParameterAtPosition(index);
    const isRest =
      (symbol.valueDeclaration as ts.ParameterDeclaration | undefined)?.dotDotDotToken !== undefined;
    return isRest ? this.#checker.getNullableType(type, TypeFlags.Undefined) : type;
  }

  #kindsOf(types: readonly ts.Type[]): readonly string[] {
    return [...new Set(types.map((type) => this.#kindOf(type)))].sort();
  }

  #kindOf(type: ts.Type): string {
    if (type.isStringLiteral()) return JSON.stringify(type.value);
    const parts = type.isIntersection() ? type.types : [type];
    if (parts.some(({ flags }) => flags & TypeFlags.StringLike)) return 'string';
    const primitive = PRIMITIVES.find(([mask]) => parts.some(({ flags }) => flags & mask));
    if (primitive !== undefined) return primitive[1];
    if (this.#checker.isArrayType(type) || this.#checker.isTupleType(type)) return 'array';
    if (/^Promise(Like)?$/.test(type.getSymbol()?.name ?? '')) return 'promise';
    return type.getCallSignatures().length + type.getConstructSignatures().length > 0 ? 'function' : 'object';
  }
}

function membersOf(type: ts.Type): readonly ts.Type[] {
  return type.flags & TypeFlags.Never ? [] : type.isUnion() ? type.types : [type];
}

function covers(kinds: readonly string[], kind: string): boolean {
  const wider = kind.startsWith('"')
    ? 'string'
    : ['array', 'function', 'promise'].includes(kind)
      ? 'object'
      : kind;
  return kinds.some((each) => [kind, wider, ANY, 'unknown'].includes(each));
}

function format({ step, flow, kinds, children }: Entry, indent: string): string {
  const line = `${indent}${step} ${flow} ${kinds.join('|')}`.trimEnd();
  return `${line}\n${children.map((child) => format(child, `${indent} `)).join('')}`;
}

function parse(record: string): readonly Entry[] {
  const levels: Entry[][] = [[]];
  for (const [, indent = '', step = '', flow, kinds] of record.matchAll(/^( *)(.+?) ([<>=])(?: (.*))?$/gm)) {
    const entry: Entry = { step, flow: flow as Flow, kinds: kinds?.split('|') ?? [], children: [] };
    levels[indent.length]?.push(entry);
    levels[indent.length + 1] = entry.children;
  }
  return levels[0] ?? [];
}
