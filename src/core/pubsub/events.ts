/** How an event is written. Spec: XEP-0060 §7.1.2, §12.6, XEP-0163 §4.3. Not here: who hears of it. @module */
import { Element, parse } from 'ltx';
import { stampOf } from '../stanzas/time.ts';
import { NS } from '../xml/namespaces.ts';
import { attributeXml } from '../xml/writer.ts';
import type { Node } from './nodes.ts';
import type { ItemRecord } from '../store/node-operations.ts';
import { isOn, optionOf } from './options.ts';
import type { Options } from './options.ts';

/** The type of a message about a node (XEP-0060 §16.4.3 `notification_type`); undefined for an ordinary one. */
export const typeOfEvents = (options: Options): 'headline' | undefined =>
  optionOf(options, 'notification_type') === 'normal' ? undefined : 'headline';

/** A message from the owner of a node: a client believes no other address. */
export function eventMessage(owner: string, { options }: Node, event: Element): Element {
  const message = new Element('message', { from: owner, type: typeOfEvents(options) });
  message.c('event', { xmlns: NS.pubsubEvent }).cnode(event);
  return message;
}

/** The `<items/>` of the event for a published item (§7.1.2). */
export function itemsEvent({ name, options }: Node, { id, xml }: Pick<ItemRecord, 'id' | 'xml'>): Element {
  const items = new Element('items', { node: name });
  const item = items.c('item', id === '' ? {} : { id });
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
  { id, xml, at }: ItemRecord,
): (to: string) => string {
  const from = attributeXml('from', owner);
  const named = typeOfEvents(options);
  const type = named === undefined ? '' : attributeXml('type', named);
  const payload = isOn(options, 'deliver_payloads') ? xml : '';
  const item = `<item${id === '' ? '' : attributeXml('id', id)}${payload === '' ? '/>' : `>${payload}</item>`}`;
  const rest =
    `${from}${type}><event xmlns="${NS.pubsubEvent}"><items${attributeXml('node', node)}>${item}</items></event>`
    + `<delay xmlns="${NS.delay}"${from} stamp="${stampOf(at)}"/></message>`;
  return (to) => `<message${attributeXml('to', to)}${rest}`;
}
