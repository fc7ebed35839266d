/** The clients of one server in the hands of a schedule: what each says, and what it hears. Not here: whose turn it is
 *  (world.ts, ../federated/world.ts), what a client keeps for its return (returns.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Channel, Input, StreamId } from '../../../src/core/input.ts';
import { enableXml } from '../../world/acknowledging.ts';
import { parse } from '../../world/parse.ts';
import { bareOf, stanzaOf } from './programme.ts';
import type { Client, Deed } from './programme.ts';
import * as returns from './returns.ts';
import { heardIn, isAway } from './run.ts';
import type { Heard, Session } from './run.ts';
import type { Leaving } from './slow-store.ts';

const channel: Channel = { secure: true, startTls: false, tlsRequired: true, mechanisms: ['PLAIN'], channelBindings: [] };

/** Deeds that are left out of a run. */
export type Erasure = (client: Client, deed: Deed) => boolean;

/** The server, as its clients see it. */
export interface Served {
  readonly domain: string;
  /** Takes one input, and does what it calls for. */
  step(input: Input): void;
  /** How many steps there have been. */
  steps(): number;
}

/** All clients of one server. */
export class Clients {
  readonly sessions: Session[] = [];
  readonly #server: Served;
  /** The session that a client has, by its device and full JID. */
  readonly #current = new Map<string, Session>();
  readonly #byStream = new Map<StreamId, Session>();
  /** Who has asked for a session over a stream, and has no answer yet. */
  readonly #asking = new Map<StreamId, Client>();
  /** Streams whose transports have died, which the server does not know. */
  readonly dead = new Set<StreamId>();
  #streams = 0;
  /** What clients do about what they have heard, once the step is over. */
  #reactions: (() => void)[] = [];

  constructor(server: Served) {
    this.#server = server;
  }

  /** Whether a deed has its moment: once the resource is bound; to connect, while there is no session, or one has no stream; to come back, while there is
   *  one to come back to. A client whose stream the server has closed does nothing more. */
  mayDo(client: Client, deed: Deed): boolean {
    const session = this.#current.get(nameOf(client));
    if (deed.do === 'connect') return session === undefined || isAway(session);
    if (session?.boundAt === undefined) return false;
    return deed.do === 'resume' ? session.acknowledged?.counts.id !== undefined : deed.do !== 'close' || !isAway(session);
  }

  /** Does it; where there is no session, nothing.
   *  @param id names a message or an iq, and no other of the programme */
  do(client: Client, deed: Deed, id: string): void {
    const session = this.#current.get(nameOf(client));
    if (deed.do === 'connect') {
      if (session === undefined || isAway(session)) this.#bind(client, this.#open(client.jid));
    } else if (deed.do === 'together') {
      for (const [place, each] of deed.deeds.entries()) this.do(client, each, `${id}-${place}`);
    } else if (session !== undefined) {
      if (deed.do === 'resume') this.#resume(client, session);
      else this.say(session, deed, id);
    }
  }

  /** Opens a stream and authenticates. */
  #open(jid: string): StreamId {
    const stream = `s${this.#streams}`;
    this.#streams += 1;
    const header = { wellNamed: true, xmlns: 'jabber:client', to: this.#server.domain, version: '1.0' };
    const entropy = stream.padEnd(32, '-');
    this.#server.step({ type: 'stream.opened', stream, channel });
    this.#server.step({ type: 'stream.header', stream, header, entropy });
    this.#write(stream, '<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN"/>');
    this.#server.step({ type: 'sasl.succeeded', stream, account: bareOf(jid) as BareJid });
    this.#server.step({ type: 'stream.header', stream, header, entropy });
    return stream;
  }

  #bind(client: Client, stream: StreamId): void {
    const { jid } = client;
    const session: Session = { jid, stream, said: [], heard: [], boundAt: undefined, endedAt: undefined, wasCut: false };
    this.sessions.push(session);
    this.#current.set(nameOf(client), session);
    this.#byStream.set(stream, session);
    this.#write(stream, `<iq id="bind" type="set"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"><resource>${jid.slice(bareOf(jid).length + 1)}</resource></bind></iq>`);
  }

  #resume(client: Client, session: Session): void {
    const { acknowledged } = session;
    if (acknowledged === undefined) return;
    this.#vanish(session, this.#server.steps());
    for (const [asked, by] of this.#asking) if (by === client && this.#asking.delete(asked)) this.dead.add(asked);
    const stream = this.#open(client.jid);
    this.#byStream.set(stream, session);
    this.#asking.set(stream, client);
    this.#write(stream, acknowledged.counts.resumeXml);
  }

  /** Says something over a session. */
  say(session: Session, deed: Deed, id: string): void {
    const at = this.#server.steps() + 1;
    session.said.push({ at, deed, id });
    switch (deed.do) {
      case 'close':
      case 'cut': return this.#end(session, deed.do, at);
      case 'vanish': return this.#vanish(session, at);
      case 'enable':
        returns.begin(session);
        return this.#write(session.stream, enableXml);
      case 'acknowledge': return this.#acknowledge(session);
      case 'request': return this.#write(session.stream, '<r xmlns="urn:xmpp:sm:3"/>');
      case 'conceal':
        for (const query of [listOf(deed.of), '<active name="hidden"/>']) this.#sayStanza(session, `<iq id="${id}" type="set"><query xmlns="jabber:iq:privacy">${query}</query></iq>`);
        return undefined;
      default: {
        const stanza = stanzaOf(deed, id);
        if (stanza !== undefined) this.#sayStanza(session, stanza);
      }
    }
  }

  #sayStanza(session: Session, xml: string): void {
    if (returns.keep(session, xml)) this.#write(session.stream, xml);
  }

  #acknowledge(session: Session): void {
    const { acknowledged, stream, heard } = session;
    if (acknowledged === undefined || isAway(session)) return;
    if (session.endedAt === undefined) acknowledged.confirmed = heard.length;
    this.#write(stream, acknowledged.counts.ackXml);
  }

  #vanish(session: Session, at: number): void {
    if (!isAway(session)) this.dead.add(session.stream);
    returns.leave(session, at);
  }

  #end(session: Session, how: 'close' | 'cut', at: number): void {
    const { stream, acknowledged } = session;
    this.dead.delete(stream);
    if (how === 'cut' && acknowledged?.counts.id !== undefined) returns.leave(session, at);
    else {
      // Or what it has heard would come again.
      this.#acknowledge(session);
      this.#leave(session);
      session.endedAt ??= this.#server.steps() + 1;
      session.wasCut = how === 'cut';
    }
    this.#server.step({ type: how === 'cut' ? 'stream.lost' : 'stream.ended', stream });
  }

  #write(stream: StreamId, xml: string): void {
    this.#server.step({ type: 'stream.element', stream, element: parse(xml) });
  }

  /** The sessions that their client has not ended yet. */
  *unended(): Generator<Session> {
    for (const session of this.sessions) if (!session.wasCut && session.said.at(-1)?.deed.do !== 'close' && !isAway(session)) yield session;
  }

  /** The server has ended a session; its client may not know. */
  noteEnd(jid: string): void {
    const session = this.sessions.find((each) => each.jid === jid && each.acknowledged !== undefined && each.endedAt === undefined);
    if (session !== undefined) session.endedAt = this.#server.steps();
  }

  /** Takes a first-level element that the server has sent; false when the stream is no client's. */
  hear(stream: StreamId, xml: string): boolean {
    const session = this.#byStream.get(stream);
    if (session === undefined) return false;
    const heard = heardIn(xml, this.#server.steps());
    const client = this.#asking.get(stream);
    if (client !== undefined) this.#hearAnswer(client, session, stream, heard);
    else if (stream !== session.stream) session.acknowledged?.strays.push(heard);
    else if (!returns.take(session, heard)) this.#answer(session, heard);
    else if (session.boundAt !== undefined) session.heard.push(heard);
    else if (heard.id === 'bind' && heard.type === 'result') session.boundAt = this.#server.steps();
    return true;
  }

  #answer(session: Session, { name }: Heard): void {
    if (name === 'r') this.#reactions.push(() => this.#acknowledge(session));
  }

  /** What comes of a request for a session; where it is not to be had, the client binds anew. */
  #hearAnswer(client: Client, session: Session, stream: StreamId, heard: Heard): void {
    if (heard.name !== 'resumed' && heard.name !== 'failed') return;
    this.#asking.delete(stream);
    const left = heard.name === 'resumed' ? returns.goOn(session, stream, heard) : returns.giveUp(session, heard);
    this.#reactions.push(() => {
      if (heard.name === 'failed' && this.#current.get(nameOf(client)) === session) this.#bind(client, stream);
      for (const said of left) this.#write(stream, said);
    });
  }

  /** Clients do what the step that is over calls for. */
  react(): void {
    for (let next = this.#reactions.shift(); next !== undefined; next = this.#reactions.shift()) next();
  }

  /** Takes the server's closing tag; false when the stream is no client's. */
  hearClosed(stream: StreamId): boolean {
    const session = this.#byStream.get(stream);
    if (session === undefined) return false;
    this.#asking.delete(stream);
    if (stream !== session.stream || isAway(session)) return true;
    session.heard.push({ at: this.#server.steps(), name: 'closed', from: '', to: '', type: undefined, id: '', isDelayed: false, xml: '' });
    session.endedAt ??= this.#server.steps();
    this.#leave(session);
    return true;
  }

  #leave(session: Session): void {
    for (const [name, current] of this.#current) if (current === session) this.#current.delete(name);
  }

  /** What is sent over a stream that lives leaves in the end; of one that has ended, that is not certain. */
  leavingOf(stream: StreamId): Leaving {
    const session = this.#byStream.get(stream);
    if (session === undefined || session.wasCut) return ['fail'];
    return session.endedAt === undefined ? ['sent'] : ['sent', 'fail'];
  }
}

/** A privacy list by which somebody hears nothing of one's presence (XEP-0016 §2.11). */
const listOf = (jid: string): string => `<list name="hidden"><item type="jid" value="${jid}" action="deny" order="1"><presence-out/></item></list>`;

const nameOf = ({ jid, device = '' }: Client): string => `${device} ${jid}`;
