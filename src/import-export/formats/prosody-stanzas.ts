/** Reads the tables in which Prosody stores XML: `name`, `attr`, and the children as a list. @module */
import type { Element } from 'ltx';
import { timeOf } from '../../core/stanzas/time.ts';
import { NS } from '../../core/xml/namespaces.ts';
import type { Archived } from '../collect/messages.ts';
import { elementOf } from '../syntax/elements.ts';
import type { WrittenElement } from '../syntax/elements.ts';
import { utf8Of } from '../syntax/input.ts';
import { tableOf } from '../syntax/lua.ts';
import type { LuaTable } from '../syntax/lua.ts';

/** @throws Malformed for a table that is no valid element */
export const stanzaOf = (table: LuaTable): Element => elementOf(writtenOf(table));

/** An entry of a list: an element with its key and its time. Prosody writes the time into an attribute as well.
 *  @throws Malformed for a table that is no valid element */
export function recordOf(table: LuaTable): Archived {
  const message = stanzaOf(table);
  const seconds = table.number('when');
  const at = seconds === undefined ? timeOf(message.attrs.stamp) : seconds * 1000;
  delete message.attrs.stamp;
  delete message.attrs.stamp_legacy;
  return { id: table.text('key'), at, message };
}

function writtenOf(table: LuaTable): WrittenElement {
  const attrs: Record<string, string> = {};
  for (const [index, [key, value]] of table.table('attr').named().entries()) {
    // An attribute in a namespace has that before its name, with U+0001 between, or `|` in older files.
    const cut = Math.max(key.lastIndexOf('\x01'), key.lastIndexOf('|'));
    const [namespace, name] = [key.slice(0, Math.max(cut, 0)), key.slice(cut + 1)];
    const prefix = namespace === NS.xml ? 'xml' : `ns${index}`;
    if (namespace !== '') attrs[`xmlns:${prefix}`] = namespace;
    attrs[namespace === '' ? name : `${prefix}:${name}`] = utf8Of(String(value));
  }
  const children = table.list.map((child) => (typeof child === 'string' ? utf8Of(child) : writtenOf(tableOf(child))));
  return { name: table.text('name') ?? '', attrs, children };
}
