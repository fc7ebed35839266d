/** One lifecycle of a resource as a compact diagram, with its state and its last step in words. @module */
import { h, hueOf, setText } from '../shared/dom.js';
import { markFailing } from '../shared/failing-marks.js';
import { addressOf, drawingStyle, eventName, isAutomatic } from '../shared/sheets.js';
import { allTakenOf, isWithin } from '../shared/taken.js';
import { answerOf, captionOf, questions } from './questions.js';

/** @import { MachineSheet } from '../../data/sheets.ts' */
/** @import { Fired, Move } from './fired.js' */
/** The states by machine, and the moves that have just led there. `wires`: those that are running, where that is
 *  known. `isTied`: where it is not, the route has been seen to follow presence. `earlier`: the moves of former
 *  steps, so that a machine at rest shows how it has come to its state. `owed`: the goodbyes that the route waits for,
 *  where that is known.
 *  @typedef {{ readonly states: Readonly<Record<string, string>>, readonly moves: readonly Move[],
 *    readonly wires?: readonly Fired[] | undefined, readonly isTied?: true | undefined,
 *    readonly earlier?: readonly Move[], readonly owed?: number }} ResourceStep */

/** @param {MachineSheet} sheet */
export function lifecycleFigure(sheet) {
  const { name } = sheet;
  const picture = h('div.resource-picture', { role: 'img', click: explain });
  const [answer, meaning, cause] = [h('b', {}), h('p.resource-meaning', {}), h('p.resource-cause', {})];
  const question = name in questions && h('small', {}, questions[name]?.text, ' ', answer);
  const note = h('div.resource-caption', {});
  const caption = h('figcaption', {}, h('a', { href: `#/machines/${name}` }, name), ' ', question);
  const element = h('figure', { class: hueOf(name), 'data-machine': name }, caption, note, picture, meaning, cause);
  let mark = () => {};
  let width = 0;
  // The layout is loaded when it is needed, to keep the first load of the live view small.
  Promise.all([import('./compact.js'), drawingStyle()]).then(([{ drawCompact }]) =>
    new ResizeObserver(() => requestAnimationFrame(() => draw(drawCompact))).observe(picture),
  );
  return { element, show };

  /** The caption's link leads the keyboard to the same page. @param {{ target: Element }} click */
  function explain({ target }) {
    const part = target.closest('[data-transition], [data-state]');
    const id = part?.getAttribute('data-transition') ?? part?.getAttribute('data-state');
    if (id) location.hash = addressOf(name, id);
  }

  /** @param {(sheet: MachineSheet, width: number) => Element} drawCompact */
  function draw(drawCompact) {
    // A scroll bar that comes and goes with the drawing must not make it change for ever.
    if (picture.clientWidth === 0 || Math.abs(picture.clientWidth - width) < 12) return;
    width = picture.clientWidth;
    const svg = drawCompact(sheet, width);
    markFailing(svg);
    picture.replaceChildren(svg);
    mark();
  }

  /** @param {ResourceStep} step */
  function show({ states, moves, earlier = [], owed }) {
    const current = states[name];
    const own = moves.filter(({ machine, ignored }) => machine === name && !ignored);
    const changes = own.filter(({ from, to }) => from !== to);
    const former = earlier.findLast(({ machine, from, to }) => machine === name && from !== to && to === current);
    const last = changes.at(-1) ?? own.at(-1) ?? former;
    setText(answer, current === undefined ? '–' : answerOf(sheet, current));
    setText(note, captionOf(name, current, owed));
    element.classList.toggle('is-no', name in questions && answer.textContent === 'no');
    element.classList.toggle('has-moved', own.length > 0);
    picture.setAttribute('aria-label', `${name}: ${current ?? 'not begun'}`);
    meaning.replaceChildren(...stateWords(sheet, current));
    cause.replaceChildren(...(last ? stepWords(sheet, last, own.length > 0 ? 'Now' : 'Earlier') : []));
    const taken = (changes.length === 0 && former ? [former] : changes).flatMap((move) => takenIn(sheet, move));
    mark = () => {
      for (const state of picture.querySelectorAll('[data-state]')) {
        const path = state.getAttribute('data-state');
        state.classList.toggle('is-current', path === current);
        state.classList.toggle('is-left', path !== current && changes.some(({ from }) => from === path));
      }
      for (const each of picture.querySelectorAll('[data-transition]')) {
        const isTaken = taken.some(({ id }) => id === each.getAttribute('data-transition'));
        each.classList.toggle('lit', isTaken);
        // Arrows share stretches, so the lit one must lie on top.
        if (isTaken && each.parentElement) picture.firstElementChild?.append(each.parentElement);
      }
    };
    mark();
  }
}

/** The transitions of a move. A wrong server makes moves for which the definition has none.
 *  @param {MachineSheet} sheet
 *  @param {Move} move */
function takenIn(sheet, { event, from, to, effects }) {
  const taken = allTakenOf(sheet, { event: event.type, from, to, effects: effects.map(({ type }) => type) });
  return taken.some(({ target = from }) => isWithin(to, target)) ? taken : [];
}

/** The first sentence of a state's description, and what the machine will do in it by itself.
 *  @param {MachineSheet} sheet
 *  @param {string | undefined} current */
function stateWords({ states, transitions }, current) {
  const described = states.findLast(({ path, description }) => isWithin(current, path) && description !== '');
  const pending = transitions
    .filter((each) => isWithin(current, each.source) && isAutomatic(each))
    .map(({ event, guard, target = 'stays' }) => `${event === '' ? `if ${guard}` : eventName(event)} → ${target}`);
  return [
    described?.description.replace(/\. .*/s, '.') ?? '',
    ...[...new Set(pending)].map((text) => h('code', {}, text)),
  ];
}

/** @param {MachineSheet} sheet
 *  @param {Move} move
 *  @param {string} when */
function stepWords(sheet, move, when) {
  const { type } = move.event;
  const words = sheet.meanings?.[type] ?? (isAutomatic({ event: type }) ? 'The time is over.' : '');
  const events = [type, ...takenIn(sheet, move).flatMap(({ event }, index) => (index === 0 ? [] : event))];
  const parts = events
    .map((event) => eventName(event, sheet.name))
    .join(', then ')
    .split(/(?<=\.)/);
  return [
    h('b', {}, `${when}: `),
    words,
    ' ',
    h('code.resource-event', {}, ...parts.flatMap((part) => [part, h('wbr')])),
  ];
}
