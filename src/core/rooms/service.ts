/** The service that hosts the rooms: which of them there are, loading and keeping them, and the way out of what they send.
 *  Spec: XEP-0045 §6.2, §6.3, §10.1. Not here: what happens in a room (receive.ts and what it leads to). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { deliverCopies } from '../routing/arrive.ts';
import { defaultRoomLimits, pageLengthOf } from '../config.ts';
import type { RoomLimits, RoomsConfig } from '../config.ts';
import { faultOf } from '../stanzas/iq-fault.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Kernel } from '../kernel.ts';
import { NS } from '../xml/namespaces.ts';
import type { Place } from '../observer.ts';
import { deliver } from '../destination.ts';
import type { Service } from '../service.ts';
import { beyond } from '../stanzas/error.ts';
import { childIn } from '../stanzas/stanza.ts';
import type { RoomListing, RoomRecord } from '../store.ts';
import { ask } from '../task.ts';
import type { Task } from '../task.ts';
import { retentionOf } from '../messages/tidy.ts';
import { refuse } from './answer.ts';
import { answerLater, recall } from './archive.ts';
import { Archiving } from './archiving.ts';
import { forgetUser, isKnownTo } from './forget.ts';
import { endIfEmpty, openIfDue } from './lifecycle.ts';
import { record } from './members.ts';
import { advanceOccupant } from './occupants.ts';
import { receive } from './receive.ts';
import { listingOf, recordOf, restoreRoom } from './record.ts';
import { Room, addressOf, occupantJid } from './room.ts';
import type { Received, Sent, Surroundings } from './room.ts';
import { receiveForService, serviceName } from './service-disco.ts';
import type { Survey } from '../errand.ts';
import type { RoomsAtHome } from '../home.ts';
import { noRooms, surveyOthers } from './survey.ts';
import { invariant } from '../invariant.ts';

/** How long a new room waits to be configured. */
const defaultOpenAfterMs = 300_000;

/** Makes the service.
 *  @throws Error when there is no secret, or no domain for the rooms alone. */
export function roomsService(kernel: Kernel, config: RoomsConfig): Service {
  const { secret, domain, components = [] } = kernel.config;
  if (secret === undefined || secret === '') throw new Error('`rooms` needs `secret`: the identifiers of occupants are made from it (XEP-0421)');
  if (config.domain === domain || components.some((component) => component.domain === config.domain)) throw new Error(`\`rooms.domain\` is ${config.domain}, which is somebody else's: the rooms need a domain of their own`);
  return new Rooms(kernel, config, { ...defaultRoomLimits, ...config.limits }, secret);
}

const storedOf = ({ home }: Kernel, listings: readonly RoomListing[]): Map<BareJid, RoomListing> => new Map(listings.filter(({ room }) => home?.owns(room) !== false).map((listing) => [listing.room, listing]));

/** The service of a core, if it has rooms. */
export function roomsOf({ services, config }: Kernel): Rooms | undefined {
  const service = services.get(config.rooms?.domain ?? '');
  return service instanceof Rooms ? service : undefined;
}

class Rooms implements Service, RoomsAtHome {
  readonly domain: string;
  readonly name = serviceName;
  readonly #kernel: Kernel;
  readonly #limits: RoomLimits;
  readonly #surroundings: Surroundings;
  readonly #rooms = new Map<BareJid, Room>();
  /** The rooms that the store keeps; undefined while nobody has asked it. */
  #stored: Map<BareJid, RoomListing> | undefined;
  /** What waits: for the list of rooms, by the service's own address; for a room, by the room's. */
  readonly #waiting = new Map<string, Received[]>();
  readonly #archiving: Archiving;
  /** Rooms that are being written down, and what waits for the next time. */
  readonly #writing = new Map<Room, ((isDurable: boolean) => void)[]>();
  /** What comes while something else is being done, such as a bounce of what is sent just now. */
  readonly #inbox: Received[] = [];
  #isProceeding = false;
  /** The stanza at hand has to wait. */
  #isPutOff = false;
  readonly #surveys = new WeakMap<Received, Survey>();
  /** Who is about to make which room. Other homes count these, or rooms that are made at the same time would pass the limits together. */
  readonly #founders = new Map<string, BareJid>();

  constructor(kernel: Kernel, { domain, openAfterMs = defaultOpenAfterMs }: RoomsConfig, limits: RoomLimits, secret: string) {
    this.#kernel = kernel;
    this.domain = domain;
    this.#limits = limits;
    if (kernel.home !== undefined) kernel.home.rooms = this;
    this.#archiving = new Archiving(kernel, { send: (sent) => this.#send(sent), resume: (room) => this.#resume(room) });
    const { archive, isRedacted } = kernel.config;
    this.#surroundings = { limits, openAfterMs, secret, isRedacted, hasArchive: archive !== undefined && archive.rooms !== false, retentionMs: retentionOf(kernel.config), pageLength: pageLengthOf(kernel.config), transit: (machine, of, step, state, event) => kernel.transit(machine, of, step, state, event) };
  }

  receive(stanza: Element, from: Jid, to: Jid): void {
    this.#inbox.push({ stanza, from, to, at: this.#kernel.at });
    this.#proceed();
  }

  accept(stanza: Element, from: Jid, to: Jid): Task | undefined {
    let isDone = false;
    let done = (): void => void (isDone = true);
    this.#inbox.push({ stanza, from, to, at: this.#kernel.at, done: () => done() });
    this.#proceed();
    return isDone ? undefined : this.#kernel.until((resume) => (isDone ? resume() : void (done = resume)));
  }

  *survey(creator: BareJid | undefined): Task<Survey> {
    yield* this.readList();
    if (creator === undefined) return { ...noRooms, listings: this.#listings().filter(({ isPublic }) => isPublic) };
    const creators = [...this.#listings(true).map((listing) => listing.creator), ...this.#founders.values()];
    return { rooms: creators.length, created: creators.filter((each) => each === creator).length, listings: [] };
  }

  *places(most: number): Generator<Place> {
    for (const [bare, room] of this.#rooms) {
      yield { machine: 'room', of: bare, state: room.state.value, waiting: this.#writing.get(room)?.length ?? 0 };
      for (const { nick, state } of [...room.occupants.values()].slice(0, most)) yield { machine: 'occupant', of: occupantJid(room, nick), state: state.value, waiting: 0 };
    }
  }

  /** The rooms that only the store has are looked at there; those that know the account are loaded. */
  *forget(account: BareJid): Task {
    yield* this.readList();
    for (const { room: bare } of this.#listings(true)) {
      const kept = this.#rooms.has(bare) ? null : yield* ask({ op: 'room.read', room: bare });
      if (kept !== null && isKnownTo(kept, account)) yield* this.#restore(kept);
      const room = this.#rooms.get(bare);
      if (room === undefined) continue;
      const sent = forgetUser(room, account);
      this.#noteOccupants(room);
      endIfEmpty(room);
      this.#settle(room);
      this.#send(sent);
    }
  }

  get atHand(): ReadonlyMap<BareJid, Room> {
    return this.#rooms;
  }

  /** Takes a room that comes from another home. */
  admit(unpack: (surroundings: Surroundings) => Room): void {
    this.#settle(unpack(this.#surroundings));
  }

  /** Everybody is told that the service stops (XEP-0045 §11.2). */
  stop(): void {
    for (const room of [...this.#rooms.values()]) {
      const sent = [...room.occupants.values()].flatMap((occupant) => advanceOccupant(room, occupant, { type: 'service.stopped' }, {}));
      this.#noteOccupants(room);
      endIfEmpty(room);
      this.#settle(room);
      this.#send(sent);
    }
  }

  #proceed(): void {
    if (this.#isProceeding) return;
    this.#isProceeding = true;
    try {
      for (let next = this.#inbox.shift(); next !== undefined; next = this.#inbox.shift()) this.#take(next);
    } finally {
      this.#isProceeding = false;
    }
  }

  #take(received: Received): void {
    this.#isPutOff = false;
    try {
      this.#dispatch(received);
    } finally {
      if (received.done !== undefined && !this.#isPutOff) this.#archiving.whenSaid(received.to.bare, received.done);
    }
  }

  #dispatch(received: Received): void {
    const { stanza, to } = received;
    const fault = stanza.name === 'iq' ? faultOf(stanza) : undefined;
    if (fault !== undefined) return this.#send(refuse(received, fault));
    if (this.#stored === undefined || this.#waiting.has(this.domain)) return this.#wait(this.domain, received, () => this.#list());
    if (to.local === undefined) return this.#answerForService(received);
    const room = this.#rooms.get(to.bare);
    // What is said is archived before it goes out, and what others do then is told behind it.
    if (this.#archiving.has(to.bare) && (this.#waiting.has(to.bare) || stanza.attrs.type !== 'groupchat')) return this.#wait(to.bare, received, () => {});
    if (room !== undefined) return this.#operate(room, received);
    if (this.#stored.has(to.bare)) return this.#wait(to.bare, received, () => this.#load(to.bare));
    if (this.#founders.has(to.bare)) return this.#wait(to.bare, received, () => {});
    return this.#create(received);
  }

  #answerForService(received: Received): void {
    const others = childIn(received.stanza, 'query', NS.discoItems) === undefined ? noRooms : this.#elsewhere(NS.discoItems, received);
    if (others !== undefined) this.#send(receiveForService(received, () => [...this.#listings(), ...others.listings], this.#limits.items));
  }

  /** There is no such room, and available presence makes one (XEP-0045 §10.1). */
  #create(received: Received): void {
    const { stanza, from, to } = received;
    if (stanza.name !== 'presence') return this.#send(stanza.attrs.type === 'result' ? [] : refuse(received, 'item-not-found'));
    if (stanza.attrs.type !== undefined) return;
    const isJoin = childIn(stanza, 'x', NS.muc) !== undefined;
    const others = isJoin ? this.#elsewhere(to.bare, received, from.bare) : noRooms;
    if (others === undefined) return;
    const all = this.#listings(true);
    const { rooms, roomsOfCreator } = this.#limits;
    if (isJoin && all.length + others.rooms >= rooms) return this.#send(refuse(received, beyond(rooms, 'rooms')));
    if (isJoin && all.filter(({ creator }) => creator === from.bare).length + others.created >= roomsOfCreator) return this.#send(refuse(received, beyond(roomsOfCreator, 'rooms of one user')));
    const room = new Room({ ...to, resource: undefined, full: undefined }, from.bare, this.#surroundings);
    room.waiting = { since: received.at, isAsked: false };
    if (isJoin) record(room, from.bare, { affiliation: 'owner' });
    this.#operate(room, received);
  }

  #operate(room: Room, received: Received): void {
    const later = answerLater(room, received);
    if (later !== undefined) return this.#kernel.run(later, (answers) => this.#archiving.say(room, answers, received.at), () => this.#send(refuse(received, 'internal-server-error')));
    const sent = receive(room, received);
    if (received.stanza.attrs.type !== 'groupchat') this.#noteOccupants(room);
    const isKept = this.#settle(room, (isDurable) => {
      for (const each of sent) if (each.isResult === true) this.#send(isDurable ? [each] : refuse(received, 'internal-server-error'));
    });
    this.#archiving.say(room, isKept ? sent.filter(({ isResult }) => isResult !== true) : sent, received.at);
  }

  /** Takes note of what has become of a room, here and in the store.
   *  @param done called when that is durable, or can't be; what others have seen of the change stays as it is
   *  @returns false when there is nothing to wait for */
  #settle(room: Room, done: (isDurable: boolean) => void = () => {}): boolean {
    const { bare } = room.jid;
    invariant(this.#kernel.home?.owns(bare) !== false, 'a room is kept by its own home alone');
    if (room.isDestroyed) this.#rooms.delete(bare);
    else this.#rooms.set(bare, room);
    const { unkept } = room;
    if (unkept === undefined) return false;
    room.unkept = undefined;
    if (unkept === 'write') this.#write(room, done);
    else {
      this.#stored?.delete(bare);
      this.#kernel.ask({ op: 'room.remove', room: bare }, () => done(true), () => done(false));
    }
    return true;
  }

  /** In a cluster, whom the next home must tell that they are out, should this one die. */
  #noteOccupants(room: Room): void {
    const { home } = this.#kernel;
    if (home === undefined) return;
    const gone = new Set(home.owedBy(room));
    for (const { nick, sessions } of room.occupants.values()) {
      for (const to of sessions.keys()) if (!gone.delete(`${to}\n${nick}`)) home.owe(room, room.jid.bare, `${to}\n${nick}`, { type: 'occupant', nick, to });
    }
    for (const name of gone) home.owe(room, room.jid.bare, name, undefined);
  }

  /** Writes a room down. While one write is under way, all that changes meanwhile waits for one more, so that who
   *  changes a big room often makes the store write it no more often than it can. */
  #write(room: Room, done: (isDurable: boolean) => void): void {
    const later = this.#writing.get(room);
    if (later !== undefined) return void later.push(done);
    this.#writing.set(room, []);
    const listing = listingOf(room);
    this.#stored?.set(room.jid.bare, listing);
    const finish = (isDurable: boolean): void => {
      const waiting = this.#writing.get(room) ?? [];
      this.#writing.delete(room);
      const doneLater = (isLaterDurable: boolean): void => waiting.forEach((each) => each(isLaterDurable));
      // What was to be kept of a room that is not persistent any more, has been removed since.
      if (waiting.length > 0 && room.state.value === 'persistent') this.#write(room, doneLater);
      else doneLater(true);
      done(isDurable);
    };
    this.#kernel.ask({ op: 'room.write', record: recordOf(room), listing }, () => finish(true), () => finish(false));
  }

  /** Keeps a stanza until something is loaded; what is too much is refused. */
  #wait(key: string, received: Received, load: () => void): void {
    const waiting = this.#waiting.get(key);
    this.#isPutOff = waiting === undefined || waiting.length < this.#limits.waiting;
    if (waiting === undefined) {
      this.#waiting.set(key, [received]);
      load();
    } else if (this.#isPutOff) waiting.push(received);
    else this.#send(refuse(received, beyond(this.#limits.waiting, 'stanzas that wait for a room')));
  }

  /** What other homes have, as far as a stanza depends on it; undefined while it waits for that.
   *  @param creator who wants to make a room */
  #elsewhere(key: string, received: Received, creator?: BareJid): Survey | undefined {
    const { home } = this.#kernel;
    if (home === undefined) return noRooms;
    const known = this.#surveys.get(received);
    if (known !== undefined) return known;
    this.#wait(key, received, () => {
      if (creator !== undefined) this.#founders.set(key, creator);
      const end = (survey?: Survey): void => {
        this.#founders.delete(key);
        if (survey === undefined) return this.#giveUp(key);
        this.#surveys.set(received, survey);
        this.#resume(key);
      };
      this.#kernel.run(surveyOthers(home, creator), end, end);
    });
    return undefined;
  }

  *readList(): Task {
    if (this.#stored !== undefined) return;
    const listings = yield* ask({ op: 'room.list', domain: this.domain });
    this.#stored ??= storedOf(this.#kernel, listings);
  }

  #list(): void {
    const listed = (listings: readonly RoomListing[]): void => {
      this.#stored ??= storedOf(this.#kernel, listings);
      this.#resume(this.domain);
    };
    this.#kernel.ask({ op: 'room.list', domain: this.domain }, listed, () => this.#giveUp(this.domain));
  }

  #load(bare: BareJid): void {
    this.#kernel.ask({ op: 'room.read', room: bare }, (kept) => {
      if (kept !== null) return this.#kernel.run(this.#restore(kept), () => this.#resume(bare), () => this.#giveUp(bare));
      this.#stored?.delete(bare);
      this.#resume(bare);
    }, () => this.#giveUp(bare));
  }

  /** Brings a room to hand, unless it is there already; with its past, or whoever entered first would hear none. */
  *#restore(kept: RoomRecord): Task {
    if (this.#rooms.has(kept.room)) return;
    const room = restoreRoom(kept, this.#surroundings);
    if (room === undefined) return void this.#stored?.delete(kept.room);
    yield* recall(room);
    // Somebody else may have loaded it meanwhile, and even destroyed it.
    if (!this.#rooms.has(kept.room) && this.#stored?.has(kept.room) === true) this.#rooms.set(kept.room, room);
  }

  /** What has waited goes first, in its order. */
  #resume(key: string): void {
    const waiting = this.#waiting.get(key) ?? [];
    this.#waiting.delete(key);
    this.#inbox.unshift(...waiting);
    this.#proceed();
  }

  /** The store has failed; the next stanza tries again. */
  #giveUp(key: string): void {
    const waiting = this.#waiting.get(key) ?? [];
    this.#waiting.delete(key);
    for (const received of waiting) this.#send(refuse(received, 'internal-server-error'));
    for (const { done } of waiting) done?.();
  }

  /** The rooms, in memory or not.
   *  @param isForCount those that are not configured yet among them */
  #listings(isForCount = false): readonly RoomListing[] {
    for (const room of this.#rooms.values()) openIfDue(room, this.#kernel.at);
    const here = [...this.#rooms.values()].filter((room) => isForCount || !room.isLocked).map(listingOf);
    return [...here, ...[...(this.#stored?.values() ?? [])].filter(({ room }) => !this.#rooms.has(room))];
  }

  /** What comes back at once waits until all is sent. */
  #send(sent: readonly Sent[]): void {
    const isFirst = !this.#isProceeding;
    this.#isProceeding = true;
    try {
      for (const each of sent) this.#sendOne(each);
    } finally {
      if (isFirst) this.#isProceeding = false;
    }
    this.#proceed();
  }

  #sendOne({ stanza, to }: Sent): void {
    const [only] = to;
    if (to.length > 1) return deliverCopies(this.#kernel, stanza, to);
    if (only === undefined) return;
    stanza.attrs.to = addressOf(only);
    deliver(this.#kernel, stanza, only);
  }
}

