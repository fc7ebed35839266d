/** Two stanza hosts in the simulated world of the two guarantees, in place of both servers. The scheduler decides
 *  when stores and callbacks answer, and when the link delivers. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { WebSocket } from 'ws';
import { NEWEST_EDITION } from '../../../../machines/editions.ts';
import { createAccounts, memoryAccountsStore } from '../../../../machines/index.ts';
import type { AccountsStore, StanzaClient, StanzaHost, StoredStanza } from '../../../../machines/index.ts';
import type { StanzaHostContact } from '../../../../machines/index.ts';
import { USERS } from '../../../../properties/guarantees/history.ts';
import type { Contact } from '../../../../properties/guarantees/history.ts';
import type { ServersOptions } from '../../../../properties/guarantees/servers.ts';
import { SILENT_ROOM } from '../../../../properties/guarantees/silent-room.ts';
import { DOMAINS } from '../../../../properties/simulator/world.ts';
import { addressOf } from '../../../../src/account-host/stanzas/address.ts';
import { stanzaHostOn } from '../../../../src/account-host/stanzas/host.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { Rooms } from '../../../support/world/embedder-rooms.ts';
import { WebSocketWorld } from '../../../support/world/websocket-world.ts';
import { slowed } from '../../../system/examples/xmpp-server/source.ts';
import type { MakeAccounts } from './faults.ts';

const XMPP = 'urn:ietf:params:xml:ns:xmpp';

export interface HostsOptions {
  readonly makeAccounts?: MakeAccounts;
  /** Whether the callbacks answer with promises. */
  readonly isLate?: boolean;
  /** Told of each stop, each presence for a contact, and each late answer. */
  readonly note?: (fact: 'stop' | 'contact' | 'late') => void;
}

function rosterOf(user: string, contacts: readonly Contact[]): StanzaHostContact[] {
  const sees = (subscriber: string, seen: string) =>
    contacts.some((each) => each[0] === subscriber && each[1] === seen);
  return USERS.map((jid) => {
    const [to, from] = [sees(user, jid), sees(jid, user)];
    return { jid, subscription: to && from ? 'both' : to ? 'to' : from ? 'from' : 'none' };
  });
}

class Hosts extends WebSocketWorld {
  readonly #hosts = new Map<string, StanzaHost<Element>>();
  readonly #stores = new Map<string, AccountsStore<StoredStanza>>();
  readonly #link: Element[] = [];
  readonly #rooms = new Rooms((stanza) => this.#send(stanza), SILENT_ROOM);
  readonly #contacts: readonly Contact[];
  readonly #options: HostsOptions;

  constructor(contacts: readonly Contact[], options: HostsOptions) {
    super();
    [this.#contacts, this.#options] = [contacts, options];
    for (const domain of DOMAINS) {
      const store = slowed(memoryAccountsStore<StoredStanza>(), (run) => this.loop.io(1, run));
      this.#stores.set(domain, store);
      this.#start(domain);
    }
  }

  #start(domain: string): void {
    const { makeAccounts = createAccounts, isLate, note } = this.#options;
    const answer = <Value>(give: () => Value) =>
      isLate ? new Promise<Value>((done) => this.loop.io(1, () => (note?.('late'), done(give())))) : give();
    const host = stanzaHostOn<Element>(makeAccounts, {
      edition: NEWEST_EDITION,
      domain,
      parse,
      store: this.#stores.get(domain) as AccountsStore<StoredStanza>,
      clock: this.hostClock,
      hasUser: (user) => answer(() => USERS.includes(user)),
      rosterOf: (user) => answer(() => rosterOf(user, this.#contacts)),
      route: (stanza) => answer(() => this.#send(stanza)),
      onError: (error) => this.errors.log.push(String((error as Error).stack)),
    });
    this.#hosts.set(domain, host);
    void host.start();
  }

  /** The rooms of a domain are its embedder's, and end with her process. */
  stop(domain: string): void {
    const restart = (): void => (this.#start(domain), this.#rooms.empty(domain), this.#options.note?.('stop'));
    this.loop.io(1, () => void this.#hosts.get(domain)?.stop().then(restart));
  }

  #send(stanza: Element): void {
    this.#link.push(stanza);
    this.loop.io(1, () => {
      const next = this.#link.shift() as Element;
      const { to = '', type } = next.attrs;
      const host = this.#hosts.get(addressOf(to)?.domain ?? '');
      if (next.is('presence') && type === undefined && USERS.includes(to)) this.#options.note?.('contact');
      return host ? host.deliver(next) : this.#rooms.take(next);
    });
  }

  /** Takes any password. The host gets no client state (XEP-0352), which it does not offer. */
  protected accept(socket: WebSocket, domain: string): void {
    const host = this.#hosts.get(domain) as StanzaHost<Element>;
    let user: string | undefined;
    let client: StanzaClient<Element> | undefined;
    const send = (xml: string) => socket.send(xml);
    const close = () => (send(`<close xmlns="${XMPP}-framing"/>`), socket.close());
    socket.on('close', () => client?.lost()).on('error', () => socket.terminate());
    socket.on('message', (data) => {
      const element = parse(String(data));
      if (element.attrs.xmlns === NS.clientState) return;
      if (client) return element.is('close') ? client.end() : client.receive(element);
      if (element.is('auth')) {
        user = `${atob(element.getText()).split('\0')[1]}@${domain}`;
        return send(`<success xmlns="${XMPP}-sasl"/>`);
      }
      const plain = `<mechanisms xmlns="${XMPP}-sasl"><mechanism>PLAIN</mechanism></mechanisms>`;
      send(`<open xmlns="${XMPP}-framing" from="${domain}" id="s" version="1.0"/>`);
      const features = user ? host.features : plain;
      send(`<stream:features xmlns:stream="http://etherx.jabber.org/streams">${features}</stream:features>`);
      if (user) client = host.attach(user, { send, close, destroy: () => socket.terminate() });
    });
  }
}

/** The option `start` of the two guarantees. */
export function onStanzaHosts(hosts: HostsOptions = {}): NonNullable<ServersOptions['start']> {
  return async (jids, options) => {
    const world = new Hosts(options.contacts ?? [], hosts);
    const servers = await world.logIn(jids, options);
    return { ...servers, stop: (domain: string) => world.stop(domain) };
  };
}
