/** Puts a room's events into the inboxes of this home's accounts. From there on each is an ordinary message, except
 *  that only the room's archive has it. Spec: DESIGN D11. Not here: which users get it (publisher.ts), the copy for a
 *  session in the room (../../messages/deliver.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { claimedNumberOf } from '../../archive/ids.ts';
import { reportBroadcast } from '../../kernel/broadcast.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { RoomEvents } from '../../kernel/room-events.ts';
import { deliverCopy, deliverMessage } from '../../messages/admission.ts';
import { Recent } from '../../recent.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { eventFor, type Publication } from '../../stanzas/room-event.ts';
import type { Resource } from '../../state/resources.ts';
import type { Task } from '../../store/task.ts';
import { attributeXml, fanOut, serialize } from '../../xml/writer.ts';
import { Overflow } from './overflow.ts';
import { EventRecovery } from './recovery.ts';
import { UnreceivedEvents } from './unreceived.ts';

/** Of so many messages the authors are remembered. */
const MOST_AUTHORS = 10_000;

/** Delivers one message to a subscriber; a task where that takes the store.
 *  @param addresses her bare JID, and then her sessions in the room */
export type EventCopier = (addresses: readonly Jid[]) => Task | undefined;

export class EventDelivery implements RoomEvents {
  readonly unreceived: UnreceivedEvents;
  readonly overflow: Overflow;
  readonly recovery: EventRecovery;
  readonly #kernel: Kernel;
  readonly #authors = new Recent<BareJid>(MOST_AUTHORS);

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
    this.unreceived = new UnreceivedEvents(kernel);
    this.overflow = new Overflow(kernel);
    this.recovery = new EventRecovery(kernel, (publication, author) => this.#noteAuthor(publication, author));
  }

  copier(publication: Publication, author: BareJid | undefined): EventCopier {
    const kernel = this.#kernel;
    const { message } = publication;
    const [writeEvent, write] = [writerOf(publication), fanOut(message)];
    this.#noteAuthor(publication, author);
    return ([to, ...inRoom]) => {
      if (to === undefined) return undefined;
      const sessions: Resource[] = [];
      for (const address of inRoom) {
        const session = kernel.accounts.get(to.bare)?.resources.get(address.resource ?? '');
        if (session !== undefined && !session.isDraining) sessions.push(session);
        else {
          // The room learns from the error that this occupant is gone.
          const task = deliverCopy(kernel, message, address, write);
          if (task !== undefined) kernel.run(task);
        }
      }
      const event = eventFor(publication, to.bare);
      const entry = kernel.inboxes.admit(event, to);
      if (entry?.event !== undefined && sessions.length > 0) entry.event.occupants = { sessions, write };
      return deliverMessage(kernel, event, to, entry, writeEvent(to.bare));
    };
  }

  retry(account: BareJid, { attrs: { from, id = '' } }: Element): void {
    const first = claimedNumberOf(id);
    if (first === undefined) return;
    this.recovery.schedule(account, { type: 'room-events', room: from as BareJid, first, users: [account] });
  }

  authorOf({ attrs: { from, id } }: Element): BareJid | undefined {
    return this.#authors.get(`${from} ${id}`);
  }

  #noteAuthor({ room, id, message, isStorable }: Publication, author: BareJid | undefined): void {
    reportBroadcast(this.#kernel, message, { author, eventId: id });
    if (author !== undefined && isStorable) this.#authors.set(`${room} ${id}`, author);
  }
}

/** Serializes an event once for all subscribers. Its first two `to` come before anything that a user has written
 *  outside an attribute, and within one a quote is escaped. */
function writerOf(publication: Publication): (to: string) => string {
  const blank = attributeXml('to', '');
  const [head = '', middle = '', ...rest] = serialize(eventFor(publication, '')).split(blank);
  const tail = rest.join(blank);
  return (to) => {
    const address = attributeXml('to', to);
    return head + address + middle + address + tail;
  };
}
