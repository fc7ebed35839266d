/** Reads and checks a stanza that a program wants to send, so that a mistake is thrown at the caller. Text goes through
 *  the reader of streams, and so follows the same rules as a client's (RFC 6120 §11). @module */
import type { Element } from 'ltx';
import { parseJid } from '../core/stanzas/jid.ts';
import { NS } from '../core/xml/namespaces.ts';
import { StreamReader } from '../core/xml/reader.ts';

const header = `<stream:stream xmlns="${NS.client}" xmlns:stream="${NS.streams}">`;
const footer = '</stream:stream>';

/** The highest values that the keys of `limits` allow. A program is trusted more than a client. */
const limits = { maxStanzaBytes: 16_777_216, maxDepth: 1_024, maxAttributes: 1_024 };

/** @throws TypeError when it is not one well-formed stanza, or an address is missing or malformed */
export function stanzaOf(given: string | Element): Element {
  const stanza = typeof given === 'string' ? read(given) : given;
  if (typeof stanza?.attrs !== 'object') throw new TypeError('a stanza is a string of XML or an Element');
  const { name } = stanza;
  const { from, to = '', xmlns = NS.client } = stanza.attrs;
  if (name !== 'message' && name !== 'presence' && name !== 'iq') throw new TypeError(`<${name}/> is not a stanza`);
  if (xmlns !== NS.client) throw new TypeError(`<${name}/> of ${xmlns} is not a stanza`);
  for (const address of from === undefined ? [to] : [from, to])
    if (parseJid(address) === undefined) throw new TypeError(`'${address}' is not an address`);
  return stanza;
}

function read(xml: string): Element {
  const reader = new StreamReader(limits);
  const push = (text: string): ReturnType<StreamReader['push']> => reader.push(Buffer.from(text));
  push(header);
  const events = push(xml.replace(/^\uFEFF?\s*<\?xml\s[^>]*>/, ''));
  const fault = events.find((event) => event.type === 'error');
  if (fault?.condition === 'restricted-xml')
    throw new TypeError('XMPP allows no comments, processing instructions, DTDs or custom entities (RFC 6120 §11.1)');
  if (fault !== undefined) throw new TypeError(`the text is not well-formed XML (${fault.text ?? fault.condition})`);
  const [only] = events;
  // The closing tag ends the stream only if the text has left nothing open.
  if (events.length !== 1 || only?.type !== 'element' || push(footer)[0]?.type !== 'end')
    throw new TypeError('the text is not exactly one complete element');
  return only.element;
}
