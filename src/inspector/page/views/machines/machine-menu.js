/** The list of all machines, with a field that searches it. @module */
import { h, hueOf } from '../../shared/dom.js';

/** @import { MachineSheet } from '../../../data/sheets.ts' */
/** @import { OwnList } from '../../../own/listing.ts' */

/** @param {(fits: (link: HTMLElement) => boolean) => void} filter is called at each change of the text
 *  @returns {HTMLInputElement} */
export function machineSearch(filter) {
  const input = () => filter((link) => link.textContent.toLowerCase().includes(search.value.trim().toLowerCase()));
  const search = h('input', { type: 'search', 'aria-label': 'Find a machine', placeholder: 'Find a machine', input });
  return search;
}

/** @param {ReadonlyMap<string, MachineSheet>} all Waystate's machines */
export function machineMenu(all) {
  const menu = h('ul.menu', {});
  const search = machineSearch((fits) => {
    for (const link of links.values()) link.hidden = !fits(link);
    for (const heading of menu.querySelectorAll('h2')) heading.hidden = search.value.trim() !== '';
  });
  const side = h('nav', { 'aria-label': 'Machines' }, search, menu);
  /** A machine of the user gets the whole window, so the list folds away. */
  const chooser = h('details.chooser', { click: fold, keydown: fold }, h('summary', {}, 'All machines'));
  /** @type {ReadonlyMap<string, HTMLElement>} */
  let links = new Map();
  return { side, chooser, list, mark };

  /** @param {Event} event */
  function fold(event) {
    const isDone = event instanceof KeyboardEvent ? event.key === 'Escape' : event.composedPath().includes(menu);
    if (isDone) chooser.removeAttribute('open');
  }

  /** Lists the user's machines before Waystate's.
   *  @param {OwnList['machines']} own */
  function list(own) {
    const theirs = own.map(({ name, summary }) => linkOf(`own/${name}`, 'own', name, summary));
    const groups = new Map(own.length === 0 ? [] : [['Your machines', theirs]]);
    for (const { name, about, group = '' } of all.values()) {
      groups.set(group, [...(groups.get(group) ?? []), linkOf(name, hueOf(name), name, about)]);
    }
    links = new Map([...groups.values()].flat());
    const items = [...groups].flatMap(([title, members]) => [h('h2', {}, title), ...members.map(([, link]) => link)]);
    menu.replaceChildren(...items.map((item) => h('li', {}, item)));
    search.dispatchEvent(new Event('input'));
  }

  /** @param {string} current */
  function mark(current) {
    if (links.get(current)?.hasAttribute('aria-current') === true) return;
    for (const [name, link] of links) {
      if (name === current) link.setAttribute('aria-current', 'true');
      else link.removeAttribute('aria-current');
    }
    links.get(current)?.scrollIntoView({ block: 'nearest', inline: 'center' });
  }
}

/** @param {string} address
 *  @param {string} hue
 *  @param {string} name
 *  @param {string} about
 *  @returns {readonly [string, HTMLElement]} */
const linkOf = (address, hue, name, about) => [
  address,
  h('a', { class: hue, title: about, href: `#/machines/${encodeURI(address)}` }, name, h('small', {}, about)),
];
