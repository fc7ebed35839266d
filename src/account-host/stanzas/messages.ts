/** The way of a message up to its acceptance: the checks, the archives, the sender's carbons, and then the recipient's
 *  inbox or `route`. Spec: RFC 6121 §8.5, XEP-0359 §5. Not here: who gets it (machines/), the archive (archive.ts).
 *  @module */
import { isForTheMoment, isRoomEvent, isStanzaIdBy } from '../../../machines/stanzas/content.ts';
import { noStoreRuleOf, routingTypeOf } from '../../../machines/stanzas/content.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { whetherToBare, whetherToFull } from '../../../machines/whether.ts';
import { addressOf } from './address.ts';
import type { Address } from './address.ts';
import { Archives } from './archive.ts';
import type { Envelope } from './envelope.ts';
import type { Routing } from './routing.ts';
import { Budget, askedAhead } from './sender-queues.ts';
import { serialize } from './xml.ts';

interface Acceptance {
  /** It is the error for a returned message. */
  readonly isReturned?: boolean;
  /** Its recipient's archive has it. */
  readonly isArchived?: boolean;
}

export class Messages {
  readonly #router: Routing;
  readonly #archives: Archives;
  readonly #unsafe: Budget;

  constructor(router: Routing) {
    [this.#router, this.#archives, this.#unsafe] = [router, new Archives(router), new Budget(router.limits)];
  }

  /** Takes a message for a user, or for another domain. */
  send(envelope: Envelope, to: Address): void {
    const [router, { sender, length, onSafe, stanza }] = [this.#router, envelope];
    const fail = (): void => router.refuse(stanza, 'internal-server-error', onSafe);
    const route = (): void => this.#noteSent(envelope, to, () => router.route(envelope, to), fail);
    if (to.domain === router.domain) this.#ifUserExists(envelope, to, () => this.#enter(envelope, to));
    else router.queues.add(sender, { length, use: route });
  }

  /** @param use called in the sender's turn */
  #ifUserExists(envelope: Envelope, to: Address, use: () => void): void {
    const [router, { stanza, sender, length, onSafe }] = [this.#router, envelope];
    const { removals } = router;
    const conclude = (exists: unknown): void => {
      if (removals !== router.removals) this.#ifUserExists(envelope, to, use);
      // A headline for nobody gets no error (RFC 6121 §8.5.1).
      else if (exists !== true && stanza.attrs['type'] === 'headline') onSafe?.();
      else if (exists !== true) router.refuse(stanza, 'service-unavailable', onSafe);
      else use();
    };
    const fail = (): void => router.refuse(stanza, 'internal-server-error', onSafe);
    const ask = askedAhead(() => router.sessions.has(to.bare) || router.options.hasUser(to.bare));
    router.queues.add(sender, { length, ask, use: conclude, fail });
  }

  /** Only a message that may be stored can wait for the store, so no other is refused for that. */
  #enter(given: Envelope, to: Address): void {
    const [router, { stanza, sender, length }] = [this.#router, given];
    const { removals } = router;
    const mayWait = ['chat', 'normal'].includes(routingTypeOf(stanza)) && noStoreRuleOf(stanza) === undefined;
    const release = mayWait ? this.#unsafe.admit(sender, length) : () => {};
    if (release === undefined) return router.refuse(stanza, 'resource-constraint', given.onSafe);
    const onSafe = (): void => (release(), given.onSafe?.());
    const envelope = { ...given, onSafe };
    const fail = (): void => (release(), router.refuse(stanza, 'internal-server-error', given.onSafe));
    const accept = (message: XmlElement): void => {
      if (!this.accept(message, to, onSafe, { isArchived: message !== stanza })) fail();
    };
    const acceptIfExists = (message: XmlElement): void =>
      removals === router.removals ? accept(message) : this.#ifUserExists(envelope, to, () => accept(message));
    if (this.#isReturnedAtOnce(stanza, to)) return accept(stanza);
    const archive = (): void => this.#archives.add(envelope, to.bare, stanza.attrs['from'], acceptIfExists, fail);
    this.#noteSent(envelope, to, archive, fail);
  }

  #isReturnedAtOnce(message: XmlElement, { bare, resource }: Address): boolean {
    const type = routingTypeOf(message);
    if (type === 'chat') return false;
    const named = this.#router.accountOf(bare)?.account.resources.get(resource ?? '');
    return (resource === undefined ? whetherToBare(type, []) : whetherToFull(type, named, [])).reach === 'bounce';
  }

  /** Gives a client's message to its user's archive and her other clients. A note to herself is one that she gets. */
  #noteSent(envelope: Envelope, to: Address, next: () => void, fail: () => void): void {
    const { session, source } = envelope;
    if (source !== 'client' || session === undefined || session.user === to.bare) return next();
    const copy = (message: XmlElement): void => {
      this.#router.accountOf(session.user)?.copySent(session.id, message, to.bare);
      next();
    };
    this.#archives.add(envelope, session.user, to.jid, copy, fail);
  }

  /** Gives a message to its recipient's inbox.
   *  @returns false if the accounts are not running */
  accept(stanza: XmlElement, to: Address, onSafe: (() => void) | undefined, known: Acceptance): boolean {
    const router = this.#router;
    if (router.phase === 'stopped') return false;
    const isStorable = noStoreRuleOf(stanza) === undefined;
    // An error would be false for what the user has in her archive, so it outlasts its session as a chat does.
    const isForAnySession = known.isArchived === true && to.resource !== undefined;
    const event = {
      type: 'message.accepted',
      message: { xml: serialize(stanza), acceptedAt: router.clock.now() },
      from: stanza.attrs['from'] ?? router.domain,
      messageType: isForAnySession ? 'chat' : routingTypeOf(stanza),
      resource: to.resource,
      isStorable,
      ...(!isStorable && { isForTheMoment: isForTheMoment(stanza) }),
      ...(known.isReturned && { isReturned: true }),
      ...(isRoomEvent(stanza) && { isForEverySession: true }),
    } as const;
    try {
      router.accounts.send(to.bare, event, { onSafe });
      return true;
    } catch (error) {
      router.report(error);
      return false;
    }
  }
}

/** A message without the `<stanza-id/>` elements that somebody has added in an account's name. */
export function withoutStanzaIds(message: XmlElement, account: string): XmlElement {
  const isForged = (child: XmlElement | string): boolean => isStanzaIdBy(child, account, (by) => addressOf(by)?.jid);
  return message.name === 'message' && message.children.some(isForged)
    ? { ...message, children: message.children.filter((child) => !isForged(child)) }
    : message;
}
