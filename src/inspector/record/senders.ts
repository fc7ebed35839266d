/** Who has sent the event that a reported actor takes. A report tells of an event when it is sent, and of the step
 *  later; an actor takes its events in order. @module */
import { Recent } from '../../core/support/recent.ts';
import { fieldsOf } from '../own/definition.ts';
import type { Said } from './reported-message.ts';
import { slotOf } from './reported-rows.ts';
import type { RemoteActor } from './reported-rows.ts';
import type { TransitionEntry } from './subject.ts';

/** How many actors are remembered, also after their end, and how many waiting events of each. */
const MOST_ACTORS = 20_000;
const MOST_EVENTS = 100;

interface Sent {
  readonly type: unknown;
  readonly sourceId: unknown;
  readonly order: number;
}

/** Of one program. */
export class Senders {
  /** By session id. An actor may have ended before its last event is taken. */
  readonly #actors = new Recent<Pick<RemoteActor, 'machine' | 'part'>>(MOST_ACTORS);
  readonly #mailboxes = new Recent<readonly Sent[]>(MOST_ACTORS);
  #count = 0;

  meet(sessionId: string, { machine, part }: RemoteActor): void {
    this.#actors.set(sessionId, { machine, part });
  }

  /** Notes a message `@xstate.event`. */
  noteSent(sessionId: string, { event, sourceId }: Said): void {
    this.#count += 1;
    const sent = {
      order: this.#count,
      type: String(fieldsOf(event)['type']).slice(0, 200),
      sourceId: String(sourceId).slice(0, 200),
    };
    this.#mailboxes.set(sessionId, [...(this.#mailboxes.get(sessionId) ?? []), sent].slice(-MOST_EVENTS));
  }

  /** The slot of the actor that has caused a step, undefined for the program itself, and its event's order. */
  originOf(sessionId: string, { event, sourceId, order }: Said): Pick<TransitionEntry, 'sender' | 'order'> {
    const waiting = this.#mailboxes.take(sessionId) ?? [];
    const index = waiting.findIndex(({ type }) => type === String(fieldsOf(event)['type']).slice(0, 200));
    if (index + 1 < waiting.length) this.#mailboxes.set(sessionId, waiting.slice(index + 1));
    const sender = this.#actors.get(String(sourceId ?? waiting[index]?.sourceId));
    return { sender: sender && slotOf(sender), order: typeof order === 'number' ? order : waiting[index]?.order };
  }
}
