/**
 * The bar at the bottom: the Run and step buttons, and a slider with a tick for each command that the script called.
 */
import type { Run, StepState } from '../protocol.ts';
import { element, elementById } from './shared/element.ts';
import { registerShortcuts } from './shortcut.ts';

export interface TimelineActions {
  run(): void;
  stop(): void;
  goToStep(step: number): void;
  continueTo(direction: 'forward' | 'back'): void;
}

/**
 * To avoid clutter, a read command gets no tick mark if it is closer to the previous one than this fraction of the
 * slider's width.
 */
const MIN_TICK_SPACING = 1 / 400;

export class Timeline {
  readonly #actions: TimelineActions;
  readonly #slider = elementById('step', HTMLInputElement);
  readonly #positionLabel = elementById('place', HTMLElement);
  readonly #runButton = elementById('run', HTMLButtonElement);
  readonly #backButton = elementById('back', HTMLButtonElement);
  readonly #forwardButton = elementById('forward', HTMLButtonElement);
  readonly #previousButton = elementById('previous', HTMLButtonElement);
  readonly #nextButton = elementById('next', HTMLButtonElement);
  #stepCount = 1;
  #positionText = '';
  /** The script's run and the console can each keep the worker busy. */
  readonly #busyParts = new Set<'run' | 'console'>();

  constructor(actions: TimelineActions) {
    this.#actions = actions;
    const runOrStop = (): void => (this.#isRunning ? actions.stop() : actions.run());
    const back = (): void => this.goToStep(this.#slider.valueAsNumber - 1);
    const forward = (): void => this.goToStep(this.#slider.valueAsNumber + 1);
    this.#slider.addEventListener('input', () => this.goToStep(this.#slider.valueAsNumber));
    this.#runButton.addEventListener('click', runOrStop);
    this.#backButton.addEventListener('click', back);
    this.#forwardButton.addEventListener('click', forward);
    const [previous, next] = [() => actions.continueTo('back'), () => actions.continueTo('forward')];
    this.#previousButton.addEventListener('click', previous);
    this.#nextButton.addEventListener('click', next);
    registerShortcuts({
      F8: next,
      'Shift+F8': previous,
      F9: back,
      F10: forward,
      'Control+Enter': runOrStop,
      'Meta+Enter': runOrStop,
    });
  }

  goToStep(step: number): void {
    if (step < 1 || step > this.#stepCount || this.#isRunning) return;
    this.#slider.value = `${step}`;
    this.#actions.goToStep(step);
  }

  get #isRunning(): boolean {
    return this.#busyParts.size > 0;
  }

  /** Switches the button between Run and Stop. */
  showBusy(part: 'run' | 'console', isBusy: boolean): void {
    if (isBusy) this.#busyParts.add(part);
    else this.#busyParts.delete(part);
    this.#runButton.textContent = this.#isRunning ? 'Stop' : 'Run';
    this.#runButton.classList.toggle('stop', this.#isRunning);
    this.#positionLabel.textContent = this.#isRunning ? 'running…' : this.#positionText;
  }

  /** Shows that the run was lost, so that there is nothing to step through. */
  showTerminated(): void {
    this.#stepCount = 0;
    this.#positionText = 'terminated';
    this.#busyParts.clear();
    this.showBusy('run', false);
    this.#enableButtons(0);
    elementById('marks', HTMLElement).replaceChildren();
  }

  #enableButtons(step: number): void {
    this.#backButton.disabled = this.#previousButton.disabled = step <= 1;
    this.#forwardButton.disabled = this.#nextButton.disabled = step >= this.#stepCount;
  }

  show(run: Run): void {
    this.#stepCount = run.stepCount;
    this.#slider.max = `${Math.max(run.stepCount, 1)}`;
    elementById('marks', HTMLElement).replaceChildren(...renderTickMarks(run));
  }

  showStep({ step, line, functionName }: StepState): void {
    this.#slider.value = `${step}`;
    this.#enableButtons(step);
    const within = functionName === undefined ? '' : ` in ${functionName}`;
    const where = line === undefined ? 'finished' : `line ${line}${within}`;
    const text = `${where} · step ${step.toLocaleString('en')} of ${this.#stepCount.toLocaleString('en')}`;
    this.#positionLabel.textContent = this.#positionText = this.#stepCount === 0 ? 'not run' : text;
    this.#slider.setAttribute('aria-valuetext', this.#positionText);
  }
}

function renderTickMarks({ commands, stepCount }: Run): readonly Node[] {
  let last = Number.NEGATIVE_INFINITY;
  return commands.flatMap(({ step, isWrite }) => {
    // A command runs between the step that shows its line and the next step, so its tick goes halfway between them.
    const at = (step - 0.5) / Math.max(stepCount - 1, 1);
    if (!isWrite && at - last < MIN_TICK_SPACING) return [];
    last = at;
    const mark = element('i', { class: isWrite ? 'write' : '' });
    mark.style.left = `${100 * Math.min(at, 1)}%`;
    return mark;
  });
}
