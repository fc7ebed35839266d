/** The headers of a stream that another server has opened: what that calls itself, whom it wants, and what it is answered.
 *  Spec: RFC 6120 §4.7, §4.8, §4.9.3. Not here: whether it is who it says (proofs.ts), which features follow (features.ts). @module */
import type { PeerEvent } from '../../../../../machines/streams/peer.ts';
import type { CoreConfig, FederationConfig } from '../../../config/config.ts';
import type { ServerHeader } from '../../../effect.ts';
import type { StreamHeader, StreamId } from '../../../input.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import { languageOf } from '../../../stanzas/language.ts';
import { entropyAfterRestart } from '../../../streams/entropy.ts';
import { answerTo, isServed, OUR_VERSION } from '../../../streams/version.ts';
import { NS } from '../../../xml/namespaces.ts';

/** Whom this server speaks with, and for whom. */
export interface HeaderRules {
  readonly federation: FederationConfig;
  /** Whether a domain is served here. */
  isHosted(domain: string): boolean;
  /** Whether another server could speak for a domain, once it has proved it. */
  mayClaim(domain: string): boolean;
  /** Whether this server speaks with the server of a domain at this moment. */
  mayFederate(domain: string): boolean;
}

/** What the last header says; as long as there is none, nothing. */
export class InboundHeader {
  readonly #rules: HeaderRules;
  readonly #stream: StreamId;
  #entropy: string;
  #version: string | undefined = OUR_VERSION;
  /** The domain that the peer calls itself. */
  peer: string | undefined;
  /** The domain that the peer wants. */
  local: string | undefined;
  /** The language of what the peer sends without telling which. */
  lang: string | undefined;

  constructor(rules: HeaderRules, stream: StreamId, entropy: string) {
    this.#rules = rules;
    this.#stream = stream;
    this.#entropy = entropy;
  }

  /** What this server calls the stream (RFC 6120 §4.7.3). */
  get id(): string {
    return this.#entropy.slice(0, 24) || this.#stream;
  }

  /** The stream is replaced by a new one, which has an id of its own (RFC 6120 §4.3.3). */
  restart(): void {
    this.#entropy = entropyAfterRestart(this.#entropy);
  }

  /** Reads a header.
   *  @param certified the domain that the peer has proved to be: it can't call itself anything else any more
   *  @returns what follows from it */
  read(header: StreamHeader, entropy: string, certified: string | undefined): PeerEvent {
    const { wellNamed, xmlns, from, to, version } = header;
    const peer = from === undefined ? undefined : parseJid(from);
    const local = to === undefined ? undefined : parseJid(to);
    this.#entropy = entropy;
    this.#version = answerTo(version);
    this.lang = languageOf(header);
    this.peer = peer?.local === undefined && peer?.resource === undefined ? peer?.domain : undefined;
    this.local = local?.domain;
    if (!wellNamed || xmlns !== NS.server) return { type: 'stream.failed', condition: 'invalid-namespace' }; // RFC 6120 §4.8.2
    if (local === undefined || local.local !== undefined || !this.#rules.isHosted(local.domain)) return { type: 'stream.failed', condition: 'host-unknown' }; // §4.9.3.6
    if (!isServed(version)) return { type: 'stream.failed', condition: 'unsupported-version' }; // §4.7.5
    if ((from !== undefined && this.peer === undefined) || (certified !== undefined && this.peer !== certified)) return { type: 'stream.failed', condition: 'invalid-from' }; // §4.9.3.9
    if (this.peer !== undefined && !this.#rules.mayClaim(this.peer))
      return { type: 'stream.failed', condition: 'invalid-from', text: 'That domain is served here.' };
    if (this.peer !== undefined && !this.#rules.mayFederate(this.peer)) return { type: 'stream.failed', condition: 'policy-violation', text: 'This server does not speak with yours.' };
    return { type: 'header.received' };
  }

  /** What this server says, also where no header has come yet (RFC 6120 §4.9.1.2).
   *  @param config of this server: its own domain answers for one that it does not serve */
  answer({ domain, lang }: CoreConfig): ServerHeader {
    const from = this.local !== undefined && this.#rules.isHosted(this.local) ? this.local : domain;
    return { from, id: this.id, lang, ...(this.#version !== undefined && { version: this.#version }), ...(this.peer !== undefined && { to: this.peer }) };
  }
}
