/** One room on a server in this process, and the requests that tests make of it. @module */
import type { Element } from 'ltx';
import type { CoreConfig } from '../../../../../src/core/config/config.ts';
import { standardFeatures } from '../../../../../src/core/modules/features/all.ts';
import { register as registration } from '../../../../../src/core/modules/features/register.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { all } from '../../../../support/world/all.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';

/** Options of a room, without the prefix `muc#roomconfig_`. */
export type Options = Record<string, string | number>;

export const room = 'verona@rooms.localhost';
export const privateGroup: Options = { persistentroom: 1, membersonly: 1, publicroom: 0, whois: 'anyone' };

export const form = (type: string, fields: unknown[][]): string =>
  `<x xmlns="${NS.dataForms}" type="submit">${[['FORM_TYPE', type], ...fields]
    .map(([name, value]) => `<field var="${name}"><value>${value}</value></field>`)
    .join('')}</x>`;
export const iq = (type: string, payload: string, to = room): string =>
  `<iq id="q" type="${type}" to="${to}">${payload}</iq>`;
export const groupchat = (content: string, id = 'm'): string =>
  `<message id="${id}" to="${room}" type="groupchat">${content}</message>`;
export const toRoom = (content: string): string =>
  `<message id="i" to="${room}"><x xmlns="${NS.mucUser}">${content}</x></message>`;
export const admin = (type: string, item: string): string =>
  iq(type, `<query xmlns="${NS.mucAdmin}"><item ${item}/></query>`);
export const owner = (type: string, content = ''): string =>
  iq(type, `<query xmlns="${NS.mucOwner}">${content}</query>`);
export const configure = (options: Options): string => {
  const fields = Object.entries(options).map(([name, value]) => [`muc#roomconfig_${name}`, value]);
  return owner('set', form(NS.mucRoomConfig, fields));
};
export const affiliate = (name: string, affiliation: string): string =>
  admin('set', `affiliation="${affiliation}" jid="${name}@localhost"`);
export const enter = (nick: string, password = ''): string =>
  `<presence to="${room}/${nick}"><x xmlns="${NS.muc}"><password>${password}</password></x></presence>`;
export const register = (nick: string): string =>
  iq('set', `<query xmlns="${NS.register}">${form(`${NS.muc}#register`, [['muc#register_roomnick', nick]])}</query>`);
export const moderate = (id: string): string =>
  iq('set', `<moderate xmlns="${NS.moderation}" id="${id}"><retract xmlns="${NS.retraction}"/></moderate>`);
export const retract = (id: string): string => groupchat(`<retract xmlns="${NS.retraction}" id="${id}"/>`, 'r');
export const subscribe = (nick: string, attrs = '', nodes = ['messages', 'subject'], to = room): string => {
  const events = nodes.map((node) => `<event node="urn:xmpp:mucsub:nodes:${node}"/>`).join('');
  return iq('set', `<subscribe xmlns="${NS.mucSub}" nick="${nick}" ${attrs}>${events}</subscribe>`, to);
};
export const unsubscribe = (attrs = ''): string => iq('set', `<unsubscribe xmlns="${NS.mucSub}" ${attrs}/>`);
export const subscriptions = (to = room, set = ''): string =>
  iq('get', `<subscriptions xmlns="${NS.mucSub}">${set}</subscriptions>`, to);
export const leave = `<presence to="${room}/any" type="unavailable"/>`;
export const unregister = iq('set', `<query xmlns="${NS.register}"><remove/></query>`);
export const readArchive = iq('set', `<query xmlns="${NS.archive}"/>`);
export const readInfo = iq('get', `<query xmlns="${NS.discoInfo}"/>`);

/** The condition of the first error among stanzas, or `ok`. */
export const outcomeOf = (heard: readonly Element[]): string =>
  heard.flatMap((stanza) => stanza.getChild('error')?.getChildElements()[0]?.name ?? [])[0] ?? 'ok';

/** The room's id of the first stanza that has one. */
export const stanzaIdIn = (heard: readonly Element[]): string =>
  heard.flatMap((stanza) => stanza.getChildren('stanza-id')).find(({ attrs }) => attrs.by === room)?.attrs.id ?? '';

/** A subscriber's notices among stanzas, each as its node and what it says. */
export const noticesIn = (heard: readonly Element[]): string[] =>
  heard.flatMap((stanza) => {
    const items = stanza.getChild('event')?.getChild('items');
    const node = /:(subscribers|affiliations|config)$/.exec(items?.attrs.node ?? '')?.[1];
    const [payload] = items?.getChild('item')?.getChildElements() ?? [];
    if (node === undefined || payload === undefined) return [];
    const x = payload.getChild('x', NS.mucUser);
    const { affiliation, role } = x?.getChild('item')?.attrs ?? {};
    const codes = x?.getChildren('status').map(({ attrs }) => attrs.code) ?? [];
    const { type, nick } = payload.attrs;
    const words = [payload.name, type, nick, affiliation, role, ...codes.sort(), x?.getChild('destroy')?.name];
    return `${node}: ${words.filter(Boolean).join(' ')}`;
  });

export const features = [...standardFeatures, registration()];

/** A server with archives. A user, `name` or `name/resource`, is connected when first named. */
export class Venue {
  world: InProcess;
  readonly #config: Partial<CoreConfig>;
  readonly #features: typeof features;
  readonly #clients = new Map<string, Client>();

  constructor(config: Partial<CoreConfig> = {}, extensions: typeof features = []) {
    this.#features = [...features, ...extensions];
    this.#config = { archive: {}, ...config };
    this.world = new InProcess({ config: this.#config, features: this.#features });
  }

  /** A server on which Juliet has created the room, and is in it. */
  static async open(options: Options, config?: Partial<CoreConfig>): Promise<Venue> {
    const venue = new Venue(config);
    await venue.send('juliet', enter('juliet'), configure(options));
    return venue;
  }

  /** Sends stanzas one by one, and returns what the user reads from then on. */
  async send(user: string, ...stanzas: string[]): Promise<Element[]> {
    await this.heard(user);
    for (const xml of stanzas) {
      (await this.client(user)).send(xml);
      await this.world.settle();
    }
    return this.heard(user);
  }

  /** What a user has not read yet. */
  async heard(user: string): Promise<Element[]> {
    return all(await this.client(user));
  }

  async client(user: string): Promise<Client> {
    const [name = '', resource = 'home'] = user.split('/');
    if (!this.#clients.has(user)) {
      await this.world.account(name);
      this.#clients.set(user, await this.world.connect(name, resource));
    }
    return this.#clients.get(user)!;
  }

  async logOut(user: string): Promise<void> {
    (await this.client(user)).close();
    this.#clients.delete(user);
    await this.world.settle();
  }

  /** Starts a new server on the same store. */
  restart(changes: Partial<CoreConfig> = {}): void {
    Object.assign(this.#config, changes);
    const { store, now } = this.world;
    this.world = new InProcess({ config: this.#config, features: this.#features, store });
    this.world.now = now;
    this.#clients.clear();
  }
}
