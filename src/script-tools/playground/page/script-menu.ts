/**
 * The menu of scripts, and the lesson above the editor. Editing an example or a recorded call creates a draft with its own
 * entry, so choosing another entry never destroys the visitor's work. Drafts last as long as the tab.
 */
import { EXAMPLES } from '../example/all.ts';
import type { Example } from '../example/example.ts';
import { type EditableFields, hasSameEditableFields, isBasedOn } from '../example/resemblance.ts';
import type { Input, Project } from '../protocol.ts';
import { element, elementById } from './shared/element.ts';
import type { TabStorage } from './shared/tab-storage.ts';

type EntryInput = Partial<Input> & EditableFields;

interface Entry {
  readonly option: HTMLOptionElement;
  /** For a draft, the ID of the entry that it started from. */
  readonly originId: string | undefined;
  input: EntryInput;
}

const EMPTY_SCRIPT: EditableFields = { script: '', keys: '', args: '', data: '' };
const EMPTY_ID = '';
/** The ID of the script or the recorded call that `tidelock play` has opened. */
export const PROJECT_ID = 'project';

export class ScriptMenu {
  readonly #select = elementById('example', HTMLSelectElement);
  readonly #ownGroup = element('optgroup', { label: 'Your scripts' });
  readonly #entries: Entry[] = [];
  readonly #storage: TabStorage;
  readonly #projectName: string;
  #current: Entry;
  #lessonExample: Example | undefined;

  /** @param open is called with the entry that the visitor has chosen */
  constructor(project: Project | undefined, storage: TabStorage, open: (input: Partial<Input>) => void) {
    this.#storage = storage;
    this.#projectName = project?.name ?? 'Opened script';
    // `--data` is for any script of yours, but a recorded call's data is only for that call.
    const ignoresProjectData = project === undefined || project.caller !== undefined || undefined;
    this.#current = this.#addEntry(this.#select, [EMPTY_ID, 'Empty script'], {
      ...EMPTY_SCRIPT,
      ignoresProjectData,
    });
    const examples = element('optgroup', { label: 'Examples: find the bug' });
    this.#select.append(examples);
    for (const example of EXAMPLES)
      this.#addEntry(examples, [example.id, example.title], { ...example, ignoresProjectData: true });
    if (project?.input?.script !== undefined)
      this.#addEntry(this.#ownGroup, [PROJECT_ID, this.#projectName], {
        ...EMPTY_SCRIPT,
        ...project.input,
        script: project.input.script.replace(/\r\n?/g, '\n'),
        lineEnding: /\r\n?/.exec(project.input.script)?.[0],
      });
    for (const { originId, input } of storage.state.drafts) this.#addDraft(originId, input);
    this.#select.addEventListener('change', () => open(this.selectScript(this.#select.value)));
  }

  /** The ID of the selected entry. */
  get id(): string {
    return this.#current.option.value;
  }

  /** The ID of the selected entry, or of the one that the selected draft started from. */
  get originId(): string {
    return this.#current.originId ?? this.id;
  }

  /** The id of the example whose lesson is shown. */
  get lessonId(): string | undefined {
    return this.#lessonExample?.id;
  }

  /** Selects an entry, and returns its input. An unknown ID selects the empty script. */
  selectScript(id: string | undefined): Partial<Input> {
    this.#current = this.#entries.find(({ option }) => option.value === id) ?? this.#entries[0]!;
    this.#showSelection();
    return this.#current.input;
  }

  /** Selects the entry that matches the input from a link. Adds a draft if no entry matches. */
  selectMatching(input: Input, exampleId = EMPTY_ID): void {
    this.#current =
      this.#entries.find((entry) => isSameCall(entry.input, input)) ?? this.#addDraft(exampleId, input);
    this.saveDraft(input);
  }

  /** Saves the visitor's input in the selected entry. The first edit creates a draft. */
  saveDraft(input: Input): void {
    if (this.#current.originId === undefined && !hasSameEditableFields(input, this.#current.input))
      this.#current = this.#addDraft(this.id, input);
    this.#current.input = input;
    this.#showSelection();
    const drafts = this.#entries.flatMap(({ originId, input }) =>
      originId === undefined ? [] : { originId, input: input as Input },
    );
    this.#storage.update({ drafts });
  }

  #addEntry(
    group: HTMLElement,
    [value, title]: readonly [string, string],
    input: EntryInput,
    originId?: string,
  ): Entry {
    const entry = { option: element('option', { value }, title), originId, input };
    this.#entries.push(entry);
    group.append(entry.option);
    if (group === this.#ownGroup) this.#select.prepend(group);
    return entry;
  }

  #addDraft(originId: string, input: Input): Entry {
    const draft = this.#addEntry(this.#ownGroup, [`draft-${this.#entries.length}`, ''], input, originId);
    this.#nameDraft(draft);
    return draft;
  }

  #nameDraft(draft: Entry): void {
    const isOfProject = ({ originId }: Entry): boolean => originId === PROJECT_ID;
    const alike = this.#entries.filter(
      (each) => each.originId !== undefined && isOfProject(each) === isOfProject(draft),
    );
    const number = alike.indexOf(draft) + 1;
    const name = `${isOfProject(draft) ? `${this.#projectName}, edited` : 'Your script'}${number > 1 ? ` ${number}` : ''}`;
    const lesson = findLesson(draft);
    draft.option.textContent = lesson === undefined ? name : `${name} (${lesson.title})`;
  }

  #showSelection(): void {
    if (this.#current.originId !== undefined) this.#nameDraft(this.#current);
    this.#select.value = this.id;
    const lesson = findLesson(this.#current);
    if (lesson === this.#lessonExample) return;
    this.#lessonExample = lesson;
    elementById('lesson', HTMLElement).hidden = lesson === undefined;
    elementById('question', HTMLElement).textContent = lesson?.lesson ?? '';
    elementById('mistake', HTMLElement).textContent = lesson?.mistake ?? '';
    elementById('answer', HTMLDetailsElement).open = false;
  }
}

function findLesson({ option, originId = option.value, input }: Entry): Example | undefined {
  return EXAMPLES.find((example) => example.id === originId && isBasedOn(input.script, example));
}

/** Whether two inputs have the same text, and also the same data and caller, which the visitor can't edit. */
function isSameCall(one: EntryInput, other: EntryInput): boolean {
  const hidden = ({ context, dataset, ignoresProjectData, omittedKeyCount }: EntryInput): string =>
    JSON.stringify([context, dataset, ignoresProjectData, omittedKeyCount]);
  return hasSameEditableFields(one, other) && hidden(one) === hidden(other);
}
