/** SASL as it is said over a stream, in both its profiles: SASL2 has a namespace of its own, and an element where the
 *  first has a text. Spec: RFC 6120 §6.4, XEP-0388 §2. Not here: the mechanisms (runtime), what SASL2 does beside
 *  (sasl2.ts). @module */
import { Element } from 'ltx';
import type { StreamEvent } from '../../../machines/streams/stream.ts';
import type { SaslFailureCondition } from '../../../machines/vocabulary.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Stream } from '../state/resources.ts';
import { parseJid } from '../stanzas/jid.ts';
import { requestedUpgrades, upgradeAnswer, upgradeStepXml } from '../stanzas/sasl-tasks.ts';
import { ownChildren } from '../stanzas/stanza.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';
import { userAgentOf } from './sasl2.ts';

/** Whether an element belongs to a profile that is offered. */
export const isSasl = ({ channel }: Stream, xmlns: string | undefined): boolean =>
  xmlns === NS.sasl || (xmlns === NS.sasl2 && channel.tokenMechanisms !== undefined);

/** What an element of SASL means to a stream. */
export function saslEvent(stream: Stream, element: Element): StreamEvent {
  const isSecond = element.attrs.xmlns === NS.sasl2;
  const isBegun = stream.state.hasTag('authenticating');
  // An exchange has one profile, and the second allows nothing else while it goes on (XEP-0388 §2.4).
  if (isBegun && (isSecond !== (stream.login !== undefined) || element.name === 'authenticate')) {
    return {
      type: 'stream.failed',
      condition: 'policy-violation',
      text: `<${element.name}/> has no place in an exchange that has begun`,
    };
  }
  if (element.name === (isSecond ? 'authenticate' : 'auth')) {
    stream.login = isSecond ? { request: element, steps: [], results: [] } : undefined;
    const { secure, tlsRequired } = stream.channel;
    return {
      type: 'auth.requested',
      mechanism: element.attrs.mechanism ?? '',
      ...(isSecond ? initialOf(element) : dataOf(element)),
      permitted: secure || (!isSecond && !tlsRequired),
    };
  }
  const upgrade = isBegun && element.name !== 'abort' ? stream.login?.upgrade : undefined;
  if (upgrade !== undefined) return { type: 'auth.responded', ...upgradeAnswer(upgrade, element) };
  if (element.name === 'response') return { type: 'auth.responded', ...dataOf(element) };
  return element.name === 'abort'
    ? { type: 'auth.aborted' }
    : { type: 'stream.failed', condition: 'unsupported-stanza-type' };
}

function dataOf(element: Element): { readonly data?: string } {
  const data = element.getText();
  return data === '' ? {} : { data };
}

/** An element without a text is an empty message, and no element is none (XEP-0388 §2.2). */
function initialOf(authenticate: Element): { readonly data?: string } {
  const [initial] = ownChildren(authenticate, 'initial-response');
  return initial === undefined ? {} : { data: '=', ...dataOf(initial) };
}

/** Begins an exchange, unless the client says of itself what it may not. */
export function beginSasl(
  kernel: Kernel,
  stream: Stream,
  exchange: { readonly mechanism: string; readonly data?: string },
): void {
  const agent = stream.login && userAgentOf(kernel, stream.login);
  const { upgrades: offered } = stream.channel;
  const upgrades = stream.login && offered && { upgrades: requestedUpgrades(stream.login.request, offered) };
  const from = stream.channel.secure ? accountInHeader(stream) : undefined;
  const facts = { ...(agent && { agent }), ...upgrades, ...(from !== undefined && { from }) };
  stream.barred = undefined;
  stream.isAnonymous = exchange.mechanism === 'ANONYMOUS';
  if (agent === null)
    kernel.wiring.stream(stream, {
      type: 'sasl.failed',
      condition: 'malformed-request',
      text: 'The id of a user agent is a UUID.',
    });
  else kernel.effects.push({ type: 'authenticate', stream: stream.id, ...exchange, ...facts });
}

/** The account that the `from` of a client's header names, as it stands if it is malformed. One without a localpart
 *  names none: Perl's Net::XMPP puts its host's name there, and a server may go on (RFC 6120 §6.4.6). */
export const accountInHeader = ({ peer }: Stream): string | undefined =>
  peer?.includes('@') === true ? (parseJid(peer)?.bare ?? peer) : undefined;

const namespaceOf = ({ login }: Stream): string => (login === undefined ? NS.sasl : NS.sasl2);

export const challengeXml = (stream: Stream, data: string): string =>
  stream.login?.upgrade === undefined
    ? `<challenge xmlns="${namespaceOf(stream)}">${data}</challenge>`
    : upgradeStepXml(stream.login.upgrade, data);

/** The success of the first profile; that of the second says more (sasl2.ts). */
export function successXml(data: string | undefined): string {
  return data === undefined
    ? `<success xmlns="${NS.sasl}"/>`
    : `<success xmlns="${NS.sasl}">${data === '' ? '=' : data}</success>`; // RFC 6120 §6.4.6
}

export function failureXml(
  stream: Stream,
  lang: string,
  { condition, text }: { readonly condition: SaslFailureCondition; readonly text?: string },
): string {
  const xmlns = namespaceOf(stream);
  const failure = new Element('failure', { xmlns });
  failure.c(condition, xmlns === NS.sasl ? {} : { xmlns: NS.sasl }); // XEP-0388 §2.6.2
  if (text !== undefined) failure.c('text', xmlns === NS.sasl ? { 'xml:lang': lang } : {}).t(text);
  return serialize(failure);
}
