/** The conditions of stanza errors, and which stanzas get one. Spec: RFC 6120 §8.2.3, §8.3. @module */
import type { StanzaErrorCondition } from '../vocabulary.ts';
import { childElements } from './element.ts';
import type { XmlElement } from './element.ts';

export const STANZA_ERRORS = 'urn:ietf:params:xml:ns:xmpp-stanzas';

/** What the sender can do about an error (RFC 6120 §8.3.2). */
export type ErrorType = 'auth' | 'cancel' | 'continue' | 'modify' | 'wait';

/** The type that goes with each condition (RFC 6120 §8.3.3). */
export const errorTypes: Readonly<Record<StanzaErrorCondition, ErrorType>> = {
  'bad-request': 'modify',
  conflict: 'cancel',
  'feature-not-implemented': 'cancel',
  forbidden: 'auth',
  gone: 'cancel',
  'internal-server-error': 'cancel',
  'item-not-found': 'cancel',
  'jid-malformed': 'modify',
  'not-acceptable': 'modify',
  'not-allowed': 'cancel',
  'not-authorized': 'auth',
  'policy-violation': 'modify',
  'recipient-unavailable': 'wait',
  redirect: 'modify',
  'registration-required': 'auth',
  'remote-server-not-found': 'cancel',
  'remote-server-timeout': 'wait',
  'resource-constraint': 'wait',
  'service-unavailable': 'cancel',
  'subscription-required': 'auth',
  'undefined-condition': 'modify',
  'unexpected-request': 'wait',
};

/** The condition of an `<error/>`; `undefined-condition` where it names none of RFC 6120 §8.3.3. */
export function conditionOf(error: XmlElement | undefined): StanzaErrorCondition {
  const children = error === undefined ? [] : childElements(error);
  const named = children.find(({ name, attrs }) => attrs['xmlns'] === STANZA_ERRORS && Object.hasOwn(errorTypes, name));
  return (named?.name ?? 'undefined-condition') as StanzaErrorCondition;
}

/** Whether a condition says that a server on the way could not be reached (RFC 6120 §8.3.3.16, §8.3.3.17). */
export const isUnreachable = (condition: string): boolean =>
  condition === 'remote-server-not-found' || condition === 'remote-server-timeout';

/** Whether a stanza is an answer, which gets no error: an error itself, or an iq result (RFC 6120 §8.3.1, §8.2.3). */
export const isAnswer = ({ name, attrs: { type } }: XmlElement): boolean =>
  type === 'error' || (name === 'iq' && type === 'result');

const subscriptionTypes: ReadonlySet<unknown> = new Set(['subscribe', 'subscribed', 'unsubscribe', 'unsubscribed']);
const presenceTypes: ReadonlySet<unknown> = new Set([undefined, 'unavailable', 'probe', 'error', ...subscriptionTypes]);

/** Whether the `type` of presence is about a subscription (RFC 6121 §3). */
export const isSubscriptionType = (type: string | undefined): type is `${'un' | ''}subscribe${'d' | ''}` =>
  subscriptionTypes.has(type);

/** Whether a stanza is answered with `bad-request`, whoever has sent it (RFC 6120 §8.2.3, RFC 6121 §4.7.1). */
export const isMalformed = (stanza: XmlElement): boolean =>
  stanza.name === 'iq'
    ? iqFaultOf(stanza) !== undefined
    : stanza.name === 'presence' && !presenceTypes.has(stanza.attrs['type']);

/** Why an iq is a bad request, if it is one (RFC 6120 §8.2.3). */
export function iqFaultOf(iq: XmlElement): string | undefined {
  const { type, id } = iq.attrs;
  if (id === undefined || id === '') return 'An iq needs an id.';
  if (type === 'get' || type === 'set')
    return childElements(iq).length === 1 ? undefined : 'A request has exactly one child element.';
  return isAnswer(iq) ? undefined : 'The type of an iq is get, set, result or error.';
}
