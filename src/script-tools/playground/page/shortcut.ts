/** Keyboard shortcuts that work anywhere on the page, including inside the editor and input fields. */

/** Names a letter in lower case, also with Caps Lock. A letter of another alphabet is named by its position. */
function nameKey({ key, code, altKey, shiftKey }: KeyboardEvent): string {
  if (shiftKey && /^F\d/.test(key)) return `Shift+${key}`;
  if (altKey || shiftKey || !/^\p{L}$/u.test(key)) return key;
  return (/[a-z]/i.test(key) ? key : code.replace('Key', '')).toLowerCase();
}

/** @param actions handlers by key name, such as `F9` or `Control+Enter` */
export function registerShortcuts(actions: Readonly<Record<string, () => void>>): void {
  const act = (event: KeyboardEvent): void => {
    const held = `${event.ctrlKey ? 'Control+' : ''}${event.metaKey ? 'Meta+' : ''}`;
    const action = actions[held + nameKey(event)];
    if (action === undefined) return;
    event.preventDefault();
    event.stopPropagation();
    action();
  };
  // Use the capture phase, so that the editor doesn't handle the keys first.
  window.addEventListener('keydown', act, { capture: true });
}
