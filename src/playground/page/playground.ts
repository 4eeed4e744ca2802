/**
 * Playground: the page. An input makes a run, and of this run one moment is shown. Both stand in the address, so that it can be
 * copied, kept and reloaded.
 */

import { EXAMPLES } from '../example/all.ts';
import type { FromWorker, Input, Moment, Project, Run, Timing } from '../protocol.ts';
import { linkOf, openLink } from './address.ts';
import { ClientPanel } from './client-panel.ts';
import { element, found } from './element.ts';
import { EngineClient } from './engine-client.ts';
import { FileBar } from './file-bar.ts';
import { InputForm } from './input-form.ts';
import { commandsView, dataView, nowView } from './outcome.ts';
import { savedPage } from './saved-page.ts';
import { Timeline } from './timeline.ts';

/** How long the user has to rest before the script runs. */
const REST_MS = 300;
/** Browsers refuse much longer addresses. */
const LONGEST_LINK = 500_000;

export class Playground {
  readonly #form = new InputForm({
    changed: () => this.#runSoon(),
    ask: (question) => this.#client.ask(question),
    seek: (line) => this.#client.seek(line),
  });
  readonly #timeline = new Timeline({
    run: () => this.run(),
    stop: () => this.#client.stop(),
    go: (step) => this.#client.go(step),
  });
  readonly #client = new EngineClient({
    told: (message) => this.#told(message),
    replaced: () => this.#showEnded(),
  });
  readonly #clients = new ClientPanel(this.#client, () => this.#form.input);
  readonly #examples = found('example', HTMLSelectElement);
  #rest: number | undefined;
  #run: Run | undefined;
  /** The moment that a link wants to be shown. */
  #wanted: number | undefined;
  /** What its first client is to type. */
  #typed: string | undefined;
  #shown: number | undefined;
  #links = 0;
  #isPassing = false;
  #files: FileBar | undefined;

  async start(): Promise<void> {
    this.#examples.append(...EXAMPLES.map(({ id, title }) => element('option', { value: id }, title)));
    this.#examples.addEventListener('change', () => this.openExample(this.#examples.value));
    // The event comes later than the change: by then, `location` may have the link of the last run again.
    window.addEventListener('hashchange', ({ newURL }) => void this.openAddress(new URL(newURL).hash));
    found('time', HTMLButtonElement).addEventListener('click', () => this.#client.time(this.#form.input));
    found('download', HTMLButtonElement).addEventListener('click', () => void this.#download());
    found('share', HTMLButtonElement).addEventListener('click', () => void this.#share());
    const kept = document.documentElement.dataset.link;
    found('download', HTMLButtonElement).hidden = kept !== undefined;
    if (kept !== undefined && location.hash === '') history.replaceState(null, '', kept);
    if (location.search === '?project') await this.#openProject();
    else if (location.hash.length > 1) await this.openAddress(location.hash);
    else this.openExample(EXAMPLES[0]?.id);
  }

  run(): void {
    clearTimeout(this.#rest);
    this.#client.run(this.#form.input);
  }

  openExample(id: string | undefined): void {
    const example = EXAMPLES.find((each) => each.id === id);
    this.#notice('');
    this.#teach(id);
    this.#form.open(example ?? {});
    this.#clients.begin();
    this.run();
  }

  /** Opens what the address holds; if that is nothing, the first example. */
  async openAddress(hash: string): Promise<void> {
    const { saved, problem = '' } = await openLink(hash, this.#form.servers);
    if (saved === undefined) this.openExample(EXAMPLES[0]?.id);
    else {
      this.#teach(saved.example);
      this.#form.open(saved);
      this.#wanted = saved.step;
      this.#typed = saved.typed;
      this.#clients.begin();
      this.run();
    }
    this.#notice(problem);
  }

  /** What `tidelock play` serves besides the page: scripts in files, data, or the call of a test. */
  async #openProject(): Promise<void> {
    const { files, dataset, input } = (await (await fetch('project')).json()) as Project;
    if (dataset !== undefined) this.#client.load(dataset);
    const { saved } = await openLink(location.hash, this.#form.servers);
    this.#teach(undefined);
    this.#wanted = saved?.step;
    const opened = (given: Partial<Input>): void => {
      this.#form.open(given);
      this.run();
    };
    if (files.length === 0) return opened({ ...input, ...saved });
    const user = { input: () => this.#form.input, opened, notice: (text: string) => this.#notice(text) };
    this.#files = new FileBar(user, files);
    const known = files.find((path) => path === saved?.file);
    await this.#files.open(known ?? (files[0] as string), known === undefined ? input : saved);
  }

  #runSoon(): void {
    this.#files?.edited();
    if (this.#isPassing) this.#notice('');
    clearTimeout(this.#rest);
    this.#rest = setTimeout(() => this.run(), REST_MS);
  }

  #told(message: FromWorker): void {
    switch (message.kind) {
      case 'ready':
      case 'answer':
        break;
      case 'heard':
        this.#clients.heard(message.client, message.text, message.isWaiting);
        break;
      case 'begun':
        this.#timeline.isRunning = true;
        break;
      case 'ran':
        this.#showRun(message.run);
        this.#showMoment(message.run, message.moment);
        if (this.#wanted !== undefined) this.#timeline.go(this.#wanted);
        this.#wanted = undefined;
        if (this.#typed !== undefined) this.#clients.type(this.#typed.split('\n'));
        this.#typed = undefined;
        break;
      case 'moment':
        if (this.#run !== undefined) this.#showMoment(this.#run, message.moment);
        break;
      case 'timed':
        this.#showTiming(message.timing);
        break;
      case 'checked':
        this.#form.show(message.findings);
        break;
      default:
        message satisfies never;
    }
  }

  #showTiming(timing: Timing | undefined): void {
    this.#form.time(timing?.lines ?? []);
    this.#remark(
      timing === undefined
        ? 'A script without an end cannot be timed.'
        : `Each line has its share of the time of ${timing.runs.toLocaleString('en')} runs.`,
    );
  }

  #showRun(run: Run): void {
    this.#run = run;
    this.#timeline.isRunning = false;
    this.#timeline.show(run);
    this.#form.askForFunction(run.isLibrary);
    found('data-errors', HTMLElement).textContent = run.dataErrors.join('\n');
    found('printed-part', HTMLElement).hidden = run.printed.length === 0;
    found('printed', HTMLElement).textContent = run.printed.join('\n');
  }

  #showMoment(run: Run, moment: Moment): void {
    const { line, step } = moment;
    this.#shown = line === undefined ? undefined : step;
    this.#timeline.at(moment);
    this.#form.mark(line);
    found('now-title', HTMLElement).textContent = line === undefined ? 'Reply' : `Before line ${line}`;
    found('now', HTMLElement).replaceChildren(...nowView(run, moment));
    found('keys-now', HTMLElement).replaceChildren(...dataView(moment));
    found('commands', HTMLElement).replaceChildren(
      ...commandsView(run, moment, (step) => this.#client.go(step)),
    );
    void this.#keepInAddress();
  }

  /** The worker had to be ended. */
  #showEnded(): void {
    this.#clients.begin();
    this.#timeline.isRunning = false;
    const text = 'The script did not let itself be interrupted: it was ended.';
    found('now', HTMLElement).replaceChildren(element('p', { class: 'notice' }, text));
  }

  #teach(id: string | undefined): void {
    const example = EXAMPLES.find((each) => each.id === id);
    this.#examples.value = example?.id ?? '';
    found('lesson', HTMLElement).hidden = example === undefined;
    found('question', HTMLElement).textContent = example?.lesson ?? '';
    found('mistake', HTMLElement).textContent = example?.mistake ?? '';
    found('answer', HTMLDetailsElement).open = false;
  }

  #notice(text: string): void {
    found('notice', HTMLElement).textContent = text;
    this.#isPassing = false;
  }

  /** A notice that is gone with the next change. */
  #remark(text: string): void {
    this.#notice(text);
    this.#isPassing = true;
  }

  async #keepInAddress(): Promise<void> {
    const number = ++this.#links;
    const link = await this.#link();
    // A newer one may have been quicker.
    if (number === this.#links) history.replaceState(null, '', link.length > LONGEST_LINK ? '#' : link);
  }

  #link(): Promise<string> {
    return linkOf({
      ...this.#form.input,
      step: this.#shown,
      example: this.#examples.value || undefined,
      file: this.#files?.path,
    });
  }

  async #download(): Promise<void> {
    const page = new Blob([await savedPage(await this.#link())], { type: 'text/html' });
    const href = URL.createObjectURL(page);
    element('a', { href, download: 'script.html' }).click();
    URL.revokeObjectURL(href);
  }

  /** The address of a page that was served here is of no use to others: they get the command that opens the same. */
  async #share(): Promise<void> {
    const link = await this.#link();
    const isLocal = ['', '127.0.0.1', 'localhost'].includes(location.hostname);
    const text = isLocal ? `npx tidelock play '${link}'` : new URL(link, location.href).href;
    const what = isLocal
      ? 'a command that opens this, with all that you see'
      : 'a link that holds all that you see';
    const isCopied = await navigator.clipboard.writeText(text).then(
      () => true,
      () => false,
    );
    this.#remark(isCopied ? `Copied: ${what}.` : text);
  }
}
