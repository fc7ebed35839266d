/** The dialogue by which a link is secured and proves its domain, as it follows from what the other server offers and
 *  what the configuration permits. Spec: RFC 6120 §4.7.5, §5, §6, XEP-0178 §3, XEP-0220 §2.1, XEP-0288 §2.2. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Random } from '../../random/world/random.ts';
import { OURS, THEIRS, headerXml } from './wire.ts';

/** What the other server offers, and how it answers, on one connection. */
export interface Offer {
  readonly tls: 'direct' | 'starttls' | 'refused' | 'none';
  /** The name in its certificate, if that is trusted. */
  readonly certified: string | undefined;
  /** Its header has no version, and no features follow. */
  readonly isOld: boolean;
  readonly mechanisms: readonly string[];
  readonly trustsCertificate: boolean;
  readonly dialback: boolean;
  readonly verdict: 'valid' | 'invalid' | 'error';
  readonly bidi: boolean;
  readonly sm: boolean;
  readonly lang: string | undefined;
}

export interface Policy {
  readonly requireTls: boolean;
  readonly dialback: boolean;
}

/** One turn of the other server. */
export interface Turn {
  /** In which the link waits for it (docs/reference/machines/link.md). */
  readonly state: string;
  readonly says: string;
  readonly thenReads: readonly string[];
  /** The link gives up at this turn. */
  readonly failure?: { readonly event: string; readonly condition?: string };
}

/** An offer with which a link comes up under the default configuration. */
export function soundOffer(random: Random, changes: Partial<Offer> = {}): Offer {
  const mechanisms = random.pick([[], ['EXTERNAL']]);
  return {
    tls: random.chance(0.2) ? 'starttls' : 'direct',
    certified: THEIRS,
    isOld: false,
    mechanisms,
    trustsCertificate: true,
    dialback: mechanisms.length === 0 || random.chance(0.5),
    verdict: 'valid',
    bidi: random.chance(0.6),
    sm: random.chance(0.85),
    lang: random.chance(0.5) ? 'it' : undefined,
    ...changes,
  };
}

/** All turns up to the proof, or up to the failure. */
export function turnsOf(offer: Offer, policy: Policy, isSecure = offer.tls === 'direct'): Turn[] {
  const greeting = { state: 'opened', says: greetingOf(offer) };
  if (!isSecure && offer.tls !== 'none') {
    const request = { ...greeting, thenReads: ['starttls'] };
    if (offer.tls === 'refused') return [request, failing('requesting', `<failure xmlns="${NS.tls}"/>`, 'tls.refused')];
    const consent = { state: 'requesting', says: `<proceed xmlns="${NS.tls}"/>`, thenReads: ['header'] };
    return [request, consent, ...turnsOf(offer, policy, true)];
  }
  const isKnown = policy.dialback || (isSecure && offer.certified === THEIRS);
  const isPermitted = isKnown && (isSecure || !policy.requireTls);
  // A server without SASL does dialback, whether or not it says so.
  const hasDialback = policy.dialback && (offer.dialback || offer.mechanisms.length === 0);
  const bidi = offer.bidi ? ['bidi'] : [];
  if (isPermitted && isSecure && offer.mechanisms.includes('EXTERNAL'))
    return [{ ...greeting, thenReads: [...bidi, 'auth'] }, ...saslTurnsOf(offer, hasDialback)];
  if (isPermitted && hasDialback) return [{ ...greeting, thenReads: [...bidi, 'result'] }, verdictOf(offer)];
  return [failing('opened', greeting.says, 'features.received')];
}

function saslTurnsOf(offer: Offer, hasDialback: boolean): Turn[] {
  const state = 'authenticating';
  const refusal = `<failure xmlns="${NS.sasl}"><not-authorized/></failure>`;
  if (offer.trustsCertificate) {
    return [
      { state, says: `<success xmlns="${NS.sasl}"/>`, thenReads: ['header'] },
      { state: 'restarted', says: greetingOf({ ...offer, mechanisms: [], bidi: false }), thenReads: [] },
    ];
  }
  if (!hasDialback) return [failing(state, refusal, 'sasl.failed')];
  return [{ state, says: refusal, thenReads: ['result'] }, verdictOf(offer)];
}

function verdictOf({ verdict }: Offer): Turn {
  const turn = {
    state: 'proving',
    says: `<db:result from="${THEIRS}" to="${OURS}" type="${verdict}"/>`,
    thenReads: [],
  };
  if (verdict === 'valid') return turn;
  const condition = verdict === 'invalid' ? 'internal-server-error' : 'remote-server-timeout';
  return { ...turn, failure: { event: 'key.rejected', condition } };
}

function failing(state: string, says: string, event: string): Turn {
  return { state, says, thenReads: [], failure: { event } };
}

/** It offers everything at each stage, so the link must know what may be used when. */
function greetingOf({ isOld, lang, tls, mechanisms, dialback, bidi, sm }: Offer): string {
  if (isOld) return headerXml({ version: undefined, from: undefined });
  const names = mechanisms.map((name) => `<mechanism> ${name} </mechanism>`).join('');
  const features = [
    tls !== 'none' && `<starttls xmlns="${NS.tls}"/>`,
    names && `<mechanisms xmlns="${NS.sasl}">${names}</mechanisms>`,
    dialback && `<dialback xmlns="${NS.dialbackFeature}"/>`,
    bidi && `<bidi xmlns="${NS.bidiFeature}"/>`,
    sm && `<sm xmlns="${NS.streamManagement}"/>`,
  ];
  return `${headerXml({ 'xml:lang': lang })}<stream:features>${features.filter(Boolean).join('')}</stream:features>`;
}
