/** A client reads a message as it was sent, and as often. Spec: THEOREMS T1.f, DESIGN D16, D19, D22. @module */
import { contents } from '../contents.ts';
import type { Message, Rest, Session } from '../play.ts';
import { exceptionFor, isStored } from './exceptions.ts';
import { delivery } from './obligations.ts';
import { contentOf, isWithheld, knows, messagesOf, receivedBefore, timesHad, timesRequeued } from './reading.ts';

const timesSent = (id: string, { messages }: Rest): number =>
  contents[messages.find((each) => each.id === id)?.content ?? 'text'].times ?? 1;

/** A plugin may write to users itself. If it changes the id of a user's message, that one fails to arrive. */
const isOfPlugin = (id: string, { hasPlugins, messages }: Rest): boolean =>
  hasPlugins && messages.every((each) => each.id !== id);

/** A message with the id and the text of the one before it is no repetition: a sensor may send each alert so. */
export function arrivesEachTime(message: Message, rest: Rest): void {
  const { id, user, content } = message;
  const { times = 1 } = contents[content];
  if (times === 1 || !isStored(message) || exceptionFor(message, rest) !== undefined) return;
  const read = rest.sessions.reduce((sum, session) => sum + timesHad(session, id), 0);
  delivery.expect('each time', { id, to: user }, read).toBeGreaterThan(times - 1);
}

/** Each message that a session reads was sent to its user just so, and comes once. */
export function readsWhatWasSent(session: Session, rest: Rest): void {
  const read = messagesOf(session);
  for (const stanza of read) {
    const id = String(stanza.attrs.id);
    if (isOfPlugin(id, rest)) {
      delivery.allow('of-plugin', id, session.nick);
      continue;
    }
    const subject = { id, to: session };
    const sent = rest.messages.find((each) => each.id === id && each.user === session.user);
    delivery.expect('unchanged', subject, contentOf(stanza)).toEqual(sent && contentOf(sent.stanza));
    const times = Math.ceil(read.filter(({ attrs }) => attrs.id === id).length / timesSent(id, rest));
    if (times > 1 && times <= 1 + timesRequeued(id, rest)) delivery.allow('requeued', id, session.nick);
    else delivery.expect('once', subject, times).toBe(1);
  }
}

/** Whether the session's client had a message, without acknowledgements, on a line that was reset or fell silent. The
 *  server can't know that it has arrived (DESIGN D33). */
const isReopened = (id: string, session: Session, { sessions }: Rest): boolean =>
  sessions.slice(0, sessions.indexOf(session)).some((each) => {
    const counts = each.traits.includes('acknowledges') || each.traits.includes('resumes');
    return each.client === session.client && each.state === 'lost' && !counts && timesHad(each, id) > 0;
  });

/** Without presence, a client gets nothing again at its next login, under the same name or a new one. */
export function readsNothingAgain(session: Session, rest: Rest): void {
  const received = receivedBefore(session, rest).filter((id) => !isOfPlugin(id, rest));
  for (const id of received.filter((one) => received.filter((other) => other === one).length >= timesSent(one, rest)))
    if (session.hasBeenAvailable) delivery.allow('kept-for-presence', id, session.nick);
    else if (timesRequeued(id, rest) > 0) delivery.allow('requeued', id, session.nick);
    else if (isWithheld(id, session, rest)) delivery.allow('withheld', id, session.nick);
    else if (isReopened(id, session, rest)) delivery.allow('reopened', id, session.nick);
    else delivery.expect('not again', { id, to: session }, knows(session, id)).toBe(false);
}
