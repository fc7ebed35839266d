/** The note beside figures whose report was made with other machines. @module */
import { h } from './dom.js';

/** @import { ReportName, TheoremsSheet } from '../../data/theorems.ts' */

/** Makes the note; there is none if all the reports are current.
 *  @param {Pick<TheoremsSheet, 'reports'>} sheet
 *  @param {readonly ReportName[]} names the reports that the figures come from */
export function olderNote({ reports }, names) {
  const older = reports.filter(({ name, isOlder }) => isOlder && names.includes(name)).map(({ name }) => name);
  if (older.length === 0) return undefined;
  return h(
    'p.hint.older',
    {},
    `Older than the machines: the figures from ${older.map((name) => `${name}.json`).join(', ')}. To renew them, run `,
    h('code', {}, `npm run report -- --only ${older.join(' ')}`),
    '.',
  );
}
