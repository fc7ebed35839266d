/** Tells observers, modules and extensions what becomes of a message of a log. Spec: DESIGN D7, D33. Not here: the
 *  refusal of a message that gets no position (messages/fate.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { Copy, Inbox } from '../../../../machines/inbox/state.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { noteCopies } from '../carbons.ts';
import { dropUnstorable, prepareRedelivery } from '../deliver.ts';
import { isConnected } from '../events.ts';
import { aboutOf, bounceUnstored, fateOf, refuse, refuseUnknown, settle } from '../fate.ts';
import { isRefusal, reachOf } from '../reach.ts';
import { deliveredTo, followUp, lostOn } from '../report.ts';
import { noteLeft } from '../unreceived.ts';
import type { Parcel } from '../../state/parcel.ts';
import { detached } from '../../xml/detached.ts';
import { sessionOf } from './entry.ts';
import type { MessageEntry } from './entry.ts';

const isCarbon = ({ reason }: Copy): boolean => reason === 'copied';

/** Takes the parsed message from an entry, since it needs far more memory than its text. */
function takeStanza(kernel: Kernel, entry: MessageEntry, stanza: Element): void {
  entry.stanza = undefined;
  if (entry.event === undefined && entry.copies.some(isCarbon))
    noteCopies(kernel, stanza, entry.copies.filter(isCarbon).map(sessionOf));
  // The `id` is a slice of the socket's whole read, which would otherwise stay in memory until the receipt.
  if (stanza.attrs.id !== undefined) stanza.attrs.id = detached(stanza.attrs.id);
  entry.about = aboutOf(kernel, stanza, entry.to);
}

/** A new message has sessions that are to get it. One without is announced when it is safe, or when a session comes. */
export function announce(kernel: Kernel, entry: MessageEntry): void {
  const { stanza, copies, to, traits } = entry;
  const first = stanza && copies.find((copy) => !isCarbon(copy));
  if (stanza === undefined || first === undefined) return;
  const isForAll = first.reason !== 'named' || traits.routingType === 'chat';
  const addressees = { routes: copies.map(sessionOf), isForAll, isRepeated: false };
  takeStanza(kernel, entry, stanza);
  kernel.extensions.hasReached(to.bare, stanza, isForAll ? undefined : sessionOf(first));
  entry.wasAttended = isConnected(kernel, to);
  if (entry.wasAttended) kernel.modules.messageAdmitted?.(entry, stanza, addressees);
  else kernel.modules.messageUnattended?.(entry, stanza, addressees);
  for (const { push, canWrite } of addressees.routes) {
    const release = canWrite ? undefined : push?.expect(entry);
    if (release !== undefined) (entry.waiters ??= []).push(release);
  }
}

/** A message that no client has received is left to the store: at once, or after its sessions have ended. */
export function announceStored(kernel: Kernel, entry: MessageEntry): void {
  if (entry.fate === 'stored') return;
  const { to, stanza = parse(entry.xml), copies } = entry;
  // The end of a line has taken a receipt back.
  if (entry.fate === 'delivered')
    followUp(kernel, entry.xml, to.bare, { code: 'returned', session: entry.deliveredTo ?? '', isFateWithdrawn: true });
  const isRepeated = entry.stanza === undefined;
  if (!isRepeated) takeStanza(kernel, entry, stanza);
  const sessions = [...(kernel.accounts.get(to.bare)?.resources.values() ?? [])];
  const optedOut = sessions.filter(({ hasOptedOut }) => hasOptedOut).map(({ jid }) => jid);
  entry.fate = 'stored';
  noteLeft(kernel, to.bare, entry.archived);
  settle(kernel, stanza, to, { fate: 'stored', reason: { code: 'offline', optedOut } });
  const addressees = { routes: [], isForAll: true, isRepeated, copies: copies.map(sessionOf) };
  kernel.modules.messageUnattended?.(entry, stanza, addressees);
  if (!isRepeated) kernel.extensions.hasReached(to.bare, stanza);
}

/** The first write to a socket, or the first acknowledgement, is a message's fate. */
export function announceDelivered({ observers }: Kernel, copy: Copy, { kind }: Parcel): void {
  const entry = copy.entry as MessageEntry;
  if (entry.fate !== undefined || entry.about === undefined) return;
  [entry.fate, entry.deliveredTo] = ['delivered', sessionOf(copy).jid];
  if (observers.onFate === undefined) return;
  const [ending, all] = [deliveredTo(sessionOf(copy), kind), entry.copies.filter((each) => !isCarbon(each))];
  const isToAll = ending.reason.code === 'written' && all.every((each) => !sessionOf(each).outbox);
  const routes = all.map(sessionOf).flatMap(({ jid, canWrite }) => (canWrite ? jid : []));
  observers.onFate(fateOf(entry.about, entry.to, isToAll && routes.length > 0 ? { ...ending, routes } : ending));
}

/** A dead socket has given a copy back, or a login has not heard it. */
export function announceReturned(kernel: Kernel, copy: Copy): void {
  const [entry, session] = [copy.entry as MessageEntry, sessionOf(copy)];
  if (entry.fate === 'stored') return;
  const isInSocket = (each: Copy): boolean => each !== copy && each.stage === 'sent' && !sessionOf(each).acknowledges;
  const isFateWithdrawn = !entry.isReceived && !entry.copies.some(isInSocket);
  if (isFateWithdrawn) entry.fate = undefined;
  followUp(kernel, entry.xml, session.account.jid, { code: 'returned', session: session.jid, isFateWithdrawn });
  if (entry.copies.length === 1) kernel.modules.receiptsWithdrawn?.(session, [{ xml: entry.xml, entry }]);
}

/** A message goes back: its only addressee has gone, its sender is blocked, or the store has refused it. */
export function announceRefused(kernel: Kernel, entry: MessageEntry): void {
  const [message, { to }] = [parse(entry.xml), entry];
  const reach = reachOf(kernel, message, to);
  entry.fate = 'refused';
  kernel.modules.messageEnded?.(entry);
  kernel.steps.defer(() =>
    isRefusal(reach) ? refuse(kernel, message, to, reach) : bounceUnstored(kernel, message, to),
  );
}

/** A message has left memory. */
export function announceLeft(kernel: Kernel, { needs }: Inbox, entry: MessageEntry): void {
  entry.waiters?.splice(0).forEach((waiter) => waiter(entry.isReceived));
  if (needs.isOpen(entry.position)) return announceStored(kernel, entry);
  if (entry.isReceived || entry.fate !== undefined) return;
  kernel.modules.messageEnded?.(entry);
  if (!entry.isStorable) kernel.steps.defer(() => endUnreceived(kernel, entry));
}

/** Ends a message that is never stored, and that its sessions have not received. */
function endUnreceived(kernel: Kernel, entry: MessageEntry): void {
  const { to, traits, stanza: message = parse(entry.xml) } = entry;
  if (!prepareRedelivery(kernel, message, entry, traits.isForTheMoment)) return;
  const reach = reachOf(kernel, message, to);
  if (isRefusal(reach)) refuse(kernel, message, to, reach);
  else if (reach.reach !== 'store') settle(kernel, message, to, lostOn(kernel, undefined, message));
  else if (!dropUnstorable(kernel, message, to)) refuseUnknown(kernel, message, to);
}
