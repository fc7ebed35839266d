/** Machines that are played by hand: one, with its diagram, or all that the wires join, side by side. Not here: what
 *  they do (src/inspector/play/play.ts). @module */
import { h, hueOf, setText, cites } from '../../shared/dom.js';
import { machinesCode, ownMachines } from './play-code.js';
import { playDiagram } from './play-diagram.js';
import { eventList } from './play-events.js';
import { saving } from './play-save.js';
import { contextText, stepItem } from './play-steps.js';
import { light } from '../../shared/sheets.js';

/** @import { OwnPlayable } from '../../../play/own.ts' */
/** @import { Play, Sent } from '../../../play/play.ts' */
/** @import { Board } from '../../shared/view.js' */

/** One machine.
 *  @param {string} wanted its name
 *  @returns {Promise<Board>} */
export async function oneMachine(wanted) {
  const code = await machinesCode();
  const own = (await ownMachines()).map(code.playableOf);
  const foreign = own.find(({ name }) => `own/${name}` === wanted);
  const machine =
    foreign
    ?? code.playables.find(({ name }) => name === wanted)
    ?? code.playables.find(({ name }) => name === 'route');
  if (machine === undefined) throw new Error('There is no machine to play with.');
  const { name } = machine;
  const sheet = foreign === undefined ? code.sheets.get(name) : undefined;
  const play = new code.Play([machine]);
  const choice = h(
    'select',
    { 'aria-label': 'Machine', change: () => (location.hash = `#/play/${choice.value}`) },
    ...code.playables.map((each) => h('option', { selected: each === machine }, each.name)),
    own.length > 0
      && h(
        'optgroup',
        { label: 'Of your program' },
        ...own.map((each) => h('option', { value: `own/${each.name}`, selected: each === machine }, each.name)),
      ),
  );
  const state = stateView(play, name);
  const events = eventList(play, name, send);
  const diagram =
    foreign !== undefined
      ? levelsOf(foreign)
      : playDiagram(name, (id) => {
          const event = events.events().find((each) => play.wouldTake(name, each) === id);
          if (event !== undefined) send(event);
        });
  const history = historyView(play, update, foreign === undefined ? () => code.testOf(play) : undefined, name);
  const element = h(
    'div',
    { class: `play-one ${foreign === undefined ? hueOf(name) : 'play-own'}` },
    h(
      'p.play-choice',
      {},
      choice,
      ' ',
      ...(sheet === undefined
        ? ['A machine of your program. Its code does not run here: answer for its guards.']
        : [sheet.about, ' ', h('a', { href: `#/machines/${name}` }, 'Read about it')]),
    ),
    h(
      'div.play-board',
      {},
      diagram.element,
      h(
        'section.play-side',
        { 'aria-label': 'Events' },
        state.element,
        foreign && guardsOf(foreign, update),
        events.element,
      ),
      history.element,
    ),
  );
  update();
  return { element };

  /** @param {Sent} event */
  function send(event) {
    play.send(name, event);
    update();
  }

  function update() {
    state.update();
    events.update();
    history.update();
    const last = play.now.taken.at(-1);
    diagram.show(state.path(), last === undefined || play.way.length === 0 ? undefined : last.transition?.id);
  }
}

/** The machines of one client that the wires join.
 *  @returns {Promise<Board>} */
export async function machinesTogether() {
  const code = await machinesCode();
  const play = new code.Play(
    code.joined.flatMap((name) => code.playables.find((each) => each.name === name) ?? []),
    code.binding,
  );
  const cards = code.joined.map((name) => {
    const state = stateView(play, name);
    const events = eventList(play, name, (event) => {
      play.send(name, event);
      update();
    });
    const element = h(
      'section',
      { class: `play-card ${hueOf(name)}`, 'aria-label': name },
      h('h2', {}, h('a', { href: `#/play/${name}` }, name)),
      state.element,
      events.element,
    );
    return { name, state, events, element };
  });
  const all = h('input', { type: 'checkbox', change: () => element.classList.toggle('has-all', all.checked) });
  const history = historyView(play, update, () => code.testOf(play), 'together');
  const element = h(
    'div.play-together',
    {},
    h(
      'p.lead',
      {},
      'These are the machines of one client that has just bound its resource. Send an event to one of them. '
        + 'An effect of one machine can be an event of another: the list shows in which order they follow.',
    ),
    h('label.hint', {}, all, ' Show also the events that mean nothing now'),
    h('div.play-board', {}, h('div.play-cards', {}, ...cards.map((card) => card.element)), history.element),
  );
  update();
  return { element };

  function update() {
    const moved = new Set(
      play.way.length === 0 ? [] : play.now.taken.filter(({ ignored }) => !ignored).map(({ machine }) => machine),
    );
    for (const { name, state, events, element } of cards) {
      state.update();
      events.update();
      element.classList.toggle('has-moved', moved.has(name));
    }
    history.update();
  }
}

/** The states of a machine that has no diagram.
 *  @param {OwnPlayable} machine */
function levelsOf({ states = [] }) {
  const element = h(
    'ul.levels',
    { 'aria-label': 'States' },
    ...states.map(({ path, description }) => h('li', { 'data-state': path, title: description }, path)),
  );
  return { element, show: (/** @type {string} */ path) => light(element, path) };
}

/** The guards of such a machine, to be answered for.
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
      meaning.replaceChildren(sheet.description, ' ', cites(sheet.spec));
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
