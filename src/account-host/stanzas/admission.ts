/** The embedder's hook `admit`, which each stanza between two parties passes once. Only `true` and a changed stanza
 *  admit. Spec: XEP-0191 §3.3, DESIGN D26. @module */
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { isAnswer } from '../../../machines/stanzas/errors.ts';
import { bareOf } from './address.ts';
import type { Address } from './address.ts';
import { sourceOf } from './envelope.ts';
import type { Envelope } from './envelope.ts';
import type { Router } from './router.ts';
import { askedAhead } from './sender-queues.ts';
import { faultOf, readElement, requestOf } from './xml.ts';

/** What a user says to herself or to her server is not asked about, and neither is what the server says. */
function isAsked({ options, domain }: Router, { stanza, isRemote }: Envelope, to: Address): boolean {
  const { from = domain } = stanza.attrs;
  if (options.admit === undefined) return false;
  return isRemote === true || (from !== domain && to.bare !== domain && bareOf(from) !== to.bare);
}

/** Calls `onAdmitted` if a stanza may pass: at once if nobody is asked, and else in its sender's turn.
 *  @param onAdmitted is given the stanza as the hook has left it
 *  @param onFailure called in place of an error for its sender, if the hook fails */
export function admit<Given extends Envelope>(
  router: Router,
  envelope: Given,
  to: Address,
  onAdmitted: (admitted: Given) => void,
  onFailure = () => reportFailure(router, envelope),
): void {
  const { stanza, sender, source, length, onSafe } = envelope;
  if (!isAsked(router, envelope, to)) return onAdmitted(envelope);
  const ask = (): unknown => router.options.admit?.(router.elementOf(stanza), sourceOf(envelope));
  const use = (verdict: unknown): void => {
    if (verdict === true) return onAdmitted(envelope);
    const given = verdict === false ? undefined : router.guarded(() => elementIn(router, verdict, stanza));
    if (given !== undefined && given.name !== 'error') onAdmitted({ ...envelope, stanza: given });
    else if (given !== undefined && source !== 'host') router.giveBack(envelope, given);
    // The sender learns no more than if the user didn't exist (RFC 6121 §8.5.1).
    else if (stanza.name === 'presence' || stanza.attrs['type'] === 'headline') onSafe?.();
    else router.giveBack(envelope, 'service-unavailable');
  };
  // The copies of a broadcast are asked about together. An earlier stanza of a client may change the answer.
  router.queues.add(sender, { length, ask: source === 'host' ? askedAhead(ask) : ask, use, fail: onFailure });
}

/** An answer can't go back, and its request would stay without one. So that gets the error. */
function reportFailure(router: Router, envelope: Envelope): void {
  const { stanza, source, onSafe } = envelope;
  if (stanza.name !== 'iq' || !isAnswer(stanza)) return router.giveBack(envelope, 'internal-server-error');
  // A client's answer is counted even if that error is lost, since her later counts and her resumption wait for it.
  router.refuse(requestOf(stanza), 'internal-server-error', onSafe, source === 'client' ? onSafe : undefined);
}

/** The checks of the host and the way of an error rest on these. */
const fixedAttributes = ['from', 'to', 'type', 'id'];

/** The `<error/>` or the changed stanza that the hook has returned.
 *  @throws TypeError if it is neither */
function elementIn({ limits }: Router, verdict: unknown, stanza: XmlElement): XmlElement {
  const { name } = Object(verdict) as Partial<XmlElement>;
  if (name !== 'error' && name !== stanza.name)
    throw new TypeError(`admit() must return true, false, an <error/> or the <${stanza.name}/>. It was refused.`);
  const read = readElement(verdict as XmlElement, limits);
  const { element } = read;
  if (name === 'error') return { ...element, attrs: { ...element.attrs, xmlns: undefined } };
  const changed = ['xmlns', ...fixedAttributes].find((key) => element.attrs[key] !== stanza.attrs[key]);
  if (changed !== undefined)
    throw new TypeError(`admit() must not change the \`${changed}\` of a stanza. It was refused.`);
  if (faultOf(read) !== undefined) throw new TypeError('admit() has returned a malformed stanza. It was refused.');
  return element;
}

/** Routes a stanza if it is admitted. */
export function submit(router: Router, envelope: Envelope, to: Address): void {
  admit(router, envelope, to, (admitted) => router.send(admitted, to));
}
