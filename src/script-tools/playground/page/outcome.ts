/** Renders the results at one step of a run: the reply or the variables, the commands, and the data. */
import type {
  Command,
  GrowthPlot,
  Key,
  KeyList,
  ProfileResult,
  Run,
  StepState,
  ValueRow,
} from '../protocol.ts';
import { element, elementById } from './shared/element.ts';

/** Longer replies are truncated to keep the page responsive. A button copies the full reply. */
const MAX_REPLY_LENGTH = 20_000;
const MAX_PREVIEW_LENGTH = 200;
const REPLY_HIGHLIGHT_MS = 800;

/** Renders the reply if the script has finished, or else the variables at the current line. */
export function renderCurrentStep(run: Run, stepState: StepState): readonly Node[] {
  if (stepState.line !== undefined) return [...renderStopped(run, stepState), renderVariables(stepState)];
  return [renderReply(run)];
}

/** On a narrow screen the reply is below the editor, so the bottom bar repeats the start of it. */
export function showPreview({ reply = '', isError }: Run, { line }: StepState): void {
  const preview = elementById('preview', HTMLElement);
  preview.dataset.reply = line === undefined ? reply.slice(0, MAX_PREVIEW_LENGTH) : '';
  preview.classList.toggle('error', isError);
}

/** Scrolls the reply into view and highlights it, so that Run has a visible effect even if the reply is the same. */
export function revealReply(): void {
  const section = elementById('result', HTMLElement);
  // Inside an iframe, `block: 'start'` would also scroll the surrounding page.
  section.scrollIntoView({ block: window.parent === window ? 'start' : 'nearest' });
  section.animate({ backgroundColor: ['var(--soft)', 'transparent'] }, REPLY_HIGHLIGHT_MS);
}

function renderStopped({ stopMessage, stepCount }: Run, { step }: StepState): readonly Node[] {
  if (stopMessage === undefined || step !== stepCount) return [];
  return [element('p', { class: 'notice' }, stopMessage)];
}

function renderVariables({ variables }: StepState): Node {
  if (variables.length === 0) return element('p', { class: 'quiet' }, 'No variables yet.');
  return element(
    'dl',
    { class: 'variables' },
    ...variables.flatMap(({ name, text }) => [element('dt', {}, name), element('dd', {}, text)]),
  );
}

function renderReply({ reply = '', isError }: Run): Node {
  const shown = element(
    'pre',
    { class: isError ? 'reply error' : 'reply' },
    reply.slice(0, MAX_REPLY_LENGTH),
  );
  if (reply.length <= MAX_REPLY_LENGTH) return shown;
  const copy = element('button', { type: 'button' }, 'Copy the full reply');
  copy.addEventListener('click', () => void navigator.clipboard.writeText(reply));
  const size = `Showing the first ${MAX_REPLY_LENGTH.toLocaleString('en')} of ${reply.length.toLocaleString('en')} characters. `;
  return element('div', {}, shown, element('p', { class: 'quiet' }, size, copy));
}

/**
 * Renders the commands that the script called. Commands after the current step are dimmed.
 *
 * @param go called with a command's step when it is clicked
 */
export function renderCommands(run: Run, stepState: StepState, go: (step: number) => void): readonly Node[] {
  if (run.commandCount === 0)
    return [element('p', { class: 'quiet' }, "The script didn't call any Redis commands.")];
  const items = run.commands.map((command, index) => {
    const timing = index < stepState.commandCount ? '' : 'later';
    return renderCommand(command, command.step === stepState.step ? 'current' : timing, go);
  });
  const hidden = run.commandCount - run.commands.length;
  return [
    element('ol', { class: 'commands' }, ...items),
    ...(hidden > 0 ? [element('p', { class: 'quiet' }, `and ${hidden.toLocaleString('en')} more`)] : []),
  ];
}

/** Only the commands of the current step are shown in full. */
function renderCommand(command: Command, timing: 'current' | 'later' | '', go: (step: number) => void): Node {
  const { line, commandText, reply, isWrite, replicatedAs, step } = command;
  const shorten = (text: string) => (timing === 'current' ? text : text.slice(0, MAX_PREVIEW_LENGTH));
  const button = element(
    'button',
    { type: 'button', title: `Go to this call on line ${line}, and show all of it` },
    element('span', { class: 'line' }, `${line}`),
    element(
      'span',
      { class: isWrite ? 'words write' : 'words' },
      shorten(commandText),
      replicatedAs === undefined ? undefined : element('small', {}, `replicated as ${replicatedAs}`),
    ),
    element('span', { class: 'answer' }, shorten(reply)),
  );
  button.addEventListener('click', () => go(step));
  return element('li', { class: timing }, button);
}

const CHANGE_SIGNS = { new: '+', gone: '−', changed: '~' } as const;
const CHANGE_LABELS = { new: 'new', gone: 'deleted', changed: 'changed' } as const;

export function renderData({ keys, hiddenKeyCount }: KeyList): readonly Node[] {
  if (keys.length === 0) return [element('p', { class: 'quiet' }, 'There are no keys.')];
  return [
    ...[...new Set(keys.map(({ db }) => db))].flatMap((db) => [
      element('p', { class: 'database' }, `Database ${db}`),
      element('ul', { class: 'keys' }, ...keys.filter((key) => key.db === db).map(renderKey)),
    ]),
    ...(hiddenKeyCount > 0
      ? [element('p', { class: 'quiet' }, `and ${hiddenKeyCount.toLocaleString('en')} more keys`)]
      : []),
  ];
}

function renderKey({ name, type, size, ttlMs, change, rows, hiddenRowCount, hiddenChangeCount }: Key): Node {
  const hiddenChanges =
    change === 'changed' && hiddenChangeCount > 0
      ? `, ${hiddenChangeCount.toLocaleString('en')} of them changed`
      : '';
  const facts = [
    ...(type === 'string' ? [] : [formatTypeAndSize(type, size)]),
    ...(ttlMs === undefined ? [] : [`expires in ${formatDuration(ttlMs)}`]),
    ...(change === undefined ? [] : [CHANGE_LABELS[change]]),
  ];
  return element(
    'li',
    { class: change },
    element('h3', {}, name, element('small', {}, facts.join(' · '))),
    element('ul', {}, ...rows.map((part) => renderValueRow(part, change))),
    hiddenRowCount > 0
      ? element('p', { class: 'quiet' }, `and ${hiddenRowCount.toLocaleString('en')} more${hiddenChanges}`)
      : undefined,
  );
}

const ITEM_NOUNS_BY_TYPE: Readonly<Record<string, readonly [one: string, many: string]>> = {
  list: ['element', 'elements'],
  hash: ['field', 'fields'],
  set: ['member', 'members'],
  zset: ['member', 'members'],
  stream: ['entry', 'entries'],
};

/** Formats a key's type and size, such as `hash, 2 fields`. */
function formatTypeAndSize(type: string, size: number): string {
  const name = ITEM_NOUNS_BY_TYPE[type]?.[size === 1 ? 0 : 1];
  return name === undefined ? type : `${type}, ${size.toLocaleString('en')} ${name}`;
}

/**
 * Renders one field, member or element. It gets a +, − or ~ sign only if the key as a whole is neither new nor deleted.
 */
function renderValueRow({ name, text, previousText, change }: ValueRow, ofKey: Key['change']): Node {
  const sign = change === undefined || ofKey !== 'changed' ? '' : CHANGE_SIGNS[change];
  return element(
    'li',
    { class: change },
    element('span', { class: 'sign', 'aria-hidden': true }, sign),
    name === '' ? undefined : element('span', { class: 'name' }, name),
    previousText === undefined ? undefined : element('del', {}, previousText),
    text === ''
      ? undefined
      : element(change === 'gone' && ofKey === 'changed' ? 'del' : 'span', { class: 'text' }, text),
  );
}

const DURATION_UNITS = [
  [86_400_000, 'd'],
  [3_600_000, 'h'],
  [60_000, 'min'],
  [1000, 's'],
] as const;

/** Formats a duration in the largest unit that gives a whole number, such as `90 s` or `2 h`. */
function formatDuration(ms: number): string {
  const [size, unit] = DURATION_UNITS.find(([each]) => ms >= each && ms % each === 0) ?? [1, 'ms'];
  return `${(ms / size).toLocaleString('en')} ${unit}`;
}

const [PLOT_WIDTH, PLOT_HEIGHT] = [420, 150];
const PLOT_MARGIN = { top: 20, side: 32, bottom: 22 };

/** Shows the profiler's estimate with a log-log plot of its growth, or hides the panel if there is none. */
export function showCost(result: ProfileResult | undefined): void {
  const part = elementById('cost-part', HTMLElement);
  part.hidden = result === undefined;
  elementById('cost', HTMLElement).replaceChildren();
  if (result === undefined) return;
  const { summary, growth } = result;
  const trend = growth?.summary ?? 'To see how that grows, give it a collection with a few members.';
  elementById('cost', HTMLElement).append(
    element('p', {}, `${summary} ${trend}`),
    ...(growth === undefined || growth.points.length < 2 ? [] : [drawPlot(growth)]),
    ...(growth?.fix === undefined ? [] : [element('p', {}, growth.fix)]),
  );
  part.scrollIntoView({ block: 'nearest' });
}

function drawPlot({ points, limitMs }: GrowthPlot): SVGElement {
  const logs = [...points.map(({ ms }) => ms), limitMs].map(Math.log10);
  const [low, high] = [Math.min(...logs) - 0.5, Math.max(...logs)];
  const bottom = PLOT_HEIGHT - PLOT_MARGIN.bottom;
  const xOf = (i: number): number =>
    PLOT_MARGIN.side + (i * (PLOT_WIDTH - 2 * PLOT_MARGIN.side)) / (points.length - 1);
  const yOf = (ms: number): number =>
    bottom - ((Math.log10(ms) - low) / (high - low)) * (bottom - PLOT_MARGIN.top);
  const description = points.map(({ size, label }) => `${label} at ${size.toLocaleString('en')}`).join(', ');
  return shape(
    'svg',
    {
      viewBox: `0 0 ${PLOT_WIDTH} ${PLOT_HEIGHT}`,
      role: 'img',
      'aria-label': `Estimated time by size: ${description}`,
    },
    shape('line', { x1: 0, x2: PLOT_WIDTH, y1: bottom, y2: bottom }),
    shape('line', { class: 'limit', x1: 0, x2: PLOT_WIDTH, y1: yOf(limitMs), y2: yOf(limitMs) }),
    shape('text', { class: 'limit', x: 0, y: yOf(limitMs) - 4 }, `Redis's ${limitMs / 1000} s limit`),
    shape('polyline', {
      class: 'curve',
      points: points.map(({ ms }, i) => `${xOf(i)},${yOf(ms)}`).join(' '),
    }),
    ...points.flatMap(({ size, ms, label }, i) => [
      shape('circle', { cx: xOf(i), cy: yOf(ms), r: 3 }),
      shape('text', { class: 'estimate', x: xOf(i), y: yOf(ms) - 8 }, label),
      shape('text', { x: xOf(i), y: PLOT_HEIGHT - 6 }, size.toLocaleString('en')),
    ]),
  );
}

function shape(
  name: string,
  attributes: Readonly<Record<string, string | number>>,
  ...children: readonly (Node | string)[]
): SVGElement {
  const made = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [attribute, value] of Object.entries(attributes)) made.setAttribute(attribute, `${value}`);
  made.append(...children);
  return made;
}
