/** The steps and stanzas of the view Guarantees in plain words. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { bareOf, presenceOf } from '../../../judges/presence.ts';
import { actions, ROOM } from './cases.ts';
import type { Step } from './cases.ts';

export const CLOSING_TAG = '</stream:stream>';

/** The user behind a JID or an occupant JID. */
function nameOf(jid = ''): string {
  const name = bareOf(jid) === ROOM ? jid.slice(ROOM.length + 1) : jid.replace(/@.*/, '');
  return name.charAt(0).toUpperCase() + name.slice(1);
}

/** Whether a room tells an occupant that this occupant has left (XEP-0045 §7.14). */
export function isGoodbye(stanza: Element): boolean {
  const { type, codes = [] } = presenceOf(stanza);
  return type === 'unavailable' && codes.includes('110');
}

/** What a stanza tells its addressee; empty for results and a room's empty subject, which no client shows. */
export function meaningOf(xml: string): string {
  if (xml === CLOSING_TAG) return 'The stream is closed';
  const stanza = parse(xml);
  const { from = '', to = '', type } = stanza.attrs;
  if (type === 'error') return `Error: ${stanza.getChild('error')?.getChildElements()[0]?.name}`;
  const body = stanza.getChildText('body');
  if (stanza.name !== 'presence') return body === null ? '' : `${nameOf(from)}: ${body}`;
  const isLeaving = type === 'unavailable';
  if (bareOf(to) === ROOM) return `${nameOf(from)} ${isLeaving ? 'leaves' : 'asks to join'} the room`;
  if (bareOf(from) !== ROOM) return `You are ${type ?? 'available'}`;
  const { codes = [] } = presenceOf(stanza);
  if (!codes.includes('110')) return `${nameOf(from)} ${isLeaving ? 'has left' : 'is in'} the room`;
  if (codes.includes('333')) return 'You have left the room (says your server)';
  return `You ${isLeaving ? 'have left' : 'are in'} the room`;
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
  const { from, to = '', type } = first.attrs;
  if (bareOf(to) !== ROOM) return `The ${first.name} reaches ${user}’s server`;
  return `The room hears that ${nameOf(from)} ${type === undefined ? 'joins' : 'leaves'}`;
}
