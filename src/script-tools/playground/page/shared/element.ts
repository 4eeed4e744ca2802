/** DOM helpers. Strings are inserted only as text nodes, so scripts and data can't inject HTML. */

type Attributes = Readonly<Record<string, string | number | boolean | undefined>>;
type Child = Node | string | undefined;

/** Creates an element. Attributes that are false or undefined are omitted. */
export function element<Name extends keyof HTMLElementTagNameMap>(
  name: Name,
  attributes: Attributes = {},
  ...children: readonly Child[]
): HTMLElementTagNameMap[Name] {
  const made = document.createElement(name);
  for (const [attribute, value] of Object.entries(attributes))
    if (value !== undefined && value !== false)
      made.setAttribute(attribute, value === true ? '' : `${value}`);
  made.append(...children.filter((child) => child !== undefined));
  return made;
}

/** Returns the element of index.html with this id. Throws if it is missing or of another type. */
export function elementById<Kind extends HTMLElement>(id: string, kind: new () => Kind): Kind {
  const there = document.getElementById(id);
  if (there instanceof kind) return there;
  throw new Error(`the page has no ${kind.name} #${id}`);
}
