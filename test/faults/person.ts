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
  readonly judge: Judge;
  /** With one resource for all sessions, a late goodbye hides the next session; with a new one for each, a missing
   *  goodbye leaves a ghost. */
  readonly keepsResource: boolean;
  readonly nextHost: () => string;
  readonly record: (line: string) => void;
}

export class Person implements User, View {
  readonly name: string;
  readonly client = new Client(this);
  readonly sees = new Set<string>();
  /** The last that it has heard in the room. */
  heardInRoom = '';
  readonly nextHost: () => string;
  readonly record: (line: string) => void;
  readonly #judge: Judge;
  readonly #keepsResource: boolean;
  #resource = 0;
  #lastArchived: string | undefined;
  #isReading = false;

  constructor({ name, judge, keepsResource, nextHost, record }: PersonOptions) {
    this.name = name;
    this.nextHost = nextHost;
    this.record = record;
    this.#judge = judge;
    this.#keepsResource = keepsResource;
  }

  get addresses(): readonly string[] {
    return [`${this.name}@localhost/${this.#resource}`, this.#occupant];
  }

  get #occupant(): string {
    return `${room}/${this.name}${this.#resource}`;
  }

  write(to: string): void {
    const id = this.#judge.written(this.name, to);
    this.client.send(`<message type='chat' to='${to}@localhost' id='${id}'><body>Good night!</body></message>`, id);
  }

  sayInRoom(text: string): void {
    this.client.send(`<message type='groupchat' to='${room}'><body>${text}</body></message>`);
  }

  subscribe(to: string): void {
    this.client.send(`<presence type='subscribe' to='${to}@localhost'/>`);
  }

  /** Shows the judge what is new in its archive (XEP-0313). */
  readArchive(): Promise<void> {
    this.#isReading = true;
    this.#askForPage();
    return until(() => (this.#isReading ? [`${this.name} can't read the archive`] : []));
  }

  nextResource(): string {
    return String(this.#keepsResource ? this.#resource : (this.#resource += 1));
  }

  bound(): void {
    this.sees.clear();
  }

  begun(): void {
    this.client.send('<presence/>');
    this.#enter();
    if (this.#isReading) this.#askForPage();
  }

  acknowledged(id: string): void {
    this.#judge.acknowledged(id);
  }

  received(stanza: Element): void {
    if (stanza.is('presence')) this.#takePresence(stanza);
    else if (stanza.is('message')) this.#takeMessage(stanza);
    else if (stanza.getChild('fin')?.attrs['complete'] === 'true') this.#isReading = false;
    else if (stanza.attrs.id === 'archive') this.#askForPage();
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
      this.#lastArchived = result.attrs.id ?? '';
      this.#judge.archived(
        this.name,
        result.getChild('forwarded')?.getChild('message')?.attrs.id ?? '',
        this.#lastArchived,
      );
    } else if (type === 'chat') this.#judge.heard(this.name, id, message.getChild('stanza-id')?.attrs.id);
    else if (type === 'groupchat') this.heardInRoom = message.getChild('body')?.getText() ?? this.heardInRoom;
    else if (type === 'error' && from !== room)
      this.#judge.violations.push(`${id} has come back: ${String(message.getChild('error'))}`);
  }

  #enter(): void {
    for (const address of this.sees) if (address.startsWith(room)) this.sees.delete(address);
    this.client.send(
      `<presence to='${this.#occupant}'><x xmlns='http://jabber.org/protocol/muc'>`
        + `<history maxstanzas='0'/></x></presence>`,
    );
  }

  #askForPage(): void {
    const after = this.#lastArchived === undefined ? '' : `<after>${this.#lastArchived}</after>`;
    this.client.send(
      `<iq type='set' id='archive'><query xmlns='urn:xmpp:mam:2'>`
        + `<set xmlns='http://jabber.org/protocol/rsm'><max>250</max>${after}</set></query></iq>`,
    );
  }
}
