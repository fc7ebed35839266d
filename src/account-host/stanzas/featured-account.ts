/** A user of the stanza host with the features that depend on delivery: carbons, deferred chat states, and the waking
 *  of devices. They use the ports of the rules in machines/, as the whole server's do. Spec: XEP-0280 §6, XEP-0352 §5,
 *  XEP-0357 §7. Not here: her sessions and sockets (account.ts). @module */
import type { AccountEffect, AccountEvent } from '../../../machines/account/api.ts';
import type { Performer } from '../../../machines/account/lifecycle.ts';
import type { MessageCopy, MessageEntry, SessionRecord, WrittenMessage } from '../../../machines/account/records.ts';
import type { Parcel } from '../../../machines/messages/entry.ts';
import type { EarlyMessage, Session } from '../../../machines/messages/host.ts';
import type { StoredMessage } from '../../../machines/messages/offline/cursor.ts';
import type { LifecycleEvent } from '../../../machines/resource/rules.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { whetherToBare, whetherToFull } from '../../../machines/whether.ts';
import { withDelay } from '../stream-xml.ts';
import { StanzaAccount } from './account.ts';
import type { AddressedSession, SocketEvent } from './account.ts';
import { bareOf } from './address.ts';
import type { StoredStanza } from './api.ts';
import { Carbons, RecentKeys, isCarbon } from './carbons.ts';
import type { Carbon } from './carbons.ts';
import { Unattended, noticeOf, wakeOthers } from './wakes.ts';
import type { Notice, Wake } from './wakes.ts';

/** A stanza for a session, from outside any step of the account. */
type DueEvent = { readonly type: 'stanza.due'; readonly to: SessionRecord; readonly parcel: Written };

/** A copy of a message in this inbox, or the carbon of one that is not. */
type Written = Parcel & Partial<MessageCopy>;

const parcelOf = (message: Carbon): Written => ({ message, receipt: undefined });

const isCopy = (parcel: Written): parcel is MessageCopy => parcel.entry !== undefined;

const storedOf = ({ message }: { readonly message: unknown }): StoredStanza =>
  (message as { readonly message: StoredStanza }).message;

const keyOf = ({ xml, acceptedAt }: StoredStanza): string => `${acceptedAt} ${xml}`;

export class FeaturedAccount extends StanzaAccount {
  #carbons: Carbons | undefined;
  /** By session, the stored messages of which it has had a carbon while it took no messages. */
  #copied: WeakMap<SessionRecord, RecentKeys> | undefined;
  #notices: WeakMap<MessageEntry, Notice | undefined> | undefined;
  #unattended: Map<SessionRecord, Unattended> | undefined;

  /** Gives the user's other clients carbons of what a session has sent.
   *  @param peer the bare JID of the recipient */
  copySent(sender: string, message: XmlElement, peer: string): void {
    const sessions = this.#withCarbons((session) => session.id !== sender);
    const carbonFor = sessions.length > 0 && this.#carbonsOf('sent', message, peer);
    if (carbonFor) for (const session of sessions) this.#send(session, parcelOf(carbonFor(session.resourcepart)));
  }

  /** Writes a chat state that has waited. */
  writeDeferred(copy: MessageCopy): void {
    this.#send(copy.session, copy);
  }

  #send(to: SessionRecord, parcel: Written): void {
    const event: DueEvent = { type: 'stanza.due', to, parcel };
    this.shared.events.run(this, event, () => this.advance(event as never));
  }

  override step(event: AccountEvent | SocketEvent | DueEvent): readonly AccountEffect[] | undefined {
    if (event.type !== 'stanza.due') return super.step(event);
    noteSession(this, event.to, event);
    settleAccount(this, this.account);
    return this.finish();
  }

  #withCarbons(isWanted: (session: SessionRecord) => boolean): SessionRecord[] {
    const sessions: AddressedSession[] = [...this.account.resources.values()];
    return sessions.filter((each) => each.hasCarbons === true && !each.isDraining && !each.isEnding && isWanted(each));
  }

  #carbonsOf(kind: 'sent' | 'received', message: XmlElement, peer: string): ReturnType<Carbons['of']> {
    return (this.#carbons ??= new Carbons(this.name)).of(kind, message, peer, this.host.clock.now());
  }

  /** The carbons of a message in this inbox. The session that has written it needs none. */
  #receivedCarbons(entry: MessageEntry, isWanted: (session: SessionRecord) => boolean): [SessionRecord, Carbon][] {
    const others = this.#withCarbons(isWanted);
    if (others.length === 0) return [];
    const [{ xml, acceptedAt }, { options, domain }] = [storedOf(entry), this.host];
    const message = options.parse(entry.isDelayed ? withDelay(xml, domain, acceptedAt) : xml);
    const { from = domain } = message.attrs;
    const sessions = others.filter(({ resourcepart }) => from !== `${this.name}/${resourcepart}`);
    const carbonFor = sessions.length > 0 && this.#carbonsOf('received', message, bareOf(from));
    return carbonFor ? sessions.map((session) => [session, carbonFor(session.resourcepart)]) : [];
  }

  override createCarbons(entry: MessageEntry, chosen: readonly SessionRecord[]): readonly MessageCopy[] {
    if (this.account.resources.size === chosen.length) return [];
    const carbons = this.#receivedCarbons(entry, (session) => !chosen.includes(session));
    return carbons.map(([session, message]) => Object.assign(this.createCopy(entry, session, false), { message }));
  }

  override createCopies(
    entry: MessageEntry,
    chosen: readonly SessionRecord[],
    recipients: readonly Session[] = chosen,
    isForAnySession = false,
  ): readonly MessageCopy[] {
    this.#noteReached(entry, recipients as readonly SessionRecord[], isForAnySession);
    return super.createCopies(entry, chosen);
  }

  override createDelayedCopies(entry: MessageEntry, chosen: readonly SessionRecord[]): readonly MessageCopy[] {
    const notice = this.#notices?.get(entry);
    if (notice !== undefined) for (const session of chosen) this.#unattendedOf(session).add(notice);
    return super.createDelayedCopies(entry, chosen);
  }

  override createCopy(entry: MessageEntry, session: SessionRecord, isDelayed: boolean, mark?: number): MessageCopy {
    const copy = super.createCopy(entry, session, isDelayed, mark);
    if (this.host.options.onWake === undefined) return copy;
    const { receipt } = copy;
    copy.receipt = (isReceived) => (this.#noteSettled(copy, isReceived), receipt?.(isReceived));
    return copy;
  }

  override conclude(session: SessionRecord, upTo: number, isReceived: boolean): void {
    if (this.#unattended?.has(session) === true)
      for (const each of session.queue)
        if (each.number <= upTo && 'copy' in each) this.#noteSettled(each.copy, isReceived);
    super.conclude(session, upTo, isReceived);
  }

  #noteSettled({ entry, session }: MessageCopy, isReceived: boolean): void {
    // What a session leaves at its end wakes its device.
    const notice = isReceived || !session.isDraining ? this.#notices?.get(entry) : undefined;
    if (notice !== undefined) this.#unattended?.get(session)?.remove(notice, isReceived);
  }

  /** A message that waits for a session wakes its device, or that would never come for it. */
  override onHeld(entry: MessageEntry): undefined {
    if (this.host.options.onWake === undefined) return;
    const [{ resources }, { resourcepart, traits }] = [this.account, entry];
    const [type, sessions] = [traits.routingType, [...resources.values()]];
    const reach =
      resourcepart === undefined
        ? whetherToBare(type, sessions)
        : whetherToFull(type, resources.get(resourcepart), sessions);
    if (reach.reach !== 'route' && reach.reach !== 'eligible') return;
    const chosen = chosenFor(entry, reach) as readonly SessionRecord[];
    this.#noteReached(
      entry,
      chosen,
      reach.reach === 'eligible',
      ({ isHeldBack, isDetached }) => isHeldBack || isDetached,
    );
  }

  /** @param recipients the sessions that get the message or its carbon; none if it is stored
   *  @param isAwaited whether such a session's receipt is awaited from now on */
  #noteReached(
    entry: MessageEntry,
    recipients: readonly SessionRecord[],
    isForAnySession: boolean,
    isAwaited: (session: SessionRecord) => boolean = () => true,
  ): void {
    const { options } = this.host;
    if (options.onWake === undefined) return;
    const message = storedOf(entry);
    this.#notices ??= new WeakMap();
    const notice = this.#notices.getOrInsertComputed(entry, () =>
      noticeOf(message, options.parse(message.xml), this.name, recipients[0]),
    );
    if (notice === undefined) return;
    for (const session of recipients.filter(isAwaited)) this.#unattendedOf(session).add(notice);
    // A room sends a private message to each session in it.
    if (!(isForAnySession || notice.isChat) || (notice.isPrivate && recipients.length > 0)) return;
    const isSpared = (session: SessionRecord): boolean =>
      recipients.includes(session) || !(session.isDetached || (recipients.length === 0 && !session.hasOptedOut));
    const sessions = [...this.account.resources.values()].filter((each) => !each.isDraining && isSpared(each));
    wakeOthers(notice, sessions, this.#wake);
  }

  /** The embedder is told behind the step, since she may call the host. */
  readonly #wake: Wake = ({ xml }, wakes) => {
    const { options } = this.host;
    const tell = (): unknown => options.onWake?.({ user: this.name, stanza: options.parse(xml), wakes });
    this.shared.events.defer(() => void this.host.guarded(tell));
  };

  #unattendedOf(session: SessionRecord): Unattended {
    const all = (this.#unattended ??= new Map<SessionRecord, Unattended>());
    return all.getOrInsertComputed(session, () => new Unattended(session, this.host.clock, this.#wake));
  }

  protected override finish(): readonly AccountEffect[] {
    for (const [session, unattended] of this.#unattended ?? []) {
      unattended.advance({ type: session.isDetached ? 'session.detached' : 'session.resumed' });
      if (session.isReachable) continue;
      unattended.advance({ type: 'push.ended' });
      this.#unattended?.delete(session);
    }
    return super.finish();
  }

  /** Clients that take no messages get carbons of a stored one all the same (XEP-0280 §6). */
  override left(entry: MessageEntry): void {
    if (entry.state.hasTag('stored')) {
      this.#noteReached(entry, [], true);
      for (const [session, carbon] of this.#receivedCarbons(entry, ({ hasOptedOut }) => hasOptedOut)) {
        noteSession(this, session, { type: 'stanza.due', parcel: parcelOf(carbon) });
        const all = (this.#copied ??= new WeakMap<SessionRecord, RecentKeys>());
        if (!session.isHeldBack) all.getOrInsertComputed(session, () => new RecentKeys()).add(keyOf(storedOf(entry)));
      }
    }
    super.left(entry);
  }

  override writeStored(session: SessionRecord, stored: StoredMessage & { readonly message: unknown }, mark: number) {
    if (this.#copied?.get(session)?.has(keyOf(storedOf(stored))) === true) return 'written';
    return super.writeStored(session, stored, mark);
  }

  /** A carbon repeats a message that has had its own fate. */
  override requeueEarly(session: SessionRecord, early: EarlyMessage<WrittenMessage>): void {
    if (!isCarbon(early.message.message)) super.requeueEarly(session, early);
  }

  override write(session: SessionRecord, given: Parcel): void {
    const parcel = given as Written;
    const { deferred, jid = '' } = this.host.sessions.get(this.name, session.id) ?? {};
    if (deferred !== undefined && !session.isDraining) {
      const { xml } = storedOf({ message: parcel.message ?? parcel.entry?.message });
      const message = this.host.options.parse(xml);
      if (isCopy(parcel) && deferred.defer({ xml, copy: parcel, receipt: parcel.receipt }, message, jid)) return;
      for (const each of deferred.take(message.attrs['from'] ?? ''))
        if (each.copy === undefined) this.push({ type: 'writePresence', session: session.id, xml: each.xml });
        else super.write(session, each.copy);
    }
    if (isCopy(parcel)) return super.write(session, parcel);
    if (session.isDraining) return;
    recordEarly(session, { message: parcel.message }, 1);
    this.writeNumbered(session, parcel.message, false);
  }

  override createPerformer(session: AddressedSession, event: LifecycleEvent | undefined): Performer {
    const performer = super.createPerformer(session, event);
    const { deferred } = this.host.sessions.get(this.name, session.id) ?? {};
    if (deferred === undefined) return performer;
    // A chat state that has waited may be of use to another session.
    const releaseQueue = (): void => (performer.releaseQueue(), deferred.screen(({ copy }) => copy === undefined));
    return { ...performer, releaseQueue };
  }
}
