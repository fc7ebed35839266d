/** The steps and stanzas of the view Guarantees in plain words. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { CLOSING_TAG, meaningOf as meaningFor, userOf } from '../../../core/traces/stanza-words.ts';
import { bareOf, presenceOf } from '../../../judges/presence.ts';
import { actions, ROOM, users } from './cases.ts';
import type { Step } from './cases.ts';

export { CLOSING_TAG };

/** Whether a room tells an occupant that this occupant has left (XEP-0045 §7.14). */
export function isGoodbye(stanza: Element): boolean {
  const { type, codes = [] } = presenceOf(stanza);
  return type === 'unavailable' && codes.includes('110');
}

export const isFromRomeosServer = (xml: string): boolean =>
  xml !== CLOSING_TAG && bareOf(parse(xml).attrs.from ?? '').endsWith(users.Romeo.domain);

/** What a stanza tells its addressee; empty for results and a room's empty subject, which no client shows. */
export function meaningOf(xml: string): string {
  const { name = '', attrs: { from = '', to = '', type } = {} } = xml === CLOSING_TAG ? {} : parse(xml);
  if (name === 'presence' && bareOf(to) === ROOM)
    return `${userOf(from)} ${type === 'unavailable' ? 'leaves' : 'asks to join'} the room`;
  // The two users are no contacts, so each reads no presence but its own and the room's.
  return meaningFor(xml, from, () => 'the room');
}

/** A step as a sentence.
 *  @param arriving the stanzas that it delivers */
export function labelOf([user, action]: Step, arriving: readonly Element[]): string {
  const [first] = arriving;
  if (first === undefined) return `${user} ${actions[action].done}`;
  if (arriving.every(({ attrs }) => bareOf(attrs.from ?? '') === ROOM)) {
    return `The room’s ${arriving.some(isGoodbye) ? 'answer' : 'news'} reaches ${user}’s server`;
  }
  if (arriving.length > 1) return `${arriving.length} stanzas reach ${user}’s server`;
  const { from = '', to = '', type } = first.attrs;
  if (bareOf(to) !== ROOM) return `The ${first.name} reaches ${user}’s server`;
  return `The room hears that ${userOf(from)} ${type === undefined ? 'joins' : 'leaves'}`;
}
