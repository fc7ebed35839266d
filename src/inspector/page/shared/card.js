/** A machine of somebody: where it is, what that means with its section, its states, and its diagram. @module */
import { cites, h, hueOf, setText } from './dom.js';
import { isDrawn, light } from './sheets.js';

/** @import { MachineSheet } from '../../data/sheets.ts' */

/** `update` says where the machine is, by its slot and its state; `taken` which transitions it took last.
 *  @typedef {HTMLElement & {
 *    update: (placed: readonly [string, string]) => void, taken: (transitions: readonly string[]) => void }} Card */

/** A machine with more states has no list of them: its diagram shows them better. */
const mostListed = 30;

/** Makes a card.
 *  @param {string} slot the machine and, where there are several of the name, which: `occupant romeo`
 *  @param {Pick<MachineSheet, 'states'>} [sheet] what is no machine has none
 *  @param {boolean} [isOurs] whether it is one of Waystate's machines
 *  @returns {Card} */
export function cardOf(slot, sheet, isOurs = true) {
  const [machine = '', ...parts] = slot.split(' ');
  const state = h('code.state', {});
  const meaning = h('p', {});
  // Of hundreds of cards few are unfolded: a diagram is made when it is looked at.
  const isOwn = !isOurs && sheet !== undefined;
  const address = isOwn ? `own/${machine}` : machine;
  const folding = { hidden: !isOwn, open: isOwn && parts.length === 0, toggle: draw };
  const figure = h('details.figure', folding, h('summary', {}, 'Diagram'));
  const name = isOurs || isOwn ? h('a', { href: `#/machines/${encodeURI(address)}` }, machine) : machine;
  const card = h('article', { class: `card ${hueOf(machine)}` },
    h('h3', {}, name, parts.length > 0 && h('small', {}, ` ${parts.join(' ')}`)), state, meaning);
  /** @type {ReturnType<typeof import('../diagram/figure.js').diagramFigure> | undefined} */
  let diagram;
  /** @type {readonly string[]} */
  let last = [];
  let now = '';
  const listed = isOwn && sheet.states.length > mostListed ? [] : (sheet?.states ?? []);
  const levels = h('ul.levels', {}, ...listed.map(({ path, description }) =>
    h('li', { 'data-state': path, title: description }, path)));
  const relight = () => {
    light(levels, now);
    diagram?.showActive(now, last);
    // States inside another are worth their room only while the machine is in there.
    for (const level of levels.querySelectorAll('li')) {
      const outer = (level.dataset['state']?.match(/(?:\\.|[^.\\])+/gs) ?? []).slice(0, -1).join('.');
      level.hidden = outer !== '' && !now.split(' & ').some((path) => path.startsWith(`${outer}.`));
    }
  };
  if (parts.length === 0 || !isOurs) card.append(levels, figure);
  if (parts.length === 0 && isOurs) {
    isDrawn(machine).then((isThere) => (figure.hidden = !isThere));
  }
  async function draw() {
    const { diagramFigure } = await import('../diagram/figure.js');
    if (diagram !== undefined) return;
    diagram = diagramFigure(address);
    diagram.setLive();
    figure.append(diagram.element);
    relight();
  }
  return Object.assign(card, {
    taken: (/** @type {readonly string[]} */ transitions) => {
      if (transitions.join() === last.join()) return;
      last = transitions;
      diagram?.showActive(now, last);
    },
    update: (/** @type {readonly [string, string]} */ [, path]) => {
      if (path === now) return;
      const known = sheet?.states.find((each) => each.path === path);
      setText(state, path);
      meaning.replaceChildren(known?.description ?? '', ' ', cites(known?.spec));
      if (now !== '' && !figure.open) flash(card);
      last = [];
      now = path;
      relight();
    },
  });
}

/** @param {HTMLElement} card */
function flash(card) {
  card.classList.remove('flash');
  void card.offsetWidth; // begins the animation anew
  card.classList.add('flash');
}
