/** What rooms say on its way through their archives: nobody hears a message before it is there. Spec: XEP-0313 §6.1.2, XEP-0359 §3.
 *  Not here: what is archived and who reads it (archive.ts), what comes for a room meanwhile (service.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Kernel } from '../kernel.ts';
import { tidy } from '../messages/tidy.ts';
import { entryOf, retractionIn } from './archive.ts';
import { identify } from './messages.ts';
import type { Room, Sent } from './room.ts';

/** What the service does for it. */
interface Outlet {
  readonly send: (sent: readonly Sent[]) => void;
  /** Nothing of this room is on its way any more. */
  readonly resume: (room: BareJid) => void;
}

/** The way out of all rooms of a service. */
export class Archiving {
  readonly #kernel: Kernel;
  readonly #outlet: Outlet;
  /** Messages of each room that are on their way to its archive. */
  readonly #underWay = new Map<BareJid, number>();

  constructor(kernel: Kernel, outlet: Outlet) {
    this.#kernel = kernel;
    this.#outlet = outlet;
  }

  /** Whether a room waits for its archive. */
  has(room: BareJid): boolean {
    return this.#underWay.has(room);
  }

  /** Sends what a room says. What is to be archived goes there first, and what follows it waits. */
  say(room: Room, sent: readonly Sent[], at: number): void {
    const first = sent.findIndex(({ archive }) => archive !== undefined);
    const message = sent[first];
    if (message === undefined) return this.#outlet.send(sent);
    this.#outlet.send(sent.slice(0, first));
    const { bare } = room.jid;
    this.#underWay.set(bare, (this.#underWay.get(bare) ?? 0) + 1);
    const archived = (id?: string): void => {
      identify(room, message.stanza, at, id);
      const retraction = retractionIn(room, message, at);
      this.#outlet.send([message]);
      this.say(room, sent.slice(first + 1), at);
      if (retraction !== undefined) this.#kernel.run(retraction);
      const left = (this.#underWay.get(bare) ?? 1) - 1;
      if (left > 0) return void this.#underWay.set(bare, left);
      this.#underWay.delete(bare);
      this.#outlet.resume(bare);
    };
    const entry = entryOf(room, message, at);
    this.#kernel.ask({ op: 'archive.append', entries: [entry] }, ([outcome]) => archived(typeof outcome === 'object' ? room.archiveIds.idOf(outcome.id) : undefined), archived);
    tidy(this.#kernel);
  }
}
