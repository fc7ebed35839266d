/** The page on which Machines opens: the diagrams of the first group, and the other groups below. @module */
import { drawOverview } from '../../diagram/overview/drawing.js';
import { h, hueOf } from '../../shared/dom.js';
import { drawingStyle } from '../../shared/sheets.js';
import { machineSearch } from './machine-menu.js';

/** @import { MachineSheet } from '../../../data/sheets.ts' */

/** In pixels. A diagram that needs more height takes it. */
const frame = { height: 520, mostHeight: Infinity };

/** @param {ReadonlyMap<string, MachineSheet>} all */
export function machineIndex(all) {
  const [[title, first] = ['', []], ...others] = Map.groupBy(all.values(), ({ group }) => group);
  const lead = 'Each client that logs in has one of each. The session ends the route; presence never does.';
  const groups = others.map(([group, sheets]) =>
    h('section', {}, h('h2', {}, group), h('ul', {}, ...sheets.map((sheet) => h('li', {}, linkTo(sheet))))),
  );
  const cards = first.map(cardOf);
  const search = machineSearch((fits) => {
    for (const section of [...cards, ...groups]) {
      const links = [...section.querySelectorAll('a')];
      for (const link of links) link.hidden = !fits(link);
      section.hidden = !links.some(fits);
    }
  });
  return [
    h('header', {}, h('h1', {}, title), h('p.hint', {}, lead), search),
    h('div.machine-lifecycles', {}, ...cards),
    h('div.machine-groups', {}, ...groups),
  ];
}

/** @param {MachineSheet} sheet */
const linkTo = ({ name, about }) =>
  h('a', { class: hueOf(name), href: `#/machines/${name}` }, h('b', {}, name), ' ', h('small', {}, about));

/** @param {MachineSheet} sheet */
function cardOf(sheet) {
  const link = linkTo(sheet);
  const figure = h('figure', { click: () => link.click() });
  drawingStyle().then(() =>
    setTimeout(() => {
      if (figure.isConnected) figure.append(drawOverview(sheet, { ...frame, width: figure.clientWidth }, new Map()));
    }),
  );
  const card = h('section', { class: hueOf(sheet.name) }, link, figure);
  card.style.flexGrow = String(sheet.states.length);
  return card;
}
