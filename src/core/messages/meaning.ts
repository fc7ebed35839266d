/** What a message means to an application: its kind, and its content. Histories, lists of conversations and events all
 *  have this one reading. Spec: XEP-0066, XEP-0308 §3, XEP-0333 §4, XEP-0335, XEP-0385, XEP-0424 §3, XEP-0432,
 *  XEP-0447, XEP-0461. Not here: whether the author of a correction or a retraction has written the message that
 *  it names, which only an archive can tell (src/server/conversations/originals.ts). @module */
import { Element } from 'ltx';
import { fileIn, hasContent, isLink, jsonIn } from '../../../machines/stanzas/news.ts';
import type { Attachment, ChatContent } from '../application/chat-event.ts';
import { childElements, childIn, ownChildren, ownText } from '../stanzas/stanza.ts';
import { NS } from '../xml/namespaces.ts';
import { isReceipt, isText } from './content.ts';

/** `target` is the id by which a message names an earlier one. A `tombstone` is what an archive keeps of an erased
 *  message, and names one if that was a correction. A `custom` message has only elements of an application's own, and
 *  may be a correction too. Receipts, reactions, errors and the like are `other`. */
export type Meaning =
  | { readonly kind: 'message' | 'other'; readonly target?: undefined }
  | { readonly kind: 'tombstone' | 'custom'; readonly target?: string | undefined }
  | { readonly kind: 'marker' | 'correction' | 'retraction'; readonly target: string };

/** How deep the application's data may be nested. `JSON.stringify` overflows the stack on what `JSON.parse` accepts. */
export const deepestData = 32;

/** The kind follows from the elements, not from their text, so a trace without texts is replayed alike. Retractions and
 *  reactions may have a body for older clients. */
export function meaningOf(message: Element): Meaning {
  if (message.attrs.type === 'error' || childIn(message, 'reactions', NS.reactions)) return { kind: 'other' };
  const fastening = childIn(message, 'apply-to', NS.fastening);
  const formerRetraction = fastening && childIn(fastening, 'retract', NS.retraction0) && fastening;
  const retraction = childIn(message, 'retract', NS.retraction) ?? formerRetraction;
  if (retraction !== undefined) return { kind: 'retraction', target: retraction.attrs.id ?? '' };
  const target = childIn(message, 'replace', NS.correction)?.attrs.id;
  if (hasContent(message)) return target === undefined ? { kind: 'message' } : { kind: 'correction', target };
  const marker = childIn(message, 'displayed', NS.markers) ?? childIn(message, 'acknowledged', NS.markers);
  if (marker !== undefined) return { kind: 'marker', target: marker.attrs.id ?? '' };
  if (childIn(message, 'retracted', NS.retraction)) return { kind: 'tombstone', target };
  const children = childElements(message);
  return children.some(isCustom) && !children.some(isReceipt) ? { kind: 'custom', target } : { kind: 'other' };
}

/** The namespaces of the RFCs and XEPs (XEP-0053 §4). */
const standardNamespace = /^(urn:xmpp:|urn:ietf:params:xml:ns:xmpp-|jabber:|http:\/\/jabber\.org\/)/;

const isCustom = (child: Element): boolean => !isText(child) && !standardNamespace.test(child.getNS() ?? NS.client);

/** The ids that its sender has given a message (XEP-0359 §2.2). */
export const namesOf = (message: Element): readonly string[] =>
  [message.attrs.id, childIn(message, 'origin-id', NS.stanzaIds)?.attrs.id].filter((name) => name !== undefined);

/** The content of a message. It has no member that is undefined. */
export function contentOf(message: Element): ChatContent {
  const body = ownChildren(message, 'body')[0]?.getText();
  const content = body === undefined ? {} : { body };
  // Each message with an event is read, and most have only a text.
  if (!message.children.some(mayAddContent)) return content;
  const children = childElements(message);
  const [attachments, replyTo] = [attachmentsIn(children), childIn(message, 'reply', NS.reply)?.attrs.id];
  return {
    ...content,
    ...(attachments.length > 0 && { attachments }),
    ...dataIn(children),
    ...(replyTo && { replyTo }),
  };
}

const contentNamespaces = new Set<string | undefined>([
  NS.outOfBand,
  NS.fileSharing,
  NS.references,
  NS.json,
  NS.jsonMessage,
  NS.reply,
]);

const mayAddContent = (child: Element | string): boolean =>
  typeof child !== 'string' && contentNamespaces.has(child.attrs.xmlns);

/** Applications put the address into a page, where another scheme could run a stranger's script. */
export const isWebAddress = (url: string): boolean => /^https?:\/\/[^\s/?#]\S*$/i.test(url);

/** A sender that describes a file repeats its address for older clients. */
function attachmentsIn(children: readonly Element[]): readonly Attachment[] {
  const files = children.flatMap((child) => describedIn(child) ?? []);
  const described = new Set(files.map(({ url }) => url));
  const links = children.filter(isLink).map((link) => {
    const description = ownText(link, 'desc');
    return { url: ownText(link, 'url').trim(), ...(description && { description }) };
  });
  return [...files, ...links.filter(({ url }) => isWebAddress(url) && !described.has(url))];
}

function describedIn(child: Element): Attachment | undefined {
  const sharing = fileIn(child);
  const sources = sharing?.getChild('sources')?.getChildElements() ?? [];
  const url = sources.map(({ attrs }) => attrs['target'] ?? attrs['uri'] ?? '').find(isWebAddress);
  if (url === undefined) return undefined;
  const textOf = (name: string): string => sharing?.getChild('file')?.getChildText(name) ?? '';
  const [name, mediaType, size, description] = [textOf('name'), textOf('media-type'), textOf('size'), textOf('desc')];
  return {
    url,
    ...(name && { name }),
    ...(mediaType && { mediaType }),
    ...(/^\d{1,15}$/.test(size) && { size: Number(size) }),
    ...(description && { description }),
  };
}

function dataIn(children: readonly Element[]): Pick<ChatContent, 'data' | 'dataType'> {
  const child = children.find((each) => jsonIn(each) !== undefined);
  const data = child && objectIn(jsonIn(child)?.getText() ?? '');
  const dataType = child?.attrs['datatype'];
  return data === undefined ? {} : { data, ...(dataType && { dataType }) };
}

function objectIn(json: string): ChatContent['data'] {
  try {
    const value: unknown = JSON.parse(json);
    const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
    return isObject && isNestedAtMost(value, deepestData) ? (value as ChatContent['data']) : undefined;
  } catch {
    return undefined;
  }
}

/** Whether a value has at most so many levels of objects and lists. */
export const isNestedAtMost = (value: unknown, levels: number): boolean =>
  typeof value !== 'object'
  || value === null
  || (levels > 0 && Object.values(value).every((member) => isNestedAtMost(member, levels - 1)));

/** The elements from which {@link contentOf} reads this content again. */
export function elementsOf({ body, attachments = [], data, dataType, replyTo }: ChatContent): readonly Element[] {
  return [
    ...(body === undefined ? [] : [new Element('body').t(body)]),
    ...attachments.flatMap(attachmentElements),
    ...(data === undefined ? [] : [dataElement(data, dataType)]),
    ...(replyTo === undefined ? [] : [new Element('reply', { xmlns: NS.reply, id: replyTo })]),
  ];
}

function attachmentElements({ url, name, mediaType, size, description }: Attachment, index: number): Element[] {
  const sharing = new Element('file-sharing', { xmlns: NS.fileSharing, id: `file${index + 1}` });
  const file = sharing.c('file', { xmlns: NS.fileMetadata });
  for (const [child, value] of Object.entries({ name, 'media-type': mediaType, size, desc: description }))
    if (value !== undefined) file.c(child).t(String(value));
  sharing.c('sources').c('url-data', { xmlns: NS.urlData, target: url });
  const link = new Element('x', { xmlns: NS.outOfBand });
  link.c('url').t(url);
  return [sharing, link];
}

function dataElement(data: object, datatype: string | undefined): Element {
  // XML can't carry these two, and JSON doesn't escape them.
  const text = JSON.stringify(data).replace(/[\ufffe\uffff]/g, (each) => `\\u${each.charCodeAt(0).toString(16)}`);
  const json = new Element('json', { xmlns: NS.json }).t(text);
  return datatype === undefined ? json : new Element('payload', { xmlns: NS.jsonMessage, datatype }).cnode(json).root();
}

/** What an archive keeps of an erased message: who has written it, and the ids that link it to its other versions. A
 *  retraction or a marker stays one, or the message that it names would be shown or unread again.
 *  @param marks `<retracted/>`, and its former form */
export function tombstoneOf(message: Element, marks: readonly Element[]): Element {
  const { kind, target } = meaningOf(message);
  const tombstone = new Element('message', message.attrs);
  const keep = (name: string, xmlns: string): void => {
    const link = childIn(message, name, xmlns);
    if (link !== undefined) tombstone.c(name, { xmlns, id: link.attrs.id });
  };
  keep('occupant-id', NS.occupantIds);
  keep('origin-id', NS.stanzaIds);
  if (kind === 'retraction') {
    const retraction = tombstone.c('retract', { xmlns: NS.retraction, id: target });
    const moderation = childIn(message, 'retract', NS.retraction)?.getChild('moderated', NS.moderation);
    if (moderation !== undefined) retraction.c('moderated', { xmlns: NS.moderation, by: moderation.attrs.by });
  } else if (kind === 'marker') tombstone.c('displayed', { xmlns: NS.markers, id: target });
  else if (target !== undefined) keep('replace', NS.correction);
  keep('x', NS.mucUser);
  tombstone.children.push(...marks);
  return tombstone;
}
