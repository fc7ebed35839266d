/** The page of one of the user's machines: its probable mistakes, its diagram and its tables. @module */
import { h } from '../../shared/dom.js';
import { ownDetails } from '../../shared/own.js';
import { addressOf } from '../../shared/sheets.js';
import { diagramPage } from './machine-diagram.js';

/** @import { Finding } from '../../../own/findings.ts' */
/** @import { Provenance } from '../../../own/listing.ts' */
/** @import { MachinePage } from './machine-diagram.js' */

const meanings = {
  unreachable: 'is unreachable: no transition that can be taken leads to it.',
  'dead end': 'is a dead end: it is not final, and it handles no event.',
};

/** Makes the page.
 *  @param {string} name
 *  @param {HTMLElement} chooser leads to the other machines
 *  @returns {MachinePage} */
export function ownMachinePage(name, chooser) {
  const head = h('header', {}, h('h1', {}, name), chooser);
  const element = h('div', {}, head);
  /** @type {MachinePage | undefined} */
  let page;
  let chosen = '';
  ownDetails(name).then((details) => {
    if (details?.sheet === undefined) {
      const problem = details !== undefined && 'problem' in details.outline ? details.outline.problem : undefined;
      return element.append(h('p.fault', {}, problem ?? 'The inspector has no such machine.'));
    }
    const { sheet, findings, provenance } = details;
    page = diagramPage(sheet);
    const warnings = [
      ...(provenance?.mistakes ?? []).map((text) => h('li', {}, `Mistake ${text}`)),
      ...(provenance?.assumptions ?? []).map((text) => h('li', {}, 'The diagram assumes ', h('code', {}, text))),
      ...findings.map((finding) => findingItem(sheet.name, finding)),
      ...(provenance?.unknown ?? []).map((text) =>
        h('li', {}, 'Incomplete. Not known from the source: ', h('code', {}, text)),
      ),
    ];
    head.append(
      h('a', { href: `#/play/${encodeURI(sheet.name)}` }, 'Play it'),
      h('p.hint', {}, sheet.about, ' ', provenance && provenanceText(provenance)),
    );
    element.append(h('ul.findings', { 'aria-label': 'Warnings' }, ...warnings), page.element);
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

/** @param {Provenance} provenance */
const provenanceText = ({ how, why, place, whyVersion4 }) =>
  (place ? `${place} · ` : '')
  + (how === 'run' ? 'Got by running the file.' : `Read from the source, because ${why}.`)
  + (whyVersion4 ? ` Read as XState 4, because ${whyVersion4}.` : '');

/** @param {string} machine
 *  @param {Finding} finding */
const findingItem = (machine, { kind, state }) =>
  h('li', {}, h('a', { href: addressOf(machine, state) }, h('code', {}, state)), ' ', meanings[kind]);
