/** The view of a failure, whichever check has found it: the users' actions as steps, each client's machines, and what
 *  each has read. Not here: who tells the story (properties/random/story), all steps of a trace (../traces). @module */
import { resourceDiagrams, resourceMachines } from '../../resource/diagrams.js';
import { routeMovedByPresence } from '../../resource/fired.js';
import { lifecycleFigure } from '../../resource/lifecycle.js';
import { cites, h, setText } from '../../shared/dom.js';
import { titled } from '../../shared/names.js';
import { keepButtons } from '../traces/keeping.js';
import { momentOf } from '../traces/moment.js';
import { addressOf } from '../traces/trace-source.js';
import { choice, stepBar } from './controls.js';
import { readingCard, readingHeader } from './reading.js';

/** @import { Story, StoryStep } from '../../../../core/traces/story.ts' */
/** @import { ResourceStep } from '../../resource/lifecycle.js' */
/** @import { MachineSheet } from '../../../data/sheets.ts' */
/** @import { Timeline } from '../traces/timeline.js' */

/** Of the internal steps of one action, so many are listed. */
const MOST_INTERNAL = 200;
/** The row of steps may cut off a label of more characters. */
const LONGEST_LABEL = 70;
const OUTSIDE = 'This server was checked from outside. Its session, presence and route are not known.';

/** @param {Story} story
 *  @param {Timeline} timeline its trace
 *  @param {{ readonly id: string, readonly sheets: ReadonlyMap<string, MachineSheet>, readonly signal: AbortSignal,
 *    readonly moved: (at: number) => void }} options `moved` is told of each step that the reader chooses
 *  @returns `go` shows a step; without a number, the one at fault */
export function storyView(story, timeline, { id, sheets, signal, moved }) {
  const last = story.steps.length - 1;
  const { faultStep = Infinity } = story;
  const atFault = Math.min(last, story.steps.filter(({ until }) => until < faultStep).length);
  const owners = story.clients.filter(({ name }) => story.steps.some((step) => machinesIn(step, name)));
  const view = { at: 0, whose: story.about ?? owners[0]?.name ?? '' };
  const steps = stepBar((at) => (go(at), moved(at)), signal);
  const tabs = choice(
    'Whose machines',
    owners.map(({ name }) => [name, owners.length > 3 ? name : `${name}’s machines`]),
    (whose) => ((view.whose = whose), show()),
  );
  const machines = new Set(story.steps.flatMap((step) => step.machines.flatMap(({ states }) => Object.keys(states))));
  const isAlone = machines.size > 0 && resourceMachines.filter((name) => machines.has(name)).length < 2;
  const diagrams = isAlone ? diagramsAlone(machines, sheets) : resourceDiagrams(sheets);
  const { xml, header } = readingHeader(show);
  // The explorer's clients read no XML.
  if (story.steps.every(({ read }) => read.every((item) => item.xml === ''))) xml.parentElement?.remove();
  const cards = story.clients.map(({ name, jid, traits }) => ({
    name,
    ...readingCard(name, [jid, ...traits].join(', ')),
  }));
  const ending = h('p.story-ending', {}, story.ending);
  const wholeLabel = h('p.hint', {});
  const internal = internalSteps(timeline, sheets, id);
  const left =
    owners.length > 0
      ? h('section', { 'aria-label': 'Machines' }, h('header', {}, tabs.element), diagrams.element)
      : h('p.hint', {}, timeline.header?.kind === 'explorer' ? 'No session has begun.' : OUTSIDE);
  // Nobody reads what a machine orders when it is checked alone, so its orders stand in the place of the clients.
  const moment = h('section.moment', { 'aria-label': 'This step' });
  const users = isAlone ? moment : h('div.guarantees-users', {}, header, ...cards.map(({ element }) => element));
  const stage = h(owners.length > 0 ? 'div.guarantees-stage' : 'div.guarantees-stage.is-outside', {}, left, users);
  const verdict = h('div.story-verdict', {}, ...claimOf(timeline, story.ending), ending);
  const whole = h('a', { href: `${addressOf(id)}/${Math.min(faultStep, timeline.length)}` }, 'The whole trace');
  const element = h('div.guarantees.story', {}, steps.element, wholeLabel, verdict, stage);
  if (owners.length > 0 && !isAlone) element.append(internal.element);
  element.append(keepButtons(timeline, whole));
  return { element, go };

  /** @param {number} [wanted] */
  function go(wanted = atFault) {
    view.at = Math.min(last, wanted);
    const { by, machines } = /** @type {StoryStep} */ (story.steps[view.at]);
    const mover = machines.find(({ moves }) => moves.length > 0)?.of;
    const concerned = view.at === atFault ? (story.about ?? by ?? mover) : (by ?? mover);
    if (owners.some((each) => each.name === concerned)) view.whose = concerned ?? '';
    show();
  }

  function show() {
    const { at, whose } = view;
    const past = story.steps.slice(0, at + 1);
    const step = /** @type {StoryStep} */ (past.at(-1));
    steps.show(
      story.steps.map(({ label, isRacing }, index) => ({
        label: isRacing ? `${label} (at once)` : label,
        mark: index === atFault ? 'fault found' : '',
      })),
      at,
    );
    setText(wholeLabel, `Step ${at}: ${step.label}`);
    wholeLabel.hidden = story.steps.every(({ label }) => label.length <= LONGEST_LABEL);
    ending.classList.toggle('is-ahead', at < atFault);
    tabs.show(whose);
    const own = past.flatMap((each) => machinesIn(each, whose) ?? []);
    // A trace may be of a wrong server, so it can show a tie, but never that there is none.
    const isTied = own.some(({ moves }) => routeMovedByPresence(moves, sheets)) || undefined;
    const [states, moves] = [own.at(-1)?.states ?? {}, machinesIn(step, whose)?.moves ?? []];
    diagrams.show({ states, moves, earlier: own.flatMap((each) => each.moves), isTied });
    for (const card of cards) {
      const items = past.flatMap((each) =>
        each.read.filter(({ by }) => by === card.name).map((item) => ({ ...item, isNew: each === step && at > 0 })),
      );
      const isOwed = at >= atFault && card.name === story.about && story.missed !== undefined;
      card.show(isOwed ? [...items, { text: story.missed ?? '', fate: 'Never came' }] : items, xml.checked);
    }
    internal.show((past.at(-2)?.until ?? 0) + 1, Math.min(step.until, timeline.length));
    const isShown = isAlone && step.until > 0 && step.until <= timeline.length;
    moment.replaceChildren(...(isShown ? momentOf(timeline, step.until, sheets) : []).flatMap((each) => each || []));
  }
}

/** The theorem that is broken, and what is wrong with the machines if they were made wrong on purpose.
 *  @param {Timeline} timeline
 *  @param {string} ending of the story, which may quote the theorem */
function claimOf({ header }, ending) {
  const { theorem, fault, kind } = header ?? {};
  // The fault of another kind of trace is what its story's ending says.
  const wrong = (kind === 'explorer' || theorem === undefined) && fault && h('p', {}, fault);
  if (theorem === undefined) return [wrong];
  const { name, statement, spec } = theorem;
  const claim = h('p.story-claim', {}, h('b', {}, '✕ Broken: '), titled(name), ' ', cites(spec));
  return [claim, statement !== name && !ending.includes(statement) && h('p.hint', {}, statement), wrong];
}

/** The diagrams of machines that run without a whole resource.
 *  @param {ReadonlySet<string>} machines
 *  @param {ReadonlyMap<string, MachineSheet>} sheets */
function diagramsAlone(machines, sheets) {
  const figures = [...machines].flatMap((name) => sheets.get(name) ?? []).map(lifecycleFigure);
  return {
    element: h('div.resource.is-alone', {}, ...figures.map(({ element }) => element)),
    show: (/** @type {ResourceStep} */ step) => figures.forEach((figure) => figure.show(step)),
  };
}

/** @param {StoryStep} step
 *  @param {string} name */
function machinesIn(step, name) {
  const own = step.machines.find(({ of }) => of === name);
  return own && { states: own.states, moves: own.moves.map((move) => ({ ...move, ignored: false })) };
}

/** The steps of the trace behind one action. They are made when they are unfolded.
 *  @param {Timeline} timeline
 *  @param {ReadonlyMap<string, MachineSheet>} sheets
 *  @param {string} id */
function internalSteps(timeline, sheets, id) {
  let [first, count] = [1, 0];
  const summary = h('summary', {});
  const list = h('ol', {});
  const link = h('a', {}, 'Open them in the whole trace');
  const element = h('details.story-internal', { toggle: fill }, summary, list, h('p', {}, link));
  return {
    element,
    /** @param {number} from
     *  @param {number} until */
    show(from, until) {
      [first, count] = [from, Math.max(0, until - from + 1)];
      element.hidden = count === 0;
      setText(summary, count === 1 ? '1 internal step' : `${count} internal steps`);
      link.href = `${addressOf(id)}/${from}`;
      fill();
    },
  };

  function fill() {
    const length = element.open ? Math.min(count, MOST_INTERNAL) : 0;
    list.replaceChildren(...Array.from({ length }, (_, index) => itemOf(first + index)));
  }

  /** @param {number} number */
  function itemOf(number) {
    const moment = h('section.moment', {});
    const toggle = () =>
      moment.replaceChildren(
        ...momentOf(timeline, number, sheets)
          .slice(1)
          .flatMap((each) => each || []),
      );
    const title = h('summary', {}, h('small', {}, number), ' ', timeline.labels[number - 1]);
    return h('li', {}, h('details', { toggle }, title, moment));
  }
}
