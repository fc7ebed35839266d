/** Stages the PEP nodes of accounts. Spec: XEP-0227 §4.10. @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { defaultPubsubLimits } from '../../core/config/services.ts';
import { fixedIn, usualOf } from '../../core/modules/pubsub/known-nodes.ts';
import { readOptions, usualOptions } from '../../core/modules/pubsub/options.ts';
import type { Options } from '../../core/modules/pubsub/options.ts';
import { StanzaError } from '../../core/stanzas/error.ts';
import { formElement } from '../../core/stanzas/forms.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { serialize } from '../../core/xml/writer.ts';
import type { Collector } from './collector.ts';
import { addPrivate, addVcard, vcardTempOf } from './documents.ts';

/** The options of a node by their names without `pubsub#`, unchecked. No values mean the default. */
export type WrittenOptions = Iterable<readonly [name: string, values: readonly string[]]>;

/** An item, unchecked. */
export interface Item {
  readonly id: string;
  readonly publisher?: string | undefined;
  /** In milliseconds since the epoch. */
  readonly at?: number | undefined;
  readonly payload: Element | undefined;
}

const affiliations = ['owner', 'publisher', 'publish-only', 'member', 'outcast'] as const;

/** Stages a node. Options that this server does not have are ignored (§4.10.1). */
export function addNode({ staging, tally }: Collector, account: BareJid, node: string, written: WrittenOptions): void {
  // The core has no such node: it shows the bookmarks of XEP-0402 under this name.
  if (node === NS.bookmarkStorage) return;
  const options: Record<string, Options[string]> = { ...usualOptions, ...usualOf(node), access_model: ['presence'] };
  for (const [name, values] of written) {
    if (!Object.hasOwn(usualOptions, name) || values.length === 0) continue;
    const form = formElement('result', NS.pubsubNodeConfig, [{ var: `pubsub#${name}`, type: 'list-multi', values }]);
    const read = readOptions(form, NS.pubsubNodeConfig, { limits: defaultPubsubLimits });
    if (read instanceof StanzaError) {
      tally.skip('node option', 'has a value that is not supported', `${name} of ${node}`);
      // An access model that is not understood must not open the node.
      if (name === 'access_model') options[name] = ['whitelist'];
    } else Object.assign(options, read);
  }
  staging.put('node', account, fixedIn(node, options), { key: node });
}

export function addNodeAffiliation(
  { staging, tally }: Collector,
  account: BareJid,
  node: string,
  address: string,
  written: string,
): void {
  const jid = parseJid(address)?.bare;
  if (jid === account || written === 'none') return;
  const affiliation = affiliations.find((each) => each === written.replace('_', '-'));
  if (jid === undefined || affiliation === undefined)
    return tally.skip('other record', 'not a valid affiliation with a node', `${address} at ${account}`);
  staging.put('affiliation', account, affiliation, { scope: node, key: jid });
}

export function addSubscriber({ staging, tally }: Collector, account: BareJid, node: string, address: string): void {
  const jid = parseJid(address);
  if (jid === undefined) return tally.skip('other record', 'not a valid subscriber', `${address} at ${account}`);
  staging.put('subscription', account, true, { scope: node, key: jid.full ?? jid.bare });
}

/** Stages an item, after its node. Items are ordered by time, and then as they come. */
export function addItem(collector: Collector, account: BareJid, node: string, item: Item): void {
  const { staging, options } = collector;
  const { id, payload } = item;
  if (node === NS.bookmarkStorage) return payload && addPrivate(collector, account, payload, 'fallback');
  if (staging.get('node', account, { key: node }) === undefined) addNode(collector, account, node, []);
  if (node === NS.bookmarks) collector.noteBookmark(id);
  // Everybody can read a vCard, so only a profile that was public becomes one.
  if (node === 'urn:xmpp:vcard4' && staging.get('node', account, { key: node })?.['access_model']?.[0] === 'open')
    if (payload !== undefined) addVcard(collector, account, vcardTempOf(payload), 'fallback');
  const at = item.at !== undefined && item.at >= 0 && item.at < options.now ? item.at : options.now;
  const publisher = parseJid(item.publisher ?? '')?.bare ?? account;
  collector.noteUser(publisher);
  const xml = payload === undefined ? '' : serialize(payload);
  staging.put('item', account, { publisher, at: Math.floor(at), xml }, { scope: node, key: id, rank: at });
}
