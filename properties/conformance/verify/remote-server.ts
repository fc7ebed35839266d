/** A server behind sockets, for one history. After each act it waits at barriers: a marked IQ takes the way of what is
 *  tested. A server processes what comes on a stream in its order (RFC 6120 §10.1), and delivers results to the
 *  resource that they are for (RFC 6121 §8.5.3.1). The end of a stream leaves no mark, and a mark may overtake a
 *  message that waits for the store, so these two are awaited by time. Not here: who logs in (accounts.ts), what is
 *  done and judged (campaign.ts). @module */
import type { Element } from 'ltx';
import { parse } from 'ltx';
import { ELSEWHERE, VISITED } from '../../random/arbitrary/history.ts';
import { beliefsOf } from '../../presence.property.ts';
import { lostResult } from '../server/discrepancy.ts';
import type { Discrepancy } from '../server/discrepancy.ts';
import type { TestedClient, TestedServer } from '../server/tested-server.ts';
import { enableXml, isStanza } from '../../random/world/acknowledging.ts';
import type { Session } from '../../random/world/run.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { Addresses } from './addresses.ts';
import type { AccountsByName, VerifyAccount } from './addresses.ts';
import { Elsewhere } from './elsewhere.ts';
import type { OtherServer } from './other-server.ts';
import { ClientStream, ServerFault, within } from './stream.ts';
import type { Access } from './stream.ts';
import { Transcript } from './transcript.ts';

/** How a history is played. */
export interface PlayOptions {
  readonly access: Access;
  readonly cast: AccountsByName;
  /** Letters and digits that no other history has. */
  readonly tag: string;
  /** Milliseconds between two stanzas of a client, on average. */
  readonly paceMs: number;
  /** The silence that is awaited beside the barriers, for the replay of a failed history. */
  readonly quietMs?: number;
  /** How long others may take to hear of the end of a stream. */
  readonly endMs: number;
  /** How long a mark may take before it counts as lost. */
  readonly markMs: number;
  readonly observed: ObservedBehaviour;
  /** How long the server may take to close a stream; {@link endMs} unless given. */
  readonly closeMs?: number;
  /** The server of another domain, in histories that go there. */
  readonly other?: OtherServer;
  /** The bare JID of a room of the server, in histories that go there. */
  readonly room?: string | undefined;
}

/** The silence that ends an act where no mark gets through. */
const deafQuietMs = 40;
/** The least timeout for a mark, and the timeout that counts as ample: a busy server may need more than the least. */
const [leastMarkMs, muchMs] = [150, 1_000];

/** What a server has been seen to do, in any history. */
export interface ObservedBehaviour {
  /** Whether requests to resources that are gone come back (RFC 6121 §8.5.3.2.3); undefined until there was one. A
   *  server that has returned one is waited for from then on: it may be busy. */
  returnsLost: boolean | undefined;
  /** The number of histories in which the server has lost a mark despite ample time. Each time the next one is waited
   *  for half as long. */
  losses: number;
}

interface ClientConnection {
  readonly jid: string;
  readonly stream: Pick<ClientStream, 'send' | 'gone' | 'isGone' | 'leave' | 'cut'>;
  readonly heard: (Element | 'closed')[];
  hear: (xml: string) => void;
  isOver: boolean;
  /** How many stanzas a resumable session has read (XEP-0198 §4). Its client can't count them: it sees no marks. */
  handled?: number | undefined;
}

/** The acts since the last barrier. */
interface PendingAct {
  readonly by: ClientConnection;
  /** The act changes who sees whom, so any client may send to any other. */
  readonly isSocial: boolean;
}

/** A server, as {@link TestedServer} wants it. */
export class RemoteServer implements TestedServer {
  readonly #options: PlayOptions;
  readonly #addresses: Addresses;
  readonly #lines: ClientConnection[] = [];
  readonly #marks = new Map<string, () => void>();
  #marked = 0;
  #pending: PendingAct | undefined;
  /** How many acts lie since the last barrier; a burst has several. */
  #acts = 0;
  #received = 0;
  #changed = (): void => {};
  /** Clients that no mark has reached: there is nothing to wait for until they send presence. */
  readonly #deaf = new Set<ClientConnection>();
  /** The fault of the first mark that was lost. The history goes on: other theorems may say more of it. */
  fault: string | undefined;
  discrepancy: Discrepancy | undefined;
  readonly transcript: Transcript;
  /** Somebody has asked for a subscription, or changed a roster: there is something to clean up. */
  isMarked = false;
  readonly #elsewhere: Elsewhere | undefined;
  /** The user on the other server: always there for marks, and for messages once the history says so. */
  readonly #visited: ClientConnection;

  constructor(options: PlayOptions) {
    const { cast, access, tag, other } = options;
    this.#options = options;
    this.#addresses = new Addresses(cast, access.domain, tag, other?.domain, options.room);
    this.transcript = new Transcript(this.#addresses);
    const jid = `${VISITED}@${ELSEWHERE}/a`;
    const send = (xml: string): void =>
      void (xml.startsWith('</') || this.#elsewhere?.send(xml, this.#addresses.there(jid)));
    this.#visited = {
      jid,
      stream: { send, gone: new Promise(() => {}), isGone: false, leave: async () => {}, cut() {} },
      heard: [],
      hear: () => {},
      isOver: false,
    };
    this.#elsewhere = other && new Elsewhere(other, this.transcript, (stanza) => this.#hear(this.#visited, stanza));
  }

  /** What the rooms of the other server have heard. */
  get rooms(): readonly Session[] {
    return this.#elsewhere?.rooms ?? [];
  }

  async connect(jid: string, hear: (xml: string) => void): Promise<TestedClient> {
    if (this.#elsewhere !== undefined && jid === this.#visited.jid) return this.#goElsewhere(this.#elsewhere, hear);
    const [name = '', resource = ''] = jid.split(/@localhost\//);
    const stream = await logIn(this.#options.access, this.#options.cast[name as keyof AccountsByName]);
    const line: ClientConnection = { jid, stream, heard: [], hear, isOver: false };
    // Before the binding, so that `stop` ends this connection if that fails.
    this.#lines.push(line);
    this.#addresses.bound(jid, await stream.bind(this.#addresses.resource(resource)));
    this.transcript.add(jid, 'logs in and binds');
    stream.listen((item) => this.#hear(line, item));
    // What the binding brings about may come in a later read, and the next act may cut the connection.
    await this.#reach([[line, line]]);
    return this.#clientOf(line, stream);
  }

  /** Opens a stream on which the account's last detached session is resumed. */
  async connectUnbound(account: string, hear: (xml: string) => void): Promise<TestedClient> {
    const former = this.#lines.findLast(
      ({ jid, isOver, handled }) => jid.startsWith(`${account}/`) && isOver && handled !== undefined,
    );
    const { jid, handled } = former as ClientConnection;
    const stream = await logIn(this.#options.access, this.#options.cast[account.split('@')[0] as keyof AccountsByName]);
    const line: ClientConnection = { jid, stream, heard: [], hear, isOver: false, handled };
    this.#lines.push(line);
    this.transcript.add(jid, 'logs in again');
    stream.listen((item) => this.#hear(line, item));
    return this.#clientOf(line, stream);
  }

  /** No mark may be sent before the answer, and nothing at all on a stream that has resumed no session. */
  async #resume(line: ClientConnection, xml: string): Promise<void> {
    const has = (name: string): boolean => line.heard.some((item) => item !== 'closed' && item.name === name);
    this.#send(line, xml.replace(/ h="\d+"/, ` h="${line.handled}"`));
    await this.until(() => has('resumed') || has('failed'), Math.max(muchMs, this.#options.markMs));
    line.isOver = !has('resumed');
  }

  #send({ jid, stream }: ClientConnection, xml: string): void {
    this.transcript.add(jid, 'sends', xml);
    stream.send(xml);
  }

  #clientOf(line: ClientConnection, { features }: ClientStream): TestedClient {
    return {
      send: (xml) => {
        if (line.isOver || (xml === enableXml && features?.getChild('sm', NS.streamManagement) === undefined)) return;
        if (/ type="(un)?subscribed?"|jabber:iq:roster/.test(xml)) this.isMarked = true;
        this.#pending = { by: line, isSocial: !xml.startsWith('<message') };
        this.#acts += 1;
        if (xml.startsWith('<presence')) this.#deaf.delete(line);
        if (xml.startsWith('<resume')) return this.#resume(line, xml);
        this.#send(line, this.#addresses.sent(xml));
        if (xml.startsWith('</')) return this.#end(line, 'closed');
      },
      cut: () => {
        line.hear = () => {};
        this.transcript.add(line.jid, 'drops its connection');
        return this.#end(line, 'cut');
      },
    };
  }

  #goElsewhere(elsewhere: Elsewhere, hear: (xml: string) => void): TestedClient {
    const line = this.#visited;
    elsewhere.isHome = true;
    line.hear = hear;
    return {
      send: (xml) => {
        if (xml.startsWith('</')) return hear(xml);
        this.#pending = { by: line, isSocial: false };
        this.#send(line, this.#addresses.sent(xml));
      },
      cut: () => {},
    };
  }

  async advance(): Promise<void> {
    const [pending, acts] = [this.#pending, this.#acts];
    [this.#pending, this.#acts] = [undefined, 0];
    if (pending === undefined) return;
    const began = performance.now();
    const { isSocial } = pending;
    const by = pending.by.isOver ? this.#live[0] : pending.by;
    if (by === undefined) return;
    await this.#elsewhere?.meet();
    const others = this.#live.filter((line) => line !== by);
    const beside = isSocial ? others.filter(({ jid }) => jid.split('/')[0] === pending.by.jid.split('/')[0]) : [];
    await this.#reach([by, ...others].map((to) => [by, to]));
    // The stanzas that a client received may have made its other resources send, or other clients answer.
    await this.#reach([
      ...beside.flatMap((from) => others.filter((to) => to !== from).map((to) => [from, to] as const)),
      ...others.map((from) => [from, by] as const),
    ]);
    await this.#quiet();
    const stanzas = 2 * (others.length + 1) + Math.max(0, acts - 1);
    const early = stanzas * this.#options.paceMs - (performance.now() - began);
    if (early > 0) await new Promise((resolve) => setTimeout(resolve, early));
  }

  stop(): void {
    for (const { stream } of this.#lines) stream.cut();
  }

  get #live(): readonly ClientConnection[] {
    return [
      ...this.#lines.filter(({ isOver, stream }) => !isOver && !stream.isGone),
      ...(this.#elsewhere === undefined ? [] : [this.#visited]),
    ];
  }

  /** Sends a mark on each of some ways, and waits for all. */
  async #reach(ways: readonly (readonly [from: ClientConnection, to: ClientConnection])[]): Promise<void> {
    const { markMs, observed } = this.#options;
    await Promise.all(
      ways
        .filter(([, to]) => !this.#deaf.has(to))
        .map(async ([from, to]) => {
          const id = `${this.#options.tag}.${(this.#marked += 1)}`;
          const passed = new Promise<void>((resolve) => this.#marks.set(id, resolve));
          // The server may take a client's mark to itself for its own, so the server is asked instead.
          const xml =
            from === to
              ? `<iq id="${id}" type="get" to="${this.#options.access.domain}"><ping xmlns="${NS.ping}"/></iq>`
              : `<iq id="${id}" type="result" to="${this.#addresses.there(to.jid)}"/>`;
          const entry = this.transcript.add(from.jid, 'sends', xml, true);
          from.stream.send(xml);
          const patienceMs =
            this.fault === undefined ? Math.max(leastMarkMs, markMs / 2 ** observed.losses) : leastMarkMs;
          if (await within(Promise.race([passed, from.stream.gone, to.stream.gone]), patienceMs)) return;
          if (this.fault === undefined && patienceMs >= muchMs) observed.losses += 1;
          this.#deaf.add(to);
          entry.isHidden = false;
          this.discrepancy ??= lostResult(id, from === to ? undefined : from.jid, to.jid);
          this.fault ??=
            from === to
              ? `${from.jid} then asks the server something, and has no answer (RFC 6120 §8.2.3)`
              : `${from.jid} then sends an IQ of type result to ${to.jid}, and it does not arrive (RFC 6121 §8.5.3.1)`;
        }),
    );
  }

  /** Waits until the server has ended a stream, and everybody who believed in its resource has heard of that. */
  async #end(line: ClientConnection, how: 'closed' | 'cut'): Promise<void> {
    const { endMs, closeMs = endMs } = this.#options;
    line.isOver = true;
    this.#pending = { by: line, isSocial: true };
    const isClosed = (): boolean => line.heard.at(-1) === 'closed' || line.stream.isGone;
    if (how === 'closed') await this.until(isClosed, closeMs);
    await line.stream.leave(endMs);
    if (how === 'cut' && line.handled !== undefined) return;
    await this.#elsewhere?.meet();
    await this.until(() => this.#live.every((other) => !beliefsOf(other).believed.includes(line.jid)), endMs);
    await this.#vanished(line, endMs);
  }

  /** Waits until the server knows of no such resource: an IQ to it comes back. */
  async #vanished({ jid }: ClientConnection, endMs: number): Promise<void> {
    const asker = this.#live.find((other) => !this.#deaf.has(other));
    if (asker === undefined) return;
    const { observed } = this.#options;
    if (observed.returnsLost === false) return this.#quiet(deafQuietMs);
    for (let tries = 0; tries < 10; tries += 1) {
      const id = `${this.#options.tag}.${(this.#marked += 1)}`;
      const answered = new Promise<void>((resolve) => this.#marks.set(id, resolve));
      asker.stream.send(`<iq id="${id}" type="get" to="${this.#addresses.there(jid)}"><ping xmlns="${NS.ping}"/></iq>`);
      if (await within(answered, endMs / 10)) return void (observed.returnsLost = true);
    }
    observed.returnsLost ??= false;
  }

  /** Waits until something that clients hear makes a condition true, or the time is over. */
  async until(isSo: () => boolean, ms: number): Promise<void> {
    const come = new Promise<void>((resolve) => {
      this.#changed = () => void (isSo() && resolve());
      this.#changed();
    });
    await within(come, ms);
    this.#changed = () => {};
  }

  async #quiet(quietMs = this.#options.quietMs ?? (this.#deaf.size > 0 ? deafQuietMs : undefined)): Promise<void> {
    for (let before = -1; quietMs !== undefined && before !== this.#received;) {
      before = this.#received;
      await new Promise((resolve) => setTimeout(resolve, quietMs));
    }
  }

  #hear(line: ClientConnection, item: Element | 'closed'): void {
    this.#received += 1;
    if (item !== 'closed' && item.name === 'enabled' && item.attrs.id !== undefined) line.handled = 0;
    if (item !== 'closed' && isStanza(item.name) && line.handled !== undefined) line.handled += 1;
    if (item === 'closed') {
      this.transcript.add(line.jid, 'receives', '</stream:stream>');
      line.heard.push(item);
      line.hear('</stream:stream>');
    } else if (item.name === 'iq') this.#hearIq(line, item);
    else {
      const xml = this.#addresses.heard(item);
      if (xml !== undefined) {
        this.transcript.add(line.jid, 'receives', String(item));
        line.heard.push(parse(xml));
        line.hear(xml);
      }
    }
    this.#changed();
  }

  #hearIq(line: ClientConnection, iq: Element): void {
    const { id = '', type, from } = iq.attrs;
    const mark = this.#marks.get(id);
    if (mark !== undefined && type !== 'get' && type !== 'set') {
      this.#marks.delete(id);
      return mark();
    }
    this.transcript.add(line.jid, 'receives', String(iq));
    if (type === 'get' || type === 'set') {
      const isKnown = iq.getChild('ping', NS.ping) !== undefined || iq.getChild('query', NS.roster) !== undefined;
      const answer = isKnown
        ? 'type="result"/>'
        : `type="error"><error type="cancel"><service-unavailable xmlns="${NS.stanzas}"/></error></iq>`;
      this.#send(line, `<iq id="${id}"${from === undefined ? '' : ` to="${from}"`} ${answer}`);
    }
    const xml = this.#addresses.heard(iq);
    if (xml !== undefined) line.hear(xml);
  }
}

/** Opens a stream for an account, before any resource is bound.
 *  @throws (rejects) ServerFault when the server does not let it in */
export async function logIn(access: Access, { username, password }: VerifyAccount): Promise<ClientStream> {
  const stream = await ClientStream.open(access);
  try {
    await stream.authenticate(username, password);
    return stream;
  } catch (error) {
    stream.cut();
    throw error instanceof ServerFault ? new ServerFault(`${username} can't log in: ${error.message}`) : error;
  }
}
