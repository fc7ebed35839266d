/** Holds a room's messages until they are archived, and sends them in order. Spec: XEP-0313 §6.1.2, XEP-0359 §3. Not
 *  here: what is archived and who reads it (archive.ts), what comes for a room meanwhile (service.ts). @module */
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { roomMessageEvent } from './events.ts';
import { entryOf } from './use-cases/archive.ts';
import { identify } from './use-cases/messages.ts';
import type { Room, Sent } from './state/room.ts';

/** The callbacks into the room service. */
interface ServiceCallbacks {
  readonly send: (sent: readonly Sent[]) => void;
  /** Called before the archive is asked to keep a message. */
  readonly expect: (room: Room, message: Sent, at: number) => void;
  /** Called when no message of a room waits for the archive any more. */
  readonly resume: (room: BareJid) => void;
}

/** The outgoing stanzas of all rooms of a service. */
export class Archiving {
  readonly #kernel: Kernel;
  readonly #service: ServiceCallbacks;
  /** For each room that waits for its archive: the stanzas to send after its last pending message. */
  readonly #pending = new Map<BareJid, Sent[]>();
  readonly #awaiting = new WeakMap<Sent[], readonly (() => void)[]>();

  constructor(kernel: Kernel, service: ServiceCallbacks) {
    this.#kernel = kernel;
    this.#service = service;
  }

  /** Whether a room waits for its archive. */
  has(room: BareJid): boolean {
    return this.#pending.has(room);
  }

  /** Calls back when all stanzas of a room so far have been sent. */
  whenSent(room: BareJid, done: () => void): void {
    const last = this.#pending.get(room);
    if (last === undefined) done();
    else this.#awaiting.set(last, [...(this.#awaiting.get(last) ?? []), done]);
  }

  /** Sends a room's stanzas. A message that is to be archived is archived first, and later stanzas wait for it. */
  send(room: Room, sent: readonly Sent[], at: number): void {
    const now: Sent[] = [];
    for (const each of sent) {
      const event = each.archive === undefined ? roomMessageEvent(this.#kernel, room, each) : undefined;
      if (event !== undefined) this.#kernel.events.report(room.jid.bare, event);
      if (each.archive === undefined) (this.#pending.get(room.jid.bare) ?? now).push(each);
      else this.#archive(room, each, at);
    }
    this.#service.send(now);
  }

  /** The store answers in the order in which it was asked, so messages keep theirs (RFC 6120 §10.1). */
  #archive(room: Room, message: Sent, at: number): void {
    const { bare } = room.jid;
    const { events } = this.#kernel;
    const entry = entryOf(room, message, at);
    const event = events.attach(entry, roomMessageEvent(this.#kernel, room, message));
    const behind: Sent[] = [];
    this.#pending.set(bare, behind);
    const archived = (number?: number): void => {
      const id = number === undefined ? undefined : room.archiveIds.idOf(number);
      if (number !== undefined && message.receipt !== undefined) message.receipt.attrs['number'] = String(number);
      room.lastArchived = number ?? room.lastArchived;
      // An identifier of the room's own is made of this count, which later messages have raised as well.
      if (id === undefined) room.identified += 1;
      identify(room, message.stanza, at, id);
      if (event !== undefined && id !== undefined) events.reportArchived(event, () => id);
      else if (event !== undefined) events.report(bare, event);
      this.#service.send([message]);
      while (behind.length > 0) this.#service.send(behind.splice(0));
      if (this.#pending.get(bare) === behind) {
        this.#pending.delete(bare);
        this.#service.resume(bare);
      }
      this.#awaiting.get(behind)?.forEach((done) => done());
    };
    this.#service.expect(room, message, at);
    this.#kernel.ask(
      { op: 'archive.append', entries: [entry] },
      ([outcome]) => archived(typeof outcome === 'object' ? outcome.id : undefined),
      () => archived(),
    );
  }
}
