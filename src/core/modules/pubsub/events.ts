/** How an event is written. Spec: XEP-0060 §7.1.2, §12.6, XEP-0163 §4.3. Not here: who hears of it. @module */
import { Element, parse } from 'ltx';
import { stampOf } from '../../stanzas/time.ts';
import { NS } from '../../xml/namespaces.ts';
import { attributeXml } from '../../xml/writer.ts';
import type { Node } from '../../state/nodes.ts';
import type { ItemRecord } from '../../store/node-operations.ts';
import { isOn, optionOf } from './options.ts';
import type { Options } from './options.ts';

/** The type of a message about a node (XEP-0060 §16.4.3 `notification_type`); undefined for an ordinary one. */
export const typeOfEvents = (options: Options): 'headline' | undefined =>
  optionOf(options, 'notification_type') === 'normal' ? undefined : 'headline';

/** A message from the owner of a node: a client believes no other address.
 *  @param since when it happened, for an event that is not new (§6.1.7) */
export function eventMessage(owner: string, { options }: Node, event: Element, since?: number): Element {
  const message = new Element('message', { from: owner, type: typeOfEvents(options) });
  message.c('event', { xmlns: NS.pubsubEvent }).cnode(event);
  if (since !== undefined) message.c('delay', { xmlns: NS.delay, from: owner, stamp: stampOf(since) });
  return message;
}

/** Whether the items of a node name their authors (§12.16). */
const namesAuthors = (options: Options): boolean => optionOf(options, 'itemreply') === 'publisher';

/** An item as it is published. */
type Published = Pick<ItemRecord, 'id' | 'xml'> & Partial<Pick<ItemRecord, 'publisher'>>;

/** An `<item/>` without its payload. */
export const itemElement = (options: Options, { id, publisher }: Published): Element =>
  new Element('item', { id, ...(publisher !== undefined && namesAuthors(options) && { publisher }) });

/** The `<items/>` of the event for a published item; empty for a publication without an item (§7.1.2). */
export function itemsEvent({ name, options }: Node, published: Published): Element {
  const { id, xml } = published;
  const items = new Element('items', { node: name });
  if (id === '') return items;
  const item = items.cnode(itemElement(options, published));
  if (xml !== '' && isOn(options, 'deliver_payloads')) item.cnode(parse(xml));
  return items;
}

/** The event with a node's last published item and its time (XEP-0203). Many are sent at once, so the item is written
 *  without being parsed.
 *  @returns writes it for an address */
export function lastItemXml(
  owner: string,
  node: string,
  options: Options,
  { id, xml, at, publisher }: ItemRecord,
): (to: string) => string {
  const from = attributeXml('from', owner);
  const named = typeOfEvents(options);
  const type = named === undefined ? '' : attributeXml('type', named);
  const payload = isOn(options, 'deliver_payloads') ? xml : '';
  const author = namesAuthors(options) ? attributeXml('publisher', publisher) : '';
  const item = `<item${attributeXml('id', id)}${author}${payload === '' ? '/>' : `>${payload}</item>`}`;
  const rest =
    `${from}${type}><event xmlns="${NS.pubsubEvent}"><items${attributeXml('node', node)}>${item}</items></event>`
    + `<delay xmlns="${NS.delay}"${from} stamp="${stampOf(at)}"/></message>`;
  return (to) => `<message${attributeXml('to', to)}${rest}`;
}
