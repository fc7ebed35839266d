/** The embedder's hook `admit`, which each stanza between two parties passes once. Only `true` admits. Spec: XEP-0191
 *  §3.3, DESIGN D26. @module */
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { isAnswer } from '../../../machines/stanzas/errors.ts';
import { bareOf } from './address.ts';
import type { Address } from './address.ts';
import type { Envelope, Router } from './router.ts';
import { askedAhead } from './sender-queues.ts';
import { readElement, requestOf } from './xml.ts';

/** What a user says to herself or to her server is not asked about, and neither is what the server says. */
function isAsked({ options, domain }: Router, { attrs: { from = domain } }: XmlElement, to: Address): boolean {
  return options.admit !== undefined && from !== domain && to.bare !== domain && bareOf(from) !== to.bare;
}

/** Calls `onAdmitted` if a stanza may pass: at once if nobody is asked, and else in its sender's turn.
 *  @param onFailure called in place of an error for its sender, if the hook fails */
export function admit(
  router: Router,
  envelope: Envelope,
  to: Address,
  onAdmitted: () => void,
  onFailure = () => reportFailure(router, envelope),
): void {
  const { stanza, sender, source, length, onSafe } = envelope;
  if (!isAsked(router, stanza, to)) return onAdmitted();
  const ask = (): unknown => router.options.admit?.(router.elementOf(stanza), source);
  const use = (verdict: unknown): void => {
    if (verdict === true) return onAdmitted();
    const error = source === 'host' ? undefined : errorIn(router, verdict);
    if (error !== undefined) router.giveBack(envelope, error);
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

function errorIn(router: Router, verdict: unknown): XmlElement | undefined {
  if ((verdict as XmlElement | undefined)?.name !== 'error') return undefined;
  return router.guarded(() => {
    const { element } = readElement(verdict as XmlElement, router.limits);
    return { ...element, attrs: { ...element.attrs, xmlns: undefined } };
  });
}

/** Routes a stanza if it is admitted. */
export function submit(router: Router, envelope: Envelope, to: Address): void {
  admit(router, envelope, to, () => router.send(envelope, to));
}
