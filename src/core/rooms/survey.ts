/** Counts and pages of the rooms of the whole service. The store's index has the persistent rooms, and each home adds
 *  those that it has only in memory. Spec: XEP-0045 §6.3, §10.1, XEP-0059. Not here: what waits for the answer
 *  (service.ts), the limits (creation.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Survey, SurveyQuery } from '../kernel/shard-request.ts';
import { askRoomStore, compareAddresses, type RoomOperations } from '../store/room-operations.ts';
import type { RoomListing } from '../store/store.ts';
import { ask, type Task } from '../store/task.ts';
import { countRooms, isCounted, localDomainsOf } from './creation.ts';
import type { RoomDirectory } from './directory.ts';
import type { Room } from './state/room.ts';

export const noRooms: Survey = { rooms: 0, created: 0, listings: [] };

export type RoomPage = RoomOperations['room.page']['reply'];
type PageQuery = Omit<RoomOperations['room.page']['request'], 'domain'>;

const addSurveys = (one: Survey, other: Survey): Survey => ({
  rooms: one.rooms + other.rooms,
  created: one.created + other.created,
  remote: (one.remote ?? 0) + (other.remote ?? 0),
  listings: [...one.listings, ...other.listings],
  unconfirmed: [...(one.unconfirmed ?? []), ...(other.unconfirmed ?? [])],
});

/** The surveys of one home. */
export class Surveys {
  readonly #kernel: Kernel;
  readonly #directory: RoomDirectory;
  /** Who is about to make which room, in the order of their coming. These count, or rooms that are made at the same
   *  time would pass the limits together. */
  readonly #founders = new Map<BareJid, BareJid>();

  constructor(kernel: Kernel, directory: RoomDirectory) {
    this.#kernel = kernel;
    this.#directory = directory;
  }

  /** This home's part of another's survey. */
  *answer({ creator, isWhole = false, readsStore = false }: SurveyQuery): Task<Survey> {
    const directory = this.#directory;
    yield* directory.readList();
    // A home of an earlier release expects the stored rooms too.
    const needsAll = directory.isIndexed && !readsStore;
    const stored = needsAll ? yield* ask({ op: 'room.list', domain: directory.domain }) : [];
    const unloaded = stored.filter(
      ({ room }) => directory.owns(room) && directory.mayHave(room) && !directory.loaded.has(room),
    );
    if (creator === undefined) {
      const { listings, ...rest } = this.#listed(!isWhole, needsAll);
      return { ...rest, listings: [...listings, ...unloaded.filter(({ isPublic }) => isPublic || isWhole)] };
    }
    const rooms = [...directory.listings(true, (room) => needsAll || !directory.saving.inStore.has(room)), ...unloaded];
    return countRooms(this.#kernel.config, [...rooms.map((each) => each.creator), ...this.#founders.values()], creator);
  }

  /** Counts the rooms that the limits apply to.
   *  @param creator whose rooms are counted apart
   *  @param founded the room that it is about to make */
  *count(creator: BareJid, founded?: BareJid): Task<Survey> {
    const directory = this.#directory;
    const earlier = [...this.#founders];
    if (founded !== undefined) this.#founders.set(founded, creator);
    try {
      const others = yield* this.#others({ creator });
      // The store counts behind the writes that it has been asked for.
      const { saving, loaded } = directory;
      const isUnstored = (room: Room): boolean => !saving.inStore.has(room) && !saving.isWriting(room);
      const known = directory.listings(true, isUnstored).map((each) => each.creator);
      const pending = earlier.filter(([room]) => !loaded.has(room));
      const stored = directory.isIndexed ? yield* this.#countStored(creator) : noRooms;
      const unrefused = pending.filter(([room]) => this.#founders.has(room) || loaded.has(room));
      const own = countRooms(this.#kernel.config, [...known, ...unrefused.map(([, founder]) => founder)], creator);
      return [own, others, stored].reduce(addSurveys);
    } finally {
      if (founded !== undefined) this.#founders.delete(founded);
    }
  }

  /** A page of the rooms. With `onlyPublic`, those that are not configured yet are left out too. */
  *page({ after, limit, onlyPublic = false }: PageQuery): Task<RoomPage> {
    const { domain, isIndexed } = this.#directory;
    const others = yield* this.#others({ creator: undefined, ...(!onlyPublic && { isWhole: true }) });
    yield* this.#directory.readList();
    const { listings: known, unconfirmed } = addSurveys(this.#listed(onlyPublic), others);
    const outdated = new Set(unconfirmed);
    const asked = limit + outdated.size + 1;
    const stored: RoomPage = isIndexed
      ? yield* askRoomStore({ op: 'room.page', domain, after, limit: asked, onlyPublic })
      : { listings: [], total: 0, before: 0 };
    const isBehind = ({ room }: RoomListing): boolean => compareAddresses(room, after) > 0;
    const current = [...stored.listings.filter(({ room }) => !outdated.has(room)), ...known.filter(isBehind)];
    const rest = [...new Map(current.map((each) => [each.room, each])).values()];
    rest.sort((one, other) => compareAddresses(one.room, other.room));
    const added = known.filter(({ room }) => !outdated.has(room));
    const before = stored.before === null ? null : stored.before + added.filter((each) => !isBehind(each)).length;
    // Whether the store has counted a room with an unconfirmed change is known only for the rooms that it has listed.
    const total =
      before !== null && stored.listings.length < asked ? before + rest.length : stored.total + added.length;
    return { listings: rest.slice(0, limit), total, before };
  }

  /** The listings that the store's index lacks, or may have in an older form. */
  #listed(onlyPublic: boolean, needsAll = false): Survey {
    const directory = this.#directory;
    const { unconfirmed } = directory.saving;
    const isWanted = ({ state, jid }: Room): boolean =>
      needsAll || !state.hasTag('persistent') || unconfirmed.has(jid.bare);
    const listings = directory.listings(!onlyPublic, isWanted).filter(({ isPublic }) => isPublic || !onlyPublic);
    return { ...noRooms, listings, ...(directory.isIndexed && { unconfirmed: [...unconfirmed.keys()] }) };
  }

  *#others(query: SurveyQuery): Task<Survey> {
    const request = { type: 'rooms.survey', ...query, ...(this.#directory.isIndexed && { readsStore: true }) } as const;
    const { home } = this.#kernel;
    return home === undefined ? noRooms : (yield* home.askOthers(request)).reduce(addSurveys, noRooms);
  }

  *#countStored(creator: BareJid): Task<Survey> {
    const { config } = this.#kernel;
    const creators = [creator, config.domain, ...localDomainsOf(config).map((domain) => `@${domain}`)];
    const { rooms, created } = yield* askRoomStore({ op: 'room.count', domain: this.#directory.domain, creators });
    const [own = 0, ofServer = 0, ...local] = created;
    return {
      rooms: isCounted(config, config.domain) ? rooms : rooms - ofServer,
      created: own,
      remote: local.reduce((rest, count) => rest - count, rooms),
      listings: [],
    };
  }
}
