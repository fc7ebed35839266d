/** What a person's client does in a cluster: it comes back by any machine, sends again whatever is not acknowledged,
 *  and enters its room again when it is put out. Not here: XMPP itself (../client). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { enableOf, logIn } from '../client/login.ts';
import type { LoginOutcome, LoginRequest } from '../client/login.ts';
import { Session } from '../client/session.ts';
import type { SessionListener } from '../client/session.ts';
import { StreamEnded } from '../client/stream.ts';
import type { ClientStream, Heard } from '../client/stream.ts';
import { View } from '../client/view.ts';
import { plainProfile } from '../generator/settings.ts';
import { requestXml } from '../../random/world/resumption.ts';
import { DOMAIN, ROOM, accountOf } from './plan.ts';
import type { ClientAction, Person } from './plan.ts';
import type { Simulation } from './simulation.ts';

const retryMs = 200;
const requestMs = 30;

const profile = { ...plainProfile, management: 'resumption' } as const;

export function loginOf(localpart: string, resourcepart: string, resume?: string): LoginRequest {
  return { localpart, domain: DOMAIN, resourcepart, profile, agent: '', token: undefined, resume };
}

/** Lets a login fail because its stream has ended, and for no other reason. */
export function ignoreEnd(error: unknown): undefined {
  if (!(error instanceof StreamEnded)) throw error;
}

export class Client {
  readonly person: Person;
  readonly account: BareJid;
  /** The last session that the server has made resumable, unless the client has given it up. */
  session: Session | undefined;
  /** The status of each address that this session takes for available. */
  beliefs = new Map<string, string>();
  /** Whether the session has a connection. */
  isReady = false;
  /** How many sessions the client has bound. */
  sessions = 0;
  status = 0;
  /** The client has left a session open, and does not come back to it. */
  hasStraySession = false;
  /** All messages that the client has sent. */
  readonly messages: { readonly id: string; readonly to: string }[] = [];
  readonly #simulation: Simulation;
  readonly #dial: (attempt: number) => ClientStream | undefined;
  readonly #listener: SessionListener = {
    sent: () => {},
    heard: (session, heard) => this.#hear(session, heard),
    miscounted: (_session, error) => this.#simulation.tell({ type: 'reported', error }),
    nextNumber: () => 0,
  };
  /** The stanzas that wait until the client is ready. */
  readonly #queue: string[] = [];
  #stream: ClientStream | undefined;
  #isWanted = false;
  #attempts = 0;
  #lastId = 0;

  /** @param dial gives undefined where the machine takes no connections */
  constructor(simulation: Simulation, person: Person, dial: (attempt: number) => ClientStream | undefined) {
    [this.#simulation, this.person, this.account, this.#dial] = [simulation, person, accountOf(person.name), dial];
  }

  get unacknowledged(): readonly string[] {
    return [...(this.session?.counts?.left ?? []), ...this.#queue];
  }

  /** The client's occupant JID. */
  get occupant(): string {
    return `${ROOM}/${this.person.name}-${this.session?.jid.split('/')[1]}`;
  }

  do(deed: ClientAction): void {
    const id = `${this.person.name}-${(this.#lastId += 1)}`;
    const stream = this.#stream;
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
        stream?.readAt(0);
        return this.#simulation.after(deed.ms, () => stream?.readAt(Infinity));
      case 'loses the connection':
        return stream?.cut('reset');
      case 'logs in':
        this.#isWanted = true;
        return void this.#connect();
      case 'logs out':
      case 'starts anew':
        // Without its session the client could not mark a stanza as sent again.
        if (!this.isReady || this.unacknowledged.length > 0) return;
        stream?.send(this.session?.counts?.ackXml ?? '');
        [this.session, this.isReady, this.#isWanted] = [undefined, false, deed.does === 'starts anew'];
        return this.#isWanted ? stream?.cut('reset') : stream?.close();
    }
  }

  subscribe(to: BareJid): void {
    this.#send(`<presence to="${to}" type="subscribe"/>`);
  }

  async #connect(): Promise<void> {
    if (!this.#isWanted || this.#stream !== undefined) return;
    const stream = (this.#stream = this.#dial(this.#attempts));
    this.#attempts += 1;
    if (stream === undefined) return this.#retry();
    const { name, keepsResource = false } = this.person;
    const request = loginOf(name, keepsResource ? 'phone' : `r${this.#attempts}`, this.session?.counts?.resumeXml);
    const outcome = await logIn(stream, request).catch(ignoreEnd);
    if (outcome !== undefined) return this.#loggedIn(stream, outcome);
    stream.hangUp();
    this.#retry();
  }

  #retry(): void {
    if (this.#stream !== undefined) this.#simulation.remark(`${this.person.name} has no connection`);
    [this.#stream, this.isReady] = [undefined, false];
    this.#simulation.after(retryMs, () => void this.#connect());
  }

  #loggedIn(stream: ClientStream, { jid, resumption }: LoginOutcome): void {
    if (this.session !== undefined && resumption !== undefined) this.#hear(this.session, resumption);
    if (jid !== undefined) {
      const session = new Session(jid, (this.sessions += 1), stream, new View(), this.#listener);
      session.manage(enableOf(profile));
      session.listen();
    } else if (resumption !== undefined) {
      for (const xml of this.#queue.splice(0)) this.#write(xml);
      this.isReady = true;
      this.session?.resume(stream, resumption);
    }
  }

  #hear(session: Session, heard: Heard): void {
    if (heard === 'disconnected') {
      this.hasStraySession ||= session !== this.session && !session.stream.hasClosingTag;
      this.#retry();
    }
    if (typeof heard === 'string') return;
    this.#simulation.step();
    this.#simulation.tell({ type: 'heard', who: this.person.name, element: heard });
    if (heard.name === 'enabled') this.#begin(session);
    else if (heard.attrs['h'] !== undefined) this.#takeCount(session, heard);
    // The session answers a ping by itself, and that answer awaits its acknowledgement like any stanza.
    else if (heard.attrs.type === 'get')
      this.#simulation.after(requestMs, () => this.isReady && this.#stream?.send(requestXml));
    else if (heard.name === 'presence' && session === this.session) this.#believe(heard);
  }

  /** A new session says its presence anew, and sends the rest of what the last one has left. */
  #begin(session: Session): void {
    const left = this.unacknowledged.filter((xml) => xml.includes(' type='));
    [this.session, this.beliefs, this.isReady] = [session, new Map(), true];
    this.#queue.length = 0;
    for (const xml of [`<presence><status>${this.status}</status></presence>`, ...left]) this.#write(xml);
    if (this.person.isInRoom === true) this.#enter();
    session.stream.send(requestXml);
  }

  #enter(): void {
    this.#send(`<presence to="${this.occupant}"><x xmlns="http://jabber.org/protocol/muc"/></presence>`);
  }

  #believe(presence: Element): void {
    const { beliefs, session } = this;
    const { from = '', type } = presence.attrs;
    if (type === undefined) return void beliefs.set(from, presence.getChildText('status') ?? '');
    if (type === 'subscribe') this.#send(`<presence to="${from}" type="subscribed"/>`);
    if (type !== 'unavailable' && type !== 'error') return;
    const gone = from === this.occupant ? ROOM : from;
    for (const address of beliefs.keys())
      if (address === gone || address.startsWith(`${gone}/`)) beliefs.delete(address);
    if (gone === ROOM) this.#simulation.after(retryMs, () => this.session === session && this.#enter());
  }

  #takeCount(session: Session, count: Element): void {
    const before = session.counts?.left ?? [];
    session.acknowledge(count);
    for (const xml of before.slice(0, before.length - (session.counts?.left.length ?? 0)))
      if (xml.includes(' id='))
        this.#simulation.tell({ type: 'acknowledged', who: this.person.name, element: parse(xml) });
  }

  #send(xml: string): void {
    if (!this.isReady) return void this.#queue.push(xml);
    this.#write(xml);
    // Without a request between them, messages go to the store together.
    this.#simulation.after(
      requestMs,
      () => this.isReady && this.unacknowledged.at(-1) === xml && this.#stream?.send(requestXml),
    );
  }

  #write(xml: string): void {
    this.#simulation.tell({ type: 'said', who: this.person.name, xml });
    this.session?.send(xml);
  }
}
