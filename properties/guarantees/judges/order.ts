/** A session reads the messages of one sender in their order. Spec: THEOREMS T4. Not here: when one may be late
 *  (../../support/lateness.ts). @module */
import type { Element } from 'ltx';
import { reasonToBeLate } from '../../support/lateness.ts';
import type { Lateness } from '../../support/lateness.ts';
import type { Message, Rest, Session } from '../play.ts';
import { isStored } from './exceptions.ts';
import { delivery } from './obligations.ts';
import { holdersOf, isDelayed, messagesOf, readersOf, timesRequeued } from './reading.ts';

/** What the clients can tell of a message that a session has read behind later ones. No store fails here. */
function latenessOf(sent: Message, stanza: Element, later: readonly Message[], reader: Session, rest: Rest): Lateness {
  const others = holdersOf(sent, rest).filter((each) => each !== reader);
  return {
    isDelayed: isDelayed(stanza),
    isStorable: isStored(sent) && later.some((each) => isStored(each)),
    hasSameAddress: later.some((each) => each.to === sent.to && isStored(each)),
    followsOptOut: [reader, ...others].some(({ hasEverOptedOut }) => hasEverOptedOut),
    followsFailedLogin: timesRequeued(sent.id, rest) > 0,
    followsFailedStore: false,
    // What it has passed over comes only when it becomes available.
    isPassedOver: reader.hasBeenAvailable && readersOf(sent, rest).some((each) => each !== reader),
    wasWithAnother: others.length > 0,
  };
}

export function readsInOrder(session: Session, rest: Rest): void {
  const read: Message[] = [];
  for (const stanza of messagesOf(session)) {
    const sent = rest.messages.find(({ id }) => id === stanza.attrs.id);
    if (sent === undefined || read.includes(sent)) continue;
    const ofSender = read.filter(({ sender }) => sender === sent.sender);
    const before = ofSender.filter(({ type }) => type !== 'error');
    if (ofSender.some(({ type, number }) => type === 'error' && number > sent.number))
      delivery.allow('behind-an-error', sent.id, session.nick);
    const later = before.filter(({ number }) => number > sent.number);
    const reason = later.length > 0 && reasonToBeLate(latenessOf(sent, stanza, later, session, rest));
    if (reason) delivery.allow(reason, sent.id, session.nick);
    else if (before.length > 0) delivery.expect('in order', { id: sent.id, to: session }, later.length).toBe(0);
    read.push(sent);
  }
}
