/** Follows the checkout that `waystate inspect` watches. After a save it has the view shown anew, and above every view
 *  it gives the verdict of the checks (checkout-lines.js).
 *  Not here: the watching (src/cli/checkout). @module */
import { ask } from './answers.js';
import { linesOf, showProgress } from './checkout-lines.js';
import { h } from './dom.js';
import { setFailingRun } from './failing-marks.js';
import { failingRunOf, refutationsIn } from './failing-run.js';
import { traceAddress } from './proofs.js';
import { refutationAddress, refutations } from './refutations.js';

/** @import { CheckoutStatus } from '../../data/checkout.ts' */

const times = { everyMs: 150, afterFailureMs: 3000 };
const { dataset } = document.documentElement;
const lines = h('div', { role: 'status' });
const recorded = 'The counts below are recorded. After an edit, npm run counts renews them.';
let shown = '';
/** @type {CheckoutStatus['progress']} */
let progress;

/** Starts to follow.
 *  @returns {Promise<void>} resolves when the page knows which revision it shows */
export function followCheckout() {
  const bar = h('section.checkout', { 'aria-label': 'Your checkout' }, lines, h('p.checkout-recorded', {}, recorded));
  document.getElementById('main')?.before(bar);
  for (const type of ['pointerdown', 'keydown']) addEventListener(type, () => (refutations.isIdle = false));
  return poll();
}

async function poll() {
  /** @type {CheckoutStatus | undefined} */
  const status = await ask('/checkout.json')
    .then((answer) => answer.json())
    .catch(() => undefined);
  // A hidden tab gets no frames, and so asks nothing.
  setTimeout(() => requestAnimationFrame(() => void poll()), status ? times.everyMs : times.afterFailureMs);
  const text = JSON.stringify(status ? { ...status, progress: undefined } : null);
  progress = status?.progress;
  if (text === shown) return showProgress(lines, progress);
  shown = text;
  show(linesOf(status));
  if (status !== undefined) follow(status);
  const run = status && (await failingRunOf(status));
  if (text !== shown) return;
  setFailingRun(run);
  if (run !== undefined) show(linesOf(status, run));
}

/** @param {readonly HTMLElement[]} all */
function show(all) {
  lines.replaceChildren(...all);
  showProgress(lines, progress);
}

/** @param {CheckoutStatus} status */
function follow(status) {
  const story = status.check?.verdicts.find(({ trace }) => trace !== undefined)?.trace;
  const best = story ?? refutationsIn(status)[0];
  const isNew = best !== refutations.best;
  Object.assign(refutations, { best, isStory: story !== undefined });
  const before = dataset['revision'];
  dataset['revision'] = String(status.revision);
  if (before !== undefined && before !== dataset['revision']) {
    refutations.isIdle = true;
    // A counterexample ends with the sources that it refutes.
    if ([traceAddress, refutationAddress].some((addressOf) => location.hash.startsWith(addressOf('guarantee:'))))
      history.replaceState(null, '', '#/guarantees');
    dispatchEvent(new Event('machineschange'));
  } else if (isNew) dispatchEvent(new Event('refutationschange'));
}
