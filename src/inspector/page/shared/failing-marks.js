/** Marks the transitions of a failing run in every diagram. Not here: which run (failing-run.js). @module */

/** @type {import('./failing-run.js').FailingRun | undefined} */
let run;

/** @param {typeof run} next */
export function setFailingRun(next) {
  run = next;
  for (const svg of document.querySelectorAll('svg.machine')) markFailing(svg);
}

/** @param {Element} svg a drawing of a machine */
export function markFailing(svg) {
  const isMarked = (/** @type {string | null} */ id) => run?.marked.has(`${svg.getAttribute('data-machine')} ${id}`);
  for (const part of svg.querySelectorAll('[data-transition], [data-state], [data-names]')) {
    const own = part.getAttribute('data-transition') ?? part.getAttribute('data-state');
    const ids = own === null ? JSON.parse(part.getAttribute('data-names') ?? '[]') : [own];
    part.classList.toggle('is-failing', ids.some(isMarked));
  }
}
