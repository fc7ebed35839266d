/** Follows the checkout that `waystate inspect` watches. After a save it has the view shown anew, and above every view
 *  it gives the verdict of the checks (checkout-lines.js).
 *  Not here: the watching (src/cli/checkout). @module */
import { ask } from './answers.js';
import { linesOf } from './checkout-lines.js';
import { h } from './dom.js';
import { setFailingRun } from './failing-marks.js';
import { failingRunOf } from './failing-run.js';
import { traceAddress } from './proofs.js';

/** @import { CheckoutStatus } from '../../data/checkout.ts' */

const times = { everyMs: 150, afterFailureMs: 3000 };
const { dataset } = document.documentElement;
const lines = h('div', { role: 'status' });
const recorded = 'The counts below are recorded. After an edit, npm run counts renews them.';
let shown = '';
/** Whether the user has left the page alone since the last save. Only then does a story open by itself. */
let isIdle = true;

/** Starts to follow.
 *  @returns {Promise<void>} resolves when the page knows which revision it shows */
export function followCheckout() {
  const bar = h('section.checkout', { 'aria-label': 'Your checkout' }, lines, h('p.checkout-recorded', {}, recorded));
  document.getElementById('main')?.before(bar);
  for (const type of ['pointerdown', 'keydown']) addEventListener(type, () => (isIdle = false));
  return poll();
}

async function poll() {
  /** @type {CheckoutStatus | undefined} */
  const status = await ask('/checkout.json')
    .then((answer) => answer.json())
    .catch(() => undefined);
  // A hidden tab gets no frames, and so asks nothing.
  setTimeout(() => requestAnimationFrame(() => void poll()), status ? times.everyMs : times.afterFailureMs);
  const text = JSON.stringify(status ?? null);
  if (text === shown) return;
  shown = text;
  lines.replaceChildren(...linesOf(status));
  if (status !== undefined) follow(status);
  const run = status && (await failingRunOf(status));
  if (text !== shown) return;
  setFailingRun(run);
  if (run !== undefined) lines.replaceChildren(...linesOf(status, run));
}

/** @param {CheckoutStatus} status */
function follow({ revision, check }) {
  const before = dataset['revision'];
  dataset['revision'] = String(revision);
  if (before !== String(revision)) {
    isIdle = true;
    // A counterexample ends with the sources that it refutes.
    if (before !== undefined && location.hash.startsWith(traceAddress('guarantee:')))
      history.replaceState(null, '', '#/guarantees');
    if (before !== undefined) dispatchEvent(new Event('machineschange'));
  }
  const trace = check?.verdicts.find((each) => each.trace !== undefined)?.trace;
  if (trace === undefined || !isIdle || !/^(#\/?)?$|^#\/guarantees/.test(location.hash)) return;
  isIdle = false;
  location.hash = traceAddress(trace);
}
