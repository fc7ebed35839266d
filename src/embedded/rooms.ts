/** Rooms, for backend code. Each call is a request of the server to the room, which takes it in its turn among those of
 *  its occupants. Not here: what the room does (src/core/rooms/use-cases). @module */
import { Element, parse } from 'ltx';
import type { Affiliation, BareJid } from '../../machines/vocabulary.ts';
import type { Config } from '../config/config.ts';
import type { RoomListing } from '../core/store/store.ts';
import { NS } from '../core/xml/namespaces.ts';
import { serialize } from '../core/xml/writer.ts';
import { localOf, userOf } from './addresses.ts';
import { BackendError } from '../server/operations/backend-error.ts';
import { succeeds, type Calls } from '../server/operations/calls.ts';
import { messageOf, type MessageContent } from './messages.ts';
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

/** The rooms of a server, whoever has created them. A room is given as `lobby` or `lobby@rooms.capulet.lit`. A change
 *  is stored when its promise resolves. A refusal rejects with a {@link BackendError}: `item-not-found` when there is
 *  no such room, `not-acceptable` for a setting that it doesn't take, `resource-constraint` beyond a limit.
 *  @public */
export interface ServerRooms {
  /** All rooms by address, temporary and hidden ones included. */
  list(): Promise<RoomSummary[]>;
  /** Creates a persistent room. It needs no owner, and whoever joins first doesn't become one.
   *  @returns false, with nothing changed, when the room exists */
  create(room: string, settings?: Omit<RoomSettings, 'persistent'>): Promise<boolean>;
  /** Changes the given settings, and tells the occupants. */
  configure(room: string, settings: RoomSettings): Promise<void>;
  /** Changes the affiliations of the given users; others keep theirs. `none` removes a member, and `outcast` bans a
   *  user; whoever may no longer be in the room is removed from it. Up to `rooms.limits.items` changes are made all or
   *  none, longer lists part by part. */
  setMembers(room: string, members: Readonly<Record<string, Affiliation>>): Promise<void>;
  /** Sends a message to all occupants. It resolves when the message is archived and on its way.
   *  @param message `nick` is the name that it appears under; without it, it comes from the room itself */
  post(room: string, message: MessageContent & { readonly nick?: string }): Promise<void>;
  /** @returns undefined when there is no such room */
  describe(room: string): Promise<RoomDescription | undefined>;
  /** Removes the occupants, and deletes the room with its archive. Users can't create it again for 30 days.
   *  @returns false when there is no such room */
  destroy(room: string, options?: { readonly reason?: string }): Promise<boolean>;
}

const affiliations: readonly unknown[] = ['owner', 'admin', 'member', 'none', 'outcast'] satisfies Affiliation[];

/** @internal */
export function serverRooms({ domain, rooms }: Config, calls: Calls): ServerRooms {
  const jidOf = (room: string): BareJid => {
    if (rooms.domain === false) throw new BackendError('feature-not-implemented', 'Rooms are off (rooms.domain).');
    return localOf(room, rooms.domain);
  };
  async function ask(room: string, payload: Element): Promise<string | null> {
    const [address, iq] = [jidOf(room), new Element('iq', { type: 'set' })];
    iq.cnode(payload);
    try {
      return await calls.make({ type: 'room.request', address, xml: serialize(iq) });
    } catch (error) {
      const isMissing = error instanceof BackendError && ['item-not-found', 'gone'].includes(error.condition);
      throw isMissing ? new BackendError('item-not-found', `There is no room ${address}.`) : error;
    }
  }
  return {
    async list() {
      const listings = await calls.make<readonly RoomListing[]>({ type: 'rooms.list', address: domain });
      const all = listings.map(({ room, name, isPublic }) => ({ jid: room, name, public: isPublic }));
      return all.sort((one, other) => (one.jid < other.jid ? -1 : 1));
    },
    async create(room, settings = {}) {
      if ((settings as RoomSettings).persistent === false) throw new TypeError('an empty room must be persistent');
      const form = formOf({ ...settings, persistent: true });
      return succeeds(ask(room, elementOf('create', NS.roomsBackend, [form])), 'conflict');
    },
    configure: async (room, settings) => void (await ask(room, elementOf('query', NS.mucOwner, [formOf(settings)]))),
    async setMembers(room, members) {
      const items = itemsOf(members, domain);
      for (let from = 0; from < items.length; from += rooms.limits.items)
        await ask(room, elementOf('query', NS.mucAdmin, items.slice(from, from + rooms.limits.items)));
    },
    async post(room, { nick, ...content }) {
      if (nick !== undefined && typeof nick !== 'string') throw new TypeError('a nick is a string');
      await ask(room, elementOf('post', NS.roomsBackend, [messageOf(content, { to: jidOf(room) })], { nick }));
    },
    async describe(room) {
      const asked = ask(room, elementOf('describe', NS.roomsBackend, []));
      if (!(await succeeds(asked, 'item-not-found'))) return undefined;
      const description = parse((await asked) ?? '');
      const members = description.getChildren('item').map(({ attrs }) => [attrs['jid'], attrs['affiliation']]);
      return {
        jid: jidOf(room),
        settings: settingsIn(description.getChild('x')),
        members: Object.fromEntries(members) as RoomDescription['members'],
      };
    },
    async destroy(room, { reason } = {}) {
      const destroy = new Element('destroy');
      if (reason !== undefined) destroy.c('reason').t(String(reason));
      return succeeds(ask(room, elementOf('query', NS.mucOwner, [destroy])), 'item-not-found');
    },
  };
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
