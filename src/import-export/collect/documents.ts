/** Stages vCards and private XML. Spec: XEP-0227 §4.6, §4.7, XEP-0292 §5. @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { withProperties } from '../../core/modules/features/vcard4/profile.ts';
import { childElements, ownChildren } from '../../core/stanzas/stanza.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { serialize } from '../../core/xml/writer.ts';
import type { Collector } from './collector.ts';

/** `fallback` is a document that was converted from another form, and yields to an original. */
export type Standing = 'original' | 'fallback';

/** Stages the vCard of an account or a room. */
export function addVcard(
  { staging }: Collector,
  owner: BareJid,
  vcard: Element,
  standing: Standing = 'original',
): void {
  vcard.attrs.xmlns = NS.vcardTemp;
  staging[standing === 'original' ? 'put' : 'putDefault']('vcard', owner, serialize(vcard));
}

/** Puts each display name into its account's vCard, unless that has a name. Call it after the whole export is read. */
export function addNamesToVcards(collector: Collector): void {
  const { staging } = collector;
  for (const account of staging.owners('name')) {
    const vcard = parse(staging.get('vcard', account) ?? '<vCard/>');
    const field = vcard.getChild('FN') ?? vcard.c('FN');
    if (field.getText().trim() !== '') continue;
    field.children = [staging.get('name', account) ?? ''];
    addVcard(collector, account, vcard);
  }
}

/** The namespaces of the private document in which ejabberd records a ban. It empties the document to lift the ban. */
const banNamespaces: ReadonlySet<string> = new Set(['jabber:ejabberd:banned', 'ejabberd:banned']);

/** Stages a private document. A ban disables the account and is not kept, since it may have the former password. */
export function addPrivate(
  collector: Collector,
  account: BareJid,
  document: Element,
  standing: Standing = 'original',
): void {
  const { staging, tally } = collector;
  const { xmlns = '' } = document.attrs;
  if (xmlns === '' || xmlns === NS.client) return tally.skip('private document', 'without a namespace', account);
  if (banNamespaces.has(xmlns)) {
    if (childElements(document).length > 0) staging.put('disabled', account, true);
    return;
  }
  if (xmlns === NS.bookmarkStorage)
    for (const { attrs } of ownChildren(document, 'conference')) collector.noteBookmark(attrs.jid);
  const key = `${xmlns} ${document.name}`;
  staging[standing === 'original' ? 'put' : 'putDefault']('private', account, serialize(document), { key });
}

/** Converts vCard 4, which is all that Prosody keeps, for the clients that ask for vcard-temp. The core adds the
 *  picture from the avatar nodes. */
export const vcardTempOf = (vcard4: Element): Element => withProperties(new Element('vCard'), vcard4);
