/** Keeps a double click to one button. Its first click may put another button under the pointer, or give the same one
 *  another meaning. @module */

/** The text of the button that the first click has met. @type {string | undefined} */
let first;

/** Drops a further click in a row unless its button says the same as the first one's. Listen while capturing.
 *  @param {MouseEvent} event */
export function onClick(event) {
  const text = event.target instanceof Element ? event.target.closest('button')?.textContent : undefined;
  if (event.detail === 1) first = text;
  if (event.detail < 2 || text === undefined || text === first) return;
  event.preventDefault();
  event.stopPropagation();
}
