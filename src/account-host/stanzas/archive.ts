/** The embedder's callback `archive`, and the id that it gives a message. Spec: XEP-0313 §3.5, §6.1, XEP-0359 §3. Not
 *  here: which messages belong in an archive (machines/stanzas/content.ts), whose archives (messages.ts). @module */
import { forbidsCopies, isPrivate } from '../../../machines/stanzas/carbons.ts';
import { isArchived } from '../../../machines/stanzas/content.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import type { Envelope } from './envelope.ts';
import type { Routing } from './routing.ts';
import { element, readElement, serialize, withAttributes } from './xml.ts';

/** The milliseconds within which the stanzas of one message come, since their sender writes them in a row. */
const SHARED_MS = 10_000;

/** A message that has come once for each of several sessions. */
interface SharedMessage {
  readonly text: string;
  readonly at: number;
  readonly addresses: Set<string | undefined>;
  readonly stamp: XmlElement | undefined;
}

export class Archives {
  readonly #router: Routing;
  /** By account, the last such message. */
  readonly #shared = new WeakMap<object, SharedMessage>();

  constructor(router: Routing) {
    this.#router = router;
  }

  /** Has a message archived for one user, in its sender's turn.
   *  @param use is given the message with its id, or the same element if it has none
   *  @param fail called instead if the callback fails */
  add(
    envelope: Envelope,
    user: string,
    peer: string | undefined,
    use: (message: XmlElement) => void,
    fail: () => void,
  ) {
    const [router, { stanza, sender, length }] = [this.#router, envelope];
    const { options, domain } = router;
    if (options.archive === undefined || !isArchived(stanza)) return use(stanza);
    // Some clients read only the first id.
    const useWith = (stamp: XmlElement | undefined): void =>
      use(stamp === undefined ? stanza : { ...stanza, children: [stamp, ...stanza.children] });
    const [account, text, at] = [router.accountOf(user), sharedTextOf(envelope), router.clock.now()];
    const { to } = stanza.attrs;
    const last = account && this.#shared.get(account);
    if (last !== undefined && last.text === text && at - last.at <= SHARED_MS && !last.addresses.has(to)) {
      last.addresses.add(to);
      return useWith(last.stamp);
    }
    const conclude = (id: unknown): void => {
      const stamp = id === undefined ? undefined : router.guarded(() => stampOf(router, user, id));
      if (account && text !== undefined) this.#shared.set(account, { text, at, addresses: new Set([to]), stamp });
      useWith(stamp);
    };
    const ask = (): unknown => options.archive?.({ user, peer: peer ?? domain, stanza: router.elementOf(stanza) });
    router.queues.add(sender, { length, ask, use: conclude, fail });
  }
}

/** A room sends a private message to each client itself, and so does a gateway that forbids carbons. */
const sharedTextOf = ({ stanza, source }: Envelope): string | undefined =>
  source === 'deliver' && (isPrivate(stanza) || forbidsCopies(stanza))
    ? serialize(withAttributes(stanza, { to: undefined }))
    : undefined;

/** @throws TypeError for an id that is no text; StreamFault for one that XML can't carry */
function stampOf({ limits }: Routing, by: string, id: unknown): XmlElement {
  if (typeof id !== 'string' || id === '')
    throw new TypeError('archive() must return an id as a string, or undefined. The message goes on without one.');
  return readElement(element('stanza-id', { xmlns: 'urn:xmpp:sid:0', by, id }), limits).element;
}
