/** The client's side of stream resumption, without I/O: it resumes its session or binds a new one, acknowledges what it
 *  reads, and sends again what the server has not handled. Spec: XEP-0198 §3, §4, §5.
 *  Not here: connections and authentication, which the binding has; the counts (acknowledging.ts). @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { Acknowledging, enableXml, isStanza } from './acknowledging.ts';

/** `<r/>` */
export const requestXml = `<r xmlns="${NS.streamManagement}"/>`;

/** Connects a `Resumption` to a transport, and to the client that uses it. */
export interface ResumptionBinding {
  /** Whether `<enable/>` is written without waiting for the result of resource binding. */
  readonly isPipelined?: boolean;
  /** Writes what is not counted. */
  write(xml: string): void;
  /** Writes counted stanzas; without this method each goes to `write`. */
  writeStanzas?(stanzas: readonly string[]): void;
  /** The resourcepart of a new session. */
  nextResource(): string;
  /** The server has answered the request to bind. */
  bound?(answer: Element): void;
  /** A new session has begun. It has an empty queue: the client chooses which of the former stanzas to `send` again. */
  enabled(unacknowledged: readonly string[]): void;
  resumed?(): void;
  /** The session could not be resumed; a new one is bound next. */
  failed?(answer: Element): void;
  /** The session is enabled or resumed, and its queue is written. */
  ready?(): void;
  received(stanza: Element): void;
  acknowledged?(xml: string): void;
  /** The server's count can't be right, and acknowledges nothing. Without this method the fault is thrown. */
  miscounted?(fault: string): void;
}

/** The sessions of one client, one after the other. */
export class Resumption {
  readonly #binding: ResumptionBinding;
  #counts = new Acknowledging();
  #isReady = false;
  /** Outlasts `suspend`, because a transport may still deliver what it had read. */
  #isCounting = false;

  constructor(binding: ResumptionBinding) {
    this.#binding = binding;
  }

  /** The id by which the session is resumed. */
  get id(): string | undefined {
    return this.#counts.id;
  }

  /** Whether the session has a stream, so that stanzas are written at once. */
  get isReady(): boolean {
    return this.#isReady;
  }

  /** The stanzas that the server has not acknowledged, the oldest first. */
  get unacknowledged(): readonly string[] {
    return this.#counts.left;
  }

  /** A new stream is authenticated: resumes the session, or binds one if there is none. */
  negotiate(): void {
    this.#isCounting = false;
    if (this.id === undefined) this.#bind();
    else this.#binding.write(this.#counts.resumeXml);
  }

  /** The stream is lost: stanzas are queued until the next one is ready. */
  suspend(): void {
    this.#isReady = false;
  }

  /** Gives up the session and its queue. */
  discard(): void {
    [this.#counts, this.#isReady, this.#isCounting] = [new Acknowledging(), false, false];
  }

  /** Queues stanzas until they are acknowledged, and writes them now or when a stream is ready. */
  send(...stanzas: readonly string[]): void {
    this.#counts.left.push(...stanzas);
    if (this.#isReady) this.#writeStanzas(stanzas);
  }

  /** Tells the server how many of its stanzas were read. */
  acknowledge(): void {
    this.#binding.write(this.#counts.ackXml);
  }

  /** Takes a first-level element that has come after `negotiate`. */
  receive(element: Element): void {
    switch (element.name) {
      case 'r':
        return this.#isCounting ? this.acknowledge() : undefined;
      case 'a':
        return this.#takeCount(element);
      case 'enabled':
        return this.#begin(element);
      case 'resumed':
        this.#takeCount(element);
        this.#binding.resumed?.();
        return this.#writeQueue();
      case 'failed':
        this.#takeCount(element);
        this.#binding.failed?.(element);
        return this.#bind();
      default:
        if (isStanza(element.name)) this.#takeStanza(element);
    }
  }

  #takeStanza(stanza: Element): void {
    if (this.#isCounting) this.#counts.heard += 1;
    if (this.#isCounting || stanza.attrs.id !== 'bind') return this.#binding.received(stanza);
    this.#binding.bound?.(stanza);
    if (this.#binding.isPipelined !== true) this.#binding.write(enableXml);
  }

  #takeCount({ attrs: { h } }: Element): void {
    const counts = this.#counts;
    if (h === undefined || !counts.isEnabled) return;
    const before = counts.left;
    const fault = counts.handled(Number(h));
    if (fault !== undefined) {
      if (this.#binding.miscounted === undefined) throw new RangeError(fault);
      return this.#binding.miscounted(fault);
    }
    for (const xml of before.slice(0, before.length - counts.left.length)) this.#binding.acknowledged?.(xml);
  }

  #bind(): void {
    const resource = `<resource>${this.#binding.nextResource()}</resource>`;
    this.#binding.write(`<iq id="bind" type="set"><bind xmlns="${NS.bind}">${resource}</bind></iq>`);
    if (this.#binding.isPipelined === true) this.#binding.write(enableXml);
  }

  #begin({ attrs: { id } }: Element): void {
    const { unacknowledged } = this;
    this.discard();
    Object.assign(this.#counts, { isEnabled: true, id });
    this.#binding.enabled(unacknowledged);
    this.#writeQueue();
  }

  #writeQueue(): void {
    [this.#isReady, this.#isCounting] = [true, true];
    this.#writeStanzas([...this.unacknowledged]);
    this.#binding.ready?.();
  }

  #writeStanzas(stanzas: readonly string[]): void {
    if (this.#binding.writeStanzas !== undefined) return this.#binding.writeStanzas(stanzas);
    for (const xml of stanzas) this.#binding.write(xml);
  }
}
