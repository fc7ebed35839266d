/** A client that does what XEP-0198 asks: it comes back by any machine, resumes its session or binds a new one, and
 *  sends again what was not acknowledged. It enters its room again when it is put out. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { BareJid } from '../../machines/vocabulary.ts';
import { Connection } from './connection.ts';
import type { Machine } from './machine.ts';
import { ROOM, accountOf } from './plan.ts';
import type { ClientAction, Person } from './plan.ts';
import type { Simulation } from './simulation.ts';

const SM = 'xmlns="urn:xmpp:sm:3"';
const retryMs = 200;
const requestMs = 30;

interface Session {
  readonly jid: string;
  readonly id: string;
  received: number;
  acknowledged: number;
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
  /** Whether the client's session has a connection. */
  isReady = false;
  /** The client has left a session open, and does not come back to it. */
  hasStraySession = false;
  unacknowledged: string[] = [];
  /** All messages that the client has sent. */
  readonly messages: { readonly id: string; readonly to: string }[] = [];
  readonly #simulation: Simulation;
  readonly #machineFor: (attempt: number) => Machine | undefined;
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
        this.#say(`<a ${SM} h="${this.session?.received}"/>`);
        [this.session, this.isReady, this.#isWanted] = [undefined, false, deed.does === 'starts anew'];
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
    [this.#connection, this.isReady, this.#isAuthenticated] = [undefined, false, false];
    this.#simulation.after(retryMs, () => this.#connect());
  }

  hear(element: Element): void {
    const { session } = this;
    const { name, attrs } = element;
    this.#simulation.steps += 1;
    if (name === 'stream:features') return this.#negotiate();
    if (name === 'success') {
      this.#isAuthenticated = true;
      return this.#connection?.begin();
    }
    this.#simulation.tell({ type: 'heard', who: this.person.name, element });
    if (attrs['h'] !== undefined) this.#forget(Number(attrs['h']));
    if (name === 'failed') this.#bind();
    else if (name === 'resumed') this.#sendAgain();
    else if (name === 'enabled') this.#begin(attrs.id ?? '');
    else if (attrs.id === 'bind') this.#say(`<enable ${SM} resume="true" max="20"/>`);
    if (!this.isReady || session === undefined) return;
    if (name === 'r') this.#say(`<a ${SM} h="${session.received}"/>`);
    if (['message', 'presence', 'iq'].includes(name)) session.received += 1;
    if (name === 'presence') this.#believe(session, element);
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
    if (!this.#isAuthenticated)
      this.#connection?.write('<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN"/>');
    else if (this.session === undefined) this.#bind();
    else this.#say(`<resume ${SM} previd="${this.session.id}" h="${this.session.received}"/>`);
  }

  #bind(): void {
    this.sessions += 1;
    const resource = this.person.keepsResource === true ? 'phone' : `r${this.sessions}`;
    this.hasStraySession ||= this.#jid !== '' && this.#jid !== this.session?.jid;
    this.#jid = `${this.account}/${resource}`;
    this.#connection?.write(
      '<iq id="bind" type="set"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind">'
        + `<resource>${resource}</resource></bind></iq>`,
    );
  }

  #begin(id: string): void {
    this.session = { jid: this.#jid, id, received: 0, acknowledged: 0, beliefs: new Map() };
    this.unacknowledged = [
      `<presence><status>${this.status}</status></presence>`,
      ...this.unacknowledged.filter((xml) => xml.includes(' type=')),
    ];
    if (this.person.isInRoom === true) this.#enter();
    this.#sendAgain();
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

  #forget(handled: number): void {
    for (const { session } = this; session !== undefined && session.acknowledged < handled; session.acknowledged += 1) {
      const element = parse(this.unacknowledged.shift() ?? '<message id="what was never sent"/>');
      if (element.attrs.id !== undefined)
        this.#simulation.tell({ type: 'acknowledged', who: this.person.name, element });
    }
  }

  #sendAgain(): void {
    this.isReady = true;
    for (const xml of [...this.unacknowledged, `<r ${SM}/>`]) this.#say(xml);
  }

  #send(xml: string): void {
    this.unacknowledged.push(xml);
    if (!this.isReady) return;
    this.#say(xml);
    // Without a request between them, messages go to the store together.
    this.#simulation.after(
      requestMs,
      () => this.isReady && this.unacknowledged.at(-1) === xml && this.#say(`<r ${SM}/>`),
    );
  }

  #say(xml: string): void {
    if (!xml.startsWith('<r ')) this.#simulation.tell({ type: 'said', who: this.person.name, element: parse(xml) });
    this.#connection?.write(xml);
  }
}
