/** Hands a room's messages to the homes of its subscribers. A note outlives a crash from before a message is archived
 *  until all these homes answer for it. Spec: THEOREMS T15. Not here: what a home does with it (delivery.ts), what the
 *  next core does with the note (recovery.ts). @module */
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { claimedNumberOf } from '../../../archive/ids.ts';
import { idIn } from '../../../archive/marked.ts';
import { deliver, isLocal, isOfDomain } from '../../../kernel/destination.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { deliverCopies } from '../../../routing/arrive.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { eventFor, type Publication } from '../../../stanzas/room-event.ts';
import { unlessFailed, type Task } from '../../../store/task.ts';
import { pack } from '../../../xml/packed.ts';
import type { Room, Sent } from '../state/room.ts';
import type { EventDelivery } from './delivery.ts';
import { publicationOf } from './publication.ts';

/** The messages of one room that its note covers, in order. */
type Handover = Map<Sent, { readonly at: number; number?: number | undefined; isDone?: true }>;

export class Publisher {
  readonly #kernel: Kernel;
  readonly #delivery: EventDelivery;
  readonly #handovers = new WeakMap<Room, Handover>();
  #unarchived = 0;

  constructor(kernel: Kernel, delivery: EventDelivery) {
    this.#kernel = kernel;
    this.#delivery = delivery;
  }

  /** To be called before the archive is asked to keep a message, so that none is durable without the note. */
  expect(room: Room, sent: Sent, at: number): void {
    if (sent.publisher === undefined || this.#kernel.notes === undefined) return;
    const handover = this.#handovers.getOrInsertComputed(room, () => new Map());
    handover.set(sent, { at });
    if (handover.size === 1) this.#note(room, handover, 0);
  }

  /** Sends a message to the occupants and the subscribers of its room. */
  publish(room: Room, sent: Sent): void {
    const kernel = this.#kernel;
    const { stanza, author } = sent;
    const stanzaId = idIn(stanza, room.jid.bare) ?? '';
    const number = claimedNumberOf(stanzaId);
    const id = number === undefined ? `${kernel.at.toString(36)}.${(this.#unarchived += 1)}` : stanzaId;
    const publication = publicationOf(room.jid.bare, id, stanza);
    const { occupants, accounts, remote } = this.#audienceOf(room, sent, publication);
    deliverCopies(kernel, stanza, occupants);
    for (const to of remote) deliver(kernel, eventFor(publication, to.bare), to);
    const copy = this.#delivery.copier(publication, author);
    const tasks = copy(accounts.filter(([to]) => isLocal(kernel, to)));
    for (const [shard, recipients] of kernel.home?.byShard(accounts.flat()) ?? [])
      tasks.push(this.#ask(shard, publication, author, recipients));
    const noted = kernel.untilStored();
    const done = (): void => this.#finish(room, sent, number);
    kernel.run(kernel.all(noted === undefined ? tasks : [...tasks, noted]), done, done);
  }

  /** A local subscriber's sessions in the room get their copies through her inbox, which so knows that she has the
   *  message. Another server would give an event to these sessions too, so it is sent none while there are any. */
  #audienceOf(room: Room, { to }: Sent, { node }: Publication) {
    const accounts = new Map<BareJid, [Jid, ...Jid[]]>();
    const remote = new Map<BareJid, Jid>();
    for (const { jid, subscription } of room.subscribers.values()) {
      if (!subscription.nodes.includes(node)) continue;
      if (isOfDomain(this.#kernel, jid)) accounts.set(jid.bare, [jid]);
      else remote.set(jid.bare, jid);
    }
    const occupants: Jid[] = [];
    for (const address of to) {
      (accounts.get(address.bare) ?? occupants).push(address);
      if (address.resource !== undefined) remote.delete(address.bare);
    }
    return { occupants, accounts: [...accounts.values()], remote: remote.values() };
  }

  *#ask(shard: number, publication: Publication, author: BareJid | undefined, recipients: readonly string[]): Task {
    const { id, message } = publication;
    const [room, first] = [publication.room as BareJid, claimedNumberOf(id)];
    const request = { type: 'event.copy', room, id, author, stanza: pack(message), recipients } as const;
    const asking = this.#kernel.home?.ask(shard, request);
    if (asking === undefined || (yield* unlessFailed(asking)) !== undefined || first === undefined) return;
    const users = recipients.filter((address) => !address.includes('/'));
    this.#delivery.recovery.schedule(room, { type: 'room-events', room, first, users });
  }

  #finish(room: Room, sent: Sent, number: number | undefined): void {
    const handover = this.#handovers.get(room);
    const message = handover?.get(sent);
    if (handover === undefined || message === undefined) return;
    Object.assign(message, { number, isDone: true });
    let first: number | undefined;
    for (const [earlier, { isDone, number: done = 0 }] of handover) {
      if (!isDone) break;
      handover.delete(earlier);
      first = done + 1;
    }
    if (first !== undefined) this.#note(room, handover, first);
  }

  #note({ jid: { bare: room } }: Room, handover: Handover, first: number): void {
    const [oldest] = handover.values();
    this.#kernel.notes?.owe(handover, room, '', oldest && { type: 'room-events', room, since: oldest.at, first });
  }
}
