/** An operator's operations on rooms. Each is a request of the server to the room, which takes it in its turn among
 *  those of its occupants. Not here: what the room does (src/core/rooms/use-cases). @module */
import { Element, parse } from 'ltx';
import type { Affiliation, BareJid } from '../../../machines/vocabulary.ts';
import type { Config } from '../../config/config.ts';
import type { RoomListing } from '../../core/store/store.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { serialize } from '../../core/xml/writer.ts';
import { BackendError } from '../operations/backend-error.ts';
import { succeeds, type Calls } from '../operations/calls.ts';
import { localOf, userOf } from './addresses.ts';
import { formOf, settingsIn, type RoomSettings } from './room-settings.ts';

/** A room as it is now.
 *  @public */
export interface RoomDescription {
  readonly jid: string;
  readonly settings: Required<RoomSettings>;
  /** The owners, admins, members and banned users (`outcast`), by address. */
  readonly members: Readonly<Record<string, Exclude<Affiliation, 'none'>>>;
}

/** A room in a list.
 *  @public */
export interface RoomSummary {
  readonly jid: string;
  /** Empty if it has none. */
  readonly name: string;
  /** Whether users find it in the service's list. */
  readonly public: boolean;
}

export const affiliations = ['owner', 'admin', 'member', 'none', 'outcast'] as const satisfies Affiliation[];

export const noRoom = (room: string): BackendError => new BackendError('item-not-found', `There is no room ${room}.`);

/** The rooms of a server. `ServerRooms` in src/embedded/rooms.ts describes the methods.
 *  @internal */
export class Rooms {
  readonly #config: Config;
  readonly #calls: Pick<Calls, 'make'>;

  constructor(config: Config, calls: Pick<Calls, 'make'>) {
    this.#config = config;
    this.#calls = calls;
  }

  /** @throws TypeError when the text names no room of this server; BackendError when rooms are off */
  jidOf(room: string): BareJid {
    const { domain } = this.#config.rooms;
    if (domain === false) throw new BackendError('feature-not-implemented', 'Rooms are off (rooms.domain).');
    return localOf(room, domain);
  }

  async list(): Promise<RoomSummary[]> {
    const address = this.#config.domain;
    const listings = await this.#calls.make<readonly RoomListing[]>({ type: 'rooms.list', address });
    const all = listings.map(({ room, name, isPublic }) => ({ jid: room, name, public: isPublic }));
    return all.sort((one, other) => (one.jid < other.jid ? -1 : 1));
  }

  async create(room: string, settings: RoomSettings = {}): Promise<boolean> {
    if (settings.persistent === false) throw new TypeError('an empty room must be persistent');
    const form = formOf({ ...settings, persistent: true });
    return succeeds(this.#ask(room, elementOf('create', NS.roomsBackend, [form])), 'conflict');
  }

  async configure(room: string, settings: RoomSettings): Promise<void> {
    await this.#ask(room, elementOf('query', NS.mucOwner, [formOf(settings)]));
  }

  async setMembers(room: string, members: Readonly<Record<string, Affiliation>>): Promise<void> {
    const { domain, rooms } = this.#config;
    const items = itemsOf(members, domain);
    for (let from = 0; from < items.length; from += rooms.limits.items)
      await this.#ask(room, elementOf('query', NS.mucAdmin, items.slice(from, from + rooms.limits.items)));
  }

  async post(room: string, message: Element, nick: string | undefined): Promise<void> {
    await this.#ask(room, elementOf('post', NS.roomsBackend, [message], { nick }));
  }

  async describe(room: string): Promise<RoomDescription | undefined> {
    const asked = this.#ask(room, elementOf('describe', NS.roomsBackend, []));
    if (!(await succeeds(asked, 'item-not-found'))) return undefined;
    const description = parse((await asked) ?? '');
    const members = description.getChildren('item').map(({ attrs }) => [attrs['jid'], attrs['affiliation']]);
    return {
      jid: this.jidOf(room),
      settings: settingsIn(description.getChild('x')),
      members: Object.fromEntries(members) as RoomDescription['members'],
    };
  }

  async destroy(room: string, reason: string | undefined): Promise<boolean> {
    const destroy = new Element('destroy');
    if (reason !== undefined) destroy.c('reason').t(String(reason));
    return succeeds(this.#ask(room, elementOf('query', NS.mucOwner, [destroy])), 'item-not-found');
  }

  async #ask(room: string, payload: Element): Promise<string | null> {
    const [address, iq] = [this.jidOf(room), new Element('iq', { type: 'set' })];
    iq.cnode(payload);
    try {
      return await this.#calls.make({ type: 'room.request', address, xml: serialize(iq) });
    } catch (error) {
      const isMissing = error instanceof BackendError && ['item-not-found', 'gone'].includes(error.condition);
      throw isMissing ? noRoom(address) : error;
    }
  }
}

function elementOf(name: string, xmlns: string, children: readonly Element[], attributes = {}): Element {
  const element = new Element(name, { xmlns, ...attributes });
  for (const child of children) element.cnode(child);
  return element;
}

function itemsOf(members: Readonly<Record<string, Affiliation>>, domain: string): readonly Element[] {
  if (Object.prototype.toString.call(members) !== '[object Object]')
    throw new TypeError("members are an object such as { juliet: 'member' }");
  return Object.entries(members).map(([user, affiliation]) => {
    if (!affiliations.includes(affiliation))
      throw new TypeError(`'${affiliation}' is not an affiliation; these are: ${affiliations.join(', ')}`);
    return new Element('item', { jid: userOf(user, domain), affiliation });
  });
}
