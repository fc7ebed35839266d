/** The events in an inbox's memory die with their core. For each account and room, a note names the oldest, and the
 *  next core reads the room's archive from there. The note lags, so some come twice, with the same id. Spec: THEOREMS
 *  T15. Not here: that reading (../modules/rooms/subscriptions), direct messages (unreceived.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { InboxHost } from '../kernel/delivery-hosts.ts';
import type { Account } from '../state/resources.ts';
import type { MessageEntry } from './log/entry.ts';

const TIMER = 'unreceived events';
/** A note is brought up to date so long after a change. */
export const NOTE_PAUSE_MS = 500;

/** By room, the number that its note has. */
type Noted = Map<BareJid, number>;

export class UnreceivedEvents {
  readonly #kernel: InboxHost;
  readonly #noted = new Map<BareJid, Noted>();
  /** The accounts whose notes may name an event that has left. */
  readonly #stale = new Set<BareJid>();

  constructor(kernel: InboxHost) {
    this.#kernel = kernel;
  }

  has(account: BareJid, room: BareJid): boolean {
    return this.#noted.get(account)?.has(room) === true;
  }

  /** Who owes the note of an inbox that has come from another core; undefined if no event has come with it. */
  debtorOf(account: BareJid, room: BareJid): object | undefined {
    return this.has(account, room) ? this.#noted.get(account) : undefined;
  }

  entered({ jid }: Account, { event, traits }: MessageEntry): void {
    if (event?.number === undefined || !traits.isStorable || this.#kernel.notes === undefined) return;
    const noted = this.#noted.get(jid) ?? new Map<BareJid, number>();
    if ((noted.get(event.room) ?? Infinity) <= event.number) return this.#kernel.notes.ensure(noted, event.room);
    this.#noted.set(jid, noted);
    this.#note(jid, noted, event.room, event.number);
    this.#updateLater(jid);
  }

  left(account: Account): void {
    if (this.#noted.has(account.jid)) this.#updateLater(account.jid);
  }

  /** Brings the notes up to date. */
  update(): void {
    this.#kernel.cancelTimer(TIMER);
    for (const account of this.#stale) {
      const noted = this.#noted.get(account) ?? new Map<BareJid, number>();
      const oldest: Noted = new Map();
      const unsaved = this.#kernel.accounts.get(account)?.log?.unsaved ?? [];
      for (const { event, traits } of unsaved as Iterable<MessageEntry>) {
        if (event?.number !== undefined && traits.isStorable)
          oldest.set(event.room, Math.min(event.number, oldest.get(event.room) ?? Infinity));
      }
      for (const [room, first] of noted)
        if (oldest.get(room) !== first) this.#note(account, noted, room, oldest.get(room));
      if (noted.size === 0) this.#noted.delete(account);
    }
    this.#stale.clear();
  }

  #updateLater(account: BareJid): void {
    const isDue = this.#stale.size > 0;
    this.#stale.add(account);
    if (!isDue) this.#kernel.startTimer(TIMER, '', () => this.update(), NOTE_PAUSE_MS);
  }

  #note(account: BareJid, noted: Noted, room: BareJid, first: number | undefined): void {
    if (first === undefined) noted.delete(room);
    else noted.set(room, first);
    this.#kernel.notes?.owe(
      noted,
      account,
      room,
      first === undefined ? undefined : { type: 'room-events', room, first },
    );
  }
}
