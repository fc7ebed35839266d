/** Somebody who chats, shows presence and sits in a room, and tells the judge what comes of it. It enters the room
 *  again only in a new session, or when the room has said that it is out. Not here: connections and acknowledgements
 *  (client.ts). @module */
import type { Element } from 'ltx';
import { Client } from './client.ts';
import type { User } from './client.ts';
import type { Judge, View } from './judge.ts';
import { until } from './until.ts';

const room = 'garden@rooms.localhost';

export interface PersonOptions {
  readonly name: string;
  readonly domain: string;
  /** Somebody of another server only chats. */
  readonly isRemote: boolean;
  readonly judge: Judge;
  /** With one resource for all sessions, a late goodbye hides the next session; with a new one for each, a missing
   *  goodbye leaves a ghost. */
  readonly keepsResource: boolean;
  /** Somebody without presence only chats. */
  readonly hasPresence: boolean;
  readonly nextHost: () => string;
  readonly record: (line: string) => void;
}

export class Person implements User, View {
  readonly name: string;
  readonly domain: string;
  readonly isRemote: boolean;
  readonly client = new Client(this);
  readonly sees = new Set<string>();
  /** The last that it has heard in the room. */
  heardInRoom = '';
  readonly hasPresence: boolean;
  /** The messages that it has heard without presence, and its desk has not (desk.ts). */
  readonly keptForDesk = new Set<string>();
  readonly #heard = new Set<string>();
  readonly nextHost: () => string;
  readonly record: (line: string) => void;
  readonly #judge: Judge;
  readonly #keepsResource: boolean;
  #resource = 0;
  /** By the address of an archive, the last entry that was read; below, the archives that are being read. */
  readonly #lastArchived = new Map<string, string>();
  readonly #reading = new Set<string>();

  constructor({ name, domain, isRemote, judge, keepsResource, hasPresence, nextHost, record }: PersonOptions) {
    this.name = name;
    this.domain = domain;
    this.isRemote = isRemote;
    this.hasPresence = hasPresence;
    this.nextHost = nextHost;
    this.record = record;
    this.#judge = judge;
    this.#keepsResource = keepsResource;
  }

  get addresses(): readonly string[] {
    return [`${this.name}@${this.domain}/${this.#resource}`, this.#occupant];
  }

  get #occupant(): string {
    return `${room}/${this.name}${this.#resource}`;
  }

  write({ name, domain, isRemote }: Person): void {
    const id = this.#judge.written(this.name, name, isRemote !== this.isRemote);
    this.client.send(`<message type='chat' to='${name}@${domain}' id='${id}'><body>Good night!</body></message>`);
  }

  sayInRoom(text: string): void {
    const id = this.#judge.said();
    this.client.send(`<message type='groupchat' to='${room}' id='${id}'><body>${text}</body></message>`);
  }

  /** Makes the room persistent, so that it has an archive. Only its owner succeeds. */
  keepRoom(): void {
    const field =
      "<field var='FORM_TYPE'><value>http://jabber.org/protocol/muc#roomconfig</value></field>"
      + "<field var='muc#roomconfig_persistentroom'><value>1</value></field>";
    this.client.send(
      `<iq type='set' id='keep' to='${room}'><query xmlns='http://jabber.org/protocol/muc#owner'>`
        + `<x xmlns='jabber:x:data' type='submit'>${field}</x></query></iq>`,
    );
  }

  subscribe({ name, domain }: Person): void {
    this.client.send(`<presence type='subscribe' to='${name}@${domain}'/>`);
  }

  /** Shows the judge what is new in its archive, or in the room's (XEP-0313). */
  readArchive(whose: 'own' | 'room' = 'own'): Promise<void> {
    this.#reading.add(whose);
    this.#askForPage(whose);
    return until(() => (this.#reading.has(whose) ? [`${this.name} can't read the archive: ${whose}`] : []));
  }

  nextResource(): string {
    return String(this.#keepsResource ? this.#resource : (this.#resource += 1));
  }

  bound(): void {
    this.sees.clear();
  }

  begun(): void {
    if (this.hasPresence) this.client.send('<presence/>');
    if (this.hasPresence && !this.isRemote) this.#enter();
    for (const whose of this.#reading) this.#askForPage(whose);
  }

  acknowledged(id: string): void {
    this.#judge.acknowledged(id);
  }

  received(stanza: Element): void {
    if (stanza.is('presence')) this.#takePresence(stanza);
    else if (stanza.is('message')) this.#takeMessage(stanza);
    else if (stanza.getChild('fin')?.attrs['complete'] === 'true') this.#reading.delete(stanza.attrs.id ?? '');
    else if (this.#reading.has(stanza.attrs.id ?? '')) this.#askForPage(stanza.attrs.id ?? '');
  }

  #takePresence({ attrs: { from = '', type } }: Element): void {
    if (type === undefined) this.sees.add(from);
    else if (type === 'subscribe') this.client.send(`<presence type='subscribed' to='${from}'/>`);
    else if (from === this.#occupant) this.#enter();
    else if (type === 'unavailable') this.sees.delete(from);
  }

  #takeMessage(message: Element): void {
    const { id = '', type, from } = message.attrs;
    const result = message.getChild('result');
    if (result !== undefined) {
      const { id: stanzaId = '' } = result.attrs;
      const archived = result.getChild('forwarded')?.getChild('message')?.attrs;
      this.#lastArchived.set(from === room ? 'room' : 'own', stanzaId);
      if (from === room) this.#judge.settledInRoom(archived?.id ?? '');
      else if (archived?.type !== 'error') this.#judge.archived(this.name, archived?.id ?? '', stanzaId);
    } else if (type === 'chat') this.#hear(id, message.getChild('stanza-id')?.attrs.id);
    else if (type === 'groupchat') this.heardInRoom = message.getChild('body')?.getText() ?? this.heardInRoom;
    else if (type === 'error' && from === room) this.#judge.settledInRoom(id);
    else if (type === 'error') this.#judge.returned(id, String(message.getChild('error')));
  }

  #hear(id: string, stanzaId: string | undefined): void {
    this.#judge.heard(this.name, id, stanzaId);
    if (this.hasPresence || this.#heard.has(id)) return;
    for (const ids of [this.#heard, this.keptForDesk]) ids.add(id);
  }

  #enter(): void {
    for (const address of this.sees) if (address.startsWith(room)) this.sees.delete(address);
    this.client.send(
      `<presence to='${this.#occupant}'><x xmlns='http://jabber.org/protocol/muc'>`
        + `<history maxstanzas='0'/></x></presence>`,
    );
  }

  #askForPage(whose: string): void {
    const last = this.#lastArchived.get(whose);
    const after = last === undefined ? '' : `<after>${last}</after>`;
    this.client.send(
      `<iq type='set' id='${whose}'${whose === 'room' ? ` to='${room}'` : ''}><query xmlns='urn:xmpp:mam:2'>`
        + `<set xmlns='http://jabber.org/protocol/rsm'><max>250</max>${after}</set></query></iq>`,
    );
  }
}
