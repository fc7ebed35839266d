/** A client of the simulated cluster: it comes back by any machine, and enters its room again when it is put out.
 *  Not here: resumption (world/resumption.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { BareJid } from '../../machines/vocabulary.ts';
import { Resumption, requestXml } from '../world/resumption.ts';
import { Connection } from './connection.ts';
import type { Machine } from './machine.ts';
import { ROOM, accountOf } from './plan.ts';
import type { ClientAction, Person } from './plan.ts';
import type { Simulation } from './simulation.ts';

const retryMs = 200;
const requestMs = 30;

interface Session {
  readonly jid: string;
  /** The status of each address that the client takes for available. */
  readonly beliefs: Map<string, string>;
}

export class Client {
  readonly person: Person;
  readonly account: BareJid;
  session: Session | undefined;
  /** How many sessions the client has asked for. */
  sessions = 0;
  status = 0;
  /** The client has left a session open, and does not come back to it. */
  hasStraySession = false;
  /** All messages that the client has sent. */
  readonly messages: { readonly id: string; readonly to: string }[] = [];
  readonly #simulation: Simulation;
  readonly #machineFor: (attempt: number) => Machine | undefined;
  readonly #resumption: Resumption = new Resumption({
    maxSeconds: 20,
    write: (xml) => this.#say(xml),
    nextResource: () => this.#nextResource(),
    enabled: (unacknowledged) => this.#begin(unacknowledged),
    ready: () => this.#say(requestXml),
    received: (stanza) => {
      if (this.isReady && this.session !== undefined && stanza.name === 'presence') this.#believe(this.session, stanza);
    },
    acknowledged: (xml) => this.#tellAcknowledged(xml),
    miscounted: (_fault, isTooHigh) => {
      if (isTooHigh) this.#tellAcknowledged('<message id="what was never sent"/>');
    },
  });
  #connection: Connection | undefined;
  #isWanted = false;
  #isAuthenticated = false;
  #attempts = 0;
  #lastId = 0;
  #jid = '';

  constructor(simulation: Simulation, person: Person, machineFor: (attempt: number) => Machine | undefined) {
    [this.#simulation, this.person, this.account, this.#machineFor] = [
      simulation,
      person,
      accountOf(person.name),
      machineFor,
    ];
  }

  /** Whether the client's session has a connection. */
  get isReady(): boolean {
    return this.#resumption.isReady;
  }

  get unacknowledged(): readonly string[] {
    return this.#resumption.unacknowledged;
  }

  /** The client's occupant JID. */
  get occupant(): string {
    return `${ROOM}/${this.person.name}-${this.session?.jid.split('/')[1]}`;
  }

  do(deed: ClientAction): void {
    const id = `${this.person.name}-${(this.#lastId += 1)}`;
    switch (deed.does) {
      case 'writes to':
        this.messages.push({ id, to: deed.whom });
        return this.#send(`<message id="${id}" to="${accountOf(deed.whom)}" type="chat"><body>hi</body></message>`);
      case 'changes the roster':
        return this.#send(
          `<iq id="${id}" type="set"><query xmlns="jabber:iq:roster"><item jid="${accountOf(id)}"/></query></iq>`,
        );
      case 'changes status':
        return this.#send(`<presence><status>${(this.status += 1)}</status></presence>`);
      case 'reads nothing':
        return this.#connection?.incoming.hold(deed.ms);
      case 'loses the connection':
        return this.lose();
      case 'logs in':
        this.#isWanted = true;
        return this.#connect();
      case 'logs out':
      case 'starts anew':
        // Without its session the client could not mark a stanza as sent again.
        if (!this.isReady || this.unacknowledged.length > 0) return;
        this.#resumption.acknowledge();
        this.#resumption.discard();
        [this.session, this.#isWanted] = [undefined, deed.does === 'starts anew'];
        return this.#isWanted ? this.lose() : this.#connection?.end();
    }
  }

  subscribe(to: BareJid): void {
    this.#send(`<presence to="${to}" type="subscribe"/>`);
  }

  /** The server has closed the stream. */
  close(): void {
    if (this.session === undefined) this.#jid = '';
    this.#connection?.end();
  }

  lose(): void {
    if (this.#connection !== undefined) this.#simulation.remark(`${this.person.name} has no connection`);
    this.#connection?.break();
    this.#resumption.suspend();
    [this.#connection, this.#isAuthenticated] = [undefined, false];
    this.#simulation.after(retryMs, () => this.#connect());
  }

  hear(element: Element): void {
    const { name } = element;
    this.#simulation.steps += 1;
    if (name === 'stream:features') return this.#negotiate();
    if (name === 'success') {
      this.#isAuthenticated = true;
      return this.#connection?.begin();
    }
    this.#simulation.tell({ type: 'heard', who: this.person.name, element });
    this.#resumption.receive(element);
  }

  #connect(): void {
    if (!this.#isWanted || this.#connection !== undefined) return;
    const machine = this.#machineFor(this.#attempts);
    this.#attempts += 1;
    if (machine === undefined) return this.lose();
    this.#simulation.remark(`${this.person.name} connects to ${machine.incarnation?.name}`);
    this.#connection = new Connection(this.#simulation, machine, `${this.person.name}${this.#attempts}`, this);
  }

  #negotiate(): void {
    if (this.#isAuthenticated) this.#resumption.negotiate();
    else this.#connection?.write('<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN"/>');
  }

  #nextResource(): string {
    this.sessions += 1;
    const resource = this.person.keepsResource === true ? 'phone' : `r${this.sessions}`;
    this.hasStraySession ||= this.#jid !== '' && this.#jid !== this.session?.jid;
    this.#jid = `${this.account}/${resource}`;
    return resource;
  }

  #begin(unacknowledged: readonly string[]): void {
    this.session = { jid: this.#jid, beliefs: new Map() };
    this.#resumption.send(
      `<presence><status>${this.status}</status></presence>`,
      ...unacknowledged.filter((xml) => xml.includes(' type=')),
    );
    if (this.person.isInRoom === true) this.#enter();
  }

  #enter(): void {
    this.#send(`<presence to="${this.occupant}"><x xmlns="http://jabber.org/protocol/muc"/></presence>`);
  }

  #believe({ beliefs }: Session, presence: Element): void {
    const { from = '', type } = presence.attrs;
    if (type === undefined) return void beliefs.set(from, presence.getChildText('status') ?? '');
    if (type === 'subscribe') this.#send(`<presence to="${from}" type="subscribed"/>`);
    if (type !== 'unavailable' && type !== 'error') return;
    const gone = from === this.occupant ? ROOM : from;
    for (const address of beliefs.keys())
      if (address === gone || address.startsWith(`${gone}/`)) beliefs.delete(address);
    if (gone === ROOM) this.#simulation.after(retryMs, () => this.session?.beliefs === beliefs && this.#enter());
  }

  #tellAcknowledged(xml: string): void {
    const element = parse(xml);
    if (element.attrs.id !== undefined) this.#simulation.tell({ type: 'acknowledged', who: this.person.name, element });
  }

  #send(xml: string): void {
    this.#resumption.send(xml);
    if (!this.isReady) return;
    // Without a request between them, messages go to the store together.
    this.#simulation.after(
      requestMs,
      () => this.isReady && this.unacknowledged.at(-1) === xml && this.#say(requestXml),
    );
  }

  #say(xml: string): void {
    const isTold = xml !== requestXml && !xml.startsWith('<iq id="bind"');
    if (isTold) this.#simulation.tell({ type: 'said', who: this.person.name, element: parse(xml) });
    this.#connection?.write(xml);
  }
}
