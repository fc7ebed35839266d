/** Whoever is open: what its machines have done and what that made the server do, its messages and why they went where
 *  they went, and where its machines are. Not here: its steps (steps.js). @module */
import { cardOf } from '../../shared/card.js';
import { closingPart } from './closing.js';
import { age, empty, h, keptOf, keyed, setText } from '../../shared/dom.js';
import { inboxPart } from '../../shared/inbox.js';
import { messageItem } from './messages.js';
import { resourceDiagrams, resourceMachines } from '../../resource/diagrams.js';
import { machines } from '../../shared/sheets.js';
import { stepsView } from './steps.js';

/** @import { CitedEntry, Opened } from '../../../views/view.ts' */
/** @import { MachineSheet } from '../../../data/sheets.ts' */
/** @import { Described } from '../../../record/source.ts' */
/** @import { Card } from '../../shared/card.js' */

/** @typedef {Described['contexts'][number]} Context */

/** What is kept here of what the server may have forgotten. */
const kept = 2000;

const optedOut = ': it gets no stored messages, and none to the bare JID';

/** Makes the panel. It is shown while something is open.
 *  @param {{ readonly close: () => void }} options */
export function openedView({ close }) {
  let key = '';
  /** Undefined until the machines are known: cards without their levels would stay so.
   *  @type {ReadonlyMap<string, MachineSheet> | undefined} */
  let sheets;
  /** What came last, and how much of it is not drawn. @type {{ opened: Opened, at: number, fresh: CitedEntry[] } | undefined} */
  let waiting;
  /** @type {CitedEntry[]} */
  let entries = [];
  /** @type {ReturnType<typeof resourceDiagrams> | undefined} */
  let diagrams;
  let missed = 0;
  let last = 0;
  machines().catch(() => new Map()).then((all) => {
    sheets = all;
    if (all.size > 0) diagrams = resourceDiagrams(all);
    resource.append(diagrams?.element ?? '');
    draw();
  });

  const title = h('h1', { tabindex: '-1' });
  const about = h('p.hint', {});
  const resource = h('div', { hidden: true });
  const cardsTitle = h('h2', {}, 'Machines');
  const cards = h('div.cards', {});
  const closing = closingPart();
  const inbox = inboxPart();
  const contexts = h('div.contexts', {});
  const messages = h('ul.messages', {});
  const messagesTitle = h('h2', {}, 'Messages');
  const steps = stepsView();
  const element = h('section.opened', { 'aria-label': 'Open', hidden: true },
    h('header', {}, title, h('button', { type: 'button', click: close, title: 'Escape' }, 'Close')), about,
    resource, closing.element, inbox.element, steps.element, messagesTitle, messages, cardsTitle, cards, contexts);

  return {
    element,
    get last() {
      return last;
    },
    /** @param {string} wanted the key of who is to be shown; nothing, and the panel is hidden */
    open(wanted) {
      element.hidden = wanted === '';
      if (wanted === key) return;
      key = wanted;
      entries = [];
      waiting = undefined;
      missed = last = 0;
      for (const list of [cards, contexts, messages]) empty(list);
      steps.clear(key);
      setText(title, '');
      setText(about, '');
      resource.hidden = true;
      closing.show(undefined);
      inbox.show(undefined);
    },
    show,
  };

  /** @param {Opened | null} opened
   *  @param {number} at */
  function show(opened, at) {
    if (opened === null) {
      setText(about, document.documentElement.dataset['live'] === 'cluster' ? 'It has ended, or its shard has a new home. Look for it in the list.' : 'It has ended, and the inspector has dropped it.');
      return;
    }
    if (opened.last < last) entries = []; // the server has forgotten, and counts anew
    last = opened.last;
    entries = [...entries, ...opened.entries];
    missed += opened.missed + Math.max(0, entries.length - kept);
    entries = entries.slice(-kept);
    waiting = { opened, at, fresh: [...(waiting?.fresh ?? []), ...opened.entries] };
    draw();
  }

  function draw() {
    if (sheets === undefined || waiting === undefined) return;
    const all = sheets;
    const { opened, at, fresh } = waiting;
    const { row, messages: own, described } = opened;
    waiting = undefined;
    setText(title, row.name);
    const status = described?.status ?? (row.isOver ? 'Ended.' : '');
    const seen = `${key.startsWith('session ') ? 'Open' : 'Seen'} for ${age(at - row.since)}, ${row.transitions} steps.`;
    const priority = row.priority === undefined ? '' : ` Priority ${row.priority}${row.priority < 0 ? optedOut : ''}.`;
    setText(about, `${status && `${status} `}${seen}${priority}${row.place === undefined ? '' : ` At ${row.place}.`}`);
    closing.show(opened);
    inbox.show(opened.inbox);
    // Of an actor, the diagram is what one opens it for.
    const isActor = key.startsWith('actor ');
    const next = isActor ? steps.element : contexts;
    if (cards.nextElementSibling !== next) next.before(cardsTitle, cards);
    const theirs = new Map(described?.machines.map((machine) => [machine.name, machine]));
    const states = statesByMachine(row.states);
    resource.hidden = !resourceMachines.every((name) => Object.hasOwn(states, name) && !theirs.has(name));
    // How a program has joined its own actors is not known.
    const wires = isActor ? undefined : diagrams?.serverWires;
    if (!resource.hidden) diagrams?.show({ states, moves: lastMovesIn(entries, states), wires });
    keyed(cards, Object.entries(row.states), ([slot]) => slot, ([slot]) => {
      const [machine = ''] = slot.split(' ', 1);
      return cardOf(slot, theirs.get(machine) ?? all.get(machine), described === undefined || all.has(machine));
    });
    keyed(contexts, described?.contexts ?? [], ({ slot }) => slot, contextOf);
    for (const entry of fresh) {
      if (!('machine' in entry) || entry.part !== '' || entry.transition === undefined) continue;
      /** @type {Card | undefined} */ (keptOf(cards, entry.machine))?.taken([entry.transition]);
    }
    for (const { slot, transitions } of described?.taken ?? []) {
      const card = /** @type {Card | undefined} */ (keptOf(cards, slot));
      // Waystate's machines have their transitions in the entries, even if their program doesn't report them.
      if (transitions.length > 0 || theirs.has(slot.split(' ', 1)[0] ?? '')) card?.taken(transitions);
    }
    cardsTitle.hidden = cards.childElementCount === 0;
    messagesTitle.hidden = own.length === 0;
    keyed(messages, own, ({ n }) => String(n), messageItem);
    steps.show({ entries, missed, name: row.name, messages: own, sheets: all });
  }
}

/** The children of `fromResource` have their machines' names as ids, and so slots such as `route route`.
 *  @param {Readonly<Record<string, string>>} states by slot */
const statesByMachine = (states) =>
  Object.fromEntries(Object.entries(states).map(([slot, state]) => [slot.replace(/^(\S+) \1$/, '$1'), state]));

/** The transitions of the last step that has concerned session, presence or route.
 *  @param {readonly CitedEntry[]} entries
 *  @param {Readonly<Record<string, string>>} states */
export function lastMovesIn(entries, states) {
  const moves = entries.filter((entry) => 'machine' in entry);
  const last = moves.findLast(({ machine, ignored }) => !ignored && resourceMachines.includes(machine));
  // Under load steps are dropped, and the last that was kept may not lead to the present states.
  return last !== undefined && states[last.machine] === last.to ? moves.filter(({ turn }) => turn === last.turn) : [];
}

/** What an actor keeps in mind, folded.
 *  @param {Context} of */
function contextOf({ slot }) {
  const text = h('code', {});
  const shown = h('details.context', {}, h('summary', {}, `Context of ${slot}`), h('pre', { tabindex: 0 }, text));
  return Object.assign(shown, { update: (/** @type {Context} */ { context }) => setText(text, JSON.stringify(context, null, 2)) });
}
