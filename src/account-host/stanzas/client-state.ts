/** What waits while a client is inactive, or its session waits to be resumed. Spec: XEP-0352 §4, §5. Not here: which
 *  stanzas can wait (machines/stanzas/deferred.ts). @module */
import { DeferredStanzasOf } from '../../../machines/stanzas/deferred.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import type { Routing } from './routing.ts';
import type { Deferred, Session } from './session.ts';

export function beginDeferring(session: Session): void {
  session.deferred ??= new DeferredStanzasOf();
}

/** Keeps a stanza that is no message of the inbox, or else writes what its sender has said before.
 *  @returns whether it is kept */
export function defer(router: Routing, session: Session, stanza: XmlElement, xml: string): boolean {
  const { deferred, jid } = session;
  if (stanza.name === 'presence' && deferred?.defer({ xml }, stanza, jid) === true) return true;
  for (const each of deferred?.take(stanza.attrs['from'] ?? '') ?? []) write(router, session, each);
  return false;
}

/** Writes all that has waited. */
export function wake(router: Routing, session: Session): void {
  const { deferred } = session;
  session.deferred = undefined;
  for (const each of deferred?.take() ?? []) write(router, session, each);
}

function write(router: Routing, session: Session, { xml, copy }: Deferred): void {
  if (copy === undefined) session.stream.write(xml);
  else router.accountOf(session.user)?.writeDeferred(copy);
}
