/** Follows the checkout that `waystate inspect` watches. After a save it has the view shown anew, and above every view
 *  it says whether the sources load, their types are right, and the guarantees and the proofs hold.
 *  Not here: the watching (src/cli/checkout). @module */
import { ask } from './answers.js';
import { h } from './dom.js';
import { traceAddress } from './proofs.js';

/** @import { CheckStatus, CheckoutStatus, Verdict } from '../../data/checkout.ts' */

const times = { everyMs: 150, afterFailureMs: 3000 };
/** One mistake can cause many errors, which would push the view out of the window. */
const MOST_ERRORS = 3;
const { dataset } = document.documentElement;
const lines = h('div', { role: 'status' });
const recorded = 'The counts below are recorded. After an edit, npm run counts and npm run mutants renew them.';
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

/** @param {'good' | 'bad' | 'paused' | ''} tone
 *  @param {string} title
 *  @param {...import('./dom.js').Child} rest */
const line = (tone, title, ...rest) => h('p', { 'data-tone': tone }, h('b', {}, title), ' ', ...rest);

/** @param {CheckoutStatus | undefined} status */
function linesOf(status) {
  if (status === undefined)
    return [line('paused', 'The inspector does not answer.', 'This page no longer follows your edits.')];
  const { fault, check, proofs, types } = status;
  if (fault === undefined) return [...checkLines(check), ...proofLines(proofs), ...typeLines(types)];
  const title = fault.place === undefined ? 'The sources do not load.' : `${fault.place} does not load.`;
  return [line('bad', title, 'The page shows the last version that did.', h('samp', {}, fault.message))];
}

/** @param {CheckStatus | undefined} check */
function checkLines(check) {
  const running = line(
    '',
    'Checking the two guarantees…',
    'Each save in ',
    h('code', {}, 'machines/'),
    ' starts anew.',
  );
  if (check === undefined) return [running];
  const { verdicts, fault, isRunning, histories } = check;
  const isBroken = verdicts.some(({ isHolding }) => !isHolding);
  const known = isBroken ? verdicts.map(verdictLine) : [];
  if (isRunning) return [...known, running];
  if (fault !== undefined) return [...known, line('bad', 'The guarantees could not be checked.', h('samp', {}, fault))];
  const edit = ['Edit a file in ', h('code', {}, 'machines/'), ', and this page follows.'];
  return isBroken ? known : [line('good', 'Both guarantees hold', `in ${histories} histories each. `, ...edit)];
}

/** One mistake fails many proofs, so only the first reason is written out. @param {CheckoutStatus['proofs']} proofs */
function proofLines(proofs) {
  if (proofs === undefined) return [line('', 'Proving…')];
  if ('fault' in proofs) return [line('bad', 'The proofs could not run.', h('samp', {}, proofs.fault))];
  const failed = proofs.verdicts.filter(({ isHolding }) => !isHolding);
  if (failed.length === 0) return [line('good', `All ${proofs.verdicts.length} proofs hold.`)];
  const nameOf = (/** @type {Verdict} */ { statement, reason, trace }) =>
    trace === undefined ? statement : h('a', { href: traceAddress(trace), title: reason }, statement);
  const { reason } = failed.find((each) => each.reason !== undefined) ?? {};
  const names = failed.flatMap((each) => [', ', nameOf(each)]).slice(1);
  return [line('bad', 'Not proved:', ...names, reason && h('samp', {}, reason))];
}

/** @param {CheckoutStatus['types']} types */
function typeLines(types) {
  if (types === undefined) return [line('', 'Checking the types…')];
  if ('fault' in types) return [line('bad', 'The types could not be checked.', h('samp', {}, types.fault))];
  const { length } = types.errors;
  if (length === 0) return [line('good', 'No type errors.')];
  const first = types.errors.slice(0, MOST_ERRORS).map(({ place, message }) => h('samp', {}, `${place}: ${message}`));
  const title = length === 1 ? '1 type error.' : `${length} type errors.`;
  return [line('bad', title, length > MOST_ERRORS && 'The terminal lists them all.', ...first)];
}

/** @param {Verdict} verdict */
function verdictLine({ statement, isHolding, reason, trace }) {
  if (isHolding) return line('good', 'Holds:', `${statement}.`);
  if (trace === undefined) return line('bad', 'Not judged:', `${statement}.`, h('samp', {}, reason));
  return line(
    'bad',
    'Broken:',
    `${statement}. `,
    h('a', { href: traceAddress(trace), title: reason }, 'See the story'),
  );
}
