/** The commands of `tidelock debug`. Their names and abbreviations follow gdb and redis-server's Lua debugger. */
import { fromText } from '../../../base/bytes.ts';
import { splitArguments } from '../../../base/split-arguments.ts';
import type { ExpandedScript } from '../../../embedded/scripting/include/expanded-script.ts';
import type { Direction, StepKind } from '../../../script-tools/debugger/navigator.ts';
import type { ScriptDebugger, ShownResult } from '../../../script-tools/debugger/script-debugger.ts';
import {
  type Breakpoint,
  type Breakpoints,
  checkPendingBreakpoint,
  locateBreakpoint,
  PENDING_MESSAGE,
} from '../target/breakpoints.ts';
import { findSourceFile } from '../target/code-line.ts';
import type { View } from './view.ts';

/** The debugging session that the commands operate on. */
export interface Session {
  readonly script: ScriptDebugger;
  readonly expanded: ExpandedScript;
  readonly view: View;
  readonly breakpoints: Breakpoints;
  /** Steps through the script, and shows the new position. */
  move(move: StepKind, direction: Direction, times?: number): Promise<void>;
  /** Jumps to a step number, and shows the new position. */
  goTo(step: number): Promise<void>;
  /**
   * Whether the script was called by a shell command that is being debugged, such as `npm test`. That command resumes
   * after the script has finished.
   */
  readonly isCalledByProgram: boolean;
  endSession(ending: 'quit' | 'detach'): void;
}

interface DebugCommand {
  /** The full name, followed by its aliases. */
  readonly names: readonly [string, ...string[]];
  readonly parameters?: string;
  readonly help: string;
  /** Whether an empty line repeats this command. */
  readonly isRepeatable?: true;
  readonly run: (session: Session, text: string) => void | Promise<void>;
}

/** How many lines `list` shows before and after the current one. */
const CONTEXT_LINES = 5;

const createStepCommand = (
  move: StepKind,
  direction: Direction,
): Pick<DebugCommand, 'parameters' | 'isRepeatable' | 'run'> => ({
  parameters: move === 'into' || move === 'over' ? '[times]' : '',
  isRepeatable: true,
  run: (session, text) => session.move(move, direction, Number.parseInt(text, 10) || 1),
});

export const COMMANDS: readonly DebugCommand[] = [
  {
    names: ['step', 's'],
    help: 'step to the next line, entering function calls',
    ...createStepCommand('into', 'forward'),
  },
  {
    names: ['next', 'n'],
    help: 'step to the next line, over function calls',
    ...createStepCommand('over', 'forward'),
  },
  {
    names: ['finish', 'f'],
    help: 'run until the current function returns',
    ...createStepCommand('out', 'forward'),
  },
  {
    names: ['continue', 'c'],
    help: 'run to the next breakpoint or watched change',
    ...createStepCommand('on', 'forward'),
  },
  {
    names: ['back', 'reverse-step', 'rs'],
    help: 'step back to the previous line, entering function calls',
    ...createStepCommand('into', 'back'),
  },
  {
    names: ['reverse-next', 'rn'],
    help: 'step back to the previous line, over function calls',
    ...createStepCommand('over', 'back'),
  },
  {
    names: ['reverse-finish', 'rf'],
    help: 'run backwards to the call of the current function',
    ...createStepCommand('out', 'back'),
  },
  {
    names: ['reverse-continue', 'rc'],
    help: 'run backwards to the previous breakpoint or watched change',
    ...createStepCommand('on', 'back'),
  },
  {
    names: ['goto', 'g'],
    parameters: 'step',
    help: 'jump to a step number, as shown by "calls" and "wrote"',
    run: (session, text) => goTo(session, text),
  },
  { names: ['restart'], help: 'go back to the first line', run: (session) => goTo(session, '1') },
  {
    names: ['break', 'b'],
    parameters: '[[file:]line [if expression]]',
    help: 'set or list breakpoints; "break -12" removes one, "break 0" removes all',
    run: changeBreakpoints,
  },
  {
    names: ['watch'],
    parameters: '[expression | key name]',
    help: 'stop when a value changes, or when a key is written',
    run: watch,
  },
  { names: ['unwatch'], help: 'remove all watches', run: ({ script }) => script.navigator.watches.clear() },
  {
    names: ['print', 'p'],
    parameters: '[expression]',
    help: 'show a value, or all variables',
    run: printExpression,
  },
  {
    names: ['list', 'l'],
    parameters: '[line [context]]',
    help: 'show the source around a line',
    run: ({ view, script }, text) => {
      const [line, context = CONTEXT_LINES] = text.split(/\s+/).filter(Boolean).map(Number);
      const origin = view.locationOf(script);
      view.printSource(script, { ...origin, line: line || origin.line }, context);
    },
  },
  {
    names: ['whole', 'w'],
    help: 'show the whole file',
    run: ({ view, script }) => view.printSource(script, view.locationOf(script), Number.POSITIVE_INFINITY),
  },
  {
    names: ['trace', 't', 'bt', 'where'],
    help: 'show the call stack',
    run: ({ view, script }) => {
      for (const { name = '(script)', line } of script.stackFrames)
        view.print(`${name}, ${view.formatLineLocation(line)}`);
    },
  },
  {
    names: ['calls'],
    help: 'list the Redis commands so far, with their step and line',
    run: ({ view, script }) => {
      for (const call of script.commandsFrom(0)) view.printCommandWithStep(call);
    },
  },
  {
    names: ['wrote'],
    parameters: 'key',
    help: 'show the last Redis command that wrote a key',
    run: ({ view, script }, text) => {
      if (text === '') return view.error('usage: wrote <key>');
      const call = script.lastWriteTo(splitArguments(fromText(text))?.[0] ?? fromText(text));
      if (call === undefined) view.print('the script has not written that key yet');
      else view.printCommandWithStep(call);
    },
  },
  {
    names: ['eval', 'e'],
    parameters: 'code',
    help: 'run Lua code here; it can change variables',
    run: ({ view, script }, text) => showResult(view, script.execute(fromText(text))),
  },
  {
    names: ['redis', 'r'],
    parameters: 'command',
    help: 'run a Redis command here',
    run: ({ view, script }, text) => {
      const args = splitArguments(fromText(text));
      if (args === undefined || args.length === 0)
        view.error('usage: redis <command>, as in "redis GET key"');
      else view.print(script.runCommand(args));
    },
  },
  {
    names: ['help', 'h', '?'],
    help: 'show this list',
    run: ({ view }) => printHelp((line) => view.print(line)),
  },
  {
    names: ['detach'],
    help: 'stop debugging, and let your program run to its end',
    run: (session) => {
      if (session.isCalledByProgram) session.endSession('detach');
      else session.view.error('"detach" only works when you debug a command, such as npm test: use "quit"');
    },
  },
  {
    names: ['quit', 'q', 'exit'],
    help: 'exit the debugger, and stop your program',
    run: (session) => session.endSession('quit'),
  },
];

/** Finds a command by its name, an alias, or an unambiguous prefix of its name. */
export function findCommand(name: string): DebugCommand | undefined {
  const exact = COMMANDS.find(({ names }) => names.includes(name));
  const similar = COMMANDS.filter(({ names }) => names[0].startsWith(name));
  return exact ?? (similar.length === 1 ? similar[0] : undefined);
}

const HELP_COLUMN_WIDTH = 38;

function printHelp(print: (line: string) => void): void {
  for (const { names, parameters = '', help: text } of COMMANDS)
    print(`${`${names.join(', ')} ${parameters}`.trimEnd().padEnd(HELP_COLUMN_WIDTH)}  ${text}`);
  print('An empty line repeats the last stepping command.');
}

function showResult(view: View, result: ShownResult): void {
  if ('error' in result) view.error(result.error);
  else view.print(result.text);
}

async function goTo(session: Session, text: string): Promise<void> {
  const step = Number.parseInt(text, 10);
  if (step > 0) await session.goTo(step);
  else session.view.error('usage: goto <step>, as in "goto 12"');
}

function printExpression({ script, view }: Session, text: string): void {
  if (text !== '') {
    showResult(view, script.inspect(fromText(text)));
    return;
  }
  const variables = script.variablesOf();
  for (const { name, text: value } of variables) view.print(`${name} = ${value}`);
  if (variables.length === 0) view.print('no variables here');
}

const BREAKPOINT_PATTERN = /^(-)?(?:(\S+):)?(\d+)(?:\s+if\s+(\S.*))?$/s;

function changeBreakpoints(session: Session, text: string): void {
  const { view, breakpoints } = session;
  const [, minus, file = view.locationOf(session.script).file, given, condition] =
    BREAKPOINT_PATTERN.exec(text) ?? [];
  if (text !== '' && given === undefined)
    view.error('usage: "break 12", "break 12 if n > 3", or "break -12" to remove it');
  else if (Number(given) === 0) breakpoints.all = [];
  else if (given !== undefined) {
    const problem = changeBreakpoint(session, { file, line: Number(given), condition }, minus !== undefined);
    if (problem !== undefined) view.error(fromText(problem));
  }
  for (const [i, placed] of breakpoints.applyTo(session).entries()) {
    const { file, line, condition } = breakpoints.all[i]!;
    if ('line' in placed) view.printBreakpoint(placed.line, condition);
    else
      view.print(
        fromText(`  #${file}:${line}, ${placed.cause === 'elsewhere' ? PENDING_MESSAGE : placed.problem}`),
      );
  }
}

/** Sets or removes a breakpoint. Returns an error message if that isn't possible. */
function changeBreakpoint(session: Session, wanted: Breakpoint, isRemoved: boolean): string | undefined {
  const { breakpoints } = session;
  const placed = locateBreakpoint(isRemoved ? { ...wanted, condition: undefined } : wanted, session);
  if ('problem' in placed)
    return session.isCalledByProgram && placed.cause === 'elsewhere'
      ? changePendingBreakpoint(session, wanted, isRemoved)
      : placed.problem;
  const others = breakpoints.all.filter((each) => {
    const other = locateBreakpoint({ ...each, condition: undefined }, session);
    return !('line' in other && other.line === placed.line);
  });
  if (isRemoved && others.length === breakpoints.all.length)
    return `there is no breakpoint at line ${wanted.line} of ${wanted.file}`;
  breakpoints.all = isRemoved ? others : [...others, wanted];
  return undefined;
}

/** Sets or removes a breakpoint in a script that the debugged command hasn't called yet. */
function changePendingBreakpoint(
  { breakpoints, expanded }: Session,
  given: Breakpoint,
  isRemoved: boolean,
): string | undefined {
  const wanted = { ...given, file: findSourceFile(expanded, given.file) ?? given.file };
  const problem = checkPendingBreakpoint(wanted);
  if (problem !== undefined) return problem;
  const others = breakpoints.all.filter(({ file, line }) => file !== wanted.file || line !== wanted.line);
  breakpoints.all = isRemoved ? others : [...others, wanted];
  return undefined;
}

function watch({ script, view }: Session, text: string): void {
  const { navigator } = script;
  const key = /^key\s+(\S.*)$/s.exec(text)?.[1];
  const problem = key === undefined && text !== '' ? script.validateExpression(fromText(text)) : undefined;
  if (problem !== undefined) view.error(`cannot watch this expression: ${problem}`);
  else if (key !== undefined) navigator.watches.addKey(splitArguments(fromText(key))?.[0] ?? fromText(key));
  else if (text !== '') navigator.watches.add(fromText(text), navigator.frameIdAt(0));
  for (const each of navigator.watches.descriptions) view.print(`watching ${each}`);
}
