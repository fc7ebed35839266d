/** Counts and pages of the rooms in memory. Not here: what the requests mean (core/store/room-operations.ts).
 *  @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { compareAddresses, hasText, mostCountedBefore, type RoomOperations } from '../../core/store/room-operations.ts';
import type { RoomListing } from '../../core/store/store.ts';

type Request<O extends keyof RoomOperations> = RoomOperations[O]['request'];
type Reply<O extends keyof RoomOperations> = RoomOperations[O]['reply'];

const domainOf = (address: string): string => address.slice(address.indexOf('@') + 1);

/** Listings in an order, with their number for each creator. */
class SortedListings {
  readonly all: RoomListing[] = [];
  readonly created = new Map<string, number>();
  readonly #compare: (one: RoomListing, other: RoomListing) => number;

  constructor(compare: (one: RoomListing, other: RoomListing) => number) {
    this.#compare = compare;
  }

  /** How many listings at the beginning meet a condition, which none behind them does. */
  countWhile(holds: (listing: RoomListing) => boolean): number {
    let [low, high] = [0, this.all.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (holds(this.all[middle] as RoomListing)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  change(listing: RoomListing, by: 1 | -1): void {
    const at = this.countWhile((each) => this.#compare(each, listing) < 0);
    if (by === 1) this.all.splice(at, 0, listing);
    else this.all.splice(at, 1);
    for (const creator of [listing.creator, `@${domainOf(listing.creator)}`]) {
      const count = (this.created.get(creator) ?? 0) + by;
      if (count === 0) this.created.delete(creator);
      else this.created.set(creator, count);
    }
  }
}

const byAddress = (one: RoomListing, other: RoomListing): number => compareAddresses(one.room, other.room);
const byAge = (one: RoomListing, other: RoomListing): number =>
  (one.destroyed?.at ?? 0) - (other.destroyed?.at ?? 0) || byAddress(one, other);

const newDomain = (): Record<'rooms' | 'shown' | 'tombstones', SortedListings> => ({
  rooms: new SortedListings(byAddress),
  shown: new SortedListings(byAddress),
  tombstones: new SortedListings(byAge),
});

/** The listings of rooms and tombstones.
 *  @internal */
export class Listings {
  readonly #listings = new Map<BareJid, RoomListing>();
  readonly #domains = new Map<string, ReturnType<typeof newDomain>>();

  set(listing: RoomListing): void {
    this.delete(listing.room);
    this.#listings.set(listing.room, listing);
    this.#change(listing, 1);
  }

  delete(room: BareJid): void {
    const listing = this.#listings.get(room);
    this.#listings.delete(room);
    if (listing !== undefined) this.#change(listing, -1);
  }

  count({ domain, creators, isDestroyed }: Request<'room.count'>): Reply<'room.count'> {
    const { all, created } = this.#of(domain)[isDestroyed === true ? 'tombstones' : 'rooms'];
    return { rooms: all.length, created: creators.map((creator) => created.get(creator) ?? 0) };
  }

  page({ domain, after, limit, onlyPublic, search }: Request<'room.page'>): Reply<'room.page'> {
    const sorted = this.#of(domain)[onlyPublic === true ? 'shown' : 'rooms'];
    const before = sorted.countWhile(({ room }) => compareAddresses(room, after) <= 0);
    const page = sorted.all.slice(before, before + limit);
    const listings = search === undefined ? page : page.filter((each) => hasText(each, search) || each === page.at(-1));
    return { listings, total: sorted.all.length, before: before > mostCountedBefore ? null : before };
  }

  tombstones({ domain, creator, limit }: Request<'room.tombstones'>): Reply<'room.tombstones'> {
    const { all } = this.#of(domain).tombstones;
    return (creator === undefined ? all : all.filter((each) => each.creator === creator)).slice(0, limit);
  }

  #of(domain: string): ReturnType<typeof newDomain> {
    return this.#domains.get(domain) ?? newDomain();
  }

  #change(listing: RoomListing, by: 1 | -1): void {
    const domain = domainOf(listing.room);
    const lists = this.#of(domain);
    this.#domains.set(domain, lists);
    if (listing.destroyed !== undefined) return lists.tombstones.change(listing, by);
    lists.rooms.change(listing, by);
    if (listing.isPublic) lists.shown.change(listing, by);
  }
}
