/** A trace that is open: what it is about, the controls, the list of its steps, and at the step that is looked at what
 *  happens and where everybody stands. Not here: each of those parts (moment.js, steplist.js, cast.js). @module */
import { castOf } from './cast.js';
import { cites, h, setText } from '../../shared/dom.js';
import { keepButtons } from './keeping.js';
import { titled } from '../../shared/names.js';
import { momentOf } from './moment.js';
import { resourceOf } from './resource.js';
import { stepList } from './steplist.js';
import { storyIn } from './trace.js';

/** @import { MachineSheet } from '../../../data/sheets.ts'
 *  @import { Timeline } from './timeline.js' */

/** Steps in a second. */
const speeds = [0.5, 1, 2, 5, 20];

/** Shows a trace.
 *  @param {Timeline} timeline
 *  @param {{ readonly sheets: ReadonlyMap<string, MachineSheet>, readonly linkOf: (step: number | 'story') => string, readonly compare: string }} options
 *    `linkOf`: the address of a step; `compare`: that of this trace beside another */
export function viewerOf(timeline, { sheets, linkOf, compare }) {
  let current = 0;
  /** @type {ReturnType<typeof setInterval> | undefined} */
  let playing;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let addressing;
  const failure = timeline.broken.at(-1);

  const list = stepList(timeline, { linkOf, filtered: showMachines });
  const resource = resourceOf(timeline, sheets);
  const cast = castOf(timeline, sheets, { choose: (owner) => list.choose(owner) });
  const moment = h('section.moment', { 'aria-label': 'This step' });
  const sequence = sequenceOf(timeline, sheets);
  const scrub = h('input.scrub', { type: 'range', min: 1, max: Math.max(1, timeline.length), value: 1, 'aria-label': 'Step', input: () => go(Number(scrub.value)) });
  const play = h('button.play', { type: 'button', title: 'Space', click: () => setPlaying(playing === undefined) }, 'Play');
  const speed = h('select', { 'aria-label': 'Speed', change: () => playing !== undefined && setPlaying(true) }, ...speeds.map((each) => h('option', { value: each, selected: each === 1 }, `${each} a second`)));
  const where = h('output.where', {});
  /** @type {(name: string, key: string, sign: string, act: () => void) => HTMLElement} */
  const button = (name, key, sign, act) => h('button', { type: 'button', 'aria-label': name, title: `${name} (${key})`, click: act }, sign);
  const controls = h('div.controls', { role: 'group', 'aria-label': 'Controls' },
    button('First step', 'Home', '|◀', () => go(list.first())), button('Step back', '←', '◀', () => move(-1)), play,
    button('Step forward', '→', '▶', () => move(1)), button('Last step', 'End', '▶|', () => go(list.last())), speed, scrub, where);
  const now = h('div.trace-now', {}, resource.element, moment, sequence.element, cast.element);
  const element = h('div.viewer', {}, heading(), controls, h('div.trace-body', {}, list.element, now));
  document.addEventListener('keydown', press);

  function showMachines() {
    for (const part of [resource, cast]) part.show(current, list.owner());
  }

  function heading() {
    const { kind = '', title = '', theorem, fault } = timeline.header ?? {};
    return h('header.trace-head', {},
      h('p.hint', {}, h('a', { href: '#/traces' }, 'Traces'), ` · ${kindNames[kind] ?? kind} · ${timeline.length} steps`),
      h('h1', { tabindex: '-1' }, title),
      keepButtons(timeline, storyIn(timeline.header) && h('a.button', { href: linkOf('story') }, 'Read it as a story'),
        h('a.button', { href: compare }, 'Compare with another trace')),
      theorem && h('div.failure', {},
        h('p', {}, h('b', {}, `${titled(theorem.name)} fails`), ' ',
          failure !== undefined && h('a.jump', { href: linkOf(failure) }, `Go to step ${failure}`)),
        h('p.statement', {}, theorem.statement, ' ', cites(theorem.spec)),
        theorem.formula && h('p', {}, h('code', {}, theorem.formula))),
      fault && h('p', {}, h('b', {}, 'What is wrong: '), fault));
  }

  /** @param {number} [wanted] */
  function go(wanted) {
    const number = Math.min(Math.max(1, wanted ?? current), timeline.length);
    if (number === current || timeline.length === 0) return;
    current = number;
    scrub.value = String(number);
    scrub.setAttribute('aria-valuetext', `step ${number}: ${timeline.labels[number - 1]}`);
    setText(where, `${number} of ${timeline.length}`);
    moment.replaceChildren(...momentOf(timeline, number, sheets).filter((each) => each !== false && each !== undefined));
    list.go(number);
    showMachines();
    sequence.show(number);
    // A browser takes only so many changes of the address.
    clearTimeout(addressing);
    const { hash } = location;
    // Whoever has followed a link meanwhile keeps its address, also before the page has heard of it.
    addressing = setTimeout(() => location.hash === hash && history.replaceState(null, '', linkOf(number)), 200);
  }

  /** @param {number} by */
  function move(by) {
    const next = list.next(current, by);
    if (next === undefined) setPlaying(false);
    else go(next);
  }

  /** @param {boolean} isWanted */
  function setPlaying(isWanted) {
    clearInterval(playing);
    playing = undefined;
    if (isWanted) {
      // From the end it begins anew.
      if (list.next(current, 1) === undefined) go(list.first());
      playing = setInterval(() => move(1), 1000 / Number(speed.value));
    }
    setText(play, isWanted ? 'Pause' : 'Play');
  }

  /** @param {KeyboardEvent} event */
  function press(event) {
    const target = /** @type {HTMLElement} */ (event.target);
    if (event.ctrlKey || event.metaKey || event.altKey || target.matches('input, select, textarea') && target !== scrub) return;
    const act = keys[event.key];
    // Space presses the button that has the focus.
    if (act === undefined || (event.key === ' ' && target.matches('button, summary'))) return;
    event.preventDefault();
    act();
  }
  /** @type {Readonly<Record<string, () => void>>} */
  const keys = {
    j: () => move(1), k: () => move(-1),
    ArrowLeft: () => move(-1), ArrowRight: () => move(1), Home: () => go(list.first()), End: () => go(list.last()), ' ': () => setPlaying(playing === undefined),
  };

  return {
    element,
    go,
    leave() {
      setPlaying(false);
      clearTimeout(addressing);
      document.removeEventListener('keydown', press);
      list.leave();
    },
  };
}

/** So many steps, up to the one that is looked at, are in the sequence diagram. */
const mostTurns = 100;

/** What led to a step, as a sequence diagram; loaded when it is unfolded.
 *  @param {Timeline} timeline
 *  @param {ReadonlyMap<string, MachineSheet>} sheets */
function sequenceOf(timeline, sheets) {
  let current = 0;
  /** @type {((number: number) => void) | undefined} */
  let draw;
  const element = h('details.sequence-place', { toggle: load }, h('summary', {}, 'Sequence diagram up to this step'));
  return {
    element,
    /** @param {number} number */
    show(number) {
      current = number;
      if (element.open) draw?.(number);
    },
  };

  async function load() {
    if (!element.open) return;
    if (draw === undefined) {
      const [{ arrowsOfTrace }, { sequenceView }] = await Promise.all([import('../../sequence/arrows.js'), import('../../sequence/sequence.js')]);
      const view = sequenceView({ label: 'Sequence diagram up to this step' });
      element.append(view.element);
      draw = (number) => {
        const first = Math.max(1, number - mostTurns + 1);
        view.clear();
        view.show(arrowsOfTrace(Array.from({ length: number - first + 1 }, (_, index) => timeline.step(first + index)), { sheets }));
      };
    }
    draw(current);
  }
}

/** @type {Readonly<Record<string, string>>} */
const kindNames = { session: 'the record of a whole server', random: 'found by a property test', simulation: 'found by the simulator', explorer: 'found by the explorer', watched: 'recorded by the inspector' };
