/** The `<stanza-id/>` of archived messages. Each copy of a message has the same, so a client can discard duplicates.
 *  Spec: XEP-0359 §3, §5, XEP-0313 §3.5. Not here: the identifiers themselves (ids.ts), what is archived
 *  (messages/content.ts). @module */
import { Element, parse } from 'ltx';
import { isStanzaIdBy } from '../../../machines/stanzas/content.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { CoreConfig } from '../config/config.ts';
import { invariant } from '../support/invariant.ts';
import type { Recent } from '../support/recent.ts';
import { parseJid } from '../stanzas/jid.ts';
import { OFFLINE_STORAGE, kindOf } from '../stanzas/kind.ts';
import type { OfflineMessage } from '../store/store.ts';
import { stampOf } from '../stanzas/time.ts';
import { flat } from '../xml/detached.ts';
import { NS } from '../xml/namespaces.ts';
import { attributeXml } from '../xml/writer.ts';
import type { ArchiveIds } from './ids.ts';

/** Where the keys of the archives' identifiers are kept. */
export interface ArchiveHost {
  readonly config: CoreConfig;
  readonly accounts: ReadonlyMap<BareJid, { archiveIds: ArchiveIds | undefined }>;
  readonly archiveIds: Recent<ArchiveIds>;
  readonly secrets: { archiveIds(secret: string, owner: BareJid): ArchiveIds };
}

/** The identifiers of the archive of an account. */
export function idsOf({ accounts, archiveIds, secrets, config: { secret } }: ArchiveHost, owner: BareJid): ArchiveIds {
  invariant(secret !== undefined, 'a core with archives has a secret');
  const account = accounts.get(owner);
  const known = account?.archiveIds ?? archiveIds.get(owner);
  if (known !== undefined) return known;
  const ids = secrets.archiveIds(secret, owner);
  if (account === undefined) archiveIds.set(owner, ids);
  else account.archiveIds = ids;
  return ids;
}

const markXml = (by: BareJid, id: string): string =>
  `<stanza-id xmlns="${NS.stanzaIds}"${attributeXml('by', by)}${attributeXml('id', id)}/>`;

function normalised(address: string): string | undefined {
  const jid = parseJid(address);
  return jid?.full ?? jid?.bare;
}

const isMarkBy = (child: Element, by: BareJid): boolean => isStanzaIdBy(child, by, normalised);

function markIn({ children }: Element, by: BareJid): Element | undefined {
  for (const child of children) if (typeof child !== 'string' && isMarkBy(child, by)) return child;
  return undefined;
}

/** Removes `<stanza-id/>` elements that others have added in the name of an account (XEP-0359 §5). */
export function dropClaims(message: Element, by: BareJid): void {
  if (markIn(message, by) !== undefined)
    message.children = message.children.filter((child) => typeof child === 'string' || !isMarkBy(child, by));
}

/** Adds the `<stanza-id/>` to a message, as its first child, since some clients read only the first one.
 *  @param xml the same message, written
 *  @returns that with the identifier */
export function mark(kernel: ArchiveHost, message: Element, xml: string, by: BareJid, number: number): string {
  const id = idsOf(kernel, by).idOf(number);
  const child = new Element('stanza-id');
  child.attrs = { xmlns: NS.stanzaIds, by, id };
  // Copies for other accounts may share the list.
  message.children = message.children.toSpliced(0, 0, child);
  return withFirst(xml, markXml(by, id));
}

/** Adds the `<stanza-id/>` to a serialised message. */
export const marked = (kernel: ArchiveHost, xml: string, by: BareJid, number: number): string =>
  withFirst(xml, markXml(by, idsOf(kernel, by).idOf(number)));

/** A message with nothing in it is written without an end tag, and so without a place for a child. */
const withEndTag = (xml: string): string => (xml.endsWith('/>') ? `${xml.slice(0, -2)}></message>` : xml);

function withFirst(written: string, child: string): string {
  const xml = withEndTag(written);
  // No attribute has this character unescaped (xml/writer.ts).
  const at = xml.indexOf('>') + 1;
  return flat(xml.slice(0, at) + child + xml.slice(at));
}

/** The identifier that an account has given a message. */
export const idIn = (message: Element, by: BareJid): string | undefined => markIn(message, by)?.attrs.id;

/** Under which number an account has archived a message; undefined when it has not. */
export function numberIn(kernel: ArchiveHost, message: Element, by: BareJid): number | undefined {
  const id = kernel.config.archive === undefined ? undefined : idIn(message, by);
  return id === undefined ? undefined : idsOf(kernel, by).numberOf(id);
}

/** The text in which an offline message is sent. An archived one gets its `<stanza-id/>` and `<delay/>` here
 *  (XEP-0203 §4). */
export function textOf(kernel: ArchiveHost, owner: BareJid, { xml, at, archived, formerId }: OfflineMessage): string {
  // The text that a store keeps when the archive lets go of a message has no delay yet (XEP-0160 §3).
  if (archived === undefined && (!xml.endsWith('</message>') || kindOf(parse(xml)).isDelayed)) return xml;
  const from = attributeXml('from', kernel.config.domain);
  const delay = `<delay xmlns="${NS.delay}"${from} stamp="${stampOf(at)}">${OFFLINE_STORAGE}</delay>`;
  const id = archived === undefined ? undefined : idsOf(kernel, owner).idOfMessage({ id: archived, formerId });
  const text = id === undefined ? xml : withFirst(xml, markXml(owner, id));
  const end = text.lastIndexOf('</');
  return text.slice(0, end) + delay + text.slice(end);
}
