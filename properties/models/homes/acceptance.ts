/** Which messages count as repetitions after the death of a home. Spec: docs/explanation/cluster.md. Not here: the
 *  histories (repeated.ts). @module */
import { JULIET, ROOM } from '../cast.ts';

/** How long a client's messages may be repetitions after a failed resumption, and how far back a room looks. */
export const REPEATING_MS = 60_000;
const ROOM_MEMORY_MS = 660_000;

export interface Message {
  readonly from: string;
  readonly to: string;
  readonly id: string | undefined;
  readonly text: string;
  readonly isArchived: boolean;
}

export const nameOf = ({ id, text }: Pick<Message, 'id' | 'text'>): string => `${id}:${text}`;

/** Which messages the server accepts as new. */
export class Acceptance {
  readonly accepted: (Message & { readonly at: number })[] = [];
  /** Only the jumps of the clock count. */
  now = 0;
  repeatsUntil = 0;

  take(message: Message): void {
    const { from, to, id, isArchived } = message;
    if (from === JULIET && this.now < this.repeatsUntil && id !== undefined && isArchived) {
      const since = to === ROOM ? this.now - ROOM_MEMORY_MS : 0;
      const known = this.accepted.filter((each) => each.from === from && each.to === to && each.at >= since);
      if (known.some((each) => each.isArchived && nameOf(each) === nameOf(message))) return;
      // A client repeats in order, so behind a new message all are new. A room may just have refused this one before.
      if (to !== ROOM) this.repeatsUntil = 0;
    }
    this.accepted.push({ ...message, at: this.now });
  }

  namesOf(isMeant: (message: Message) => boolean): string[] {
    return this.accepted.filter(isMeant).map(nameOf);
  }
}
