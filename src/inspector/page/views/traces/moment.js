/** One step of a trace at length: what happens, what it breaks, what each machine does, what comes out and what waits.
 *  @module */
import { cites, h, hueOf } from '../../shared/dom.js';
import { titled } from '../../shared/names.js';
import { eventName } from '../../shared/sheets.js';
import { pathOf } from './timeline.js';
import { timeText } from './steplist.js';
import { takenOf } from '../../shared/taken.js';

/** @import { TraceQueue, TraceStep } from '../../../../core/traces/trace.ts'
 *  @import { MachineSheet } from '../../../data/sheets.ts'
 *  @import { Timeline } from './timeline.js' */

/** No more of one text, and no more lines of one kind, than anybody reads. */
const most = { text: 4000, lines: 200 };

/** Shows a step.
 *  @param {Timeline} timeline
 *  @param {number} number
 *  @param {ReadonlyMap<string, MachineSheet>} sheets */
export function momentOf(timeline, number, sheets) {
  const step = timeline.step(number);
  const { label, note, at, transitions, shown, input, broken = [] } = step;
  const before = timeline.queuesAt(number - 1);
  const queues = timeline.queuesAt(number);
  const unmoved = timeline.machines.size > 0 ? 'No machine changes in this step.' : 'This trace records no machines.';
  return [
    h('header', {}, h('p.hint', {}, `Step ${number}`, at !== undefined && ` · ${timeText(at, timeline.times[0] ?? at)}${at > 1e12 && at < 8e15 ? ` after the first · ${new Date(at).toISOString().replace('T', ' ')}` : ''}`), h('h2.happens', {}, label)),
    note !== undefined && h('p.note', { role: 'note' }, noted(note)),
    ...broken.map((name) => breach(timeline, name, number)),
    ...part('Machines', transitions, (each) => doneBy(each, sheets), unmoved),
    ...part('Output', shown, ({ to, what }) => h('li.out', {}, h('span.jid', {}, to), h('code.xml', {}, cut(what)))),
    ...(queues.length > 0 || before.length > 0 ? part('Waiting', queuesOf(queues, before), queueItem) : []),
    input !== undefined && h('details.input', {}, h('summary', {}, 'Input'), h('pre', {}, cut(inputText(input)))),
  ];
}

/** A note, in which sections are cited.
 *  @param {string} note */
function noted(note) {
  const text = h('span', {}, ...note.split(/( \([^()]*\))/).map((part) => (/^ \((RFC|XEP|DESIGN)/.test(part) ? cites(part.slice(2, -1)) : part)));
  return text;
}

/** A theorem that the step breaks, in its words where the trace has them.
 *  @param {Timeline} timeline
 *  @param {string} name
 *  @param {number} number */
function breach({ header }, name, number) {
  const theorem = header?.theorem?.name === name ? header.theorem : undefined;
  const headline = h('b', {}, `${titled(name)} fails here, in step ${number}. `);
  return h('p.breach', { role: 'note' }, headline, theorem?.statement);
}

/** @template T
 *  @param {string} title
 *  @param {readonly T[]} items
 *  @param {(item: T) => Node} make
 *  @param {string} [otherwise] what is said when there is none */
function part(title, items, make, otherwise) {
  if (items.length === 0) return otherwise === undefined ? [] : [h('p.hint', {}, otherwise)];
  return [h('h3', {}, title), h('ol.parts', {}, ...items.slice(0, most.lines).map(make)), items.length > most.lines && h('p.hint', {}, `${items.length - most.lines} more are not shown.`)];
}

/** What a machine does, in a line.
 *  @param {TraceStep['transitions'][number]} transition
 *  @param {ReadonlyMap<string, MachineSheet>} sheets */
function doneBy({ machine, of, event, from, to, effects, ignored }, sheets) {
  const { type, ...facts } = event;
  const before = pathOf(from);
  const after = pathOf(to);
  const sheet = sheets.get(machine);
  const meaning = sheet?.states.find(({ path }) => path === after)?.description;
  return h('li', { class: `done ${hueOf(machine)}${ignored ? ' ignored' : ''}` },
    h('b', {}, machine), ' ', h('span.jid', {}, of),
    h('span.what', {},
      before === after ? h('span', {}, 'stays ', h('code.state', {}, after)) : h('span', {}, h('code', {}, before), ' → ', h('code.state', {}, after)),
      ' on ', h('code', { title: factsText(facts) }, eventName(type, machine)), ignored && ' (ignored)',
      ...effects.map(({ type: name, ...rest }) => h('code.effect', { title: factsText(rest) }, name))),
    !ignored && before !== after && meaning && h('small', {}, meaning),
    !ignored && cites(takenOf(sheet, { event: type, from: before, to: after })?.spec));
}

/** The queues that have something in them, and those that have just run empty.
 *  @param {readonly TraceQueue[]} now
 *  @param {readonly TraceQueue[]} before */
const queuesOf = (now, before) => [...now, ...before.filter(({ name }) => !now.some((each) => each.name === name)).map(({ name }) => ({ name, items: [] }))];

/** @param {TraceQueue} queue */
function queueItem({ name, items }) {
  return h('li.queue', {}, h('b', {}, name), items.length === 0 ? h('small', {}, 'empty again') : h('ol', {}, ...items.slice(0, most.lines).map((item) => h('li', {}, cut(item)))));
}

/** @param {unknown} input */
function inputText(input) {
  return typeof input === 'object' && input !== null && 'element' in input && typeof input.element === 'string'
    ? input.element
    : JSON.stringify(input, undefined, 2);
}

/** @param {string} text */
const cut = (text) => (text.length > most.text ? `${text.slice(0, most.text)}…` : text);
/** @param {object} facts */
const factsText = (facts) => (Object.keys(facts).length === 0 ? '' : cut(JSON.stringify(facts)));
