/** Which messages count as unread, and in which conversation. Not here: which are worth a notification
 *  (features/push/push-summary.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { claimedNumberOf } from '../../archive/ids.ts';
import { idIn } from '../../archive/marked.ts';
import type { CoreConfig } from '../../config/config.ts';
import { isNews } from '../../../../machines/stanzas/news.ts';
import { isPrivate } from '../../../../machines/stanzas/carbons.ts';
import { noStoreRuleOf } from '../../messages/content.ts';
import { namesOf } from '../../messages/meaning.ts';
import { parseJid } from '../../stanzas/jid.ts';
import type { Unread } from '../../state/parcel.ts';
import { detached } from '../../xml/detached.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { publishedIn } from '../../stanzas/room-event.ts';

/** A longer `id` is not kept: its sender chooses it. */
const LONGEST_ID = 128;

/** The `id` of a message, if it is short enough to be kept. */
export const keptId = (id: string | undefined): string | undefined =>
  id === undefined || id.length > LONGEST_ID ? undefined : detached(id);

/** By the children of a room's message, which its events share, so that it is read once for all subscribers. */
const ofEvents = new WeakMap<Element['children'], Unread>();

/** What is kept of a message for an account; undefined if it gives her nothing to read later. */
export function unreadOf({ config, modules }: Kernel, message: Element, account: BareJid): Unread | undefined {
  const published = publishedIn(config, message);
  if (published === undefined) return unreadIn(config, message, account);
  let unread = ofEvents.get(published.children);
  if (unread === undefined) {
    const own = unreadIn(config, published, account);
    if (own === undefined) return undefined;
    // A room without an archive gives ids too, and these have no number.
    const archiveId = numberOf(own) === undefined ? undefined : own.archiveId;
    ofEvents.set(published.children, (unread = { ...own, from: modules.authorOf?.(message), archiveId }));
  }
  return unread.from === account ? undefined : unread;
}

function unreadIn({ rooms }: CoreConfig, message: Element, account: BareJid): Unread | undefined {
  const sender = parseJid(message.attrs.from ?? '');
  if (sender === undefined || sender.bare === account || !isNews(message) || noStoreRuleOf(message)) return undefined;
  const isRoom = message.attrs.type === 'groupchat';
  // Only this server's archives number their messages.
  const archiveId =
    isRoom && sender.domain !== rooms?.domain ? undefined : idIn(message, isRoom ? sender.bare : account);
  const originId = isRoom ? undefined : keptId(namesOf(message).find((name) => name !== message.attrs.id));
  return {
    type: isRoom ? 'groupchat' : 'chat',
    conversation: detached(!isRoom && isPrivate(message) ? (sender.full ?? sender.bare) : sender.bare),
    from: isRoom ? undefined : detached(sender.bare),
    id: keptId(message.attrs.id),
    archiveId: keptId(archiveId),
    ...(originId !== undefined && { originId }),
  };
}

/** The place of a message in its archive, which orders it among the others of its conversation. */
export const numberOf = ({ archiveId }: Pick<Unread, 'archiveId'>): number | undefined =>
  archiveId === undefined ? undefined : claimedNumberOf(archiveId);
