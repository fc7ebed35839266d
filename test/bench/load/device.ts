/** A client as people have it: SCRAM, stream management (XEP-0198), carbons (XEP-0280), receipts (XEP-0184) and chat
 *  states (XEP-0085). @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { attributeOf, Client } from './client.ts';
import type { Deliveries } from './deliveries.ts';
import type { Place } from './job.ts';
import { numbered, numberIn } from './sequence.ts';

const STATES = 'http://jabber.org/protocol/chatstates';
const RECEIPTS = 'urn:xmpp:receipts';
const TEXT = 'Shall we meet at the usual place a little after seven, then?';
const AWAY_MS = 1_000;

/** One device of a user. Only a desktop answers with receipts, and only a phone loses the network. */
export class Device {
  client: Client;
  /** While it is typing or reconnecting it is not chosen for something else. */
  isBusy = false;
  readonly #place: Place;
  readonly #kind: 'phone' | 'desktop';
  readonly #deliveries: Deliveries;
  #connectedAt = 0;
  /** Requests for an acknowledgement that the server has not answered. */
  #asked = 0;

  constructor(place: Place, kind: 'phone' | 'desktop', deliveries: Deliveries) {
    this.client = new Client(place);
    this.#place = place;
    this.#kind = kind;
    this.#deliveries = deliveries;
  }

  /** Whether it can lose the network without having to send anything again. */
  get isSettled(): boolean {
    return !this.isBusy && this.#asked === 0;
  }

  async login(localpart: string): Promise<void> {
    await this.client.login(localpart, 'SCRAM-SHA-1', this.#kind);
    await this.client.acknowledge();
    await this.client.iq('set', "<enable xmlns='urn:xmpp:carbons:2'/>");
    await this.client.iq('get', "<query xmlns='jabber:iq:roster'/>");
    this.client.send('<presence/>');
  }

  /** From now on, what arrives is counted and answered. */
  listen(): void {
    this.client.onStanza = (xml) => this.#take(xml);
  }

  /** Tells a user that it is typing, and then sends the message.
   *  @param readers the devices that are to get it */
  async chat(to: string, readers: readonly Device[], typingMs: number): Promise<void> {
    this.isBusy = true;
    this.client.send(`<message to='${to}' type='chat'><composing xmlns='${STATES}'/></message>`);
    await sleep(typingMs);
    this.#say(to, 'chat', readers, `<active xmlns='${STATES}'/><request xmlns='${RECEIPTS}'/>`);
    this.isBusy = false;
  }

  speak(room: string, occupants: readonly Device[]): void {
    this.#say(room, 'groupchat', occupants, '');
  }

  /** Loses the network for a second, then resumes the TLS session where the server lets it, and the XMPP session. */
  async reconnect(): Promise<void> {
    const former = this.client;
    this.isBusy = true;
    this.#connectedAt = Infinity;
    former.cut();
    await sleep(AWAY_MS);
    this.client = new Client(this.#place, former.ticket);
    this.listen();
    await this.client.resume(former, 'SCRAM-SHA-1');
    this.#connectedAt = performance.now();
    this.isBusy = false;
  }

  #say(to: string, type: string, readers: readonly Device[], more: string): void {
    const number = this.#deliveries.expect(readers);
    this.#asked += 1;
    this.client.send(
      `<message to='${to}' type='${type}' id='m${number}'><body>${numbered(number)} ${TEXT}</body>${more}`
        + `<origin-id xmlns='urn:xmpp:sid:0' id='m${number}'/></message><r xmlns='urn:xmpp:sm:3'/>`,
    );
  }

  #take(xml: string): void {
    if (xml.startsWith('<a ')) this.#asked = 0;
    if (!xml.startsWith('<message')) return;
    if (attributeOf(xml, 'type') === 'error') throw new Error(`a message came back: ${xml}`);
    const number = numberIn(xml);
    if (number === undefined) return;
    this.#deliveries.arrived(number, this, this.#connectedAt);
    if (this.#kind === 'phone' || !xml.includes(RECEIPTS) || xml.includes('<sent')) return;
    const from = attributeOf(xml.slice(xml.lastIndexOf('<message')), 'from');
    this.client.send(
      `<message to='${from}' type='chat' id='r${number}'><received xmlns='${RECEIPTS}' id='m${number}'/>`
        + "<store xmlns='urn:xmpp:hints'/></message>",
    );
  }
}
