/** The page of one of the user's machines: its probable mistakes, its diagram and its tables. @module */
import { h } from '../../shared/dom.js';
import { ownDetails } from '../../shared/own.js';
import { addressOf } from '../../shared/sheets.js';
import { diagramPage } from './machine-diagram.js';

/** @import { Finding } from '../../../own/findings.ts' */
/** @import { MachinePage } from './machine-diagram.js' */

const meanings = {
  unreachable: 'is unreachable: no transition that can be taken leads to it.',
  'dead end': 'is a dead end: it is not final, and no transition leaves it.',
};

/** Makes the page.
 *  @param {string} name
 *  @returns {MachinePage} */
export function ownMachinePage(name) {
  const element = h('div', {}, h('h1', {}, name));
  /** @type {MachinePage | undefined} */
  let page;
  let chosen = '';
  ownDetails(name).then((details) => {
    if (details?.sheet === undefined) {
      const problem = details !== undefined && 'problem' in details.outline ? details.outline.problem : undefined;
      return element.append(h('p.fault', {}, problem ?? 'The inspector has no such machine.'));
    }
    const { sheet, findings } = details;
    page = diagramPage(sheet);
    element.append(
      h('p.lead', {}, sheet.about, ' ', h('a', { href: `#/play/${encodeURI(sheet.name)}` }, 'Play it')),
      h('ul.findings', { 'aria-label': 'Warnings' }, ...findings.map((finding) => findingItem(sheet.name, finding))),
      page.element,
    );
    page.choose?.(chosen);
  });
  return {
    element,
    choose(id) {
      chosen = id;
      page?.choose?.(id);
    },
  };
}

/** @param {string} machine
 *  @param {Finding} finding */
const findingItem = (machine, { kind, state }) =>
  h('li', {}, h('a', { href: addressOf(machine, state) }, h('code', {}, state)), ' ', meanings[kind]);
