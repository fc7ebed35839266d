/** The first page of the theorems: the two guarantees, then one line for each theorem, which unfolds into its
 *  statements. Not here: a statement (theorem.js). @module */
import { h } from '../../shared/dom.js';
import { numberOf, theoremNames } from '../../shared/names.js';
import { addressOf, plural } from '../../shared/proofs.js';
import { theoremRow } from './theorem.js';

/** @import { NumberedSheet, TheoremsSheet } from '../../../data/theorems.ts' */

/** By the number of their theorem. */
const guarantees = {
  T1: 'Presence may choose which of your clients gets a message. It never decides whether you get it.',
  T2: 'A route closes only after the user has been told that they left.',
};

/** Makes the page.
 *  @param {TheoremsSheet} sheet
 *  @param {string} open the number of the theorem that is unfolded, if any */
export function overviewPage(sheet, open) {
  const others = sheet.groups.flatMap(({ theorems }) => theorems).filter(({ name }) => numberOf(name) === undefined);
  return h(
    'article',
    {},
    h('h1', {}, 'Theorems'),
    h('h2', {}, 'The two guarantees'),
    h(
      'ul.two-guarantees',
      {},
      ...Object.entries(guarantees).map(([number, sentence]) =>
        h('li', {}, h('p', {}, sentence), h('a', { href: addressOf(`overview/${number}`) }, `Theorem ${number}`)),
      ),
    ),
    h(
      'p.hint',
      {},
      'The exceptions are a negative priority, the client’s own filters, a dead connection, ',
      'and a client that fetches. ',
      h('a', { href: '#/guarantees' }, 'Watch the guarantees hold'),
      ', or test them with ',
      h('code', {}, 'npm run guarantees'),
      '.',
    ),
    h('h2', {}, 'All theorems'),
    ...sheet.numbered.map((theorem) => lineOf(sheet, theorem, theorem.number === open)),
    h(
      'p.hint',
      {},
      `${plural(others.length, 'further statement')} have no number; most are rules of one machine. They are under `,
      h('a', { href: addressOf('checks') }, 'checks'),
      '. What the specifications ask for is under ',
      h('a', { href: '#/conformance' }, 'requirements'),
      '.',
    ),
  );
}

/** One theorem. What is inside is made when it is unfolded.
 *  @param {TheoremsSheet} sheet
 *  @param {NumberedSheet} theorem
 *  @param {boolean} isOpen */
function lineOf(sheet, { number, statement, proved, bounds, assumes }, isOpen) {
  const parts = sheet.groups.flatMap((group) =>
    group.theorems.filter(({ name }) => numberOf(name) === number).map((theorem) => ({ group, theorem })),
  );
  const note = `${proved === '' ? 'checked' : 'proved in part'} · ${plural(parts.length, 'statement')}`;
  const line = h(
    'details.numbered',
    { 'data-number': number, open: isOpen, toggle: () => unfold() },
    h('summary', {}, h('b', {}, number), ' ', h('span', {}, theoremNames[number]), ' ', h('small', {}, note)),
  );
  const unfold = () => {
    if (!line.open || line.childElementCount > 1) return;
    const ways = [...Map.groupBy(parts, ({ group }) => group.way)].flatMap(([way, of]) => [
      h('h3', {}, way),
      ...of.map(({ group, theorem }) => theoremRow(sheet, group, theorem, { isAway: true, isTitled: false })),
    ]);
    const extent = `${proved === '' ? '' : `Proved: ${proved}. `}Checked up to: ${bounds}. ${assumes}`;
    line.append(h('div', {}, h('p', {}, statement), h('p.hint', {}, extent), ...ways));
  };
  unfold();
  return line;
}
