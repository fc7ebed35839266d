/** The view of traces: three to try, or a file of one's own, and the one that is open, or two side by side. The id and the step are in the
 *  address, so that a step is a link. A trace with a story opens as that: `#/traces/ID/story/2`. Not here: the story
 *  (../guarantees/failure.js), the viewer of all steps (viewer.js), the reader (trace.js). @module */
import { comparePage } from './compare.js';
import { decoded } from '../../shared/address.js';
import { h } from '../../shared/dom.js';
import { machines } from '../../shared/sheets.js';
import { TraceFault, storyIn } from './trace.js';
import { addressOf, comparisonOf, examples, fileNameOf, keep, read } from './trace-source.js';
import { viewerOf } from './viewer.js';

/** @import { Timeline } from './timeline.js' */
/** @import { Tell } from '../../shared/view.js' */

/** @param {HTMLElement} main
 *  @param {string} _part
 *  @param {Tell} tell */
export function showTraces(main, _part, tell) {
  /** @type {{ element: Element, isStory?: true, go(step?: number): void, leave(): void } | undefined} */
  let viewer;
  let id = '';
  let hasStory = false;
  /** Counts what was asked for: what comes late is not shown. */
  let turn = 0;
  const view = h('div.traces', { dragover: (/** @type {DragEvent} */ event) => event.preventDefault(), drop: dropped });
  main.append(view);
  follow();
  return { leave: () => close(), follow };

  /** The address has changed: another step, another trace, or none. */
  function follow() {
    const [, , segment = '', step = '', other = ''] = location.hash.split('/');
    const wanted = decoded(segment);
    const [number, action] = [step, other].map((text) => (/^\d{1,9}$/.test(text) ? Number(text) : undefined));
    const isStory = hasStory && number === undefined;
    if (viewer !== undefined && wanted === id && isStory === (viewer.isStory ?? false))
      return viewer.go(isStory ? action : (number ?? 1));
    close();
    id = wanted;
    if (id === 'compare') compare(decoded(step), decoded(other));
    else if (id === '') list();
    else open(number, action);
  }

  function close() {
    turn += 1;
    viewer?.leave();
    viewer = undefined;
    tell('');
  }

  /** @param {string} left
   *  @param {string} right */
  function compare(left, right) {
    document.title = 'Compare two traces · Waystate inspector';
    const mine = turn;
    view.replaceChildren(comparePage(left, right, (progress) => mine === turn && tell(progress)));
  }

  /** @param {string} [fault] */
  function list(fault) {
    document.title = 'Traces · Waystate inspector';
    view.replaceChildren(
      h('h1', {}, 'Traces'),
      h('p.lead', {}, 'A trace shows step by step what a server did: a live one, or one that a property test, the simulator or the explorer made fail.'),
      fault !== undefined ? h('p.fault', { role: 'alert' }, fault) : '',
      h('h2', {}, 'Examples'),
      h('ul.examples', {}, ...examples.map(({ id: example, title, question }) => h('li', {}, h('a', { href: addressOf(example) }, h('b', {}, title), h('span', {}, question))))),
      h('h2', {}, 'Compare two traces'),
      h('p', {}, h('a', { href: comparisonOf('', '') }, 'Choose two traces'), ', or drop two files here. The page shows them side by side, the first difference first.'),
      h('h2', {}, 'Your own trace'),
      h('p.drop', {}, picker(), ' or drop one here. It stays on this machine. ', h('span.hint', {}, 'Record a live server with ', h('code', {}, 'waystate serve --record DIRECTORY'), '. Property tests and the simulator write a trace when they fail.')));
  }

  function picker() {
    const input = h('input.unseen', { type: 'file', accept: '.jsonl,application/jsonl', tabindex: '-1', 'aria-hidden': 'true', change: () => take(input.files?.[0]) });
    return h('span', {}, h('button.primary', { type: 'button', click: () => input.click() }, 'Open a file…'), input);
  }

  /** @param {DragEvent} event */
  function dropped(event) {
    event.preventDefault();
    const [one, other] = event.dataTransfer?.files ?? [];
    const [, , , left = '', right = ''] = location.hash.split('/');
    if (one !== undefined && other !== undefined) location.hash = comparisonOf(keep(one), keep(other));
    // One file more for those that are compared takes the side that is free.
    else if (one !== undefined && id === 'compare') location.hash = left === '' ? comparisonOf(keep(one), decoded(right)) : comparisonOf(decoded(left), keep(one));
    else take(one);
  }

  /** @param {File | undefined} file */
  function take(file) {
    if (file === undefined) return;
    keep(file, 'file');
    close();
    id = 'file';
    history.pushState(null, '', addressOf('file'));
    open();
  }

  /** @param {number} [number] the step of the trace to begin at; without it, a story is shown if there is one
   *  @param {number} [action] the step of the story; without it, the one at fault */
  async function open(number, action) {
    const mine = turn;
    view.replaceChildren(h('p.hint', {}, 'Reading…'));
    try {
      const [timeline, sheets] = await Promise.all([read(id, (progress) => mine === turn && tell(progress)), machines()]);
      if (mine !== turn) return;
      hasStory = storyIn(timeline.header) !== undefined;
      const told = number === undefined ? await storyPage(timeline, id) : undefined;
      if (mine !== turn) return told?.leave();
      tell('');
      const linkOf = (/** @type {number | 'story'} */ step) => `${addressOf(id)}/${step}`;
      viewer = told ?? viewerOf(timeline, { sheets, linkOf, compare: comparisonOf(id, '') });
      view.replaceChildren(viewer.element);
      document.title = `${timeline.header?.title ?? 'Trace'} · Waystate inspector`;
      if (fileNameOf(id) !== undefined) view.prepend(h('p.hint', {}, `${fileNameOf(id)} is a local file: its address works until you reload the page.`));
      viewer.go(told === undefined ? (number ?? 1) : action);
    } catch (error) {
      if (mine !== turn) return;
      tell('');
      if (!(error instanceof TraceFault)) throw error;
      list(fileNameOf(id) === undefined ? error.message : `${fileNameOf(id)}: ${error.message}`);
    }
  }
}

/** The story of a trace under a heading; undefined if it has none.
 *  @param {Timeline} timeline
 *  @param {string} id */
async function storyPage(timeline, id) {
  const story = storyIn(timeline.header);
  if (story === undefined) return undefined;
  const [{ storyView }, sheets] = await Promise.all([import('../guarantees/failure.js'), machines()]);
  const leaving = new AbortController();
  const moved = (/** @type {number} */ at) => history.replaceState(null, '', `${addressOf(id)}/story/${at}`);
  const { element, go } = storyView(story, timeline, { id, sheets, signal: leaving.signal, moved });
  const { title, theorem, kind } = timeline.header ?? {};
  const actions = story.steps.length === 2 ? 'one step' : `${story.steps.length - 1} steps`;
  // The title of a failing history only repeats its theorem, which the story names.
  const words = theorem && kind !== 'explorer' ? `A failure in ${actions}` : title;
  const heading = h('h1.story-head', { tabindex: '-1' }, words);
  const isStory = /** @type {const} */ (true);
  return { element: h('div', {}, heading, element), isStory, go, leave: () => leaving.abort() };
}

/** Opens a trace that another view has made.
 *  @param {File} file */
export function openTrace(file) {
  keep(file, 'file');
  location.hash = addressOf('file');
}
