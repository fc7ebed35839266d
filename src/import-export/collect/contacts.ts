/** Stages rosters, subscription requests and privacy lists. Spec: XEP-0227 §4.4, §4.8, §4.9. @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { readItems, writePrivacy } from '../../core/privacy/document.ts';
import { subscriptionValues } from '../../core/state/privacy-list.ts';
import type { PrivacyItem, PrivacyList } from '../../core/state/privacy-list.ts';
import { StanzaError } from '../../core/stanzas/error.ts';
import { parseBare, parseJid } from '../../core/stanzas/jid.ts';
import { ownChildren } from '../../core/stanzas/stanza.ts';
import { serialize } from '../../core/xml/writer.ts';
import type { Collector } from './collector.ts';

/** A roster item, unchecked. */
export interface Contact {
  readonly jid: string;
  readonly name: string | undefined;
  readonly groups: readonly string[];
  readonly subscription: string;
  /** The user has asked to subscribe, and has no answer yet. */
  readonly isAsked: boolean;
  readonly approved?: boolean;
}

export function addContact({ staging, tally }: Collector, account: BareJid, contact: Contact): void {
  const { name, isAsked, approved = false } = contact;
  const jid = parseBare(contact.jid);
  const subscription = subscriptionValues.find((value) => value === contact.subscription);
  const example = `${contact.jid} of ${account}`;
  if (jid === undefined) return tally.skip('contact', 'not a valid bare address', example);
  if (subscription === undefined) return tally.skip('contact', 'marked as removed, or in an unknown state', example);
  const groups = [...new Set(contact.groups.filter((group) => group.trim() !== ''))];
  staging.put('contact', account, { ...(name && { name }), groups, subscription, isAsked, approved }, { key: jid });
}

/** Stages a request to subscribe that waits for the user's answer.
 *  @param presence the request as it came, if the export has it */
export function addRequest({ staging, tally }: Collector, account: BareJid, sender: string, presence?: Element): void {
  const from = parseJid(sender)?.bare;
  if (from === undefined) return tally.skip('subscription request', 'not a valid address', `${sender} to ${account}`);
  const request = new Element('presence', {
    ...presence?.attrs,
    xmlns: undefined,
    from,
    to: account,
    type: 'subscribe',
  });
  request.children = presence?.children ?? [];
  staging.put('request', account, serialize(request), { key: from });
}

const noLimits = { lists: Infinity, items: Infinity, nameLength: Infinity, blocked: Infinity };

/** Stages the `<query/>` of XEP-0016 with all lists. An invalid item is skipped alone, so the others still block. */
export function addPrivacy({ staging, tally }: Collector, account: BareJid, query: Element): void {
  const read = (item: Element): PrivacyList => {
    const list = new Element('list');
    list.children = [item];
    const items = readItems(list, noLimits);
    if (!(items instanceof StanzaError)) return items;
    return tally.skip('privacy rule', 'not valid', `${item.attrs.value ?? ''} of ${account}`) ?? [];
  };
  const lists = new Map<string, PrivacyList>();
  for (const list of ownChildren(query, 'list')) {
    const { name = '' } = list.attrs;
    if (name === '') tally.skip('privacy list', 'without a name', account);
    else lists.set(name, ordered(ownChildren(list, 'item').flatMap(read)));
  }
  const name = ownChildren(query, 'default')[0]?.attrs.name ?? '';
  const xml = writePrivacy({ lists, default: lists.has(name) ? name : undefined });
  if (xml !== null) staging.put('privacy', account, xml);
}

/** Stages a block list as the default privacy list, which is how the core keeps one (XEP-0191 §5). */
export function addBlockList(collector: Collector, account: BareJid, blocked: readonly string[]): void {
  if (blocked.length === 0) return;
  const query = new Element('query');
  query.c('default', { name: 'blocked' });
  const list = query.c('list', { name: 'blocked' });
  for (const value of blocked) list.c('item', { type: 'jid', value, action: 'deny', order: '1' });
  addPrivacy(collector, account, query);
}

/** ejabberd gives all blocks the order 0, and XEP-0016 §2.1 wants each order once. */
function ordered(items: readonly PrivacyItem[]): PrivacyList {
  const sorted = items.toSorted((a, b) => a.order - b.order);
  const isUnique = new Set(items.map(({ order }) => order)).size === items.length;
  return isUnique ? sorted : sorted.map((item, index) => ({ ...item, order: index + 1 }));
}
