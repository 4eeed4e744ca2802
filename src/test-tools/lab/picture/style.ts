/** The CSS for a picture's SVG elements. The HTML report's own CSS is in page-style.ts. */
import { CLIENT_COLOUR_COUNT } from '../../../base/markup/theme.ts';

const CLIENT_COLOUR_CSS = Array.from(
  { length: CLIENT_COLOUR_COUNT },
  (_, number) => `.c${number}{--c:var(--c${number})}`,
).join('');

/** The CSS of the elements. Strokes keep their width when zooming. */
export const DRAWING_CSS = `${CLIENT_COLOUR_CSS}
svg{font:12px/1.3 system-ui,sans-serif;background:var(--bg)}
svg text{fill:var(--fg)}
.lane{fill:var(--alt)}.link.lane{fill:none}
.group{fill:var(--dim);font-size:10px;font-weight:600;letter-spacing:.06em;text-transform:uppercase}
.name{font-weight:600}.link.name{font-weight:400;font-size:10.5px;fill:var(--dim)}
.tick{stroke:var(--line)}.when{fill:var(--dim);font-size:11px;text-anchor:middle}
.m{vector-effect:non-scaling-stroke;stroke-width:1}
.wait{fill:var(--c);fill-opacity:.22;stroke:var(--c);stroke-opacity:.5}
.claim,.key{fill:var(--c);stroke:var(--c)}.key{fill-opacity:.82}
.work{fill:var(--on);fill-opacity:.75;stroke:none}
.real{fill:var(--real);stroke:var(--real)}
.pause{fill:var(--dim);fill-opacity:.32;stroke:var(--dim);stroke-dasharray:3 3}
.down{fill:var(--fg);fill-opacity:.6;stroke:var(--fg)}
.slow,.delay{fill:var(--warn);fill-opacity:.22;stroke:var(--warn);stroke-opacity:.6}
.cut{fill:var(--bad);fill-opacity:.16;stroke:var(--bad);stroke-opacity:.6;stroke-dasharray:4 3}
.msg{fill:none;vector-effect:non-scaling-stroke;stroke:var(--c);stroke-width:1.2;stroke-opacity:.75}
.msg.lost{stroke:var(--bad);stroke-dasharray:2 2;stroke-opacity:1}
.skew{fill:none;vector-effect:non-scaling-stroke;stroke:var(--warn);stroke-width:1.5}
.zero{stroke:var(--line);vector-effect:non-scaling-stroke}
.bands{opacity:.08}.band{fill:var(--bad);stroke:var(--bad);stroke-width:3}
.outside.band{fill:var(--warn);stroke:var(--warn)}
.clash{fill:var(--bad);fill-opacity:.1;stroke:var(--bad);stroke-width:2.5}
.outside.clash{fill:var(--warn);stroke:var(--warn)}
.overlap{fill:var(--bad);font-size:13px;font-weight:700}.overlap.outside{fill:var(--warn)}
.point{fill:var(--fg);stroke:var(--bg);stroke-width:1}.fault{fill:var(--warn);stroke:var(--bg);stroke-width:1}
.in{fill:var(--on);font-size:11px;pointer-events:none}.in.plain{fill:var(--fg);font-size:10px}
.no{color:var(--bad)}.no.outside{color:var(--warn)}.no circle{fill:currentColor}.no line{stroke:currentColor}
.no text{fill:var(--on);font-weight:700;font-size:11px;text-anchor:middle}
.ahead{fill:var(--warn);font-size:10px}`;

/** The extra CSS for a standalone picture. On a narrow screen, it hides details and enlarges the text. */
export const SMALL_SCREEN_CSS = `.heading{font-size:14px;font-weight:600}.say{font-size:13px}.faults{fill:var(--dim)}.small{display:none}
@media(max-width:560px){
.small{display:inline}.wide,.no,.in,.ahead,.link.name,.when:nth-of-type(even){display:none}
.name{font-size:23px}.when{font-size:21px}.group{font-size:17px;letter-spacing:0}.overlap{font-size:24px}.clash{stroke-width:2}
}`;
