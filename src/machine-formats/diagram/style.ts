/** How a diagram looks: one style sheet of classes and custom properties. A drawing carries it, so that it
 *  is good alone, in light and dark. A page that has drawings inline takes the style element out and links
 *  `machines.css`, the same with every machine's hue; it may set the properties anew. The class `lit` on a
 *  state or a transition lights it, and the edge with it. @module */

/** A colour on light paper, and on dark. */
export interface Hue {
  readonly light: string;
  readonly dark: string;
}

/** After Okabe and Ito's colours, moved as far as each must be to stand out from its paper, and from the others for
 *  colour-blind eyes; `test/system/docs/hues.test.ts` computes both. None is red, which means that something is wrong. */
export const hues = {
  blue: { light: '#0072b2', dark: '#3a9ad9' },
  orange: { light: '#c98700', dark: '#eba80a' },
  green: { light: '#009e73', dark: '#12b886' },
  purple: { light: '#c2629a', dark: '#d98bb8' },
  violet: { light: '#6a35c9', dark: '#a07cff' },
  sky: { light: '#2e96d3', dark: '#7cc7f2' },
  grey: { light: '#4a535c', dark: '#c9d1d9' },
} as const satisfies Readonly<Record<string, Hue>>;

/** Each machine's hue, which is that of what it is about, since eyes tell seven apart and not fourteen: streams,
 *  the session, presence, subscriptions, the route, rooms, requests. The name says the rest. */
export const hueOf: Readonly<Record<string, keyof typeof hues>> = {
  stream: 'blue', link: 'blue', peer: 'blue', component: 'blue', acknowledged: 'blue', transport: 'blue',
  bosh: 'blue', stall: 'blue',
  session: 'orange', notification: 'orange', missed: 'orange', removal: 'orange',
  presence: 'green', 'directed-presence': 'green',
  subscription: 'purple', roster: 'purple',
  route: 'violet', delivery: 'violet', login: 'violet',
  message: 'violet', ledger: 'violet', reader: 'violet', texts: 'violet',
  room: 'sky', occupant: 'sky', residence: 'sky', subscriber: 'sky', visit: 'sky',
  iq: 'grey', home: 'grey', shutdown: 'grey',
};

/** The paper, which the hues must stand out from. */
export const paper: Hue = { light: '#ffffff', dark: '#0d1117' };

const ink = {
  light: `--paper:${paper.light};--ink:#1f2328;--muted:#59636e;--line:#818b98;--box:#ffffff`,
  dark: `--paper:${paper.dark};--ink:#e6edf3;--muted:#9198a1;--line:#7d8590;--box:#151b23`,
};

const rules = `
.machine text{font-family:"Helvetica Neue",Helvetica,Arial,"Liberation Sans",Arimo,"Nimbus Sans",sans-serif;fill:var(--ink)}
.machine .paper{fill:var(--paper)}
.machine .box{fill:var(--box);stroke:var(--hue);stroke-width:1.5}
.machine .tint{fill:var(--hue);fill-opacity:.1}
.machine .compound>.box{fill:var(--hue);fill-opacity:.05;stroke-opacity:.7}
.machine .inner{fill:none;stroke:var(--hue);stroke-width:1}
.machine .rule{stroke:var(--hue);stroke-opacity:.35}
.machine .name{font-size:15px;font-weight:700}
.machine .event{font-size:12px;font-weight:700}
.machine .guard{font-size:12px;font-weight:400}
.machine text.spec{font-size:10.5px;fill:var(--muted)}
.machine text.effect{font-size:11px;fill:var(--muted)}
.machine .way{fill:none;stroke:var(--line);stroke-width:1.4}
.machine .head{fill:var(--line)}
.machine .dot{fill:var(--ink)}
.machine .clock{fill:none;stroke:var(--hue);stroke-width:1.4;stroke-linecap:round}
.machine .plate{fill:var(--paper);stroke:var(--line);stroke-opacity:.45}
.machine .state.lit>.box{stroke-width:3}
.machine .state.lit>.tint{fill-opacity:.32}
.machine .edge:has(.lit)>.way{stroke:var(--hue);stroke-width:3}
.machine .edge:has(.lit)>.head{fill:var(--hue)}
.machine .row{fill:var(--hue);fill-opacity:0}
.machine .transition:hover>.row{fill-opacity:.1}
.machine .transition.lit>.row{fill-opacity:.28}
`;

/** For what only users' machines and collapsed drawings have. The page gives the class `around` to the states that
 *  contain an active one. */
const furtherRules = `.machine .parallel>.box{fill:var(--hue);fill-opacity:.05;stroke-opacity:.7}
.machine .region>.box,.machine .history>.box{stroke-dasharray:6 4}
.machine .collapsed>.box{fill:var(--box);fill-opacity:1;stroke-width:2.5}
.machine .collapsed.around>.tint{fill-opacity:.32}
.machine .compound.around>.tint,.machine .parallel.around>.tint{fill-opacity:.2}
.machine .unreachable,.machine .dead-end{--hue:${hues.orange.light}}
.machine .reentering>.row{fill-opacity:.07;stroke:var(--hue);stroke-width:1}
.machine .unknown{--hue:${hues.purple.light}}
.machine .mistaken{--hue:${hues.violet.dark}}
.machine .unknown>.box,.machine .unreachable>.box{stroke-dasharray:2 3}
`;

/** For the overview that a page draws, and for the arrows that leave a chosen state. */
const pageRules = `.machine.overview .name{font-size:12px;text-rendering:geometricPrecision}
.machine.overview{--line:var(--muted)}
.machine.overview .way{stroke-width:1.1}
.machine.overview :is(.event,.guard){font-weight:400;text-rendering:geometricPrecision}
.machine.overview :is(.guard,.state>.event){fill:var(--muted)}
.machine.overview .state:not(.compound,.lit)>.tint{fill-opacity:.18}
.machine.overview .plate{fill:var(--line);fill-opacity:.09;stroke:none}
.machine .labelled:is(:hover,:has(.lit,.outgoing))>.plate{fill:var(--hue);fill-opacity:.22}
.machine .labelled:has(>text:hover) .way{stroke:var(--hue);stroke-width:2.6}
.machine .automatic>.way{stroke-dasharray:4 3}
.machine .hit{fill:none;stroke:transparent;stroke-width:7}
.machine.overview .transition+.transition{pointer-events:none}
.machine.overview .edge:is(:hover,:has(.lit))>.way,.machine .edge.outgoing>.way{stroke:var(--hue);stroke-width:2.6}
.machine.overview .edge:hover>.head,.machine .outgoing>.head{fill:var(--hue)}
`;

const sheet = (lightHues: string, darkHues: string): string =>
  `.machine{${ink.light}}${lightHues}\n@media (prefers-color-scheme:dark){.machine{${ink.dark}}${darkHues}}${rules}`;

/** The style that a machine's drawing carries. */
export function styleOf(name: string, hasMarks: boolean): string {
  const { light, dark } = hues[(Object.hasOwn(hueOf, name) ? hueOf[name] : undefined) ?? 'blue'];
  return sheet(`\n.machine{--hue:${light}}`, `.machine{--hue:${dark}}`) + (hasMarks ? furtherRules : '');
}

/** The style that an overview carries as a file of its own. */
export const overviewStyleOf = (name: string): string => styleOf(name, true) + pageRules;

/** The style for a page that has several drawings inline. */
export function styleSheet(): string {
  const each = (mode: keyof Hue): string => Object.entries(hueOf).map(([name, hue]) => `\n.machine[data-machine="${name}"]{--hue:${hues[hue][mode]}}`).join('');
  const others = (mode: keyof Hue): string => `\n.machine{--hue:${hues.blue[mode]}}`;
  return sheet(others('light') + each('light'), others('dark') + each('dark')) + furtherRules + pageRules;
}
