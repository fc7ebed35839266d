/** A session with carbons reads the chats of its user's other clients. Spec: XEP-0280 §6. @module */
import { contents } from '../contents.ts';
import type { Rest, Session } from '../play.ts';
import { isReachable } from './exceptions.ts';
import { delivery } from './obligations.ts';
import { deferringOf, knows } from './reading.ts';

export function readsCarbons(session: Session, rest: Rest): void {
  if (!isReachable(session) || session.isCutShort) return delivery.allow('connection-lost', session.nick);
  const chats = rest.messages.filter(({ type, withCarbons }) => type === 'chat' && withCarbons.includes(session.nick));
  for (const chat of chats.filter(({ content }) => contents[content].isCopied)) {
    const { id, user, willing } = chat;
    if (user === session.user && willing.length === 0) delivery.allow('any-session', id, session.nick);
    else if (deferringOf(chat, rest).includes(session.client)) delivery.allow('deferred', id, session.nick);
    else delivery.expect('carbons', { id, to: session }, knows(session, id)).toBe(true);
  }
}
