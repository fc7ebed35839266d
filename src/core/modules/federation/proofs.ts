/** Who the other end of a stream has proved to be: one domain by its certificate, and pairs of domains by dialback.
 *  Spec: XEP-0178 §3, XEP-0220 §2.2, §2.5. Not here: what follows on the stream (inbound.ts), how somebody is asked about a key
 *  (verifications.ts). @module */
import type { Element } from 'ltx';
import type { PeerEvent } from '../../../../machines/streams/peer.ts';
import type { SaslFailureCondition, StanzaErrorCondition } from '../../../../machines/vocabulary.ts';
import type { Channel } from '../../input.ts';
import type { Principal } from '../../kernel/authority.ts';
import { REDACTED } from '../../watching/sealed.ts';
import { detached } from '../../xml/detached.ts';
import { vouchesFor } from './certificate.ts';
import { dialbackXml, pairOf, swapped } from './dialback.ts';
import type { Pair } from './dialback.ts';
import { decodeDomain } from './external.ts';
import type { HeaderRules } from './inbound/inbound-header.ts';
import type { Verdict, Verification } from './verifications.ts';

/** Pairs of domains that one stream may carry, and keys of one stream that may wait for a verdict. */
const MOST_PAIRS = 100;
const MOST_KEYS = 10;

/** What is proved on one stream, and what is about to be. */
export class Proofs {
  readonly #rules: HeaderRules;
  readonly #pairs = new Set<string>();
  readonly #keys = new Map<string, object>();
  /** The domain that the certificate has proved; it may speak to any domain here. */
  certified: string | undefined;
  /** What is wrong with the certificate that was shown last, or with the name that it was shown for. */
  refusal: SaslFailureCondition | undefined;
  /** The key at hand, and what is said of it. */
  #pair: Pair = { from: '', to: '' };
  #key = '';
  #verdict: Verdict = 'invalid';

  constructor(rules: HeaderRules) {
    this.#rules = rules;
  }

  /** Who the peer is for a stanza between two domains; undefined if it has proved nothing that could apply. A key
   *  proves its domain only towards one domain here (XEP-0220 §2.6). */
  principalFor(pair: Pair): Principal | undefined {
    const domain = this.#pairs.has(nameOf(pair)) ? pair.from : this.certified;
    return domain === undefined ? undefined : { source: 'server', domain };
  }

  /** The domains that the peer has proved. */
  get domains(): readonly string[] {
    const proved = [...this.#pairs].map((name) => name.slice(0, name.indexOf(' ')));
    return this.certified === undefined ? proved : [this.certified, ...proved];
  }

  /** Whether all that was proved on another stream is proved on this one. */
  includes(other: Proofs): boolean {
    return (other.certified === undefined || other.certified === this.certified) && [...other.#pairs].every((pair) => this.#pairs.has(pair));
  }

  /** Whether the certificate vouches for the domain of the header (XEP-0178 §3).
   *  @param peer what the peer calls itself */
  mayShow(peer: string | undefined, channel: Channel): boolean {
    return channel.secure && peer !== undefined && vouchesFor(channel.certified, peer);
  }

  /** Looks at the certificate that is shown by SASL EXTERNAL: it must vouch for the domain of the header. */
  authenticate(auth: Element, peer: string | undefined, channel: Channel): PeerEvent {
    const data = auth.getText().trim();
    // A replayed trace has no SASL data, and the certificate still has to vouch for the header's domain.
    const claimed = (data === REDACTED ? undefined : decodeDomain(data)) ?? peer;
    this.refusal = auth.attrs.mechanism !== 'EXTERNAL' ? 'invalid-mechanism' : !this.mayShow(peer, channel) ? 'not-authorized' : claimed !== peer ? 'invalid-authzid' : undefined;
    const permitted = this.refusal === undefined;
    if (permitted) this.certified = claimed;
    return { type: 'auth.requested', permitted };
  }

  /** Takes a key (XEP-0220 §2.2.1). What can be said without asking anybody is said at once; a dialback error harms nothing that
   *  is proved already (§2.5).
   *  @returns nothing where there is only to answer */
  receiveKey(result: Element, channel: Channel): PeerEvent | undefined {
    const pair = pairOf(result);
    const verdict = this.#judge(pair, channel);
    this.#pair = pair;
    this.#key = detached(result.getText().trim());
    if (verdict === undefined) return { type: 'key.received' };
    const event = this.#settle(pair, verdict);
    return verdict === 'valid' ? event : undefined;
  }

  /** What the server of the domain is to be asked about the key at hand. An invalid one is refused without an end to the stream
   *  (XEP-0220 §2.1.2).
   *  @param id of the stream
   *  @param settled told what follows, unless nobody waits for it any more */
  question(id: string, settled: (event: PeerEvent) => void): Verification {
    const pair = this.#pair;
    const name = nameOf(pair);
    const asked = {};
    this.#keys.set(name, asked);
    const answer = (verdict: Verdict): void => {
      if (this.#keys.get(name) !== asked) return;
      this.#keys.delete(name);
      settled(this.#settle(pair, verdict === 'invalid' ? 'forbidden' : verdict));
    };
    return { pair, id, key: this.#key, answer };
  }

  /** The key at hand proves its pair. */
  confirm(): Pair {
    this.#pairs.add(nameOf(this.#pair));
    return this.#pair;
  }

  /** What is said of the key at hand. */
  answer(): string {
    return dialbackXml('result', swapped(this.#pair), undefined, this.#verdict);
  }

  /** Nobody waits for the keys that were given: they are of one stream, and that begins anew (RFC 6120 §5.4.3.3, §6.4.6). */
  forget(): void {
    this.#keys.clear();
  }

  #settle(pair: Pair, verdict: Verdict): PeerEvent {
    this.#pair = pair;
    this.#verdict = verdict;
    return { type: verdict === 'valid' ? 'key.accepted' : 'key.rejected' };
  }

  /** What is to be said about a key at once, or undefined when the other server must be asked (XEP-0220 §2.5). */
  #judge(pair: Pair, channel: Channel): 'valid' | StanzaErrorCondition | undefined {
    const { from, to } = pair;
    const isCertified = channel.secure && vouchesFor(channel.certified, from);
    if (!this.#rules.isHosted(to)) return 'item-not-found';
    if (from === '' || !this.#rules.mayClaim(from) || !this.#rules.mayFederate(from)) return 'not-allowed';
    if (this.#rules.federation.tlsRequired && !channel.secure) return 'policy-violation';
    if (!this.#rules.federation.dialback && !isCertified) return 'not-authorized';
    if (isCertified || this.#pairs.has(nameOf(pair))) return 'valid';
    if (this.#keys.has(nameOf(pair))) return 'unexpected-request';
    return this.#keys.size >= MOST_KEYS || this.#pairs.size >= MOST_PAIRS ? 'resource-constraint' : undefined;
  }
}

const nameOf = ({ from, to }: Pair): string => `${from} ${to}`;
