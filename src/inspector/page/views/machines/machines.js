/** The view of the machines: each with its diagram, where what is chosen is explained beside it, its tables, and its
 *  source. The address says which machine, and what of it: `#/machines/route/open`, `#/machines/route/matrix`,
 *  and for a machine of the user `#/machines/own/door`. @module */
import { cites, h, hueOf } from '../../shared/dom.js';
import { diagramPage } from './machine-diagram.js';
import { machineIndex } from './machine-index.js';
import { machineMenu } from './machine-menu.js';
import { ownMachinePage } from './own-machine.js';
import { onOwnChange, ownList } from '../../shared/own.js';
import { machines } from '../../shared/sheets.js';

/** @import { MachineSheet } from '../../../data/sheets.ts' */
/** @import { MachinePage } from './machine-diagram.js' */
/** @import { OwnList } from '../../../own/listing.ts' */
/** @import { View } from '../../shared/view.js' */

/** The pages of a machine; what is none of these names is the name of a state or a transition, in its diagram. */
const pages = /** @type {const} */ ([['', 'Diagram'], ['matrix', 'Transition table'], ['source', 'Source'], ['page', 'Reference']]);

/** Shows the machines, one of them at length.
 *  @type {View} */
export function showMachines(main, part) {
  let wanted = part;
  let follow = () => {};
  let isGone = false;
  let unlisten = () => {};
  Promise.all([machines(), ownList()]).then(([all, own]) => {
    if (isGone) return;
    const view = machinesIn(main, all, () => wanted);
    follow = view.follow;
    view.setOwn(own);
    unlisten = onOwnChange(view.setOwn);
  });
  return {
    leave: () => {
      isGone = true;
      unlisten();
    },
    follow: (next) => {
      wanted = next;
      follow();
    },
  };
}

/** @param {HTMLElement} main
 *  @param {ReadonlyMap<string, MachineSheet>} all
 *  @param {() => string} wanted */
function machinesIn(main, all, wanted) {
  const { side, chooser, list, mark } = machineMenu(all);
  const place = h('article', {});
  const view = h('div.machines', {}, side, place);
  main.replaceChildren(view);
  /** @type {OwnList['machines']} */
  let own = [];
  let shown = '';
  /** @type {MachinePage | undefined} */
  let page;
  return { follow, setOwn };

  /** @param {OwnList} listing */
  function setOwn(listing) {
    own = listing.machines;
    list(own);
    follow();
  }

  /** Shows what is wanted now. */
  function follow() {
    const [name = '', ...rest] = wanted().split('/');
    const sheet = all.get(name);
    if (sheet === undefined) return own.length === 0 ? showIndex() : followOwn(rest);
    const kind = pages.find(([kindName]) => kindName === rest.join('/'))?.[0] ?? '';
    if (shown !== `${sheet.name}/${kind}`) {
      shown = `${sheet.name}/${kind}`;
      page = pageOf(sheet, kind);
      place.className = hueOf(sheet.name);
      view.prepend(side);
      place.replaceChildren(...headOf(sheet, kind), page.element);
      scrollTo(0, 0);
      document.title = `${sheet.name} · Waystate inspector`;
    }
    mark(sheet.name);
    page?.choose?.(rest.join('/'));
  }

  function showIndex() {
    if (shown === 'index') return;
    shown = 'index';
    side.remove();
    place.className = 'machine-index';
    place.replaceChildren(...machineIndex(all));
    scrollTo(0, 0);
    document.title = 'Machines · Waystate inspector';
  }

  /** @param {readonly string[]} parts of the address, after `own` */
  function followOwn([wantedName, ...rest]) {
    const { name = '', version } = own.find((each) => each.name === wantedName) ?? own[0] ?? {};
    if (shown !== `own/${name}/${version}`) {
      if (!shown.startsWith(`own/${name}/`)) scrollTo(0, 0);
      shown = `own/${name}/${version}`;
      chooser.append(side);
      page = ownMachinePage(name, chooser);
      place.className = 'own';
      place.replaceChildren(page.element);
      document.title = `${name} · Waystate inspector`;
    }
    mark(`own/${name}`);
    page?.choose?.(rest.join('/'));
  }
}

/** @param {MachineSheet} sheet
 *  @param {string} kind
 *  @returns {MachinePage} */
function pageOf(sheet, kind) {
  if (kind === '') return diagramPage(sheet);
  const element = h('div', {});
  otherPageOf(sheet, kind).then((content) => element.append(content));
  return { element };
}

/** The pages beside the diagram are loaded when they are opened, to keep the first load small.
 *  @param {MachineSheet} sheet
 *  @param {string} kind */
async function otherPageOf(sheet, kind) {
  const { name } = sheet;
  if (kind === 'matrix') return (await import('./matrix.js')).matrixPage(sheet);
  if (kind === 'page') return (await import('./reference.js')).referencePage(name);
  return (await import('./source.js')).sourcePage(`/machines/${name}.ts`, sheet.file ?? name);
}

/** @param {MachineSheet} sheet
 *  @param {string} kind */
function headOf({ name, about, spec }, kind) {
  return [
    h('h1', {}, name), h('p.lead', {}, about, ' ', cites(spec)), theoremsAbout(name),
    h('nav.pages', { 'aria-label': `Pages of ${name}` }, ...pages.map(([page, title]) => h('a', { href: `#/machines/${name}${page === '' ? '' : `/${page}`}`, 'aria-current': page === kind ? 'page' : undefined }, title))),
  ];
}

/** @param {string} machine */
function theoremsAbout(machine) {
  const list = h('dl', {});
  return h('details.proved', {
    toggle: async () => list.replaceChildren(...(await (await import('./theorem-list.js')).theoremList(machine))),
  }, h('summary', {}, 'Theorems checked with this machine'), list);
}
