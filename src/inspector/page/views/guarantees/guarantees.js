/** The view Guarantees: two users on two servers, played step by step under Waystate's rule and Openfire's. The address
 *  has the case, the rule and the step: `#/guarantees/room/openfire/3`. While somebody plays by hand, `/hand`
 *  follows, or `/hand.Romeo` for his machines, and then any steps of their own, as in `/Juliet.close`. In a checkout, a
 *  failing run of the checks is one more case: `#/guarantees/refutation/ID/2`.
 *  Not here: the servers (src/inspector/play/guarantees). @module */
import { resourceDiagrams } from '../../resource/diagrams.js';
import { h } from '../../shared/dom.js';
import { REFUTATION, refutationAddress, refutations } from '../../shared/refutations.js';
import { machines } from '../../shared/sheets.js';
import { guaranteesCode } from '../play/play-code.js';
import { moveOf } from '../traces/timeline.js';
import { choice, stepBar } from './controls.js';
import { rulesPanel } from './rules.js';
import { usersPanel } from './users.js';

/** @import { MachineSheet } from '../../../data/sheets.ts' */
/** @import { Case, Step, User } from '../../../play/guarantees/cases.ts' */
/** @import { Comparison, Rule } from '../../../play/guarantees/compare.ts' */
/** @import { View } from '../../shared/view.js' */

/** The view opens at the end of this case, where the two rules have different results. */
const FIRST_CASE = 'room';
/** Each action plays all steps again. */
const MOST_STEPS = 100;

const stepIn = (/** @type {string} */ text) => (/^\d+$/.test(text) ? Number(text) : undefined);

/** @type {View} */
export function showGuarantees(main, part) {
  document.title = 'Guarantees · Waystate inspector';
  const place = h('p.hint', {}, 'Starting two servers on this page…');
  const lead = 'A route leads from server to client.';
  main.append(
    h('div.guarantees', {}, h('header', {}, h('h1', {}, 'Unavailable is not unreachable'), h('p', {}, lead)), place),
  );
  // An address that names a refutation is the reader's choice, which no other one replaces.
  if (part.startsWith(REFUTATION)) refutations.isIdle = false;
  const leaving = new AbortController();
  const ready = Promise.all([guaranteesCode(), machines()]).then(async ([code, sheets]) => {
    const screen = screenOf(code, sheets, leaving.signal);
    await screen.open(part);
    place.replaceWith(...screen.parts);
    screen.offerRefutation();
    addEventListener('refutationschange', screen.offerRefutation, { signal: leaving.signal });
    return screen;
  });
  return { follow: (next) => void ready.then(({ open }) => open(next)), leave: () => leaving.abort() };
}

/** @param {Awaited<ReturnType<typeof guaranteesCode>>} code
 *  @param {ReadonlyMap<string, MachineSheet>} sheets
 *  @param {AbortSignal} signal aborted when the view is left */
function screenOf(code, sheets, signal) {
  /** One of the cases, or a copy with the visitor's own steps. @type {Case} */
  let played;
  /** @type {Comparison} */
  let comparison;
  /** @type {{ rule: Rule, at: number, whose: User, isByHand: boolean }} */
  const view = { rule: 'waystate', at: 0, whose: 'Juliet', isByHand: false };

  /** Aborted when another case or refutation is opened. */
  let opening = new AbortController();

  const cases = choice(
    'Case',
    code.cases.map(({ id, title }) => [id, title]),
    (id) => open(`${id}/${view.rule}/0${view.isByHand ? '/hand' : ''}`).then(remember),
  );
  const refuted = h('button.is-refuted', { type: 'button', hidden: true, click: goToRefutation }, '✕ The refutation');
  cases.element.append(refuted);
  const steps = stepBar((at) => change({ at }), signal);
  const rules = rulesPanel(code, sheets, (rule) => change({ rule }));
  const owners = choice(
    'Whose machines',
    code.userNames.map((user) => [user, `${user}’s machines`]),
    (whose) => change({ whose }),
  );
  const diagrams = resourceDiagrams(sheets);
  const users = usersPanel(code, act);
  const warning = h('p.fault', { role: 'alert', hidden: true });
  const warn = (/** @type {string} */ text) => Object.assign(warning, { textContent: text, hidden: text === '' });
  const trace = h('button.link', { type: 'button', click: openAsTrace }, 'Open as a trace');
  const byHand = h(
    'button.guarantees-hand',
    { type: 'button', click: () => change({ isByHand: !view.isByHand, whose: 'Juliet' }) },
    'Play by hand',
  );
  const header = h('header', { 'data-by-hand': true }, owners.element, trace);
  const left = h('section', { 'aria-label': 'Machines' }, header, diagrams.element);
  const stage = h('div.guarantees-stage', {}, left, users.element);
  const hint = h(
    'p.hint',
    {},
    'Two real servers run on this page. Step with ← and →, or take over with the users’ buttons. ',
    'The exceptions are a negative priority, the client’s own filters, a dead connection, and a client that fetches.',
  );
  users.element.append(hint);
  users.element.toggleAttribute('data-by-hand');
  const top = h('div.guarantees-cases', {}, cases.element, byHand);
  const ofCase = [steps.element, warning, rules.element, rules.verdicts, stage];
  const body = h('div.guarantees-body', {}, ...ofCase);
  return { open, offerRefutation, parts: [top, body] };

  /** A case in which both guarantees are kept must not hide that the checks know a run in which one is not. */
  function offerRefutation() {
    const { best, isStory, isIdle } = refutations;
    refuted.hidden = best === undefined;
    rules.verdicts.classList.toggle('is-refuted', best !== undefined);
    const showsFault = !steps.element.isConnected || rules.showsFault();
    if (isIdle && (isStory || !showsFault)) goToRefutation();
  }

  function goToRefutation() {
    if (refutations.best !== undefined) location.hash = refutationAddress(refutations.best);
  }

  /** @param {string} id of a trace
   *  @param {string} at the step; the one at fault unless it is a number
   *  @param {AbortSignal} signal
   *  @returns {Promise<boolean>} false if the trace has ended with its sources */
  async function openRefutation(id, at, signal) {
    const [{ storyView }, { read }, { TraceFault, storyIn }] = await Promise.all([
      import('./failure.js'),
      import('../traces/trace-source.js'),
      import('../traces/trace.js'),
    ]);
    const timeline = await read(id, () => {}).catch((error) => {
      if (!(error instanceof TraceFault)) throw error;
    });
    const story = timeline && storyIn(timeline.header);
    if (!timeline || !story || signal.aborted) return signal.aborted;
    const moved = (/** @type {number} */ step) => history.replaceState(null, '', `${refutationAddress(id)}/${step}`);
    const shown = storyView(story, timeline, { id, sheets, signal, moved });
    body.replaceChildren(shown.element);
    shown.go(stepIn(at));
    cases.show(undefined);
    refuted.ariaPressed = 'true';
    byHand.hidden = true;
    byHand.ariaPressed = null;
    return true;
  }

  /** @param {string} part of the address */
  async function open(part) {
    const [id, rule = '', at = '', hand = '', ...own] = part.split('/');
    opening.abort();
    const opened = AbortSignal.any([signal, (opening = new AbortController()).signal]);
    if (id === REFUTATION && (await openRefutation(rule, at, opened))) return;
    const [found] = [id, FIRST_CASE].flatMap((wanted) => code.cases.filter((each) => each.id === wanted));
    const given = /** @type {Case} */ (found);
    const shared = own.length === 0 ? undefined : await playShared(code, given, own);
    const result = shared ?? /** @type {const} */ ([given, await code.compare(given)]);
    if (opened.aborted) return;
    [played, comparison] = result;
    if (!body.contains(stage)) body.replaceChildren(...ofCase);
    refuted.ariaPressed = 'false';
    byHand.hidden = false;
    view.isByHand = hand.split('.')[0] === 'hand';
    view.rule = rule === 'openfire' ? rule : 'waystate';
    view.at = Math.min(played.steps.length, stepIn(at) ?? Infinity);
    view.whose = hand === 'hand.Romeo' ? 'Romeo' : 'Juliet';
    show();
    if (own.length > 0 && shared === undefined) warn('The steps in this address can’t be played.');
  }

  /** Takes a step in place of those that would follow, unless it is the next one anyway.
   *  @param {Step} step */
  async function act(step) {
    if (view.at === MOST_STEPS) return;
    if (played.steps[view.at]?.join() !== step.join()) {
      played = { ...played, steps: [...played.steps.slice(0, view.at), step] };
      comparison = await code.compare(played);
    }
    const [user, action] = step;
    const isConcerned =
      action === 'deliver' ? comparison.openfire[view.at + 1]?.[user].missed.length !== 0 : action !== 'write';
    change({ at: view.at + 1, ...(isConcerned && { whose: user }) });
  }

  /** @param {Partial<typeof view>} changes */
  function change(changes) {
    Object.assign(view, changes);
    show();
    remember();
  }

  function remember() {
    const own = code.cases.includes(played) ? [] : played.steps.map((step) => step.join('.'));
    const hand = view.isByHand || own.length > 0 ? [view.whose === 'Romeo' ? 'hand.Romeo' : 'hand', ...own] : [];
    history.replaceState(null, '', ['#/guarantees', played.id, view.rule, view.at, ...hand].join('/'));
  }

  function show() {
    const { rule, at, whose } = view;
    const frames = comparison[rule].slice(0, at + 1);
    const { states = {}, transitions = [], owed = 0 } = frames[at]?.[whose] ?? {};
    cases.show(code.cases.includes(played) ? played.id : undefined);
    steps.show(stepsOf(comparison, rule), at);
    rules.show(comparison, view);
    owners.show(whose);
    const earlier = frames.flatMap((frame) => frame[whose].transitions.map(moveOf));
    diagrams.show({ states, moves: transitions.map(moveOf), earlier, owed, wires: code.wiresUnder(rule).wires });
    users.show(frames);
    byHand.ariaPressed = String(view.isByHand);
    warn(at < MOST_STEPS ? '' : `A case has at most ${MOST_STEPS} steps. Go back, or choose a case.`);
    trace.hidden = rule !== 'waystate';
  }

  async function openAsTrace() {
    const { openTrace } = await import('../traces/traces.js');
    openTrace(new File([comparison.traceOf(view.whose)], `${played.id}.jsonl`));
  }
}

/** Plays a case with the steps of an address; undefined if they are none, or can't be taken.
 *  @param {import('./rules.js').Code} code
 *  @param {Case} given
 *  @param {readonly string[]} texts */
async function playShared(code, given, texts) {
  const steps = texts.map((text) => /** @type {Step} */ (/** @type {unknown} */ (text.split('.'))));
  const areKnown = steps.every(
    ([user, action]) => code.userNames.includes(user) && Object.hasOwn(code.actions, action),
  );
  if (!areKnown || steps.length > MOST_STEPS) return undefined;
  const played = { ...given, steps };
  const comparison = await code.compare(played).catch(() => undefined);
  return comparison && /** @type {const} */ ([played, comparison]);
}

/** @param {Comparison} comparison
 *  @param {Rule} rule */
const stepsOf = (comparison, rule) =>
  comparison[rule].map(({ label, Juliet, Romeo }, index) => {
    const marks = [
      rule === 'openfire' && index === comparison.firstDifference && 'first difference',
      ...new Set([...Juliet.missed, ...Romeo.missed].map(({ fate }) => `stanza ${fate}`)),
      Juliet.broken.length + Romeo.broken.length > 0 && 'guarantee broken',
    ];
    return { label, mark: marks.filter(Boolean).join(', ') };
  });
