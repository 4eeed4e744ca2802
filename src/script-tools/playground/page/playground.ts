/**
 * The page's controller. It runs the current input and shows one step of that run. The input and the step are kept in
 * the URL, so the page can be shared, bookmarked and reloaded.
 */

import { EXAMPLES } from '../example/all.ts';
import type { FromWorker, Input, KeyList, ProfileResult, Project, Run, StepState } from '../protocol.ts';
import { ClientPanel } from './client-panel.ts';
import type { OpenedScript } from './editor.ts';
import { EngineClient } from './engine-client.ts';
import type { FileBar } from './file/file-bar.ts';
import { InputForm } from './input-form.ts';
import {
  renderCommands,
  renderCurrentStep,
  renderData,
  revealReply,
  showCost,
  showPreview,
} from './outcome.ts';
import { PROJECT_ID, ScriptMenu } from './script-menu.ts';
import { ShareBar } from './share-bar.ts';
import { element, elementById } from './shared/element.ts';
import { decodeLink, describeOmittedData, encodeLink, type LinkState } from './shared/link.ts';
import { TabStorage } from './shared/tab-storage.ts';
import { registerShortcuts } from './shortcut.ts';
import { Timeline } from './timeline.ts';

/** The script runs once the user has stopped typing for this long. */
const RUN_DEBOUNCE_MS = 300;
/** Longer links aren't stored in the URL, because browsers reject very long URLs. */
const MAX_LINK_LENGTH = 500_000;

export class Playground {
  readonly #form = new InputForm({
    onEdit: () => this.#onEdit(),
    queryWorker: (request) => this.#engineClient.query(request),
    onBreakpointsChanged: (addedLine) => this.#onBreakpointsChanged(addedLine),
  });
  readonly #timeline = new Timeline({
    run: () => this.run(),
    stop: () => this.#engineClient.stop(),
    goToStep: (step) => this.#engineClient.goToStep(step),
    continueTo: (direction) => this.#engineClient.continueTo(this.#form.input.breakpoints ?? [], direction),
  });
  readonly #engineClient = new EngineClient({
    onMessage: (message) => this.#onMessage(message),
    onConsoleBusy: (isBusy) => this.#timeline.showBusy('console', isBusy),
    onWorkerReplaced: () => this.#showTerminated(),
  });
  readonly #clientPanel = new ClientPanel(this.#engineClient, () => this.#form.input);
  /** The Lua files, data or recorded call that `tidelock play` serves. */
  readonly #project: Project | undefined;
  readonly #storage: TabStorage;
  readonly #menu: ScriptMenu;
  readonly #shareBar = new ShareBar({
    getState: () => this.#linkState,
    getPath: () => this.#fileBar?.place.file ?? this.#openedProject?.name,
    getFormat: () => this.#fileBar?.format,
    showNotice: (text) => this.#showTransientNotice(text),
  });
  /** Whether there is an edit that a reload would lose, because the URL doesn't contain it. */
  #isUrlOutdated = false;
  #debounceTimer: number | undefined;
  #lastRun: Run | undefined;
  /** The step number that a shared link specifies. The page shows that step once the script has run. */
  #linkedStep: number | undefined;
  /** The console commands that a shared link contains. The page sends them once the script has run. */
  #linkedCommands: string | undefined;
  #shownStep: number | undefined;
  #latestLinkRequestId = 0;
  #isNoticeTransient = false;
  #fileBar: FileBar | undefined;

  constructor(project: Project | undefined) {
    this.#project = project;
    this.#storage = new TabStorage(project?.id);
    this.#menu = new ScriptMenu(project, this.#storage, (input) => this.#switchTo(input));
  }

  async start(): Promise<void> {
    // Use `newURL`: the event is asynchronous, and by the time it fires the page may have overwritten `location` with
    // its own link.
    window.addEventListener('hashchange', ({ newURL }) => void this.openLink(new URL(newURL).hash));
    elementById('run', HTMLButtonElement).addEventListener('click', revealReply);
    elementById('reset', HTMLButtonElement).addEventListener('click', () => this.#resetConsole());
    elementById('time', HTMLButtonElement).addEventListener('click', () =>
      this.#engineClient.profile(this.#form.input),
    );
    window.addEventListener('beforeunload', (event) => {
      if (this.#fileBar?.hasUnsavedEdits ?? (this.#isUrlOutdated || this.#storage.hasFailed))
        event.preventDefault();
    });
    const save = (): void => void (this.#fileBar?.save() ?? this.#shareBar.downloadScript());
    registerShortcuts({ 'Control+s': save, 'Meta+s': save });
    const kept = document.documentElement.dataset.link;
    elementById('download', HTMLButtonElement).hidden = kept !== undefined;
    const link = location.hash || kept;
    if (this.#project !== undefined) await this.#openProject(this.#project);
    else if (link !== undefined) await this.openLink(link);
    else this.#openFirstScript();
  }

  run(): void {
    clearTimeout(this.#debounceTimer);
    this.#shownStep = undefined;
    // The script may never finish, so the URL can't wait for its result.
    void this.#saveToUrl();
    this.#engineClient.run(this.#form.input);
  }

  #openInput(input: Partial<Input>, id = this.#menu.id, listEdits?: OpenedScript['listEdits']): void {
    this.#form.open(input, id, listEdits);
    this.#form.showBreakpoints();
    this.#shareBar.showChoiceFor(this.#form.input);
    this.#clientPanel.clear();
    // The breakpoints move with their lines when a file changes on disk. A file is empty until it has been read.
    if (input.script !== '' && `${input.breakpoints}` !== `${this.#form.input.breakpoints}`)
      this.#keepInput();
    this.run();
  }

  /** The project, if the selected script is the one that `tidelock play` has opened, or a draft of it. */
  get #openedProject(): Project | undefined {
    return this.#menu.originId === PROJECT_ID ? this.#project : undefined;
  }

  /** Opens a script from the menu. It pushes a browser history entry, so that Back returns to the previous script. */
  #switchTo(input: Partial<Input>): void {
    history.pushState(null, '', location.href);
    this.#showNotice(describeOmittedData(input) ?? this.#openedProject?.caller ?? '');
    this.#openInput(input);
  }

  /** Opens the link in a URL fragment. Falls back to the first example or the open file if the link is broken. */
  async openLink(hash: string): Promise<void> {
    const { state, problem } = await decodeLink(hash, this.#form.servers);
    this.#showNotice(problem ?? '');
    if (state === undefined) return this.#fileBar?.openFile() ?? this.#openFirstScript();
    this.#form.selectServer(state.server);
    this.#linkedStep = state.step;
    this.#linkedCommands = state.typed;
    if (this.#fileBar !== undefined) return this.#fileBar.openLink(state);
    const isOwnUrl = state.project !== undefined && state.project === this.#project?.id;
    const { step, example, typed, file, tab, project, ...linked } = state;
    const input = isOwnUrl ? linked : { ...linked, ignoresProjectData: true };
    this.#menu.selectMatching(input, example);
    this.#showNotice(problem ?? this.#openedProject?.caller ?? '');
    this.#openInput(input);
  }

  #openFirstScript(): void {
    this.#form.selectServer(this.#project?.input?.server);
    this.#openInput(this.#menu.selectScript(this.#project === undefined ? EXAMPLES[0]?.id : PROJECT_ID));
  }

  async #openProject(project: Project): Promise<void> {
    const { files, dataset, caller = '', line } = project;
    const { FileBar, listEdits, receiveEdits } = await import('./file/files.ts');
    const { openFile, ...received } = (await receiveEdits(location.hash)) ?? {};
    if (this.#storage.state.files.length === 0) this.#storage.update(received);
    if (dataset !== undefined) this.#engineClient.loadDataset(dataset);
    this.#shareBar.offerDataset(project, this.#storage);
    // Unsaved edits are shown even if their file has been deleted.
    if (files.length > 0 || this.#storage.state.files.length > 0)
      this.#fileBar = new FileBar(project, this.#storage, {
        showInput: (input, name) => this.#openInput(input, name, listEdits),
        showNotice: (text) => this.#showTransientNotice(text),
      });
    if (location.hash !== '' && openFile === undefined) return this.openLink(location.hash);
    if (this.#fileBar !== undefined) return this.#fileBar.openFile(openFile);
    this.#openFirstScript();
    this.#showNotice(caller);
    if (line !== undefined) this.#form.selectLine(line);
  }

  /** Stores the form's input with its file or draft. */
  #keepInput(): void {
    this.#fileBar?.edit(this.#form.input);
    if (this.#fileBar !== undefined) return;
    this.#menu.saveDraft(this.#form.input);
    this.#form.rename(this.#menu.id);
  }

  #onBreakpointsChanged(addedLine: number | undefined): void {
    this.#keepInput();
    this.#form.showBreakpoints();
    if (addedLine !== undefined) this.#engineClient.seekLine(addedLine);
    void this.#saveToUrl();
  }

  #onEdit(): void {
    this.#keepInput();
    this.#isUrlOutdated = true;
    // A link that is still being compressed lacks this edit.
    this.#latestLinkRequestId++;
    if (this.#isNoticeTransient) this.#showNotice('');
    clearTimeout(this.#debounceTimer);
    this.#debounceTimer = setTimeout(() => this.run(), RUN_DEBOUNCE_MS);
  }

  #onMessage(message: FromWorker): void {
    switch (message.kind) {
      case 'ready':
      case 'answer':
      case 'halted':
      case 'console-idle':
        break;
      case 'heard':
        this.#clientPanel.showOutput(message.client, message.text, message.isWaiting);
        break;
      case 'data':
        this.#showData(message.data, true);
        break;
      case 'reset':
        this.#clientPanel.showResetNotice();
        break;
      case 'begun':
        this.#timeline.showBusy('run', true);
        break;
      case 'ran':
        this.#showRun(message.run);
        this.#showStep(message.run, message.stepState);
        if (this.#linkedStep !== undefined) this.#timeline.goToStep(this.#linkedStep);
        this.#linkedStep = undefined;
        if (this.#linkedCommands !== undefined)
          this.#clientPanel.typeCommands(this.#linkedCommands.split('\n'));
        this.#linkedCommands = undefined;
        break;
      case 'step-state':
        if (this.#lastRun !== undefined) this.#showStep(this.#lastRun, message.stepState);
        break;
      case 'timed':
        this.#showTiming(message.timing);
        break;
      case 'checked':
        this.#form.showDiagnostics(message.findings);
        break;
      default:
        message satisfies never;
    }
  }

  #showTiming(timing: ProfileResult | undefined): void {
    this.#form.showLineTimes(timing?.lines ?? []);
    showCost(timing);
    if (timing === undefined)
      this.#showTransientNotice('Only a script that runs to completion can be profiled.');
  }

  #showRun(run: Run): void {
    this.#lastRun = run;
    this.#form.showLineTimes([]);
    showCost(undefined);
    this.#timeline.showBusy('run', false);
    this.#timeline.show(run);
    this.#form.showFunctionField(run.isLibrary);
    elementById('data-errors', HTMLElement).textContent = run.setupErrors.join('\n');
    elementById('printed-part', HTMLElement).hidden = run.printed.length === 0;
    elementById('printed', HTMLElement).textContent = run.printed.join('\n');
  }

  #showStep(run: Run, stepState: StepState): void {
    const { line, step } = stepState;
    // Without a step, a link opens at the first breakpoint, or else at the end.
    this.#shownStep = line === undefined && this.#form.input.breakpoints === undefined ? undefined : step;
    this.#form.showBreakpoints(stepState.missedLines);
    this.#timeline.showStep(stepState);
    this.#form.highlightLine(line);
    elementById('now-title', HTMLElement).textContent =
      line === undefined ? 'Reply' : `Variables before line ${line}`;
    elementById('now', HTMLElement).replaceChildren(...renderCurrentStep(run, stepState));
    showPreview(run, stepState);
    this.#showData(stepState, false);
    elementById('commands', HTMLElement).replaceChildren(
      ...renderCommands(run, stepState, (step) => this.#engineClient.goToStep(step)),
    );
    void this.#saveToUrl();
  }

  #showData(data: KeyList, isLive: boolean): void {
    elementById('keys-now', HTMLElement).replaceChildren(...renderData(data));
    elementById('live', HTMLElement).hidden = !isLive;
  }

  #resetConsole(): void {
    this.#clientPanel.clear();
    this.run();
  }

  /** Reports that the worker had to be terminated. */
  #showTerminated(): void {
    this.#clientPanel.clear();
    this.#timeline.showTerminated();
    this.#lastRun = undefined;
    this.#form.highlightLine(undefined);
    for (const id of ['keys-now', 'commands']) elementById(id, HTMLElement).replaceChildren();
    const text = "The script couldn't be paused, so it was terminated.";
    elementById('now', HTMLElement).replaceChildren(element('p', { class: 'notice' }, text));
  }

  #showNotice(text: string): void {
    elementById('notice', HTMLElement).textContent = text;
    this.#isNoticeTransient = false;
  }

  /** Shows a notice that disappears with the next edit. */
  #showTransientNotice(text: string): void {
    this.#showNotice(text);
    this.#isNoticeTransient = true;
  }

  async #saveToUrl(): Promise<void> {
    const number = ++this.#latestLinkRequestId;
    const state = { ...this.#linkState, ...(this.#fileBar?.place ?? { project: this.#project?.id }) };
    const link = await encodeLink(state).catch(() => undefined);
    // Compression is asynchronous, so a newer link may already have been stored.
    if (number !== this.#latestLinkRequestId) return;
    const fits = link !== undefined && link.length <= MAX_LINK_LENGTH;
    history.replaceState(null, '', fits ? link : '#');
    this.#isUrlOutdated &&= !fits;
  }

  get #linkState(): LinkState {
    return { ...this.#form.input, step: this.#linkedStep ?? this.#shownStep, example: this.#menu.lessonId };
  }
}
