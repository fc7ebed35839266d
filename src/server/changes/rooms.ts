/** An operator's changes of rooms, with their checks and audit records. Each is a request of the server to the room,
 *  which takes it in its turn among those of its occupants. Not here: what the room does
 *  (src/core/modules/rooms/use-cases). @module */
import { Element, parse } from 'ltx';
import type { Affiliation, BareJid } from '../../../machines/vocabulary.ts';
import type { Config } from '../../config/config.ts';
import type { Caller } from '../../console/host.ts';
import type { AuditedChange } from '../../core/kernel/audit.ts';
import type { RoomPage } from '../../core/modules/rooms/survey.ts';
import type { RoomListing } from '../../core/store/store.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { serialize } from '../../core/xml/writer.ts';
import { BackendError } from '../calls/backend-error.ts';
import { succeeds, type Calls } from '../calls/calls.ts';
import { localOf } from '../calls/addresses.ts';
import type { ChangedServer } from './change-host.ts';
import { resolved, warningOf, type MemberChange } from './room-members.ts';
import { formOf, settingsIn, withSettingNames, type RoomSettings } from './room-settings.ts';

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

/** @internal */
export interface ChangedMember {
  readonly jid: BareJid;
  /** Why this may not be whom the caller has meant. */
  readonly warning: string | undefined;
}

export const affiliations = ['owner', 'admin', 'member', 'none', 'outcast'] as const satisfies Affiliation[];

export const noRoom = (room: string): BackendError => new BackendError('item-not-found', `There is no room ${room}.`);

/** What the changes need of a server.
 *  @internal */
export interface RoomServer extends Pick<ChangedServer, 'store' | 'audit' | 'config'> {
  readonly calls: Pick<Calls, 'make'>;
}

/** The rooms of a server. `ServerRooms` in src/embedded/rooms.ts describes the methods.
 *  @internal */
export class Rooms {
  readonly #config: Config;
  readonly #server: RoomServer;
  readonly #caller: Caller;

  constructor(server: RoomServer, caller: Caller) {
    this.#config = server.config();
    this.#server = server;
    this.#caller = caller;
  }

  /** @throws TypeError when the text names no room of this server; BackendError when rooms are off */
  jidOf(room: string): BareJid {
    const { domain } = this.#config.rooms;
    if (domain === false) throw new BackendError('feature-not-implemented', 'Rooms are off (rooms.domain).');
    return localOf(room, domain);
  }

  async list(): Promise<RoomSummary[]> {
    const address = this.#config.domain;
    const listings = await this.#server.calls.make<readonly RoomListing[]>({ type: 'rooms.list', address });
    return listings.map(summaryOf).sort((one, other) => (one.jid < other.jid ? -1 : 1));
  }

  /** The first rooms behind an address, how many all pages have, and the address behind which the next one begins.
   *  @param search in lower case; the page may then lack rooms that don't contain it, and its total means nothing */
  async page(
    after: string,
    limit: number,
    search?: string,
  ): Promise<{ rooms: RoomSummary[]; total: number; next?: string }> {
    const call = { type: 'rooms.page', address: this.#config.domain, after, limit: limit + 1 } as const;
    const { listings, total, ...page } = await this.#server.calls.make<RoomPage>({
      ...call,
      ...(search && { search }),
    });
    const next = listings.length > limit ? listings[limit - 1]?.room : page.next;
    return { rooms: listings.slice(0, limit).map(summaryOf), total, ...(next && { next }) };
  }

  async create(room: string, settings: RoomSettings): Promise<boolean> {
    if (settings.persistent === false) throw new TypeError('an empty room must be persistent');
    const form = formOf({ ...settings, persistent: true });
    const isNew = await succeeds(this.#ask(room, elementOf('create', NS.roomsBackend, [form])), 'conflict');
    if (isNew) this.#audit({ action: 'create-room', targets: [this.jidOf(room)], details: detailsOf(settings) });
    return isNew;
  }

  /** Creates a persistent room unless the server has, and adds the members that it lacks. It makes no audit record.
   *  @param nicks to reserve for members; no two are the same
   *  @returns whether the room is new
   *  @throws (rejects) BackendError `conflict` if a user has created the room, or another has one of the nicks */
  async ensure(
    room: string,
    settings: RoomSettings,
    members: readonly BareJid[],
    nicks: ReadonlyMap<BareJid, string>,
    subscription?: { readonly predecessors: readonly number[]; readonly nodes?: readonly string[] | undefined },
  ): Promise<boolean> {
    const items = members.map((jid, index) => {
      const predecessors = subscription?.predecessors[index];
      return new Element('item', {
        jid,
        nick: nicks.get(jid),
        ...(predecessors && { predecessors: `${predecessors}` }),
      });
    });
    const children = [formOf({ ...settings, persistent: true }), ...items];
    const request = elementOf('ensure', NS.roomsBackend, children);
    if (subscription !== undefined) request.attrs['subscribe'] = 'true';
    if (subscription?.nodes !== undefined) request.attrs['nodes'] = subscription.nodes.join(' ');
    return (await this.#ask(room, request)) !== null;
  }

  async configure(room: string, settings: RoomSettings): Promise<void> {
    await this.#ask(room, elementOf('query', NS.mucOwner, [formOf(settings)]));
    this.#audit({ action: 'configure-room', targets: [this.jidOf(room)], details: detailsOf(settings) });
  }

  /** @param known the room's affiliations, if the caller has read them
   *  @returns whom each change has concerned */
  async setMembers(
    room: string,
    wanted: readonly MemberChange[],
    known?: RoomDescription['members'],
  ): Promise<readonly ChangedMember[]> {
    // Without a doubt the request goes out at once, so a program's calls keep their order.
    const isCertain = wanted.every(({ alternative }) => alternative === undefined);
    const listed = known ?? (isCertain ? undefined : await this.members(room));
    const factsOf = async ({ jid }: MemberChange) => ({ listed, isMissing: await this.isMissing(jid) });
    const resolve = async (change: MemberChange): Promise<MemberChange> => resolved(change, await factsOf(change));
    const changes = isCertain ? wanted : await Promise.all(wanted.map(resolve));
    const { items: most } = this.#config.rooms.limits;
    for (let from = 0; from < changes.length; from += most)
      await this.#affiliate(room, changes.slice(from, from + most));
    return Promise.all(
      changes.map(async (change) => ({ jid: change.jid, warning: warningOf(change, await factsOf(change)) })),
    );
  }

  /** @param among if it has any, the others may be left out
   *  @throws (rejects) BackendError when there is no such room */
  async members(room: string, among: readonly BareJid[] = []): Promise<RoomDescription['members']> {
    const description = await this.describe(room, among);
    if (description === undefined) throw noRoom(this.jidOf(room));
    return description.members;
  }

  async occupants(room: string): Promise<readonly Record<'nick' | 'account' | 'role' | 'affiliation', string>[]> {
    const items = parse((await this.#ask(room, elementOf('occupants', NS.roomsBackend, []))) ?? '').getChildren('item');
    return items.map(({ attrs: { nick = '', jid = '', role = '', affiliation = '' } }) => ({
      nick,
      account: jid,
      role,
      affiliation,
    }));
  }

  async subscribers(
    room: string,
  ): Promise<readonly (Record<'account' | 'nick' | 'role', string> & { nodes: string[] })[]> {
    const list = parse((await this.#ask(room, elementOf('subscribers', NS.roomsBackend, []))) ?? '');
    return list.getChildren('item').map(({ attrs: { jid = '', nick = '', role = '', nodes } }) => ({
      account: jid,
      nick,
      nodes: nodes ? nodes.split(' ') : [],
      role,
    }));
  }

  /** @returns whether the user was subscribed */
  async unsubscribe(room: string, jid: BareJid): Promise<boolean> {
    return (await this.#ask(room, elementOf('unsubscribe', NS.roomsBackend, [], { jid }))) !== null;
  }

  /** Whether an address is one of this server's users, and has no account. */
  async isMissing(jid: string): Promise<boolean> {
    if (!jid.endsWith(`@${this.#config.domain}`)) return false;
    return !(await this.#server.store.perform({ op: 'account.read', account: jid as BareJid })).exists;
  }

  /** Takes back the affiliations of accounts whose removal has ended between a caller's check and its request.
   *  @returns those accounts */
  async dropMissing(room: string, accounts: readonly BareJid[]): Promise<readonly BareJid[]> {
    const areMissing = await Promise.all(accounts.map((account) => this.isMissing(account)));
    const missing = accounts.filter((_, index) => areMissing[index]);
    for (const jid of missing)
      await this.#ask(room, elementOf('query', NS.mucAdmin, [new Element('item', { jid, affiliation: 'none' })]));
    return missing;
  }

  async post(room: string, message: Element, nick: string | undefined): Promise<void> {
    await this.#ask(room, elementOf('post', NS.roomsBackend, [message], { nick }));
  }

  /** The user who has created a room, unless she {@link isGone}; undefined if the server has, or without a room. */
  async creatorOf(room: string): Promise<string | undefined> {
    const creator = (await this.#description(room))?.attrs['creator'];
    return creator === this.#config.domain ? undefined : creator;
  }

  async #description(room: string, among: readonly BareJid[] = []): Promise<Element | undefined> {
    const items = among.map((jid) => new Element('item', { jid }));
    const asked = this.#ask(room, elementOf('describe', NS.roomsBackend, items));
    return (await succeeds(asked, 'item-not-found')) ? parse((await asked) ?? '') : undefined;
  }

  async describe(room: string, among: readonly BareJid[] = []): Promise<RoomDescription | undefined> {
    const description = await this.#description(room, among);
    if (description === undefined) return undefined;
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
    const existed = await succeeds(this.#ask(room, elementOf('query', NS.mucOwner, [destroy])), 'item-not-found');
    if (existed) this.#audit({ action: 'destroy-room', targets: [this.jidOf(room)] });
    return existed;
  }

  async #affiliate(room: string, changes: readonly MemberChange[]): Promise<void> {
    const items = changes.map(({ jid, affiliation }) => new Element('item', { jid, affiliation }));
    await this.#ask(room, elementOf('query', NS.mucAdmin, items));
    for (const [affiliation, alike] of Map.groupBy(changes, (change) => change.affiliation)) {
      const targets = [this.jidOf(room), ...alike.map(({ jid }) => jid)];
      this.#audit({ action: 'set-room-member', targets, details: { affiliation } });
    }
  }

  #audit(change: AuditedChange): void {
    this.#server.audit.record(this.#caller, change);
  }

  async #ask(room: string, payload: Element): Promise<string | null> {
    const [address, iq] = [this.jidOf(room), new Element('iq', { type: 'set' })];
    iq.cnode(payload);
    try {
      return await this.#server.calls.make({ type: 'room.request', address, xml: serialize(iq) });
    } catch (error) {
      if (!(error instanceof BackendError)) throw error;
      if (['item-not-found', 'gone'].includes(error.condition)) throw noRoom(address);
      throw new BackendError(error.condition, withSettingNames(error.message));
    }
  }
}

const summaryOf = ({ room, name, isPublic }: RoomListing): RoomSummary => ({ jid: room, name, public: isPublic });

function elementOf(name: string, xmlns: string, children: readonly Element[], attributes = {}): Element {
  const element = new Element(name, { xmlns, ...attributes });
  for (const child of children) element.cnode(child);
  return element;
}

/** The given settings for an audit record, which must not have the password. */
function detailsOf({ password, ...settings }: RoomSettings): NonNullable<AuditedChange['details']> {
  const given = Object.entries(settings).filter(([, value]) => value !== undefined);
  return { ...Object.fromEntries(given), ...(password !== undefined && { passwordProtected: password !== '' }) };
}

/** Whether the creator of a room is gone without an heir. The room or its service then stands in for her. */
export const isGone = (creator: string, room: string): boolean => room === creator || room.endsWith(`@${creator}`);
