/**
 * The menu of scripts, and the lesson above the editor. An edited script becomes a draft with its own menu entry, so
 * choosing an example never destroys the visitor's work. Drafts last until the page is reloaded.
 */
import { EXAMPLES } from '../example/all.ts';
import type { Example } from '../example/example.ts';
import { type EditableFields, hasSameEditableFields, isBasedOn } from '../example/resemblance.ts';
import type { Input } from '../protocol.ts';
import { element, elementById } from './element.ts';

interface Draft {
  readonly option: HTMLOptionElement;
  /** The example that the draft started from, if any. */
  readonly originExample: Example | undefined;
  /** The script's file, if it has one. */
  readonly name: string | undefined;
  input: Input;
}

const EMPTY_SCRIPT: EditableFields = { script: '', keys: '', args: '', data: '' };

export class ScriptMenu {
  readonly #select = elementById('example', HTMLSelectElement);
  readonly #draftGroup = element('optgroup', { label: 'Your scripts' });
  readonly #drafts: Draft[] = [];
  /** The draft in the editor; undefined while an example or the empty script is unchanged. */
  #currentDraft: Draft | undefined;
  #originExample: Example | undefined;
  #lessonExample: Example | undefined;

  /** @param open is called with the entry that the visitor has chosen */
  constructor(open: (input: Partial<Input>) => void) {
    const examples = EXAMPLES.map(({ id, title }) => element('option', { value: id }, title));
    this.#select.append(element('optgroup', { label: 'Examples: find the bug' }, ...examples));
    this.#select.addEventListener('change', () => open(this.selectScript(this.#select.value)));
  }

  /** The id of the example whose lesson is shown. */
  get lessonId(): string | undefined {
    return this.#lessonExample?.id;
  }

  /** Selects an example or a draft, and returns its input. An unknown id selects the empty script. */
  selectScript(id: string | undefined): Partial<Input> {
    this.#currentDraft = this.#drafts.find(({ option }) => option.value === id);
    this.#originExample = this.#currentDraft?.originExample ?? EXAMPLES.find((each) => each.id === id);
    const input = this.#currentDraft?.input ?? this.#originExample ?? EMPTY_SCRIPT;
    this.#updateMenuAndLesson(input.script);
    return input;
  }

  /** Selects the menu entry that matches the input from a shared link. Adds a draft if no entry matches. */
  selectMatching(input: Input, exampleId: string | undefined): void {
    const known = this.#drafts.find((draft) => hasSameEditableFields(draft.input, input));
    this.selectScript(known?.option.value ?? exampleId);
    this.saveDraft(input);
  }

  /** Saves the visitor's input in the current draft. The first edit creates the draft, which gets the `name`. */
  saveDraft(input: Input, name?: string): void {
    if (this.#currentDraft !== undefined) this.#currentDraft.input = input;
    else if (!hasSameEditableFields(input, this.#originExample ?? EMPTY_SCRIPT))
      this.#currentDraft = this.#addDraft(input, name);
    this.#updateMenuAndLesson(input.script);
  }

  #addDraft(input: Input, name: string | undefined): Draft {
    const option = element('option', { value: `draft-${this.#drafts.length + 1}` });
    const draft = { option, originExample: this.#originExample, name, input };
    this.#drafts.push(draft);
    this.#draftGroup.append(option);
    this.#select.prepend(this.#draftGroup);
    return draft;
  }

  #updateMenuAndLesson(script: string): void {
    const lesson =
      this.#originExample !== undefined && isBasedOn(script, this.#originExample)
        ? this.#originExample
        : undefined;
    if (this.#currentDraft !== undefined) {
      const number = this.#drafts.indexOf(this.#currentDraft) + 1;
      const name = this.#currentDraft.name ?? (number === 1 ? 'Your script' : `Your script ${number}`);
      this.#currentDraft.option.textContent = lesson === undefined ? name : `${name} (${lesson.title})`;
    }
    this.#select.value = this.#currentDraft?.option.value ?? this.#originExample?.id ?? '';
    if (lesson === this.#lessonExample) return;
    this.#lessonExample = lesson;
    elementById('lesson', HTMLElement).hidden = lesson === undefined;
    elementById('question', HTMLElement).textContent = lesson?.lesson ?? '';
    elementById('mistake', HTMLElement).textContent = lesson?.mistake ?? '';
    elementById('answer', HTMLDetailsElement).open = false;
  }
}
