/** Stages offline and archived messages with the ids that clients know them by. Spec: XEP-0227 §4.5, §4.11,
 *  XEP-0359. @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { dropClaims, idIn } from '../../core/archive/marked.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { childIn, ownChildren } from '../../core/stanzas/stanza.ts';
import { stampOf, timeOf } from '../../core/stanzas/time.ts';
import type { ArchiveEntry } from '../../core/store/archive-operations.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { serialize } from '../../core/xml/writer.ts';
import type { Collector } from './collector.ts';
import { exportedTimeOf } from './stamps.ts';

/** A message of an archive, unchecked. */
export interface Archived {
  readonly id: string | undefined;
  /** In milliseconds since the epoch, with a fraction where the export has one. */
  readonly at: number | undefined;
  readonly message: Element;
  /** The other party as the old server prepared it; the message may have the spelling that a user typed. */
  readonly peer?: string;
  /** The export lists this archive in no order, so only the time tells the message's place. */
  readonly isUnordered?: boolean;
}

const formerIdOf = (id: string | undefined): string | undefined => (/^[!-~]{1,256}$/.test(id ?? '') ? id : undefined);

/** A store numbers messages by time, so a time in the future would put all later numbers ahead. */
const bounded = (at: number, { options }: Collector): number => Math.min(Math.max(at, 0), options.now);

function remove(message: Element, ...namespaces: readonly string[]): void {
  message.children = message.children.filter(
    (child) => typeof child === 'string' || !namespaces.includes(child.attrs.xmlns ?? ''),
  );
}

/** The store keeps stanzas without their namespace. `<archived/>` is ejabberd's older form of `<stanza-id/>`. */
function prepare({ tally }: Collector, message: Element): void {
  delete message.attrs.xmlns;
  remove(message, 'urn:xmpp:mam:tmp');
  // Clients can read only the times of XEP-0082.
  for (const delay of message.getChildren('delay', NS.delay)) {
    const { stamp = '' } = delay.attrs;
    if (timeOf(stamp) !== undefined) continue;
    const at = exportedTimeOf(tally, stamp);
    if (at !== undefined) delay.attrs.stamp = stampOf(at);
    else {
      message.remove(delay);
      tally.skip('other record', 'the time of a message, in an unknown form', stamp);
    }
  }
}

/** Stages an offline message.
 *  @param at when it arrived, if the export says so apart from `<delay/>` */
export function addOffline(collector: Collector, account: BareJid, message: Element, at?: number): void {
  const { staging, tally, options } = collector;
  if (message.name !== 'message') return tally.skip('offline message', 'not a message', account);
  if (parseJid(message.attrs.from ?? account) === undefined)
    return tally.skip('offline message', 'not a valid address', `${message.attrs.from} to ${account}`);
  prepare(collector, message);
  message.attrs.to ??= account;
  const delays = message.getChildren('delay', NS.delay);
  // Openfire's plugin adds a delay to a message that has the server's already.
  const [own, ...repeated] = delays.filter(({ attrs }) => attrs.from === options.domain);
  for (const delay of repeated) message.remove(delay);
  const stamped = timeOf((own ?? (at === undefined ? delays[0] : undefined))?.attrs.stamp);
  const since = Math.floor(bounded(stamped ?? (Number.isFinite(at) ? (at as number) : options.now), collector));
  if (own === undefined)
    message.c('delay', { xmlns: NS.delay, from: options.domain, stamp: stampOf(since) }).t('Offline Storage');
  const formerId = formerIdOf(idIn(message, account));
  const key = formerId ?? collector.nextKey();
  staging.put('offline', account, { at: since, xml: serialize(message), formerId }, { key, rank: at ?? 0 });
}

/** Notes that a user has kept messages out of the archive (XEP-0441), which nobody can do here. */
export function noteArchivePreference({ tally }: Collector, account: BareJid): void {
  const text =
    'These users had switched off their archive, for all contacts or for some. This server archives all messages, so '
    + 'tell them, or set archive.accounts to false:';
  tally.warn(text, account);
}

/** Stages a message of an account's archive. */
export function addArchived(collector: Collector, account: BareJid, archived: Archived): void {
  const { from = account, to = account } = archived.message.attrs;
  const { peer = parseJid(from)?.bare === account ? to : from } = archived;
  add(collector, 'archived message', archived, { owner: account, peer });
}

/** Stages a message of a room's archive, which is from the occupant's address in the room. The real address leaves the
 *  text, since the room shows it only to those who may see it.
 *  @param author the real address, if the text does not have it */
export function addRoomMessage(collector: Collector, room: BareJid, archived: Archived, author?: string): void {
  const { message } = archived;
  const x = childIn(message, 'x', NS.mucUser);
  const sender = parseJid(author ?? (x && ownChildren(x, 'item')[0]?.attrs.jid) ?? '')?.bare;
  remove(message, NS.mucUser, NS.muc, NS.occupantIds);
  delete message.attrs.to;
  const peer = (message.attrs.from ??= room);
  add(collector, 'room message', archived, { owner: room, peer, ...(sender !== undefined && { sender }) });
}

function add(
  collector: Collector,
  noun: 'archived message' | 'room message',
  { id, at, message, isUnordered = false }: Archived,
  addresses: Pick<ArchiveEntry, 'owner' | 'peer' | 'sender'>,
): void {
  const { staging, tally, latest } = collector;
  const { owner } = addresses;
  const peer = parseJid(addresses.peer);
  if (message.name !== 'message') return tally.skip(noun, 'not a message', owner);
  if (peer === undefined) return tally.skip(noun, 'not a valid address', `${addresses.peer} in ${owner}`);
  if (at === undefined || !Number.isFinite(at)) return tally.skip(noun, 'without a valid time', owner);
  prepare(collector, message);
  dropClaims(message, owner);
  const time = bounded(at, collector);
  // Times repeat and may go back; the order of the export is the one that clients have seen.
  const rank = isUnordered ? time : Math.max(time, latest.get(owner) ?? 0);
  latest.set(owner, rank);
  const formerId = formerIdOf(id);
  const entry = {
    ...addresses,
    peer: peer.full ?? peer.bare,
    at: Math.floor(time),
    xml: serialize(message),
    ...(formerId !== undefined && { formerId }),
  };
  if (!staging.addMessage(entry, rank)) tally.skip(noun, 'twice in the export', owner);
}
