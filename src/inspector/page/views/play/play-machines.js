/** One machine that is played by hand, with its diagram. Not here: what it does
 *  (src/inspector/play/play.ts). @module */
import { h, hueOf, setText, cites } from '../../shared/dom.js';
import { machinesCode } from './play-code.js';
import { eventList } from './play-events.js';
import { runOf } from './play-run.js';
import { saving } from './play-save.js';
import { contextText, stepItem } from './play-steps.js';
import { diagramFigure } from '../../diagram/figure.js';
import { onOwnChange, ownDetails, ownList } from '../../shared/own.js';

/** @import { OwnPlayable } from '../../../play/own.ts' */
/** @import { OwnList } from '../../../own/listing.ts' */
/** @import { Play, Playable, Sent } from '../../../play/play.ts' */
/** @import { Board } from '../../shared/view.js' */

/** One machine, and the choice of another. When a machine changes, its run is played again.
 *  @param {string} wanted its name, after `own/` if it is the user's; empty for the first
 *  @returns {Promise<Board>} */
export async function oneMachine(wanted) {
  const code = await machinesCode();
  const choice = h('select', {
    'aria-label': 'Machine',
    change: () => (location.hash = `#/play/${encodeURI(choice.value)}`),
  });
  const about = h('span', {});
  const place = h('div', {});
  const element = h('div', {}, h('p.play-choice', {}, choice, ' ', about), place);
  let shown = '';
  await show(await ownList());
  return { element, leave: onOwnChange(show) };

  /** @param {OwnList} list */
  async function show({ machines }) {
    const own = machines.find(({ name }) => `own/${name}` === wanted) ?? (wanted === '' ? machines[0] : undefined);
    const ours =
      code.playables.find(({ name }) => name === wanted) ?? code.playables.find(({ name }) => name === 'route');
    choice.replaceChildren(
      ...machines.map((each) =>
        h('option', { value: `own/${each.name}`, selected: each === own }, `${each.name} (yours)`),
      ),
      ...code.playables.map((each) => h('option', { selected: own === undefined && each === ours }, each.name)),
    );
    const mine = own === undefined ? `${ours?.name}` : `own/${own.name}/${own.version}`;
    if (mine === shown) return;
    shown = mine;
    if (own === undefined) return ours && showOurs(ours);
    const { outline = { problem: 'The inspector has no such machine.' } } = (await ownDetails(own.name)) ?? {};
    if (mine !== shown) return;
    element.className = 'play-one play-own';
    about.replaceChildren('Its code does not run here: you answer for its guards, timers and invoked actors.');
    if ('problem' in outline) return place.replaceChildren(h('p.fault', {}, outline.problem));
    const machine = code.playableOf({ name: own.name, ...outline.definition });
    place.replaceChildren(boardOf(new code.Play([machine]), `own/${own.name}`, machine, undefined));
  }

  /** @param {Playable} machine */
  function showOurs(machine) {
    const { name } = machine;
    const play = new code.Play([machine]);
    element.className = `play-one ${hueOf(name)}`;
    about.replaceChildren(
      code.sheets.get(name)?.about ?? '',
      ' ',
      h('a', { href: `#/machines/${name}` }, 'Read about it'),
    );
    place.replaceChildren(boardOf(play, name, machine, () => code.testOf(play)));
  }
}

/** A machine's diagram, events and steps. A transition that is clicked in the diagram is taken.
 *  @param {Play} play
 *  @param {string} address of the diagram
 *  @param {Playable | OwnPlayable} machine
 *  @param {(() => string) | undefined} test */
function boardOf(play, address, machine, test) {
  const { name } = machine;
  const run = runOf(play, address, machine);
  const fault = h('p.fault', { role: 'alert' }, run.restore());
  const state = stateView(play, name);
  const events = eventList(play, name, send);
  const diagram = diagramFigure(address, (_, ids) => {
    const event = events.events().find((each) => play.wouldTake(name, each).some((id) => ids.includes(id)));
    if (event !== undefined) send(event);
  });
  const history = historyView(play, changed, test, name);
  const guards = 'answers' in machine && guardsOf(machine, answered);
  const side = h(
    'section.play-side',
    { 'aria-label': 'Events' },
    fault.textContent !== '' && fault,
    state.element,
    guards,
    events.element,
  );
  update();
  return h('div.play-board', {}, diagram.element, side, history.element);

  /** @param {Sent} event */
  function send(event) {
    run.send(event);
    changed();
  }

  function changed() {
    fault.remove();
    run.remember();
    update();
  }

  /** Before the first event, the answers decide where the machine begins. */
  function answered() {
    if (play.way.length === 0) play.restart();
    update();
  }

  function update() {
    state.update();
    events.update();
    history.update();
    diagram.showActive(state.path(), play.now.taken.at(-1)?.transitions ?? []);
  }
}

/** The guards of a user's machine, to be answered for.
 *  @param {OwnPlayable} machine
 *  @param {() => void} changed */
function guardsOf({ answers }, changed) {
  return (
    answers.size > 0
    && h(
      'fieldset.play-guards',
      {},
      h('legend', {}, 'Guards that say yes'),
      ...[...answers.keys()].map((guard) => {
        const box = h('input', {
          type: 'checkbox',
          checked: answers.get(guard),
          change: () => {
            answers.set(guard, box.checked);
            changed();
          },
        });
        return h('label', {}, box, ' ', guard);
      }),
    )
  );
}

/** A machine's state, with its description.
 *  @param {Play} play
 *  @param {string} name */
function stateView(play, name) {
  const path = h('code.state', {});
  const meaning = h('p', {});
  const context = h('p.context-now', {});
  let now = '';
  return {
    element: h('div.play-state', { 'aria-live': 'polite' }, path, meaning, context),
    path: () => now,
    update() {
      const sheet = play.stateOf(name);
      now = sheet.path;
      setText(path, sheet.path);
      const hasFailed = play.now.states.get(name)?.status === 'error';
      meaning.replaceChildren(
        hasFailed ? h('span.fault', {}, 'It has failed. ') : '',
        sheet.description,
        ' ',
        cites(sheet.spec),
      );
      const kept = contextText(play.now.states.get(name)?.context);
      context.replaceChildren(...(kept === '' ? [] : ['context ', h('code', {}, kept)]));
    },
  };
}

/** The steps so far, the last first, with buttons to step back and to save them.
 *  @param {Play} play
 *  @param {() => void} changed
 *  @param {(() => string) | undefined} test of machines that a test can import
 *  @param {string} name */
function historyView(play, changed, test, name) {
  const act = (/** @type {() => void} */ deed) => () => {
    deed();
    changed();
  };
  const back = h('button', { type: 'button', click: act(() => play.back()) }, 'Step back');
  const again = h('button', { type: 'button', click: act(() => play.again()) }, 'Step forward');
  const anew = h('button', { type: 'button', click: act(() => play.restart()) }, 'Start again');
  const save = saving(test === undefined ? [] : [{ title: 'test', file: () => `${name}.test.ts`, text: test }]);
  const steps = h('ol.play-steps', { 'aria-label': 'What happened, the last first' });
  const hint = h('p.hint', {}, 'Nothing has happened yet. Click an event.');
  return {
    element: h(
      'section.play-history',
      {},
      h('div.tools', { role: 'group', 'aria-label': 'Steps' }, back, again, anew),
      save.element,
      hint,
      steps,
    ),
    update() {
      back.disabled = anew.disabled = play.way.length === 0;
      again.disabled = !play.canGoOn;
      hint.hidden = play.way.length > 0;
      steps.replaceChildren(...play.way.map(({ taken }, index) => stepItem(index + 1, taken)).reverse());
      save.update(play.way.length > 0);
    },
  };
}
