/** Rooms in memory, with the indexes that the databases have. Not here: what the operations mean (core/store/store.ts,
 *  core/store/room-operations.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { compareAddresses, mostInRecord } from '../../core/store/room-operations.ts';
import type { RoomListing, RoomRecord } from '../../core/store/store.ts';
import type { OperationsOf } from '../operations.ts';
import { Listings } from './memory-listings.ts';

const usersOf = ({ creator, subject, affiliations }: RoomRecord): readonly BareJid[] => [
  creator,
  ...(subject === undefined ? [] : [subject.by]),
  ...affiliations.map(({ jid }) => jid),
];

const isOf = (domain: string, room: BareJid): boolean => room.slice(room.indexOf('@') + 1) === domain;

/** @internal */
export class Rooms {
  readonly #kept = new Map<BareJid, { readonly record: RoomRecord; readonly listing: RoomListing }>();
  readonly #listings = new Listings();
  readonly #knowing = new Map<BareJid, Set<BareJid>>();

  has(room: BareJid): boolean {
    return this.#kept.has(room);
  }

  /** Whether a room is stored, and is no tombstone. */
  isOpen(room: BareJid): boolean {
    const kept = this.#kept.get(room);
    return kept !== undefined && kept.listing.destroyed === undefined;
  }

  recordOf(room: BareJid): RoomRecord | undefined {
    return this.#kept.get(room)?.record;
  }

  /** The rooms whose records name a user. */
  knowing(user: BareJid): readonly BareJid[] {
    return [...(this.#knowing.get(user) ?? [])];
  }

  affiliatedWith(user: BareJid): readonly BareJid[] {
    return this.knowing(user).filter((room) => this.recordOf(room)?.affiliations.some(({ jid }) => jid === user));
  }

  /** @param removed is told of each room that has been removed */
  operations(removed: (room: BareJid) => void): OperationsOf<'room'> {
    return {
      'room.list': ({ domain }) =>
        [...this.#kept.values()].map(({ listing }) => listing).filter(({ room }) => isOf(domain, room)),
      'room.read': ({ room }) => this.recordOf(room) ?? null,
      'room.find': ({ room }) => this.#kept.get(room) ?? null,
      'room.count': (request) => this.#listings.count(request),
      'room.page': (request) => this.#listings.page(request),
      'room.tombstones': (request) => this.#listings.tombstones(request),
      'room.knowing': ({ domain, user, after, limit }) =>
        this.knowing(user)
          .filter((room) => isOf(domain, room) && compareAddresses(room, after) > 0)
          .sort(compareAddresses)
          .slice(0, limit),
      'room.write': ({ record, listing }) => this.#write(record, listing),
      'room.update': ({ record, listing, removed }) => {
        const { affiliations = [] } = this.recordOf(record.room) ?? {};
        if (affiliations.length <= mostInRecord) return false;
        const all = new Map([...affiliations, ...record.affiliations].map((each) => [each.jid, each]));
        for (const user of removed) all.delete(user);
        this.#write({ ...record, affiliations: [...all.values()] }, listing);
        return true;
      },
      'room.remove': ({ room }) => {
        this.#forgetUsers(room);
        this.#listings.delete(room);
        if (this.#kept.delete(room)) removed(room);
        return null;
      },
    };
  }

  #write(record: RoomRecord, listing: RoomListing): null {
    this.#forgetUsers(record.room);
    this.#kept.set(record.room, { record, listing });
    this.#listings.set(listing);
    for (const user of usersOf(record)) this.#knowing.getOrInsertComputed(user, () => new Set()).add(record.room);
    return null;
  }

  #forgetUsers(room: BareJid): void {
    const record = this.recordOf(room);
    for (const user of record === undefined ? [] : usersOf(record)) {
      const rooms = this.#knowing.get(user);
      rooms?.delete(room);
      if (rooms?.size === 0) this.#knowing.delete(user);
    }
  }
}
