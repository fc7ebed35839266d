/** One session as its client has it, over one stream after another: what the client has said of itself, what it must
 *  answer, and what it has made of the answers. Spec: RFC 6121 §2, §4, XEP-0045 §7, XEP-0198 §4, §5. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import { Acknowledging, isStanza } from '../../random/world/acknowledging.ts';
import { firstConfigurations, ping, presences, statusOf } from './stanzas.ts';
import type { Content, Iq, PresenceContent } from './stanzas.ts';
import type { ClientStream, Heard } from './stream.ts';
import type { View } from './view.ts';

/** A message that a client has sent. */
export interface Message {
  readonly id: string;
  readonly to: string;
  readonly type: string;
  readonly content: Content;
  /** `account`: for a user, who may not exist. `room`: for all occupants. `occupant`: for one of them. */
  readonly target: 'account' | 'room' | 'occupant';
  /** Another server can recognize its repetition (XEP-0359). */
  readonly hasOriginId?: boolean;
  readonly xml: string;
  from: Session;
  readonly sentAt: number;
  /** When the client learned that the server has it: by an acknowledgement, by the answer to a later request of the
   *  same stream (RFC 6120 §10.1), or by the orderly end of a stream that the server had read that far (§4.4). */
  acceptedAt?: number;
}

/** A message that the embedding program has sent. */
export interface Submission extends Pick<Message, 'id' | 'to' | 'type' | 'content' | 'sentAt'> {
  readonly from: string;
}

/** The stream errors by which a server answers what ends a stream in these histories, after it has read all before. */
const ANSWERS = new Set([undefined, 'not-well-formed', 'unsupported-encoding', 'bad-format']);

/** Who hears what a session does. */
export interface SessionListener {
  /** Each new room gets the default configuration, and so is temporary. Otherwise the next number chooses one. */
  readonly hasDefaultRooms?: boolean;
  sent(message: Message): void;
  accepted?(message: Message): void;
  heard(session: Session, heard: Heard): void;
  /** The server's count of stanzas can't be right. */
  miscounted(session: Session, fault: string): void;
  /** A number that nothing else has. */
  nextNumber(): number;
}

export class Session {
  readonly jid: string;
  /** The full JID, with a number from its second session on. */
  readonly name: string;
  readonly account: string;
  readonly begunAt: number;
  readonly view: View;
  /** The present stream is the last. */
  readonly streams: ClientStream[];
  /** Only with stream management. */
  counts: Acknowledging | undefined;
  /** What it leaves out of its count (`Profile.uncounted`). */
  uncounted: 'answers' | 'all' | undefined;
  /** The priority of the last broadcast presence; undefined while it is not available. */
  priority: number | undefined;
  /** What the last broadcast presence said, as `statusOf` reads it, and when presence or visibility last changed. */
  status = '';
  presenceAt: number | undefined;
  /** When it sent the presence that has its priority. A change of visibility does not send that again. */
  priorityAt: number | undefined;
  /** It awaits the answer to `<session/>`. */
  isEstablishing = false;
  isInvisible = false;
  wasInvisible = false;
  isActive = true;
  hasCarbons = false;
  /** The bare JIDs that it has ever sent directed presence to, and the addresses that it has told that it is there. */
  readonly everDirected = new Set<string>();
  readonly directed = new Set<string>();
  /** The rooms that it has asked to enter, and not left since. */
  readonly rooms = new Set<string>();
  /** By room, when it last asked to enter while it was not inside; and each occupant JID that it has asked for. */
  readonly enteredAt = new Map<string, number>();
  readonly nicks = new Set<string>();
  /** By room, when it last asked to enter or to leave. */
  readonly askedAt = new Map<string, number>();
  /** Requests by their `id`, and how often each was answered. */
  readonly requests = new Map<string, { readonly to: string | undefined; readonly sentAt: number; answers: number }>();
  readonly #listener: SessionListener;
  readonly #waiting = new Map<string, (answer: Element) => void>();
  #unaccepted: Message[] = [];
  /** Without stream management: where in the stream each message ends, and how far the server is known to have read. */
  readonly #offsets = new Map<Message, number>();
  readonly #readOffsets = new Map<string | undefined, number>();

  /** @param number how many sessions the full JID has had, this one included */
  constructor(jid: string, number: number, stream: ClientStream, view: View, listener: SessionListener) {
    this.jid = jid;
    this.name = number > 1 ? `${jid}#${number}` : jid;
    this.account = bareOf(jid);
    this.begunAt = stream.line.loop.now;
    this.streams = [stream];
    this.view = view;
    this.#listener = listener;
  }

  get stream(): ClientStream {
    return this.streams.at(-1) as ClientStream;
  }

  get hasOptedOut(): boolean {
    return (this.priority ?? 0) < 0;
  }

  /** Messages that the server has not acknowledged. */
  get unaccepted(): readonly Message[] {
    return this.#unaccepted;
  }

  /** Begins to read what the present stream brings behind the login. */
  listen(): void {
    this.stream.listen((heard) => this.#hear(heard));
  }

  /** Asks for a session (RFC 3921 §3). */
  establish(): void {
    this.isEstablishing = true;
    this.request(['set', `<session xmlns="${NS.session}"/>`], () => (this.isEstablishing = false));
  }

  /** Sends `<enable/>`, or takes the answer that Bind 2 has brought. */
  manage(enable: string | Element): void {
    this.counts = new Acknowledging();
    if (typeof enable === 'string') this.stream.send(enable);
    else this.#hear(enable);
  }

  /** Sends again what the server has not handled, and goes on over the new stream (XEP-0198 §5). */
  resume(stream: ClientStream, resumed: Element): void {
    this.acknowledge(resumed);
    for (const xml of this.counts?.left ?? []) stream.send(xml);
    stream.send(`<r xmlns="${NS.streamManagement}"/>`);
    this.isActive = true;
    this.streams.push(stream);
    this.listen();
  }

  /** Takes the server's count from `<a/>`, `<resumed/>` or `<failed/>`. */
  acknowledge({ attrs: { h } }: Element): void {
    const { counts } = this;
    if (counts === undefined || h === undefined) return;
    const fault = counts.handled(Number(h));
    if (fault !== undefined) this.#listener.miscounted(this, fault);
    const unhandled = new Set(this.#unaccepted.length > 0 ? counts.left : []);
    this.#accept(({ xml }) => !unhandled.has(xml));
  }

  send(stanza: string): void {
    this.counts?.left.push(stanza);
    this.stream.send(stanza);
  }

  request([type, payload, to]: Iq, answered?: (answer: Element) => void): void {
    const id = `q${this.#listener.nextNumber()}`;
    this.requests.set(id, { to, sentAt: this.stream.line.loop.now, answers: 0 });
    if (answered !== undefined) this.#waiting.set(id, answered);
    this.send(`<iq type="${type}" id="${id}"${to === undefined ? '' : ` to="${to}"`}>${payload}</iq>`);
  }

  /** Sends messages, and asks whether the server has them. */
  write(messages: readonly Message[]): void {
    for (const message of messages) {
      message.from = this;
      this.#unaccepted.push(message);
      this.#listener.sent(message);
      this.send(message.xml);
      if (this.counts === undefined) this.#offsets.set(message, this.stream.line.initiator.output.written);
    }
    if (this.counts !== undefined) this.stream.send(`<r xmlns="${NS.streamManagement}"/>`);
    else this.request(['get', ping], () => this.#accept((message) => messages.includes(message)));
  }

  /** The server is about to be given a reason to end the stream. It must still handle what it has read by now.
   *  @param condition of the stream error that says so */
  noteRead(condition: 'conflict' | 'system-shutdown'): void {
    if (!this.#readOffsets.has(condition)) this.#readOffsets.set(condition, this.stream.bytesTaken);
  }

  /** @param priority undefined for unavailable presence */
  broadcast(priority: number | undefined, content: PresenceContent = 'plain'): void {
    const children = presences[content](content === 'plain' ? 0 : this.#listener.nextNumber());
    this.priority = priority;
    this.presenceAt = this.priorityAt = this.stream.line.loop.now;
    if (priority === undefined) this.endDirected();
    const available = `<presence>${children}<priority>${priority}</priority></presence>`;
    this.status = content === 'plain' ? '' : statusOf(parse(available));
    this.send(priority === undefined ? '<presence type="unavailable"/>' : available);
  }

  /** The client expects the server to tell everybody whom it has told directly that it has gone (RFC 6121 §4.6.3). */
  endDirected(): void {
    this.directed.clear();
    this.rooms.clear();
  }

  requestRoster(): void {
    const query = `<query xmlns="${NS.roster}" ver="${this.view.version ?? ''}"/>`;
    this.request(['get', query], (answer) => this.view.receiveRoster(answer));
  }

  #accept(isAccepted: (message: Message) => boolean): void {
    for (const message of this.#unaccepted.filter(isAccepted)) {
      message.acceptedAt = this.stream.line.loop.now;
      this.#listener.accepted?.(message);
    }
    this.#unaccepted = this.#unaccepted.filter(({ acceptedAt }) => acceptedAt === undefined);
  }

  #isCounted({ name, attrs: { id = '', type } }: Element): boolean {
    if (this.uncounted === undefined || !isStanza(name)) return isStanza(name);
    const isAnswer = name === 'iq' && (type === 'result' || type === 'error') && this.requests.get(id)?.answers === 0;
    return this.uncounted === 'answers' && !isAnswer;
  }

  #hear(heard: Heard): void {
    const { counts, stream } = this;
    if (typeof heard !== 'string' && counts?.isEnabled === true && this.#isCounted(heard)) counts.heard += 1;
    this.#listener.heard(this, heard);
    if (heard === 'closing tag' && counts?.isEnabled === true) stream.send(counts.ackXml);
    if (heard === 'closing tag') {
      const isAnswer = stream.closedAt !== undefined && ANSWERS.has(stream.error);
      const readOffset = this.#readOffsets.get(stream.error) ?? 0;
      this.#accept((message) => isAnswer || (this.#offsets.get(message) ?? Infinity) <= readOffset);
    }
    if (typeof heard === 'string') return;
    switch (heard.name) {
      case 'enabled':
        return void (counts && Object.assign(counts, { isEnabled: true, id: heard.attrs.id }));
      case 'r':
        return stream.send(counts?.ackXml ?? '');
      case 'a':
        return this.acknowledge(heard);
      case 'iq':
        return this.#hearIq(heard);
      case 'presence': {
        const created = this.view.receivePresence(heard);
        const choice = this.#listener.nextNumber() % firstConfigurations.length;
        const form = firstConfigurations[this.#listener.hasDefaultRooms === true ? 0 : choice] as string;
        return created === undefined ? undefined : this.request(['set', form, created]);
      }
    }
  }

  #hearIq(iq: Element): void {
    const { type, id = '', from } = iq.attrs;
    if (type === 'result' || type === 'error') {
      const request = this.requests.get(id);
      if (request !== undefined) request.answers += 1;
      return this.#waiting.get(id)?.(iq);
    }
    if (iq.getChild('query', NS.roster) !== undefined) this.view.receivePush(iq);
    if (this.stream.state === 'open') this.send(`<iq type="result" id="${id}"${from ? ` to="${from}"` : ''}/>`);
  }
}
