/** Starts the page. */
import type { Project } from '../protocol.ts';
import { Playground } from './playground.ts';
import { elementById } from './shared/element.ts';
import { setUpThemeToggle } from './style/theme.ts';

// Hide the header inside an iframe, because the surrounding page has its own.
document.body.classList.toggle('embedded', window.parent !== window);
setUpThemeToggle(elementById('theme', HTMLButtonElement));

async function start(): Promise<void> {
  const project =
    location.search === '?project' ? ((await (await fetch('project')).json()) as Project) : undefined;
  await new Playground(project).start();
}

void start();
