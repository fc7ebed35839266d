/** The list of what one client has read, in the cases of the first screen and in the story of a failure. @module */
import { h } from '../../shared/dom.js';

/** A stanza with its meaning. `fate` is set for one that should have come, and says why it has not.
 *  @typedef {{ readonly text: string, readonly xml?: string, readonly isNew?: boolean,
 *    readonly fate?: string }} Item */

/** A stanza that no client shows has an item only as XML.
 *  @param {Item} item
 *  @param {boolean} showsXml */
export function itemsOf({ text, xml, isNew, fate }, showsXml) {
  if (text === '' && !showsXml) return [];
  const words = fate === undefined ? [text] : [h('b', {}, `${fate}: `), h('s', {}, text)];
  const mark = fate !== undefined ? 'is-missed' : isNew ? 'is-new' : '';
  return [h('li', { class: mark }, ...words, showsXml && xml !== undefined && h('code', {}, xml))];
}

/** The heading above the lists, with its switch for XML.
 *  @param {() => void} change */
export function readingHeader(change) {
  const xml = h('input', { type: 'checkbox', change });
  return { xml, header: h('header', {}, h('h2', {}, 'What they have read'), h('label', {}, xml, ' Show XML')) };
}

/** @param {string} name of the client
 *  @param {string} about what stands beside the name
 *  @param {...Node} below */
export function readingCard(name, about, ...below) {
  const log = h('ol', { 'aria-label': `What ${name} has read`, tabindex: 0 });
  const reveal = () =>
    (log.scrollTop = log.lastElementChild instanceof HTMLElement ? log.lastElementChild.offsetTop : 0);
  new ResizeObserver(reveal).observe(log);
  const title = h('h3', {}, name, ' ', h('small', {}, about));
  return {
    element: h('section.guarantees-user', { 'aria-label': name }, title, log, ...below),
    /** @param {readonly Item[]} items
     *  @param {boolean} showsXml */
    show(items, showsXml) {
      log.replaceChildren(...items.flatMap((item) => itemsOf(item, showsXml)));
      reveal();
    },
  };
}
