/** The question that each lifecycle decides, and its answer in a state, by that state's tags. @module */
import { hasTag } from '../shared/sheets.js';

/** @import { MachineSheet } from '../../data/sheets.ts' */

/** The first of the tags that a state has gives the answer.
 *  @type {Readonly<Record<string, { text: string, byTag: Readonly<Record<string, string>>, otherwise: string }>>} */
export const questions = {
  session: { text: 'Logged in?', byTag: { ended: 'no', detached: 'cut off', returning: 'cut off' }, otherwise: 'yes' },
  presence: {
    text: 'Available?',
    byTag: { unavailable: 'no', invisible: 'unseen', available: 'yes' },
    otherwise: 'no',
  },
  route: {
    text: 'Reachable?',
    byTag: { draining: 'by rooms', detached: 'later', takesMessages: 'yes' },
    otherwise: 'no',
  },
};

/** @param {MachineSheet} sheet
 *  @param {string} path of its state */
export function answerOf(sheet, path) {
  const { byTag = {}, otherwise = 'no' } = questions[sheet.name] ?? {};
  return Object.entries(byTag).find(([tag]) => hasTag(sheet, path, tag))?.[1] ?? otherwise;
}
