/** A user of the stanza host with the features that depend on delivery: carbons, deferred chat states, the waking of
 *  devices, and the fates of messages. They use the ports of the log, as the whole server's do. Spec: XEP-0280 §6,
 *  XEP-0352 §5, XEP-0357 §7. Not here: her sessions and sockets (account.ts). @module */
import type { AccountEffect } from '../../../machines/account/api.ts';
import type { LogEvent } from '../../../machines/account/log.ts';
import { MessageEntry } from '../../../machines/account/records.ts';
import type { SessionRecord } from '../../../machines/account/records.ts';
import { isRecipient } from '../../../machines/inbox/choice.ts';
import type { Copy, Reader } from '../../../machines/inbox/state.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { withDelay } from '../stream-xml.ts';
import { StanzaAccount, sessionOf, storedOf } from './account.ts';
import { bareOf } from './address.ts';
import { Carbons, isCarbon } from './carbons.ts';
import type { Carbon } from './carbons.ts';
import { Unattended, noticeOf, wakeOthers } from './wakes.ts';
import type { Notice, Wake } from './wakes.ts';

/** An entry with what the features know of it. */
interface Featured extends MessageEntry {
  /** Present once it was asked for; false if the message has no carbons. */
  carbonFor?: ((resource: string) => Carbon) | false;
  /** Absent until the embedder has heard of it. She hears nothing when a stored message goes out. */
  fate?: 'routed' | 'ended';
  notice?: Notice | undefined;
}

/** The carbon of a sent message is for one session, and is never stored. */
const SENT_CARBON = { isStorable: false, isForTheMoment: true, routingType: 'chat' } as const;

export class FeaturedAccount extends StanzaAccount {
  #carbons: Carbons | undefined;
  #unattended: Map<SessionRecord, Unattended> | undefined;
  /** The message that the step at hand has accepted, if the user has a session. */
  #accepted: Featured | undefined;
  /** What is written in place of the message at hand. */
  #carbon: Carbon | undefined;

  constructor(...parts: ConstructorParameters<typeof StanzaAccount>) {
    super(...parts);
    this.account.log.ports.isCopiedTo = (session: SessionRecord, entry: Featured) => this.#isCopiedTo(session, entry);
  }

  /** Gives the user's other clients carbons of what a session has sent.
   *  @param peer the bare JID of the recipient */
  copySent(sender: string, message: XmlElement, peer: string): void {
    const sessions = this.#withCarbons().filter(({ id }) => id !== sender);
    const carbonFor = sessions.length > 0 && this.#carbonsOf('sent', message, peer);
    if (!carbonFor) return;
    this.change(() => {
      for (const { reader, resourcepart } of sessions.filter(({ isDraining }) => !isDraining)) {
        const entry = Object.assign(new MessageEntry(carbonFor(resourcepart), SENT_CARBON, []), { fate: 'ended' });
        this.note({ type: 'stanza.accepted', entry, reader: reader as Reader });
      }
    });
  }

  /** Writes a chat state that has waited. */
  writeDeferred(copy: Copy): void {
    this.change(() => this.#writeIfSent(copy));
  }

  #writeIfSent(copy: Copy): void {
    if (copy.stage === 'sent' && !sessionOf(copy).isDraining) super.writeCopy(copy);
  }

  #withCarbons(): SessionRecord[] {
    return [...this.account.resources.values()].filter((each) => each.hasCarbons && !each.isDraining && !each.isEnding);
  }

  #carbonsOf(kind: 'sent' | 'received', message: XmlElement, peer: string): ReturnType<Carbons['of']> {
    return (this.#carbons ??= new Carbons(this.name)).of(kind, message, peer, this.host.clock.now());
  }

  /** Tells the log whether a message has carbons. Only a user with carbons needs her messages parsed for that. */
  #prepareCarbons(entry: Featured, isStored: boolean): void {
    if (entry.carbonFor !== undefined || isCarbon(entry.message) || this.#withCarbons().length === 0) return;
    const [{ xml, acceptedAt }, { options, domain }] = [storedOf(entry), this.host];
    const message = options.parse(isStored ? withDelay(xml, domain, acceptedAt) : xml);
    const { from = domain } = message.attrs;
    entry.carbonFor = this.#carbonsOf('received', message, bareOf(from)) ?? false;
    Object.assign(entry.traits, { hasCarbons: entry.carbonFor !== false });
    // The log knows a session by its id, and gives it no carbon of its own message.
    const sender = this.host.sessions.of(this.name).find(({ jid }) => jid === from);
    if (sender !== undefined) Object.assign(entry, { senders: [sender.id] });
  }

  /** A session has enabled carbons, and so gets the messages in memory whatever its rank. */
  noteCarbonsEnabled(): void {
    this.change(() => {
      for (const entry of this.account.log.entries.values()) this.#prepareCarbons(entry as Featured, false);
    });
  }

  #isCopiedTo(session: SessionRecord, entry: Featured): boolean {
    this.#accepted = entry;
    this.#prepareCarbons(entry, false);
    return session.hasCarbons && entry.traits.hasCarbons && !session.isEnding && entry.senders[0] !== session.id;
  }

  override note(event: LogEvent): void {
    for (const entry of (event.type === 'read.answered' && event.found) || [])
      this.#prepareCarbons(Object.assign(entry as Featured, { fate: 'ended' }), true);
    super.note(event);
  }

  override writeCopy(copy: Copy): void {
    const [session, entry] = [sessionOf(copy), copy.entry as Featured];
    this.#announce(entry);
    if (copy.reason === 'earlier') this.#noteTaken(entry, session);
    const carbon = entry.carbonFor && !isRecipient(copy) ? entry.carbonFor(session.resourcepart) : undefined;
    if (this.#defer(copy, storedOf(carbon ? { message: carbon } : entry).xml)) return;
    this.#carbon = carbon;
    super.writeCopy(copy);
  }

  protected override writeNumbered(session: SessionRecord, message: unknown, isDelayed: boolean): number {
    const carbon = this.#carbon;
    this.#carbon = undefined;
    return super.writeNumbered(session, carbon ?? message, isDelayed && carbon === undefined);
  }

  /** Keeps a chat state for an inactive client, or else writes what its sender has said before.
   *  @returns whether it is kept */
  #defer(copy: Copy, xml: string): boolean {
    const session = sessionOf(copy);
    const { deferred, jid = '' } = this.host.sessions.get(this.name, session.id) ?? {};
    if (deferred === undefined) return false;
    const message = this.host.options.parse(xml);
    const receipt = (): void => void (copy.stage === 'sent' && this.receive(copy, 'copy.acknowledged'));
    if (deferred.defer({ xml, copy, receipt }, message, jid)) return true;
    for (const each of deferred.take(message.attrs['from'] ?? ''))
      if (each.copy === undefined) this.push({ type: 'writePresence', session: session.id, xml: each.xml });
      else this.#writeIfSent(each.copy);
    return false;
  }

  /** Tells of a new message that has sessions. One without is told of when the store has it, or a session comes. */
  #announce(entry: Featured): void {
    const chosen = entry.fate === undefined ? entry.copies.filter(({ reason }) => reason !== 'copied') : [];
    if (chosen.length === 0) return;
    entry.fate = 'routed';
    this.#reportRouted(entry, chosen.filter(({ reason }) => reason !== 'earlier').map(sessionOf));
    this.#noteReached(entry, entry.copies.map(sessionOf), chosen[0]?.reason !== 'named');
  }

  /** A session takes a message that it was not chosen for at first. */
  #noteTaken(entry: Featured, session: SessionRecord): void {
    if (entry.fate === 'routed') this.#reportRouted(entry, [session]);
    if (entry.notice !== undefined) this.#unattendedOf(session).add(entry.notice);
  }

  #reportRouted({ message }: Featured, sessions: readonly SessionRecord[]): void {
    if (this.host.options.onFate !== undefined && sessions.length > 0)
      this.push({ type: 'reportRouted', message, sessions: sessions.map(({ id }) => id) });
  }

  #end(entry: Featured, fate: 'delivered' | 'stored'): void {
    if (entry.fate === 'ended') return;
    entry.fate = 'ended';
    if (this.host.options.onFate !== undefined) this.push({ type: 'reportSettled', message: entry.message, fate });
    if (fate === 'stored') this.#noteReached(entry, [], true);
  }

  /** The effects `return` and `drop` tell of this fate. */
  override returnToSender(entry: Featured): void {
    entry.fate = 'ended';
    super.returnToSender(entry);
  }

  override dropUnstorable(message: unknown): void {
    if (!isCarbon(message)) super.dropUnstorable(message);
  }

  protected override receive(copy: Copy, type: 'copy.acknowledged' | 'copy.confirmed'): void {
    const entry = copy.entry as Featured;
    if (entry.notice !== undefined) this.#unattended?.get(sessionOf(copy))?.remove(entry.notice, true);
    if (!copy.isSpare) this.#end(entry, 'delivered');
    super.receive(copy, type);
  }

  protected override secured(entry: Featured): void {
    const isWaiting = this.account.log.needs.isOpen(entry.position);
    if (isWaiting && entry.fate === undefined && !this.isLeaving) this.#end(entry, 'stored');
    super.secured(entry);
  }

  protected override left(entry: Featured): void {
    super.left(entry);
    // What a session leaves at its end wakes its device.
    for (const [{ isDraining }, unattended] of this.#unattended ?? [])
      if (entry.notice !== undefined && !isDraining) unattended.remove(entry.notice, false);
    if (this.account.log.needs.isOpen(entry.position)) this.#end(entry, 'stored');
  }

  /** @param recipients the sessions that get the message or its carbon; none if it is stored */
  #noteReached(entry: Featured, recipients: readonly SessionRecord[], isForAnySession: boolean): void {
    const { options } = this.host;
    if (options.onWake === undefined) return;
    const message = storedOf(entry);
    if (!('notice' in entry)) entry.notice = noticeOf(message, options.parse(message.xml), this.name, recipients[0]);
    const { notice } = entry;
    if (notice === undefined) return;
    for (const session of recipients) this.#unattendedOf(session).add(notice);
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
    // A message that waits for a session wakes its device, or that would never come for it.
    if (this.#accepted !== undefined) this.#announce(this.#accepted);
    this.#accepted = undefined;
    for (const [session, unattended] of this.#unattended ?? []) {
      unattended.advance({ type: session.isDetached ? 'session.detached' : 'session.resumed' });
      if (session.isReachable) continue;
      unattended.advance({ type: 'push.ended' });
      this.#unattended?.delete(session);
    }
    return super.finish();
  }
}
