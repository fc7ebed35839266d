/** Reads facts from the stanzas that a core writes, without parsing them: the monitors run for each one. This relies on
 *  the core's writer, which puts attributes in double quotes and escapes `>` in them. @module */
import { withoutEntities } from '../../machines/stanzas/entities.ts';
import { attributeXml } from '../core/xml/writer.ts';

/** An attribute of the tag that begins at `start`, as it is written there. */
export function attributeIn(xml: string, prefix: ` ${string}="`, start = 0): string | undefined {
  const at = xml.indexOf(prefix, start);
  if (at === -1 || at > xml.indexOf('>', start)) return undefined;
  return xml.slice(at + prefix.length, xml.indexOf('"', at + prefix.length));
}

/** Where the first child of a stanza begins, if it begins with this text. Deeper elements are its sender's content. */
export function firstChildAt(xml: string, beginning: `<${string}`): number | undefined {
  const at = xml.indexOf('>') + 1;
  return xml.startsWith(beginning, at) ? at : undefined;
}

/** A value as `attributeIn` would return it. */
export const escaped = (value: string): string =>
  /["&<>\t\n\r]/.test(value) ? withoutEntities(attributeXml('', value)).slice(3, -1) : value;

/** The value that was written as this text. */
export const unescaped = (text: string): string =>
  text.replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)));

/** Whether `from` and `to` have the same bare JID. Most presence is from others, and is told apart without a copy. */
export function isOfOneAccount(xml: string): boolean {
  let from = xml.indexOf(' from="') + 7;
  let to = xml.indexOf(' to="') + 5;
  for (; xml[from] === xml[to] && from < xml.length; from += 1, to += 1) {
    if (xml[from] === '/' || xml[from] === '"') return true;
  }
  // A bare JID beside a full one.
  return '/"'.includes(xml[from] ?? '') && '/"'.includes(xml[to] ?? '');
}
