/** A push service, which is a component of its server, and what a device knows of its registration there. Spec:
 *  XEP-0357 §5 to §7, XEP-0114. @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { shakeHands } from './scripted-peers.ts';
import type { Session } from './session.ts';
import { StreamEnded } from './stream.ts';
import type { ClientStream, Heard } from './stream.ts';

/** One notification, as the service has read it. */
export interface Notification {
  /** The address that it was sent to. */
  readonly service: string;
  /** The device's account and name, as in a full JID. */
  readonly node: string;
  readonly sender: string;
  /** Empty for a silent notification. */
  readonly text: string;
  /** The fields of its summary and of its publish options, by name. */
  readonly summary: Readonly<Record<string, string>>;
  readonly options: Readonly<Record<string, string>> | undefined;
  readonly at: number;
}

export class PushService {
  readonly domain: string;
  /** Told each notification. Gives the `<error/>` that refuses it, or undefined to accept it. */
  onRequest: ((notification: Notification) => string | undefined) | undefined;
  #stream: ClientStream | undefined;
  #readySince = Infinity;
  readonly #notified: (notification: Notification) => void;

  /** @param domain that of its server */
  constructor(domain: string, notified: (notification: Notification) => void) {
    this.domain = domain;
    this.#notified = notified;
  }

  get isOpen(): boolean {
    return this.#stream?.state === 'open' && this.#stream.releasedAt === undefined;
  }

  /** Since when it has read all that its server has sent it. */
  get readySince(): number {
    return this.isOpen ? this.#readySince : Infinity;
  }

  connect(stream: ClientStream): void {
    this.#stream = stream;
    this.#readySince = Infinity;
    shakeHands(stream, `push.${this.domain}`).then(
      ({ name }) => {
        if (name === 'handshake') this.#readySince = stream.line.loop.now;
        stream.listen((heard) => this.#hear(stream, heard));
      },
      (error: unknown) => (error instanceof StreamEnded ? undefined : Promise.reject(error)),
    );
  }

  /** Its connection is reset. */
  cut(): void {
    this.#stream?.cut('reset');
  }

  /** Sends a stanza of its own. */
  send(stanza: string): void {
    this.#stream?.send(stanza);
  }

  #hear(stream: ClientStream, heard: Heard): void {
    if (typeof heard === 'string' || heard.name !== 'iq') return;
    const { id, from, to } = heard.attrs;
    const addressed = `id="${id}" from="${to}" to="${from}"`;
    const notification = notificationIn(heard, stream.line.loop.now);
    const error = notification && this.onRequest?.(notification);
    if (error !== undefined) return stream.send(`<iq type="error" ${addressed}>${error}</iq>`);
    stream.send(`<iq type="result" ${addressed}/>`);
    if (notification !== undefined) this.#notified(notification);
  }
}

export function notificationIn(request: Element, at: number): Notification | undefined {
  const pubsub = request.getChild('pubsub', NS.pubsub);
  const publish = pubsub?.getChild('publish');
  const notification = publish?.getChild('item')?.getChild('notification', NS.push);
  if (notification?.getChild('x') === undefined) return undefined;
  const form = pubsub?.getChild('publish-options');
  const [summary, options] = [fieldsIn(notification), form && fieldsIn(form)];
  const { 'last-message-sender': sender = '', 'last-message-body': text = '' } = summary;
  const [service, node] = [request.attrs.to ?? '', publish?.attrs.node ?? ''];
  return { service, node, sender, text, summary, options, at };
}

function fieldsIn(parent: Element): Record<string, string> {
  const fields = parent.getChild('x', NS.dataForms)?.getChildren('field') ?? [];
  return Object.fromEntries(fields.map((field) => [field.attrs['var'] ?? '', field.getChildText('value') ?? '']));
}

export class Registration {
  readonly node: string;
  /** `unsure` while a request is under way, and after one has failed or raced with something. */
  state: 'on' | 'off' | 'unsure' = 'off';
  changedAt = -1;
  /** When the last request was sent. A slow client reads its answer long after it has taken effect. */
  requestedAt = -1;
  /** The full JID of the session that sent it. */
  requestedBy: string | undefined;
  /** What the service wants with each notification; empty for nothing. */
  secret = '';
  readonly #service: string;
  #changes = 0;
  #unanswered = 0;

  constructor(node: string, service: string) {
    this.node = node;
    this.#service = service;
  }

  /** Enables or disables notifications. */
  request(session: Session, isOn: boolean): void {
    const isAlone = (this.#unanswered += 1) === 1;
    const { loop } = session.stream.line;
    const settle = this.doubt(loop.now);
    this.requestedAt = loop.now;
    this.requestedBy = session.jid;
    const start = `<${isOn ? 'enable' : 'disable'} xmlns="${NS.push}" jid="${this.#service}" node="${this.node}"`;
    const field = `<field var="secret"><value>${this.secret}</value></field>`;
    const form = `<x xmlns="${NS.dataForms}" type="submit">${field}</x>`;
    const payload = isOn && this.secret !== '' ? `${start}>${form}</enable>` : `${start}/>`;
    session.request(['set', payload], ({ attrs: { type } }) => {
      this.#unanswered -= 1;
      if (isAlone && type === 'result') settle(isOn ? 'on' : 'off', loop.now);
    });
  }

  /** Something is under way that may change the registration.
   *  @returns tells what has come of it; that counts only if nothing else has begun since */
  doubt(now: number): (state: 'on' | 'off', at: number) => void {
    const change = (this.#changes += 1);
    Object.assign(this, { state: 'unsure', changedAt: now });
    return (state, at) => void (change === this.#changes && Object.assign(this, { state, changedAt: at }));
  }
}
