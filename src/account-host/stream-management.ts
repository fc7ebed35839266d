/** Stream management for one session of `createAccounts`: the counts, the queue, and the events that follow from them.
 *  Spec: XEP-0198 §3 to §5. Not here: the rules of counting (machines/resource/acknowledged.ts). @module */
import { isWithin, stepAcknowledged } from '../../machines/resource/acknowledged.ts';
import type { AnyAcknowledgedEvent } from '../../machines/resource/acknowledged.ts';
import type { AccountsEvent } from './api.ts';

const XMLNS = 'xmlns="urn:xmpp:sm:3"';
const UNEXPECTED = `<failed ${XMLNS}><unexpected-request xmlns="urn:ietf:params:xml:ns:xmpp-stanzas"/></failed>`;

/** What joins stream management to your server. */
export interface StreamManagementOptions {
  /** The session's id. The client names it to resume, so it must be unpredictable, such as a UUID. */
  readonly session: string;
  /** Writes to the session's present socket, if that is open. */
  write(xml: string): unknown;
  /** Passes an event to `accounts.send` for the session's user, and returns the result. */
  send(event: AccountsEvent<never>): boolean | undefined;
  /** `limit` stanzas are unacknowledged. End the session, with the stream error `resource-constraint`. */
  onOverflow(): unknown;
  /** 2,000 unless given. It bounds presence and iq, which the accounts don't count. */
  readonly limit?: number | undefined;
}

/** The server's end of XEP-0198 for one session. Until the client enables it, stanzas only pass through. */
export interface StreamManagement {
  /** Writes a stanza, and keeps it until it is acknowledged.
   *  @param number that of the effect `write`, for a message */
  write(xml: string, number?: number): void;
  /** Call it for each stanza of the client, in their order.
   *  @returns the `onSafe` for a message; for another stanza, call it yourself. Only then is the stanza acknowledged */
  accept(): () => void;
  /** Takes the client's `<enable/>`, `<r/>` or `<a/>`, and answers it.
   *  @throws RangeError for an `h` that the client can't have counted; end its stream */
  receive(name: string, attributes: Readonly<Record<string, string | undefined>>): void;
  /** Takes the `h` of a `<resume/>`, once you have checked that the session is this user's. Don't call it from
   *  within an effect.
   *  @param attach makes the new socket the session's, and closes the old one
   *  @returns false if the session can't be resumed; answer with `<failed/>`
   *  @throws RangeError as `receive` does */
  resume(h: string | undefined, attach: () => unknown): boolean;
  /** Carries out these two effects. */
  perform(effect: 'requestAck' | 'deliverQueue'): void;
}

/** Counts, acknowledges and repeats the stanzas of one session (XEP-0198), and tells the accounts which messages have
 *  arrived. Make one at each binding. It has no timers, so just forget it at `closeRoute`.
 *  @throws TypeError if an option is missing; RangeError for a `limit` that is not a whole number from 2 on
 *  @example
 *  const events: object[] = [];
 *  const send = (event: object) => events.push(event) > 0;
 *  const stream = createStreamManagement({ session: 's1', send, write() {}, onOverflow() {} });
 *  stream.receive('enable', {});
 *  stream.write('<presence/>');
 *  stream.write('<message/>', 1);
 *  stream.receive('a', { h: '2' });
 *  events.at(-1); // { type: 'messages.received', session: 's1', upTo: 1 } */
export function createStreamManagement(options: StreamManagementOptions): StreamManagement {
  if (typeof options?.session !== 'string') throw new TypeError('createStreamManagement needs the id of a `session`.');
  for (const name of ['write', 'send', 'onOverflow'] as const)
    if (typeof options[name] !== 'function')
      throw new TypeError(`createStreamManagement needs the function \`${name}\`.`);
  const { limit = 2_000 } = options;
  if (!Number.isInteger(limit) || limit < 2) throw new RangeError('limit must be a whole number from 2 on.');
  return new ManagedStream(options, limit);
}

class ManagedStream implements StreamManagement {
  readonly #options: StreamManagementOptions;
  readonly #limit: number;
  #state = stepAcknowledged.initial;
  readonly #unacknowledged: { readonly xml: string; readonly number: number | undefined }[] = [];
  /** The `number` of the last message that is acknowledged. */
  #upTo = 0;
  /** The client's stanzas and requests that wait until its earlier messages are safe. */
  readonly #pending: { isDue: boolean; readonly type: 'stanza.handled' | 'ack.requested' }[] = [];
  #attach: (() => unknown) | undefined;

  constructor(options: StreamManagementOptions, limit: number) {
    this.#options = options;
    this.#limit = limit;
  }

  get #isEnabled(): boolean {
    return !this.#state.hasTag('off');
  }

  /** The session's id as the value of an attribute. */
  get #id(): string {
    return this.#options.session.replaceAll(/["&<]/g, (character) => `&#${character.charCodeAt(0)};`);
  }

  write(xml: string, number?: number): void {
    if (!this.#isEnabled) return void this.#options.write(xml);
    const length = this.#unacknowledged.push({ xml, number });
    try {
      this.#options.write(xml);
    } finally {
      // A socket that throws must not put the count out of step with the queue.
      this.#advance({ type: 'stanza.written' });
      if (length === this.#limit) this.#options.onOverflow();
    }
  }

  accept(): () => void {
    return this.#isEnabled ? this.#enqueue('stanza.handled') : () => {};
  }

  receive(name: string, { h, resume }: Readonly<Record<string, string | undefined>>): void {
    if (name === 'enable' && !this.#isEnabled) this.#enable(resume === 'true' || resume === '1');
    else if (name === 'r' && this.#isEnabled) this.#enqueue('ack.requested')();
    else if (name === 'a' && this.#isEnabled) this.#acknowledge(h);
    else this.#options.write(UNEXPECTED);
  }

  resume(h: string | undefined, attach: () => unknown): boolean {
    if (!this.#isEnabled) return false;
    this.#acknowledge(h);
    this.#attach = attach;
    return this.#options.send({ type: 'session.resumed', session: this.#options.session }) === true;
  }

  perform(effect: 'requestAck' | 'deliverQueue'): void {
    if (effect === 'requestAck')
      return this.#advance({ type: this.#state.hasTag('asking') ? 'receipt.due' : 'ack.wanted' });
    const { handled, acked } = this.#state.context;
    // The client sends again what `<resumed/>` doesn't count, so that must not be counted later.
    this.#pending.length = 0;
    this.#attach?.();
    this.#options.write(`<resumed ${XMLNS} previd="${this.#id}" h="${handled}"/>`);
    // The machine hears of the loss only now, so that it has counted what was written without a socket.
    this.#advance({ type: 'stream.lost' });
    this.#advance({ type: 'stream.resumed', h: acked });
  }

  #enable(isResumable: boolean): void {
    this.#advance({ type: 'counting.begun', modulus: 2 ** 32, window: Math.floor(this.#limit / 2) });
    this.#options.write(`<enabled ${XMLNS}${isResumable ? ` id="${this.#id}" resume="true"` : ''}/>`);
    this.#options.send({ type: isResumable ? 'resumption.enabled' : 'acks.enabled', session: this.#options.session });
  }

  #acknowledge(h = ''): void {
    const { context } = this.#state;
    if (!/^\d{1,10}$/.test(h) || !isWithin(context, Number(h)))
      throw new RangeError(`h must be from ${context.acked} to ${context.sent}`);
    this.#advance({ type: 'ack.received', h: Number(h) });
    // Even one that covers no message is the receipt of those from before `<enabled/>` (DESIGN D22).
    this.#options.send({ type: 'messages.received', session: this.#options.session, upTo: this.#upTo });
  }

  #enqueue(type: 'stanza.handled' | 'ack.requested'): () => void {
    const own = { isDue: false, type };
    this.#pending.push(own);
    return () => {
      own.isDue = true;
      for (let next = this.#pending[0]; next?.isDue === true; next = this.#pending[0]) {
        this.#pending.shift();
        this.#advance({ type: next.type });
      }
    };
  }

  /** The machine's timer is not needed: the accounts ask for each message's receipt, and the window for the rest. */
  #advance(event: AnyAcknowledgedEvent): void {
    const { state, effects } = stepAcknowledged(this.#state, event);
    this.#state = state;
    for (const effect of effects) {
      if (effect.type === 'requestAck') this.#options.write(`<r ${XMLNS}/>`);
      else if (effect.type === 'sendAck') this.#options.write(`<a ${XMLNS} h="${effect.params.h}"/>`);
      else if (effect.type === 'resend') for (const { xml } of this.#unacknowledged) this.#options.write(xml);
      else if (effect.type === 'forget')
        for (const { number } of this.#unacknowledged.splice(0, effect.params.count)) this.#upTo = number ?? this.#upTo;
    }
  }
}
