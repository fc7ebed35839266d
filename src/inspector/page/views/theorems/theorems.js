/** The view of the theorems: what holds, within which bounds, what it refutes. `#/theorems/overview/T2` unfolds one
 *  theorem, `#/theorems/checks` lists the groups, `#/theorems/GROUP` has the statements that are checked together,
 *  `#/theorems/GROUP: NAME` one of them, `#/theorems/servers` wrong servers. @module */
import { h, hueOf } from '../../shared/dom.js';
import { controlsPage } from './controls.js';
import { lightsPage } from './lights.js';
import { measuredNote } from './measured.js';
import { overviewPage } from './overview.js';
import { addressOf, counted, found, plural, proofs } from '../../shared/proofs.js';
import { groupPage, theoremRow } from './theorem.js';

/** @import { GroupSheet, TheoremsSheet } from '../../../data/theorems.ts' */

/** More are not shown of what is found. */
const mostFound = 60;

/** Shows the theorems.
 *  @param {HTMLElement} main
 *  @param {string} part */
export function showTheorems(main, part) {
  let isGone = false;
  /** @type {((part: string) => void) | undefined} */
  let follow;
  let wanted = part;
  document.title = 'Theorems · Waystate inspector';
  proofs().then((sheet) => {
    if (isGone) return;
    follow = fill(main, sheet);
    follow(wanted);
  });
  return {
    leave: () => {
      isGone = true;
    },
    follow: (/** @type {string} */ next) => {
      wanted = next;
      follow?.(next);
    },
  };
}

/** Puts the menu and the search there once; what is beside them follows the address.
 *  @param {HTMLElement} main
 *  @param {TheoremsSheet} sheet
 *  @returns {(part: string) => void} */
function fill(main, sheet) {
  const menu = h('ul.menu.counted', {});
  const place = h('div.theorems-place', {});
  const search = h('input', { type: 'search', placeholder: 'Search theorems', 'aria-label': 'Search theorems', maxlength: 200, spellcheck: 'false', input: () => show() });
  let part = '';
  const show = () => {
    const text = search.value.trim();
    place.replaceChildren(text === '' ? pageOf(sheet, part) : foundPage(sheet, text));
    const hadFocus = menu.contains(document.activeElement);
    menu.replaceChildren(...menuItems(sheet, text === '' ? menuPart(part) : 'search'));
    if (hadFocus) /** @type {HTMLElement | null} */ (menu.querySelector('[aria-current]'))?.focus();
  };
  const side = h('div.side', {}, search, h('nav', { 'aria-label': 'Groups of theorems' }, menu));
  main.replaceChildren(h('div.theorems', {}, side, place));
  return (next) => {
    part = next;
    search.value = '';
    show();
    menu.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'center' });
    const open = place.querySelector('.theorem[open], .numbered[open] > summary');
    if (open === null) scrollTo(0, 0);
    else open.scrollIntoView({ block: 'center' });
  };
}

/** Which link of the menu belongs to an address.
 *  @param {string} part */
function menuPart(part) {
  if (isOverview(part)) return '';
  return part.split(': ', 1)[0] ?? '';
}

/** @param {string} part */
const isOverview = (part) => part === '' || part.startsWith('overview/');

/** The links of the menu. Groups are listed only while one of their pages is shown.
 *  @param {TheoremsSheet} sheet
 *  @param {string} current the part of the link that is chosen */
function menuItems({ groups, controls }, current) {
  /** @type {(part: string, name: string, count?: number, hue?: string) => HTMLElement} */
  const item = (part, name, count, hue = '') => {
    const link = { class: hue, href: addressOf(part), 'aria-current': part === current && 'true' };
    return h('li', {}, h('a', link, name, ' ', count !== undefined && h('small', {}, counted(count))));
  };
  const heading = (/** @type {string} */ text) => h('li.heading', {}, text);
  const hasGroups = current === 'checks' || groups.some(({ name }) => name === current);
  const groupItems = [...Map.groupBy(hasGroups ? groups : [], ({ way }) => way)].flatMap(([way, of]) => [
    heading(way),
    ...of.map(({ name, theorems }) => item(name, name, theorems.length, hueOf(name.split(' alone', 1)[0] ?? ''))),
  ]);
  const isLive = [undefined, 'cluster'].includes(document.documentElement.dataset['live']);
  return [
    item('', 'Overview'),
    ...(isLive ? [item('live', 'On this server')] : []),
    item('checks', 'Checks'),
    item('servers', 'Wrong servers', controls.length),
    ...groupItems,
  ];
}

/** @param {TheoremsSheet} sheet
 *  @param {string} part */
function pageOf(sheet, part) {
  const { groups } = sheet;
  if (isOverview(part)) return overviewPage(sheet, part.slice('overview/'.length));
  if (part === 'checks') return checksPage(sheet);
  if (part === 'servers') return controlsPage(sheet);
  if (part === 'live') return lightsPage();
  // A name alone is that of the first theorem that has it.
  const [name = '', ...rest] = part.split(': ');
  const group = groups.find((each) => each.name === name) ?? groups.find(({ theorems }) => theorems.some((theorem) => theorem.name === part));
  if (group !== undefined) return groupPage(sheet, group, group.name === name ? rest.join(': ') : part);
  return h('article', {}, h('h1', {}, 'There is no such theorem'), h('p', {}, h('code', {}, part), ' is neither a theorem nor a group of theorems.'));
}

/** @param {TheoremsSheet} sheet */
function checksPage({ groups, controls, reports }) {
  const sum = (/** @type {string} */ what) => groups.flatMap(({ scopes }) => scopes).reduce((all, { counts }) => all + (counts[what] ?? 0), 0);
  const figure = (/** @type {string} */ value, /** @type {string} */ words) => h('li', {}, h('b', {}, value), words);
  return h('article', {}, h('h1', {}, 'Checks'),
    h('p.lead', {}, 'Statements about this server, each checked within the bounds that stand beside it. ',
      'Wrong servers show that the checks find mistakes.'),
    h('p.hint', {}, 'In a checkout, ', h('code', {}, 'npm run mutants'), ' tries wrong versions of every machine.'),
    measuredNote({ reports }, ['explore']),
    h('ul.tally', {},
      figure(counted(groups.reduce((all, { theorems }) => all + theorems.length, 0)), 'statements'),
      figure(counted(sum('states')), 'states visited in all scopes'),
      figure(counted(sum('schedules')), 'schedules of the real core run'),
      figure(counted(controls.length), 'wrong servers, each refuted')),
    h('div.wide', {}, h('table.scopes', {},
      h('thead', {}, h('tr', {}, h('th', { scope: 'col' }, 'Group'), h('th.number', { scope: 'col' }, 'Statements'), h('th.number', { scope: 'col' }, 'Scopes'))),
      ...[...Map.groupBy(groups, ({ way }) => way)].map(([way, of]) => h('tbody', {},
        h('tr', {}, h('th', { scope: 'rowgroup', colspan: 3 }, way)),
        ...of.map(({ name, about, theorems, scopes }) => h('tr', {},
          h('th', { scope: 'row' }, h('a', { href: addressOf(name) }, name), h('small', {}, about)), h('td.number', {}, String(theorems.length)), h('td.number', {}, scopes.length === 0 ? '' : String(scopes.length)))))))));
}

/** @param {TheoremsSheet} sheet
 *  @param {string} text */
function foundPage(sheet, text) {
  const all = sheet.groups.flatMap((/** @type {GroupSheet} */ group) => group.theorems.map((theorem) => ({ group, theorem })));
  const matching = found(all, text, ({ group, theorem: { name, statement, spec, formula } }) => [name, statement, group.name, formula, ...spec]);
  return h('article', {}, h('h1', {}, 'Search'),
    h('p.hint', { role: 'status' }, matching.length === 0 ? 'No matching theorems.' : `${plural(matching.length, 'theorem')}${matching.length > mostFound ? `; the first ${mostFound} are shown` : ''}`),
    h('div.theorems-list', {}, ...matching.slice(0, mostFound).map(({ group, theorem }) => theoremRow(sheet, group, theorem, { isAway: true }))));
}
