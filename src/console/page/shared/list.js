/** Paged lists and their search fields. The search and the page are parameters of the address. @module */
import { h } from '/inspector/shared/dom.js';
import { changeParams, currentAddress } from './address.js';
import { field } from './form.js';
import { count, noAnswerFrom } from './format.js';
import { callout } from './layout.js';
import { loaded, reload } from './loaded.js';

/** @import { Child } from '/inspector/shared/dom.js' */
/** @import { Page } from '../../../server/calls/page.ts' */

const typingPauseMs = 200;

/** @template T
 *  @typedef {readonly [heading: string, cell: (item: T) => Child | Child[]]} Column
 *  One without a heading has buttons. */

/** A table, whose first column names the row. On a phone, each row is a block.
 *  @template T
 *  @param {string} label
 *  @param {readonly Column<T>[]} columns
 *  @param {readonly T[]} items */
export function table(label, columns, items) {
  const headings = columns.map(([heading]) => h('th', { scope: 'col' }, heading || h('span.unseen', {}, 'Actions')));
  /** @param {T} item */
  const cellsOf = (item) =>
    columns.map(([heading, cell], index) => {
      const content = [cell(item)].flat();
      if (index === 0) return h('th', { scope: 'row' }, ...content);
      return heading === '' ? h('td.buttons', {}, ...content) : h('td', { 'data-label': heading }, ...content);
    });
  const rows = items.map((item) => h('tr', {}, ...cellsOf(item)));
  return h('table', { 'aria-label': label }, h('thead', {}, h('tr', {}, ...headings)), h('tbody', {}, ...rows));
}

/** @typedef {Page<unknown> & { silent?: readonly string[], warning?: string | undefined }} AnyPage */
/** @template {AnyPage} P
 *  @typedef {object} Paged
 *  @property {string} name the parameter of the address that has the start of each page after the first
 *  @property {(paging: { limit: number, after?: string }) => Promise<P>} load
 *  @property {(page: P) => Child} items shows a page that has items
 *  @property {(page: P) => string} empty what is said instead, where the list has none
 *  @property {(page: P) => Child} [note] stands below the list
 *  @property {number} [pageLength]
 *  @property {number} [refreshMs] */

/** One page of a list, with buttons for the pages beside it.
 *  @template {AnyPage} P
 *  @param {Paged<P>} list */
export function paged({ name, load, items, empty, note, refreshMs, pageLength = 50 }) {
  const element = loaded(
    async () => {
      const { params } = currentAddress();
      const starts = params.getAll(name);
      const after = starts.at(-1);
      const page = await load({ limit: pageLength, ...(after !== undefined && { after }) });
      // The parameters are in the answer because the text of an empty list depends on the search.
      return { page, starts, params: String(params) };
    },
    ({ page, starts }) => [
      (page.silent ?? []).length > 0 && callout(`${noAnswerFrom(page.silent)} The list may be incomplete.`, 'warn'),
      page.warning !== undefined && callout(page.warning, 'bad'),
      page.items.length > 0 ? items(page) : h('p.empty', {}, starts.length > 0 ? 'This page is empty.' : empty(page)),
      (starts.length > 0 || page.next !== undefined) && pager(page, starts),
      note?.(page),
    ],
    refreshMs,
  );

  /** @param {P} page
   *  @param {readonly string[]} starts */
  function pager({ items: { length }, total, next }, starts) {
    const before = Math.min(starts.length * pageLength, total - length);
    const range = length === 0 ? '' : `${count(before + 1)}–${count(before + length)} of ${count(total)}`;
    return h(
      'p.pager',
      {},
      h('span.hint', {}, range),
      h('button', { disabled: starts.length === 0, click: () => turnTo(starts.slice(0, -1)) }, 'Previous'),
      h('button', { disabled: next === undefined, click: () => turnTo([...starts, next ?? '']) }, 'Next'),
    );
  }

  /** @param {readonly string[]} starts */
  function turnTo(starts) {
    changeParams((params) => {
      params.delete(name);
      for (const start of starts) params.append(name, start);
    }, 'pushState');
    reload([element]);
    element.scrollIntoView({ block: 'start' });
  }

  return element;
}

/** The text of a search field, as the address has it.
 *  @param {string} name */
export const searched = (name) => currentAddress().params.get(name) ?? '';

/** The same as a member of an operation's input, which is left out while the field is empty.
 *  @template {string} N
 *  @param {N} name */
export const searchInput = (name) =>
  /** @type {Partial<Record<N, string>>} */ (searched(name) === '' ? {} : { [name]: searched(name) });

/** A field that searches the list whose pages are in the parameter `after`.
 *  @param {string} name its parameter of the address
 *  @param {string} label */
export function searchField(name, label) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  const input = h('input', {
    type: 'search',
    value: searched(name),
    autocapitalize: 'off',
    spellcheck: 'false',
    input() {
      changeParams((params) => {
        params.delete('after');
        if (input.value.trim() === '') params.delete(name);
        else params.set(name, input.value.trim());
      }, 'replaceState');
      clearTimeout(timer);
      timer = setTimeout(() => reload(), typingPauseMs);
    },
  });
  return field(label, input);
}
