/** Plays on the first screen a run with which a check of the checkout has failed. A run with users is a story
 *  (failure.js). One of a machine alone has only that machine. @module */
import { resourceMachines } from '../../resource/diagrams.js';
import { lifecycleFigure } from '../../resource/lifecycle.js';
import { h } from '../../shared/dom.js';
import { titled } from '../../shared/names.js';
import { momentOf } from '../traces/moment.js';
import { resourceOf } from '../traces/resource.js';
import { moveOf } from '../traces/timeline.js';
import { addressOf, read } from '../traces/trace-source.js';
import { TraceFault, storyIn } from '../traces/trace.js';
import { stepBar } from './controls.js';
import { storyView } from './failure.js';

/** @import { MachineSheet } from '../../../data/sheets.ts' */
/** @import { Timeline } from '../traces/timeline.js' */

/** `moved` is told of each step that the reader chooses.
 *  @typedef {{ readonly id: string, readonly sheets: ReadonlyMap<string, MachineSheet>, readonly signal: AbortSignal,
 *    readonly moved: (at: number) => void }} Options */

/** @param {Options} options
 *  @returns {Promise<{ element: HTMLElement, go(at: number): void } | undefined>} undefined without that trace */
export async function refutationView(options) {
  const timeline = await read(options.id, () => {}).catch((error) => {
    if (!(error instanceof TraceFault)) throw error;
  });
  if (!timeline) return undefined;
  const story = storyIn(timeline.header);
  const { element, go } = story ? storyView(story, timeline, options) : runView(timeline, options);
  const whole = h('a', { href: `${addressOf(options.id)}/1` }, 'The whole trace');
  return { element: h('div', {}, element, h('p', {}, whole)), go };
}

/** @param {Timeline} timeline
 *  @param {Options} options */
function runView(timeline, { sheets, signal, moved }) {
  const { title, theorem: { name = '', statement = '' } = {} } = timeline.header ?? {};
  const steps = stepBar((at) => (go(at), moved(at)), signal);
  const labels = ['The start', ...timeline.labels].map((label, index) => ({
    label,
    mark: index === timeline.length ? 'fault found' : '',
  }));
  const claim = h('p.story-claim', {}, h('b', {}, '✕ Refuted: '), titled(name));
  const verdict = h('div.story-verdict', {}, claim, h('p', {}, statement), h('p.hint', {}, title));
  const isOfResource = resourceMachines.every((machine) => timeline.machines.has(machine));
  const diagrams = isOfResource ? resourceOf(timeline, sheets) : machinesAlone(timeline, sheets);
  const moment = h('section.moment', { 'aria-label': 'This step' });
  const stage = h('div.guarantees-stage', {}, diagrams.element, moment);
  return { element: h('div.guarantees.story', {}, steps.element, verdict, stage), go };

  /** @param {number} wanted */
  function go(wanted) {
    const at = Math.min(timeline.length, wanted);
    steps.show(labels, at);
    diagrams.show(at, '');
    diagrams.element.style.visibility = at === 0 && isOfResource ? 'hidden' : '';
    const parts = at === 0 ? [h('p.hint', {}, 'Nothing has happened yet.')] : momentOf(timeline, at, sheets);
    moment.replaceChildren(...parts.flatMap((each) => each || []));
  }
}

/** A diagram for each machine of a run that is not about a whole resource.
 *  @param {Timeline} timeline
 *  @param {Options['sheets']} sheets */
function machinesAlone(timeline, sheets) {
  const figures = [...timeline.machines].flatMap((name) => sheets.get(name) ?? []).map(lifecycleFigure);
  const byStep = timeline.labels.map((_, index) => timeline.step(index + 1).transitions.map(moveOf));
  const initial = byStep.flat().map(({ machine, from }) => [machine, from]);
  return {
    element: h('div.resource.is-alone', { hidden: figures.length === 0 }, ...figures.map(({ element }) => element)),
    /** @param {number} at */
    show(at) {
      const earlier = byStep.slice(0, at).flat();
      const states = Object.fromEntries([...initial.toReversed(), ...earlier.map(({ machine, to }) => [machine, to])]);
      for (const figure of figures) figure.show({ states, moves: byStep[at - 1] ?? [], earlier });
    },
  };
}
