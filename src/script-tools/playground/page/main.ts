/** Starts the page. */
import { elementById } from './element.ts';
import { Playground } from './playground.ts';
import { setUpThemeToggle } from './style/theme.ts';

// Hide the header inside an iframe, because the surrounding page has its own.
document.body.classList.toggle('embedded', window.parent !== window);
setUpThemeToggle(elementById('theme', HTMLButtonElement));
void new Playground().start();
