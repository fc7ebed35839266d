/** The session, presence and route of one resource as three compact diagrams side by side, with the wires between
 *  them. Not here: a machine's full diagram (diagram/figure.js). @module */
import { svg } from '../sequence/drawing.js';
import { h, hueOf, setText } from '../shared/dom.js';
import { eventName } from '../shared/sheets.js';
import { firedWires, isTie, routeMovedByPresence, wiresOf } from './fired.js';
import { labelPlace, layoutOf, middleOf, pathBetween, sizes } from './layout.js';

/** @import { MachineSheet } from '../../data/sheets.ts' */
/** @import { Fired, Move } from './fired.js' */
/** The states by machine, and the moves that have just led there. `wires`: those that are running, where that is
 *  known. `isTied`: where it is not, the route has been seen to follow presence. `earlier`: the moves of former
 *  steps, so that a machine at rest shows how it has come to its state.
 *  @typedef {{ readonly states: Readonly<Record<string, string>>, readonly moves: readonly Move[],
 *    readonly wires?: readonly Fired[] | undefined, readonly isTied?: true | undefined,
 *    readonly earlier?: readonly Move[] }} ResourceStep */

/** @typedef {readonly [question: string, answers: Readonly<Record<string, string>>]} Question */
/** What each machine decides, and the answer of each state in which it is not "no".
 *  @type {Readonly<Record<string, Question>>} */
const questions = {
  session: ['Logged in?', { connected: 'yes', resumable: 'yes', detached: 'cut off', returning: 'cut off' }],
  presence: [
    'Available?',
    { available: 'yes', availableNegative: 'yes', invisible: 'unseen', invisibleNegative: 'unseen' },
  ],
  route: ['Reachable?', { open: 'yes', draining: 'by rooms', detached: 'later' }],
};

export const resourceMachines = Object.keys(questions);

/** Makes the diagrams.
 *  @param {ReadonlyMap<string, MachineSheet>} sheets */
export function resourceDiagrams(sheets) {
  const figures = Object.entries(questions).map(([name, question]) =>
    figureOf(/** @type {MachineSheet} */ (sheets.get(name)), question),
  );
  const wires = h('div.resource-wires', {});
  const element = h(
    'div.resource',
    { role: 'group', 'aria-label': 'Session, presence and route' },
    ...figures.map((each) => each.element),
    wires,
  );
  let shown = '';
  return {
    element,
    /** The wires of a running server. */
    serverWires: wiresOf(sheets),
    /** @param {ResourceStep} step */
    show(step) {
      // A live page is told the same many times a second.
      if (JSON.stringify(step) === shown) return;
      shown = JSON.stringify(step);
      const fired = firedWires(step.moves, sheets, step.wires);
      for (const figure of figures) figure.show(step, fired);
      const tie = tieOf(routeMovedByPresence(step.moves, sheets, step.wires), step.wires?.some(isTie) ?? step.isTied);
      wires.replaceChildren(sessionWire('route', fired), sessionWire('presence', fired), tie);
    },
  };
}

/** @param {string} target
 *  @param {readonly Fired[]} fired */
function sessionWire(target, fired) {
  const effects = fired.filter(({ from, to }) => from === 'session' && to === target).map(({ effect }) => effect);
  const idle = target === 'route' ? 'the session ends the route' : 'ends presence';
  const label = effects.length > 0 ? h('code', {}, effects.join(', ')) : h('span', {}, idle);
  return h('p', { class: `wire to-${target}${effects.length > 0 ? ' has-fired' : ''}` }, label);
}

/** The place of a wire from presence to the route, which a right server doesn't have.
 *  @param {Move | undefined} move
 *  @param {boolean | undefined} isTied */
function tieOf(move, isTied) {
  if (move === undefined && isTied === undefined) return '';
  if (move === undefined && !isTied) return h('p.wire.tie.is-absent', {}, h('span', {}, 'no influence'));
  if (move === undefined) return h('p.wire.tie', {}, h('span', {}, 'the bug'));
  return h('p.wire.tie.has-fired', {}, h('span', {}, move.to === 'closed' ? 'closes it' : 'opens it'));
}

/** @param {MachineSheet} sheet
 *  @param {Question} question */
function figureOf(sheet, [question, answers]) {
  const { name } = sheet;
  const picture = svg('svg', { height: sizes.height, role: 'img' });
  const cause = h('p.resource-cause', {});
  const answer = h('b', {});
  const caption = h(
    'figcaption',
    {},
    h('a', { href: `#/machines/${name}` }, name),
    ' ',
    h('small', {}, question, ' ', answer),
  );
  const element = h('figure', { class: hueOf(name), 'data-machine': name }, caption, picture, cause);
  /** @type {string | undefined} */
  let current;
  /** @type {readonly Move[]} */
  let own = [];
  /** @type {Move | undefined} */
  let former;
  let width = 0;
  new ResizeObserver(() => {
    width = picture.clientWidth;
    draw();
  }).observe(element);
  return {
    element,
    /** @param {ResourceStep} step
     *  @param {readonly Fired[]} fired */
    show({ states, moves, earlier = [] }, fired) {
      current = states[name];
      own = moves.filter(({ machine, ignored }) => machine === name && !ignored);
      former = earlier.findLast(({ machine, from, to }) => machine === name && from !== to && to === current);
      setText(answer, current === undefined ? '–' : Object.hasOwn(answers, current) ? `${answers[current]}` : 'no');
      const last = own.findLast(({ from, to }) => from !== to) ?? own.at(-1);
      const wire = fired.findLast(({ to }) => to === name);
      element.classList.toggle('has-moved', last !== undefined);
      picture.setAttribute('aria-label', `${name}: ${current ?? 'not begun'}`);
      const sender = wire === undefined ? '' : h('small', {}, `${wire.effect} of the ${wire.from}`);
      const words = eventName(last?.event.type ?? '', name).split(/(?<=\.)/);
      cause.replaceChildren(h('code', {}, ...words.flatMap((word) => [word, h('wbr')])), sender);
      draw();
    },
  };

  function draw() {
    if (width > 0) picture.replaceChildren(...marksOf(sheet, width, current, own, former));
  }
}

/** @param {MachineSheet} sheet
 *  @param {number} width
 *  @param {string | undefined} current
 *  @param {readonly Move[]} moves
 *  @param {Move | undefined} former is drawn faintly, if none of the moves changes the state */
function marksOf(sheet, width, current, moves, former) {
  const { boxes, edges, groupHeight } = layoutOf(sheet, width);
  const changes = moves.filter(({ from, to }) => from !== to);
  const arrows = (changes.length === 0 && former ? [former] : changes).flatMap(({ event, from, to }) => {
    const [start, end] = [boxes.get(from), boxes.get(to)];
    if (start === undefined || end === undefined) return [];
    // A wrong server takes transitions that the definition doesn't have.
    const edge = edges.find(({ sources, target }) => target === to && sources.includes(from));
    const { path, middle } = edge ?? {
      path: pathBetween(start, end, boxes, width),
      middle: middleOf(start, end, boxes),
    };
    return { path, middle, name: eventName(event.type, sheet.name) };
  });
  const taken = arrows.map(({ path }) =>
    svg('path', { class: changes.length > 0 ? 'is-taken' : 'was-taken', d: path }),
  );
  // In one column there is no room between the states, and the event stands only below the diagram.
  const labels = width < sizes.column ? [] : arrows.map(({ middle, name }) => labelOf(middle, name, width));
  const states = [...boxes].map(([path, { x, y, lines, ...size }]) => {
    const { description = '', isFinal = false } = sheet.states.find((each) => each.path === path) ?? {};
    const mark = path === current ? 'is-current' : moves.some(({ from }) => from === path) ? 'is-left' : '';
    const top = y + 4 - ((lines.length - 1) * sizes.line) / 2;
    return svg(
      'g',
      { class: mark },
      svg('title', {}, description),
      svg('rect', { x: x - size.width / 2, y: y - size.height / 2, ...size, rx: isFinal ? 1 : 10 }),
      svg('text', {}, ...lines.map((text, index) => svg('tspan', { x, y: top + index * sizes.line }, text))),
    );
  });
  const border = { class: 'resource-group', x: 1, y: 2, width: width - 2, rx: 8 };
  const group = groupHeight === undefined ? [] : [svg('rect', { ...border, height: groupHeight - border.y })];
  return [...group, ...edges.map(({ path }) => svg('path', { d: path })), ...taken, ...states, ...labels];
}

/** The name of an event on its arrow.
 *  @param {{ readonly x: number, readonly y: number }} middle
 *  @param {string} name
 *  @param {number} width */
function labelOf(middle, name, width) {
  const { x, y, ...size } = labelPlace(middle, name, width);
  const frame = svg('rect', { x: x - size.width / 2, y: y - size.height / 2, ...size, rx: 4 });
  return svg('g', { class: 'resource-event' }, frame, svg('text', { x, y: y + 4 }, name));
}
