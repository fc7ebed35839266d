/** The note that names the release at which a long run has measured some figures. @module */
import { h } from '../../shared/dom.js';

/** @import { ReportName, TheoremsSheet } from '../../../data/theorems.ts' */

/** Makes the note; there is none for figures that come from no report.
 *  @param {Pick<TheoremsSheet, 'reports'>} sheet
 *  @param {readonly ReportName[]} names the reports that the figures come from */
export function measuredNote({ reports }, names) {
  const used = reports.filter(({ name }) => names.includes(name));
  const sentences = used.map(({ title, release }) => `${title} ran at release ${release}.`);
  return used.length === 0 ? undefined : h('p.hint.measured', {}, sentences.join(' '));
}
