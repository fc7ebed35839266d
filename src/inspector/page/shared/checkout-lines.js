/** The lines of a checkout's bar: each failure as soon as it is known, and green only when all checks have passed.
 *  Red needs an error in the sources or a run from the start; a check that has come to no result is amber. @module */
import { ask } from './answers.js';
import { h, setText } from './dom.js';
import { refutationsIn } from './failing-run.js';
import { refutationAddress } from './refutations.js';
import { traceAddress } from './proofs.js';
import { addressOf } from './sheets.js';

/** @import { CheckoutStatus, ProofVerdict, Verdict } from '../../data/checkout.ts' */
/** @import { Child } from './dom.js' */
/** @import { FailingRun } from './failing-run.js' */

/** One mistake can cause many errors, which would push the view out of the window. */
const MOST_ERRORS = 3;
const MOST_LINES = 10;

/** @type {(tone: 'good' | 'bad' | 'open' | 'paused' | '', title: string, ...rest: Child[]) => HTMLElement} */
const line = (tone, title, ...rest) => h('p', { 'data-tone': tone }, h('b', {}, title), ' ', ...rest);

/** @type {(title: string, fault: string | undefined) => HTMLElement[]} */
const faultLines = (title, fault) => (fault === undefined ? [] : [line('open', title, h('samp', {}, fault))]);

/** @type {(parts: readonly Child[]) => Child[]} */
const listed = (parts) => parts.flatMap((part) => [', ', part]).slice(1);

/** @param {CheckoutStatus | undefined} status
 *  @param {FailingRun} [run] the one that the diagrams mark */
export function linesOf(status, run) {
  if (status === undefined)
    return [line('paused', 'The inspector does not answer.', 'This page no longer follows your edits.')];
  const { fault, exploration, check, proofs, types, tests, edited, omitted = [] } = status;
  if (fault !== undefined) {
    const title = fault.place === undefined ? 'The sources do not load.' : `${fault.place} does not load.`;
    return [line('bad', title, 'The page shows the last version that did.', h('samp', {}, fault.message))];
  }
  if (status.isUnchecked) {
    const button = h('button.link', { type: 'button', click: () => ask('/checkout.json?check') }, 'Check now');
    return [line('', 'Not checked.', 'Each save starts the checks.', ' ', button)];
  }
  const failures = [
    ...explorationLines(exploration),
    ...testLines(tests),
    ...checkLines(check),
    ...proofLines(proofs, refutationsIn(status).length > 0),
    ...typeLines(types),
  ];
  if (run !== undefined) failures.push(runLine(run));
  if (failures.length > 0 && edited !== undefined && edited.name !== run?.machine) failures.push(editedLine(edited));
  const hints = (exploration?.hints ?? []).map((hint) => line('paused', 'Hint:', hint));
  const pending = pendingIn(status).map((name) =>
    h('span', {}, name, h('span', { 'data-progress': name, 'aria-hidden': 'true' })),
  );
  if (pending.length > 0) return [...failures, ...hints, line('', 'Checking:', ...listed(pending), '…')];
  if (failures.length > 0) return [...failures, ...hints];
  const commands = omitted.map((command) => h('code', {}, command));
  const title = 'Passed: exploration, types, scenarios, proofs, guarantees.';
  return [line('good', title, 'Not run: ', ...listed(commands)), ...hints];
}

/** @param {CheckoutStatus} status */
const pendingIn = ({ exploration, types, tests, proofs, check }) =>
  [
    exploration?.isRunning !== false && 'exploration',
    types === undefined && 'types',
    tests === undefined && 'scenarios',
    proofs === undefined && 'proofs',
    check?.isRunning !== false && 'guarantees',
  ].flatMap((name) => name || []);

/** Says how far each check has come. It changes often, so it replaces no link, and a screen reader doesn't announce it.
 *  @param {HTMLElement} lines
 *  @param {CheckoutStatus['progress']} progress */
export function showProgress(lines, progress = {}) {
  for (const [name, { done, all }] of Object.entries(progress)) {
    const place = lines.querySelector(`[data-progress="${name}"]`);
    if (place instanceof HTMLElement) setText(place, all === undefined ? ` (${done} so far)` : ` (${done} of ${all})`);
  }
}

/** A run of several machines doesn't tell which is at fault, so only the edited one is named then.
 *  @param {FailingRun} run */
function runLine({ machine, end, words }) {
  const red = 'The failing run is red in the diagrams. ';
  if (machine === undefined) return h('p', {}, red);
  const link = h('a', { href: addressOf(machine, end ?? '') }, end === undefined ? machine : `${machine}: ${words}`);
  return h('p', {}, red, end === undefined ? 'See ' : 'It ends at ', link);
}

/** @param {NonNullable<CheckoutStatus['edited']>} edited */
const editedLine = ({ name, file }) => h('p', {}, 'Last saved: ', h('a', { href: addressOf(name, '') }, file));

/** One mistake fails many tests, so only the first reason is written out. @param {CheckoutStatus['tests']} tests */
function testLines(tests) {
  if (tests === undefined || 'fault' in tests) return faultLines('The tests could not run.', tests?.fault);
  const [first, ...others] = tests.verdicts;
  if (first === undefined) return [];
  const title = others.length === 0 ? '1 test fails:' : `${tests.verdicts.length} tests fail, the first:`;
  const reason = first.reason?.split('\n', MOST_LINES).join('\n');
  return [line('bad', title, first.statement, h('samp', {}, reason))];
}

/** @param {CheckoutStatus['exploration']} exploration */
const explorationLines = (exploration) => [
  ...(exploration?.verdicts ?? []).map(({ statement, reason, trace = '' }) =>
    line('bad', `Refuted: ${statement}.`, reason, ' ', h('a', { href: refutationAddress(trace) }, 'See the run')),
  ),
  ...faultLines('The exploration could not end.', exploration?.fault),
];

/** @param {CheckoutStatus['check']} check */
const checkLines = (check) => [
  ...(check?.verdicts ?? []).filter(({ isHolding }) => !isHolding).map(guaranteeLine),
  ...faultLines('The guarantees could not be checked.', check?.fault),
];

/** @param {Verdict} verdict */
function guaranteeLine({ statement, reason, trace }) {
  if (trace === undefined) return line('open', 'Not judged:', `${statement}.`, h('samp', {}, reason));
  const link = h('a', { href: refutationAddress(trace), title: reason }, 'See the story');
  return line('bad', 'Broken:', `${statement}. `, link);
}

/** One mistake fails many proofs, so only the first reason is written out.
 *  @param {CheckoutStatus['proofs']} proofs
 *  @param {boolean} hasRun a run shows a fault already, which tells more than a failing step */
function proofLines(proofs, hasRun) {
  if (proofs === undefined || 'fault' in proofs) return faultLines('The proofs could not run.', proofs?.fault);
  const failed = proofs.verdicts.filter(({ isHolding }) => !isHolding);
  const refuted = failed.filter(({ trace }) => trace !== undefined);
  const open = failed.filter(({ trace }) => trace === undefined);
  const { reason, values, advice } = open[0] ?? {};
  const details = [
    '. No run from the start is known to break it.',
    h('span.checkout-detail', {}, reason),
    values && h('samp', {}, values),
    advice && h('span.checkout-detail', {}, h('strong', {}, 'What to do: '), advice),
  ];
  return [
    ...(refuted.length > 0 ? [line('bad', 'Refuted:', ...namesOf(refuted))] : []),
    ...(open.length > 0 ? [line('open', 'Not proved:', ...namesOf(open), ...(hasRun ? [] : details))] : []),
  ];
}

/** The theorems, each with a link to what shows its failure, and the edited machine if that has a part in one.
 *  @param {readonly ProofVerdict[]} verdicts */
function namesOf(verdicts) {
  const names = verdicts.map(({ statement, reason, trace, step }) => {
    const href = trace === undefined ? step && traceAddress(step) : refutationAddress(trace);
    return href === undefined ? statement : h('a', { href, title: reason }, statement);
  });
  const { machine } = verdicts.find((each) => each.machine !== undefined) ?? {};
  return [...listed(names), ...(machine ? [', in ', h('a', { href: addressOf(machine, '') }, machine)] : [])];
}

/** @param {CheckoutStatus['types']} types */
function typeLines(types) {
  if (types === undefined || 'fault' in types) return faultLines('The types could not be checked.', types?.fault);
  const { length } = types.errors;
  if (length === 0) return [];
  const first = types.errors.slice(0, MOST_ERRORS).map(({ place, message }) => h('samp', {}, `${place}: ${message}`));
  const title = length === 1 ? '1 type error.' : `${length} type errors.`;
  return [line('bad', title, length > MOST_ERRORS && 'The terminal lists them all.', ...first)];
}
