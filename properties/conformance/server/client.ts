/** One session of a client of a checked server, over one connection or several. Spec: XEP-0198 §3 to §5. Not here: when
 *  it acts (play.ts). @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Deed } from '../../random/arbitrary/history.ts';
import { Acknowledging, enableXml, isStanza } from '../../random/world/acknowledging.ts';
import { closingTag, itemOf } from '../../random/world/parse.ts';
import type { Session } from '../../random/world/run.ts';
import type { TestedClient, TestedServer } from './tested-server.ts';

const SM = 'urn:xmpp:sm:3';

/** What a client knows of its session at one moment. */
export interface SessionState extends Session {
  /** `stalled`: its connection is dead, and the server doesn't know. `detached`: the server knows. Both can resume. */
  readonly state: 'connected' | 'stalled' | 'detached' | 'closed' | 'cut' | 'replaced' | 'expired';
  /** Of its available presence; undefined while it is not available. */
  readonly priority: number | undefined;
  readonly hasBeenAvailable: boolean;
  /** The server has accepted the invisible command (XEP-0186), or a privacy list that denies presence (XEP-0126). */
  readonly isInvisible: boolean;
  readonly hasList: boolean;
  /** How many items of `heard` the server knows to be received. */
  readonly confirmed: number;
  /** The ids of its messages that the server has acknowledged. */
  readonly handedOver: readonly number[];
  /** The first wrong or missing answer of stream management. */
  readonly fault: string | undefined;
}

export const rosterGet = (id: string): string => `<iq type="get" id="${id}"><query xmlns="${NS.roster}"/></iq>`;

export const isAway = ({ state }: Pick<SessionState, 'state'>): boolean => state === 'stalled' || state === 'detached';

/** Names a stanza that a resumption must repeat. Later presence of its sender may stand in for it, and the server may
 *  give up its own requests. Messages have rules of their own (custody.ts). */
function repeatable(item: Element | 'closed'): string | undefined {
  if (item === 'closed') return undefined;
  const { from, type, id } = item.attrs;
  if (item.name === 'presence') return `the presence of ${from}`;
  return item.name === 'iq' && (type === 'result' || type === 'error') ? `the answer to the iq "${id}"` : undefined;
}

export class Client implements Session {
  readonly jid: string;
  readonly heard: (Element | 'closed')[] = [];
  state: SessionState['state'] = 'connected';
  priority: number | undefined;
  readonly #server: TestedServer;
  readonly #onHeard: (item: Element | 'closed', xml: string) => void;
  #connection: TestedClient | undefined;
  /** What is written to a connection that a resumable session has lost is not heard. */
  #reading = { isLost: false };
  #hasBeenAvailable = false;
  #isInvisible = false;
  #hasList = false;
  #counts: Acknowledging | undefined;
  #acknowledged = { stanzas: 0, items: 0 };
  #awaited: 'enabled' | 'a' | 'resumed' | undefined;
  #fault: string | undefined;
  readonly #requests: Element[] = [];
  /** What was written to a stalled connection, and has not come again. */
  readonly #missed = new Set<string>();
  /** For the id of each message, its number among the counted stanzas; and the server's latest count. */
  readonly #numbers = new Map<number, number>();
  #handled = 0;

  constructor(server: TestedServer, jid: string, onHeard: (item: Element | 'closed', xml: string) => void) {
    this.#server = server;
    this.jid = jid;
    this.#onHeard = onHeard;
  }

  /** To be taken when the server has come to rest, since an answer that has not come counts as missing. */
  snapshot(): SessionState {
    if (this.#awaited !== undefined) this.#fault ??= `${this.jid} waits in vain for <${this.#awaited}/>`;
    const [missed] = this.state === 'connected' ? this.#missed : [];
    if (missed !== undefined) this.#fault ??= `${this.jid} resumes, and does not get ${missed}, which it has missed`;
    return {
      jid: this.jid,
      heard: [...this.heard],
      state: this.state,
      priority: this.priority,
      hasBeenAvailable: this.#hasBeenAvailable,
      isInvisible: this.#isInvisible,
      hasList: this.#hasList,
      confirmed: this.#counts === undefined ? this.heard.length : this.#acknowledged.items,
      handedOver: [...this.#numbers].flatMap(([id, number]) => (number <= this.#handled ? id : [])),
      fault: this.#fault,
    };
  }

  async connect(): Promise<void> {
    this.#connection = await this.#server.connect(this.jid, this.#reader());
  }

  /** Sends the stanzas of a deed.
   *  @param id that of its message, if it is one */
  async perform(deed: Deed, stanzas: readonly string[], id = 0): Promise<void> {
    if (deed.do === 'message' && this.#counts !== undefined) this.#numbers.set(id, this.#counts.sent + 1);
    if (deed.do === 'available') [this.priority, this.#hasBeenAvailable] = [deed.priority, true];
    if (deed.do === 'unavailable') this.priority = undefined;
    for (const stanza of stanzas) await this.send(stanza);
  }

  async send(stanza: string): Promise<void> {
    this.#counts?.left.push(stanza);
    await this.#connection?.send(stanza);
  }

  async close(): Promise<void> {
    this.state = 'closed';
    await this.#connection?.send(closingTag);
  }

  async cut(): Promise<void> {
    this.stall();
    this.state = isAway(this) ? 'detached' : 'cut';
    await this.release();
  }

  /** Only a resumable session stalls: any other may lose messages that way. */
  stall(): void {
    if (this.#counts?.id === undefined) return;
    this.#reading.isLost = true;
    this.state = 'stalled';
  }

  /** The server has crashed, so there is no connection left to end. */
  abandon(): void {
    this.#reading.isLost = true;
    this.#connection = undefined;
    this.state = 'expired';
  }

  /** Sends over a stalled connection. An acknowledgement covers only a part of what the server has written. */
  async sendLate(what: 'acknowledgement' | 'request'): Promise<void> {
    if (this.state !== 'stalled' || this.#counts === undefined) return;
    if (what === 'request') return this.send(rosterGet('late'));
    this.#confirm(this.#counts, undefined);
    await this.#connection?.send(this.#counts.ackXml);
  }

  /** Ends the connection, if it still has one. */
  async release(): Promise<void> {
    const connection = this.#connection;
    this.#connection = undefined;
    await connection?.cut();
  }

  async enable(): Promise<void> {
    if (this.#counts !== undefined) return;
    this.#counts = new Acknowledging();
    this.#acknowledged.items = this.heard.length;
    this.#awaited = 'enabled';
    await this.#connection?.send(enableXml);
  }

  /** Acknowledges all that it has heard, and asks the server to do the same. */
  async acknowledge(): Promise<void> {
    if (this.#counts === undefined) return;
    this.#confirm(this.#counts, 'a');
    await this.#connection?.send(this.#counts.ackXml);
    await this.#connection?.send(`<r xmlns="${SM}"/>`);
  }

  /** @param stalls the new connection loses all that is written to it
   *  @returns the former connection, if the server has not been told of its end */
  async resume(stalls: boolean): Promise<TestedClient | undefined> {
    const [former, counts] = [this.#connection, this.#counts as Acknowledging];
    this.#connection = await this.#server.connectUnbound?.(this.jid.replace(/\/.*/, ''), this.#reader());
    this.state = 'connected';
    if (stalls) this.stall();
    this.#confirm(counts, stalls ? undefined : 'resumed');
    await this.#connection?.send(counts.resumeXml);
    return former;
  }

  /** Answers the server's pings and `<r/>`, so that a long wait doesn't end the session. It confirms nothing new. */
  async answerRequests(): Promise<void> {
    for (const { name, attrs } of this.#requests.splice(0)) {
      if (name === 'r') await this.#connection?.send(`<a xmlns="${SM}" h="${this.#acknowledged.stanzas}"/>`);
      else await this.send(`<iq type="result" id="${attrs.id}" to="${attrs.from ?? 'localhost'}"/>`);
    }
  }

  #confirm(counts: Acknowledging, awaited: 'a' | 'resumed' | undefined): void {
    this.#acknowledged = { stanzas: counts.heard, items: this.heard.length };
    this.#awaited = awaited;
  }

  #reader(): (xml: string) => void {
    const reading = (this.#reading = { isLost: false });
    return (xml) => {
      if (reading.isLost && this.state !== 'stalled') return;
      const item = itemOf(xml);
      const name = repeatable(item);
      if (name !== undefined) this.#missed[reading.isLost ? 'add' : 'delete'](name);
      if (reading.isLost) return;
      this.heard.push(item);
      if (item !== 'closed' && item.name === 'iq') this.#noteIq(item);
      if (item !== 'closed' && this.#counts !== undefined) this.#count(item, this.#counts);
      this.#onHeard(item, xml);
    };
  }

  #noteIq(iq: Element): void {
    const { id, type } = iq.attrs;
    if (type === 'get' && iq.getChild('ping', NS.ping) !== undefined) this.#requests.push(iq);
    if (id === 'list') this.#hasList = type === 'result';
    if (id === 'invisible' && type === 'result') this.#isInvisible = true;
    // A client that becomes visible has to send initial presence again (XEP-0186 §3.2).
    if (id === 'visible' && type === 'result' && this.#isInvisible) {
      this.#isInvisible = false;
      this.priority = undefined;
    }
  }

  #count(element: Element, counts: Acknowledging): void {
    const { name, attrs } = element;
    if (isStanza(name) && counts.isEnabled) counts.heard += 1;
    if (name === 'r') this.#requests.push(element);
    if (name === 'a') this.#handled = Number(attrs.h);
    if (name === 'failed') this.#fault ??= `${this.jid} hears <failed/> instead of <${this.#awaited}/>`;
    if (name !== this.#awaited) return;
    this.#awaited = undefined;
    if (name === 'enabled') {
      counts.isEnabled = true;
      counts.id = attrs.resume === 'true' || attrs.resume === '1' ? attrs.id : undefined;
      if (counts.id === undefined) this.#fault ??= `the server does not let ${this.jid} resume its session`;
    } else if (attrs.h !== String(counts.sent))
      this.#fault ??= `${this.jid} has sent ${counts.sent} stanzas, and hears <${name} h="${attrs.h}"/>`;
  }
}
