/** What a view of the page is: types, and nothing to load. Not here: which there are (app.js). @module */

/** Says in the corner how it goes; the tone is `good`, `paused`, `bad` or nothing.
 *  @callback Tell
 *  @param {string} text
 *  @param {string} [tone]
 *  @returns {void} */
/** How a view is left, and how it follows an address of which only the rest has changed; a view that can't follow is
 *  shown anew.
 *  @typedef {{ readonly leave?: () => void, readonly follow?: (part: string) => void }} Shown */
/** Shows itself in an element, by the rest of the address.
 *  @callback View
 *  @param {HTMLElement} main
 *  @param {string} part
 *  @param {Tell} tell
 *  @returns {Shown} */
/** One of several boards of a view: what it shows, and how it is left.
 *  @typedef {{ readonly element: HTMLElement, readonly leave?: () => void }} Board */

export {};
