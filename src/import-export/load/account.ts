/** Writes the staged parts of one account, apart from its credentials and its archive. @module */
import type { BareJid, SubscriptionState } from '../../../machines/vocabulary.ts';
import { writeDisabled } from '../../core/accounts/disabled.ts';
import { groupNodes, longestName, nameEntryOf } from '../../core/accounts/group-entries.ts';
import { NO_LIMIT } from '../../core/messages/offline.ts';
import { readPrivacy } from '../../core/privacy/document.ts';
import { blockedBy } from '../../core/state/privacy-list.ts';
import type { Subscription } from '../../core/state/privacy-list.ts';
import type { NodeRecord } from '../../core/store/node-operations.ts';
import { unbounded } from '../../core/store/server-list.ts';
import type { RosterRecord } from '../../core/store/store.ts';
import { NS } from '../../core/xml/namespaces.ts';
import type { Peaks } from '../settings.ts';
import type { Staging } from '../staging.ts';
import type { Noun } from '../tally.ts';
import type { Writer } from './writer.ts';

/** What the parts of an account or a room are written with. */
export interface Loading {
  readonly staging: Staging;
  readonly writer: Writer;
  readonly peaks: Peaks;
  /** In milliseconds since the epoch. */
  readonly now: number;
  count(noun: Noun): void;
}

/** Writes them after the archive, to which offline messages refer. */
export async function loadAccount(loading: Loading, account: BareJid): Promise<void> {
  await loadRoster(loading, account);
  await loadOffline(loading, account);
  await loadDocuments(loading, account);
  await loadName(loading, account);
  await loadPrivacy(loading, account);
  await loadNodes(loading, account);
}

/** RFC 6121 §A.1: nothing is pending in a direction that is subscribed already. */
function stateOf(subscription: Subscription, isOut: boolean, isIn: boolean): SubscriptionState {
  if (subscription === 'both') return 'both';
  if (subscription === 'to') return isIn ? 'toPendingIn' : 'to';
  if (subscription === 'from') return isOut ? 'fromPendingOut' : 'from';
  return isOut ? (isIn ? 'nonePendingOutIn' : 'nonePendingOut') : isIn ? 'nonePendingIn' : 'none';
}

async function loadRoster({ staging, writer, peaks, now, count }: Loading, account: BareJid): Promise<void> {
  let size = 0;
  const write = (record: RosterRecord): Promise<void> => {
    if (record.listed) count('contact');
    if (record.request !== undefined) count('subscription request');
    peaks.note('accounts.rosterLimit', (size += 1));
    // A version that is the time differs from any that a client has cached from the old server.
    return writer.write({ op: 'roster.write', account, record, at: now }, record.request?.length);
  };
  for (const [key, { isAsked, ...contact }] of staging.all('contact', account)) {
    const request = staging.get('request', account, { key });
    const subscription = stateOf(contact.subscription, isAsked, request !== undefined);
    const waiting = subscription.endsWith('In') && request !== undefined && { request };
    await write({ jid: key as BareJid, ...contact, subscription, listed: true, ...waiting });
  }
  for (const [key, request] of staging.all('request', account)) {
    if (staging.get('contact', account, { key }) !== undefined) continue;
    const jid = key as BareJid;
    await write({ jid, groups: [], subscription: 'nonePendingIn', approved: false, listed: false, request });
  }
}

async function loadOffline({ staging, writer, peaks, count }: Loading, account: BareJid): Promise<void> {
  let size = 0;
  for (const [, { at, xml, formerId }] of staging.all('offline', account)) {
    count('offline message');
    peaks.note('offline.limit', (size += 1));
    // A client that has read a message from the archive is not sent it again, if the two are linked.
    const query = { op: 'archive.read', owner: account, isLast: false, limit: 1, maxLength: 0 } as const;
    const page = formerId === undefined ? undefined : await writer.store?.perform({ ...query, formerId });
    const archived = page?.messages[0]?.id;
    const content = archived === undefined ? { xml } : { xml: '', archived };
    await writer.write({ op: 'offline.append', account, at, limit: NO_LIMIT, screened: true, ...content }, xml.length);
  }
}

async function loadDocuments({ staging, writer, peaks, count }: Loading, account: BareJid): Promise<void> {
  for (const [kind, space, noun] of [
    ['vcard', NS.vcardTemp, 'vCard'],
    ['private', NS.private, 'private document'],
  ] as const) {
    for (const [key, xml] of staging.all(kind, account)) {
      count(noun);
      peaks.note('accounts.documentLimit', xml.length);
      await writer.write({ op: 'document.write', account, space, key, xml }, xml.length);
    }
  }
  if (staging.get('disabled', account)) await writer.write(writeDisabled(account, true));
}

async function loadName({ staging, writer, now }: Loading, account: BareJid): Promise<void> {
  const name = staging.get('name', account);
  if (!name) return;
  const list = { owner: account.slice(account.indexOf('@') + 1) as BareJid, node: groupNodes.entries, most: unbounded };
  const entry = nameEntryOf(account, [...name].slice(0, longestName).join(''), now);
  await writer.write({ op: 'node.write', ...list, record: { options: { access_model: ['whitelist'] } } });
  await writer.write({ op: 'item.write', ...list, item: { ...entry, publisher: list.owner } });
}

async function loadPrivacy({ staging, writer, peaks, count }: Loading, account: BareJid): Promise<void> {
  const xml = staging.get('privacy', account);
  if (xml === undefined) return;
  const lists = [...(readPrivacy(xml)?.lists.values() ?? [])];
  peaks.note('privacy.lists', lists.length);
  for (const list of lists) {
    count('privacy list');
    peaks.note('privacy.items', list.length);
    peaks.note('privacy.blocked', blockedBy(list).length);
  }
  await writer.write({ op: 'privacy.write', account, xml }, xml.length);
}

async function loadNodes({ staging, writer, peaks, count }: Loading, owner: BareJid): Promise<void> {
  let nodes = 0;
  for (const [node, options] of staging.all('node', owner)) {
    count('PEP node');
    peaks.note('pubsub.nodeLimit', (nodes += 1));
    const affiliated = [...staging.all('affiliation', owner, node)];
    const affiliations = affiliated.map(([jid, affiliation]) => ({ jid: jid as BareJid, affiliation }));
    const subscriptions = [...staging.all('subscription', owner, node)].map(([jid]) => jid);
    const record: NodeRecord = {
      options,
      ...(affiliations.length > 0 && { affiliations }),
      ...(subscriptions.length > 0 && { subscriptions }),
    };
    await writer.write({ op: 'node.write', owner, node, record, most: NO_LIMIT });
    let items = 0;
    for (const [id, item] of staging.all('item', owner, node)) {
      count('PEP item');
      peaks.note('pubsub.itemLimit', (items += 1));
      peaks.note('pubsub.itemLength', item.xml.length);
      await writer.write({ op: 'item.write', owner, node, item: { id, ...item }, most: NO_LIMIT }, item.xml.length);
    }
    // The old server's default allowed more items than this one's, and the next publication would remove them.
    if (items > Number(options['max_items']?.[0])) {
      const roomier = { ...record, options: { ...options, max_items: ['max'] } };
      await writer.write({ op: 'node.write', owner, node, record: roomier, most: NO_LIMIT });
    }
  }
}
