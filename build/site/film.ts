/** The page with the run that the manual's picture of the lab shows: a slider goes through its events. */
import { readFileSync } from 'node:fs';
import { openLibrary } from '../../src/cli/lab/installed-library.ts';
import { judge } from '../../src/lab/check/judge.ts';
import { escapeMarkup } from '../../src/lab/picture/escape.ts';
import { GUTTER, RIGHT, WIDTH } from '../../src/lab/picture/layout.ts';
import { buildScene } from '../../src/lab/picture/scene/scene.ts';
import { renderSvg } from '../../src/lab/picture/svg.ts';
import { repeat } from '../../src/lab/search/search.ts';
import { readToken } from '../../src/lab/search/token.ts';
import { tellStory } from '../../src/lab/story/story.ts';

export interface Film {
  readonly svg: string;
  readonly html: string;
}

/** @param manual the page of the lab, which has the token of the run @param picture the address of the SVG */
export async function makeFilm(manual: string, picture: string): Promise<Film> {
  const [token = ''] = /\btl1-[\w-]+/.exec(readFileSync(manual, 'utf8')) ?? [];
  const replay = readToken(token);
  const history = await repeat(openLibrary(replay.library), replay);
  const verdict = judge(history);
  const scene = buildScene(history, verdict);
  /** In percent of the picture's width. */
  const across = (us: number): string =>
    ((100 * (GUTTER + (us / scene.untilUs) * (WIDTH - GUTTER - RIGHT))) / WIDTH).toFixed(2);
  const events = tellStory(history, verdict).map(
    ({ kind, atUs, text }) =>
      `<li class="${kind}" data-at="${across(atUs)}"><time>${(atUs / 1e6).toFixed(3)} s</time> ${escapeMarkup(text)}</li>`,
  );
  const html = `<h1>Two holders of one lock</h1>
<p>The <a href="../lab.html">lab</a> found this in ${escapeMarkup(scene.title)}, when it cut one link for a while. Drag the slider, or go from event to event with the arrow keys.</p>
<div class="film"><img src="${picture}" alt="Clients and instances over time"><i></i></div>
<input type="range" id="time" min="${across(0)}" max="${across(scene.untilUs)}" step="0.01" aria-label="Time of the run">
<ol id="events" tabindex="0" aria-label="Events">${events.join('\n')}</ol>`;
  return { svg: renderSvg(scene), html };
}
