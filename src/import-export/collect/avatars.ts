/** Publishes the pictures of vCards at the avatar nodes, as the core does when a client saves a vCard. Clients learn of
 *  a picture only from there. Spec: XEP-0398 §3.2, XEP-0084. @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { photoIn } from '../../core/stanzas/photo.ts';
import { NS } from '../../core/xml/namespaces.ts';
import type { Collector } from './collector.ts';
import { addItem, addNode } from './nodes.ts';

/** Call it after the whole export is read: an avatar that the user has published, or withdrawn, comes first. */
export function addAvatars(collector: Collector): void {
  const { staging, options } = collector;
  for (const owner of staging.owners('vcard')) {
    if (!owner.endsWith(`@${options.domain}`) || staging.has('item', owner, NS.avatarMetadata)) continue;
    const xml = staging.get('vcard', owner) ?? '';
    const photo = xml.includes('<PHOTO') ? photoIn(parse(xml)) : null;
    if (photo === undefined) collector.tally.skip('other record', 'a picture in a vCard that is not base64', owner);
    if (photo === undefined || photo === null) continue;
    const metadata = new Element('metadata', { xmlns: NS.avatarMetadata });
    metadata.c('info', { bytes: String(photo.size), id: photo.hash, type: photo.type });
    publish(collector, owner, NS.avatarData, photo.hash, new Element('data', { xmlns: NS.avatarData }).t(photo.binary));
    publish(collector, owner, NS.avatarMetadata, photo.hash, metadata);
  }
}

/** A new node is open, because everybody could read the vCard. */
function publish(collector: Collector, account: BareJid, node: string, id: string, payload: Element): void {
  if (collector.staging.get('node', account, { key: node }) === undefined)
    addNode(collector, account, node, [['access_model', ['open']]]);
  addItem(collector, account, node, { id, payload });
}
