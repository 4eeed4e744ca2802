/**
 * The light and dark theme. It follows the system setting until the user picks one, which is then saved in
 * localStorage.
 */

const STORAGE_KEY = 'theme';

/** Makes a button toggle the theme. Its label names the theme that a click switches to. */
export function setUpThemeToggle(button: HTMLButtonElement): void {
  const { dataset } = document.documentElement;
  const system = matchMedia('(prefers-color-scheme: dark)');
  const isDark = (): boolean => (dataset.theme === undefined ? system.matches : dataset.theme === 'dark');
  const name = (): void => void (button.textContent = isDark() ? 'Light' : 'Dark');
  const recall = (): void => {
    const kept = localStorage.getItem(STORAGE_KEY);
    if (kept === 'light' || kept === 'dark') dataset.theme = kept;
    name();
  };
  button.addEventListener('click', () => {
    localStorage.setItem(STORAGE_KEY, isDark() ? 'light' : 'dark');
    recall();
  });
  // Follow changes made in another tab, or in the page that embeds this one.
  window.addEventListener('storage', recall);
  system.addEventListener('change', name);
  recall();
}
