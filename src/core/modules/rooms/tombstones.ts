/** Persistent rooms that an owner has destroyed. Their addresses stay reserved: otherwise the first absent
 *  member with a bookmark would create the room anew, open to all, and the others would follow. Spec: XEP-0045 §10.9,
 *  RFC 6120 §8.3.3.5, DESIGN D32. Not here: the rooms that exist (directory.ts). @module */
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { RoomLimits } from '../../config/config.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { StanzaError } from '../../stanzas/error.ts';
import type { RoomListing, RoomRecord } from '../../store/store.ts';
import { ask, type Task } from '../../store/task.ts';
import { isRemote, limitRefusal } from './creation.ts';
import { refuse } from './state/answer.ts';
import type { Destruction, Received, Sent } from './state/room.ts';

/** The listing of a destroyed room. Its `creator` is the owner who destroyed it. */
type Tombstone = RoomListing & { readonly destroyed: Destruction };

/** The tombstones of a service, in memory and in the store. They are bounded as rooms are, and counted apart. */
export class Tombstones {
  readonly #kernel: Kernel;
  readonly #limits: RoomLimits;
  readonly #all = new Map<BareJid, Tombstone>();

  constructor(kernel: Kernel, limits: RoomLimits) {
    this.#kernel = kernel;
    this.#limits = limits;
  }

  /** Takes the tombstones from the store's list of rooms. */
  load(listings: readonly RoomListing[]): void {
    for (const { destroyed, ...listing } of listings) {
      if (destroyed !== undefined) this.#all.set(listing.room, { ...listing, destroyed });
    }
    this.#prune();
  }

  /** Reserves the address of a room that has been removed from the store.
   *  @param done called when the store has answered */
  add(room: BareJid, by: BareJid, destroyed: Destruction, done: (isDurable: boolean) => void = () => {}): void {
    const listing = { room, creator: by, name: '', isPublic: false, destroyed };
    this.#all.set(room, listing);
    this.#kernel.ask(
      { op: 'room.write', record: closedRoom(room, by), listing },
      () => done(true),
      () => done(false),
    );
    this.#prune();
  }

  /** A new room is about to replace the tombstone in the store. */
  replace(room: BareJid): void {
    this.#all.delete(room);
  }

  /** A new account of a removed account's name must not inherit the right to use its addresses again. */
  *forget(account: BareJid): Task {
    for (const tombstone of [...this.#all.values()].filter(({ creator }) => creator === account)) {
      const { room } = tombstone;
      const listing = { ...tombstone, creator: room };
      // The store comes first, so that a removal that fails here finds the tombstone again.
      if (this.#all.get(room) === tombstone) yield* ask({ op: 'room.write', record: closedRoom(room, room), listing });
      if (this.#all.get(room) === tombstone) this.#all.set(room, listing);
    }
  }

  has(room: BareJid): boolean {
    return this.#all.has(room);
  }

  /** The answer to a stanza for a reserved address; undefined if the address is free for the sender. An administrator's
   *  client is refused too, since it may just be joining from a bookmark. She can create the room with an operation. */
  refusalOf(received: Received): readonly Sent[] | undefined {
    const { stanza, from, to } = received;
    const tombstone = this.#all.get(to.bare);
    if (tombstone === undefined || tombstone.creator === from.bare) return undefined;
    if (stanza.name === 'presence' && stanza.attrs.type !== undefined) return [];
    const { venue, reason } = tombstone.destroyed;
    const sent = refuse(received, new StanzaError('gone', reason ?? 'This room has been destroyed.'));
    if (venue !== undefined) sent[0]?.stanza.getChild('error')?.getChild('gone')?.t(uriOf(venue));
    return sent;
  }

  /** Removes the oldest tombstones beyond the limits. */
  #prune(): void {
    const counts = new Map<BareJid, number>();
    const { config } = this.#kernel;
    const kept = { rooms: 0, remote: 0, listings: [] };
    for (const each of [...this.#all.values()].sort((a, b) => a.destroyed.at - b.destroyed.at).reverse()) {
      const count = counts.get(each.creator) ?? 0;
      const excess = limitRefusal(config, this.#limits, each.creator, { ...kept, created: count });
      if (excess === undefined) {
        counts.set(each.creator, count + 1);
        kept.rooms += 1;
        if (isRemote(config, each.creator)) kept.remote += 1;
      } else {
        this.#all.delete(each.room);
        // After a failure the store still lists the tombstone, and the next start removes it.
        this.#kernel.ask({ op: 'room.remove', room: each.room }, ignore, ignore);
      }
    }
  }
}

const ignore = (): void => {};

/** The record beside a tombstone. If a store drops `destroyed`, this is a hidden room that only its owner can enter. */
function closedRoom(room: BareJid, owner: BareJid): RoomRecord {
  const options = {
    'muc#roomconfig_persistentroom': ['1'],
    'muc#roomconfig_membersonly': ['1'],
    'muc#roomconfig_publicroom': ['0'],
  };
  // The affiliation of the server's domain would hold for all its users.
  const jid = owner.includes('@') ? owner : room;
  return { room, creator: owner, options, affiliations: [{ jid, affiliation: 'owner' }] };
}

/** RFC 5122 §2.2, XEP-0045 §16.7.1. */
const uriOf = (room: BareJid): string => `xmpp:${room.split('@').map(encodeURIComponent).join('@')}?join`;
