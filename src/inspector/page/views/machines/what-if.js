/** The link to what goes wrong without a transition. The server searches for it when the link is followed
 *  (src/counterexamples/sources.ts). @module */
import { h } from '../../shared/dom.js';
import { traceAddress } from '../../shared/proofs.js';
import { eventName } from '../../shared/sheets.js';

/** @import { MachineSheet, TransitionSheet } from '../../../data/sheets.ts' */

/** The name of the mutant that lacks a transition, as properties/mutants/mutations.ts gives it. The only transition of
 *  a timer goes with its timer.
 *  @param {MachineSheet} sheet
 *  @param {TransitionSheet} transition */
export function mutantWithout({ name, transitions }, { id, source, event }) {
  const candidates = transitions.filter((each) => each.source === source && each.event === event);
  const trigger = eventName(event);
  if (trigger.startsWith('after ') && candidates.length === 1) return `${name}: ${source} ${trigger}: drop the timer`;
  const number = candidates.length > 1 ? ` #${candidates.findIndex((each) => each.id === id) + 1}` : '';
  return `${name}: ${source} on ${trigger.replace(/^after /, '')}${number}: drop the transition`;
}

/** Makes the link.
 *  @param {MachineSheet} sheet
 *  @param {TransitionSheet} transition */
export const whatIfLink = (sheet, transition) =>
  h('a', { href: traceAddress(`mutant:${mutantWithout(sheet, transition)}`) }, 'What fails without this transition?');
