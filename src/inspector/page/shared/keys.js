/** The keys that work in every view: `/` goes to the search, `j` and `k` go down and up what is listed. @module */

/** The items of each view's list. The first kind that is in sight counts. */
const lists = [
  '.rows :is(.row > a, summary)',
  ':is(.numbered, .theorem) > summary, .opening a',
  '.requirement',
  '.pairs summary',
  '.examples a',
  '.menu a, .machine-index a',
  '.play-side button',
  'tbody a',
];

/** @param {HTMLElement} main
 *  @param {string} selector */
const visible = (main, selector) =>
  /** @type {HTMLElement[]} */ ([...main.querySelectorAll(selector)]).filter((each) => each.checkVisibility());

/** Handles a key that no view has taken.
 *  @param {KeyboardEvent} event
 *  @param {HTMLElement} main */
export function onListKey(event, main) {
  const { key, target } = event;
  const isTyping = target instanceof Element && target.matches('input:not([type=checkbox]), select, textarea');
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || isTyping) return;
  if (key !== '/' && key !== 'j' && key !== 'k') return;
  main.querySelector('.chooser')?.setAttribute('open', '');
  if (key === '/') {
    const [search] = [...visible(main, 'article input[type=search]'), ...visible(main, 'input[type=search]')];
    if (search !== undefined) event.preventDefault();
    return search?.focus();
  }
  const items = lists.map((selector) => visible(main, selector)).find((each) => each.length > 0) ?? [];
  const at = items.findIndex((item) => item === document.activeElement);
  const next = items[Math.min(items.length - 1, Math.max(0, at + (key === 'j' ? 1 : -1)))];
  if (next !== undefined && next.tabIndex < 0) next.tabIndex = -1;
  next?.focus();
}
