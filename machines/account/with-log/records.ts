/** A message of a log, as `stepAccount` keeps it. Not here: its JSON (saved.ts). @module */
import { Entry } from '../../inbox/state.ts';
import type { MessageTraits } from '../../messages/entry.ts';

export class LogEntry extends Entry {
  readonly message: unknown;
  readonly arrival: MessageTraits;
  /** Some client has had the message, so its end needs no effect. Only kept for one that is never stored. */
  isReceived = false;

  constructor(message: unknown, arrival: MessageTraits, senders: readonly string[], address?: string) {
    const room = arrival.isForEverySession === true ? 'event' : undefined;
    super({ ...arrival, hasCarbons: false, room }, senders, address, false);
    this.message = message;
    this.arrival = arrival;
  }
}
