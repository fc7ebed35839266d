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

/** What the name of a state doesn't tell. A client that is cut off may have the presence state `connected`, which is
 *  RFC 6121's word for a resource that is not available.
 *  @param {string} machine
 *  @param {string | undefined} path of its state
 *  @param {number} [owed] the goodbyes that the route waits for */
export function captionOf(machine, path, owed = 0) {
  if (machine === 'presence' && path === 'connected') return '“connected” means no presence';
  return machine === 'route' && owed > 0 ? `waits for ${owed === 1 ? '1 goodbye' : `${owed} goodbyes`}` : '';
}
