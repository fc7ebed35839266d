/** Two traces side by side: which they are, and where they differ. The first difference is open; steps that are equal
 *  are folded. Not here: which steps belong together (align.js), a step at length (moment.js). @module */
import { align } from './align.js';
import { h } from '../../shared/dom.js';
import { momentOf } from './moment.js';
import { plural } from '../../shared/proofs.js';
import { machines } from '../../shared/sheets.js';
import { TraceFault } from './trace.js';
import { addressOf, comparisonOf, examples, keep, read, titleOf } from './trace-source.js';

/** @import { MachineSheet } from '../../../data/sheets.ts'
 *  @import { Pair } from './align.js'
 *  @import { Timeline } from './timeline.js' */

/** More differences are not listed, and more equal steps not unfolded at once. */
const most = 300;

/** The values that differ between runs of the same history. */
const passing = /\s(?:id|stamp|ver)=(?:"[^"]*"|'[^']*')/gi;
const without = (/** @type {string} */ text) => text.replace(passing, '');

/** Makes the page; a trace that is not chosen yet is empty.
 *  @param {string} left
 *  @param {string} right
 *  @param {(progress: string) => void} tell */
export function comparePage(left, right, tell) {
  const place = h('div', {});
  if (left !== '' && right !== '') fill();
  else place.append(h('p.hint', {}, 'Choose two traces.'));
  return h(
    'article.compare',
    {},
    h('p.hint', {}, h('a', { href: '#/traces' }, 'Traces')),
    h('h1', {}, 'Compare two traces'),
    h(
      'div.sides',
      {},
      choice('Left', left, (id) => comparisonOf(id, right)),
      choice('Right', right, (id) => comparisonOf(left, id)),
    ),
    place,
  );

  async function fill() {
    place.replaceChildren(h('p.hint', {}, 'Reading…'));
    try {
      const [one, other, sheets] = await Promise.all([read(left, tell), read(right, tell), machines()]);
      place.replaceChildren(...differences([one, other], [left, right], sheets));
    } catch (error) {
      if (!(error instanceof TraceFault)) throw error;
      place.replaceChildren(h('p.fault', { role: 'alert' }, error.message));
    }
    tell('');
  }
}

/** The chooser of one of the two traces: from the list, or a file.
 *  @param {string} side
 *  @param {string} id
 *  @param {(id: string) => string} next the address with another */
function choice(side, id, next) {
  const go = (/** @type {string} */ wanted) => void (location.hash = next(wanted));
  const known = [...new Set([...examples.map((each) => each.id), ...(id === '' ? [] : [id])])];
  const list = h(
    'select',
    { 'aria-label': `${side} trace`, change: () => go(list.value) },
    h('option', { value: '' }, 'Choose a trace'),
    ...known.map((each) => h('option', { value: each, selected: each === id }, titleOf(each))),
  );
  const input = h('input.unseen', {
    type: 'file',
    accept: '.jsonl,application/jsonl',
    tabindex: '-1',
    'aria-hidden': 'true',
    change: () => input.files?.[0] && go(keep(input.files[0])),
  });
  return h(
    'p',
    {},
    h('b', {}, side),
    h('h2', {}, 'Steps'),
    list,
    h(
      'button',
      { type: 'button', 'aria-label': `Open a file on the ${side.toLowerCase()}`, click: () => input.click() },
      'Open a file…',
    ),
    input,
    id !== '' && h('a', { href: addressOf(id) }, 'View'),
  );
}

/** @param {readonly [Timeline, Timeline]} timelines
 *  @param {readonly [string, string]} ids
 *  @param {ReadonlyMap<string, MachineSheet>} sheets */
function differences(timelines, ids, sheets) {
  const pairs = align(...bothOf(timelines, (timeline) => timeline.texts.map(without)));
  const runs = runsOf(pairs);
  const different = pairs.filter(({ isSame }) => !isSame);
  const [first] = different;
  const list = h('ol.pairs', {});
  let differing = 0;
  for (const run of runs) {
    if (run[0]?.isSame === true) list.append(equalItem(run, timelines));
    else
      for (const pair of run.slice(0, most - differing))
        list.append(differentItem(pair, timelines, ids, sheets, pair === first));
    if (run[0]?.isSame !== true) differing += run.length;
    if (differing >= most) break;
  }
  return [
    h(
      'p.lead',
      { role: 'status' },
      first === undefined
        ? `The traces are equal: ${plural(pairs.length, 'step')}.`
        : `The first difference is at step ${first.left || first.right}. ${different.length} `
            + `of ${plural(pairs.length, 'step')} ${different.length === 1 ? 'differs' : 'differ'}.`,
    ),
    h('p.hint', {}, 'Times and the ids of stanzas are not compared.'),
    h('h2', {}, 'Steps'),
    list,
    differing > most && h('p.hint', {}, `${differing - most} more differences or more are not shown.`),
  ].filter((part) => part !== false);
}

/** @template T
 *  @param {readonly [Timeline, Timeline]} timelines
 *  @param {(timeline: Timeline) => T}  make
 *  @returns {[T, T]} */
const bothOf = ([left, right], make) => [make(left), make(right)];

/** Groups the pairs into runs of equal steps and runs of different ones.
 *  @param {readonly Pair[]} pairs */
function runsOf(pairs) {
  /** @type {Pair[][]} */
  const runs = [];
  for (const pair of pairs) {
    const last = runs.at(-1);
    if (last?.[0]?.isSame === pair.isSame) last.push(pair);
    else runs.push([pair]);
  }
  return runs;
}

/** @param {readonly Pair[]} run
 *  @param {readonly [Timeline, Timeline]} timelines */
function equalItem(run, timelines) {
  const folded = h(
    'details',
    {
      toggle: () =>
        folded.childElementCount === 1
        && folded.append(
          h(
            'ol',
            {},
            ...run.slice(0, most).map((pair) => h('li', {}, h('div.sides', {}, ...labelsOf(pair, timelines)))),
          ),
          run.length > most ? h('p.hint', {}, `${run.length - most} more`) : '',
        ),
    },
    h('summary', {}, `${plural(run.length, 'equal step')}`),
  );
  return h('li.equal', {}, folded);
}

/** @param {Pair} pair
 *  @param {readonly [Timeline, Timeline]} timelines */
const labelsOf = ({ left, right }, timelines) =>
  [left, right].map((step, side) =>
    h(
      'span',
      { class: step === 0 ? 'none' : '' },
      ...(step === 0
        ? ['no such step']
        : [h('small', {}, step), ' ', h('span.label', {}, timelines[side]?.labels[step - 1])]),
    ),
  );

/** @param {Pair} pair
 *  @param {readonly [Timeline, Timeline]} timelines
 *  @param {readonly [string, string]} ids
 *  @param {ReadonlyMap<string, MachineSheet>} sheets
 *  @param {boolean} isFirst */
function differentItem(pair, timelines, ids, sheets, isFirst) {
  const fill = () => {
    if (!folded.open || folded.childElementCount > 1) return;
    // The step's title is shown above already.
    const sides = [pair.left, pair.right].map((step, side) =>
      h(
        'div.moment',
        {},
        ...(step === 0
          ? []
          : momentOf(/** @type {Timeline} */ (timelines[side]), step, sheets)
              .slice(1)
              .filter((part) => part !== false && part !== undefined)),
        step > 0 && h('p', {}, h('a', { href: `${addressOf(ids[side] ?? '')}/${step}` }, 'View this step')),
      ),
    );
    mark(sides, '.done, .out, .queue, .breach');
    folded.append(h('div.sides', {}, ...sides));
  };
  const labels = labelsOf(pair, timelines);
  const folded = h(
    'details',
    { open: isFirst, toggle: fill },
    h('summary', {}, isFirst && h('b.first', {}, 'First difference'), h('div.sides', {}, ...labels)),
  );
  mark(labels, '.label');
  fill();
  return h('li.different', { class: `different${isFirst ? ' is-first' : ''}` }, folded);
}

/** Marks the lines that the other side does not have.
 *  @param {readonly HTMLElement[]} sides
 *  @param {string} kinds of lines, as a selector */
function mark(sides, kinds) {
  const lines = sides.map((side) => [.../** @type {NodeListOf<HTMLElement>} */ (side.querySelectorAll(kinds))]);
  const texts = lines.map((all) => new Set(all.map((line) => without(line.textContent ?? ''))));
  lines.forEach((all, side) =>
    all.forEach((line) =>
      line.classList.toggle('differs', texts[1 - side]?.has(without(line.textContent ?? '')) !== true),
    ),
  );
}
