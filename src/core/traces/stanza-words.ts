/** Stanzas in plain words, for the stories of failures and the inspector's first screen. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { NS } from '../xml/namespaces.ts';

export const CLOSING_TAG = '</stream:stream>';

const capital = (name: string): string => name.charAt(0).toUpperCase() + name.slice(1);
const resourceOf = (jid: string): string => /\/(.*)/s.exec(jid)?.[1] ?? '';

/** `Juliet` for any JID of hers; a domain stays as it is. */
export const userOf = (jid: string): string => (jid.includes('@') ? capital(jid.slice(0, jid.indexOf('@'))) : jid);

/** `Juliet` for her bare JID, and `Juliet/phone` for a full one. */
export const addressOf = (jid: string): string =>
  jid.includes('@') && jid.includes('/') ? `${userOf(jid)}/${resourceOf(jid)}` : userOf(jid);

/** `the room hall` for the JID of that room, or of an occupant. */
export const roomOf = (jid: string): string => `the room ${jid.replace(/@.*/s, '')}`;

/** @returns undefined for text that is no XML, which a wrong server may send */
export function elementOf(xml: string): Element | undefined {
  try {
    return parse(xml) ?? undefined;
  } catch {
    return undefined;
  }
}

/** What a first-level element or the closing tag tells a client; empty for what no client shows, such as results.
 *  @param reader the client's full JID
 *  @param nameRoom what a room is called */
export function meaningOf(xml: string, reader: string, nameRoom = roomOf): string {
  if (xml === CLOSING_TAG) return 'The stream is closed';
  const stanza = elementOf(xml);
  if (stanza === undefined) return xml;
  const conditionIn = (error: Element | undefined): string => error?.getChildElements()[0]?.name ?? 'unknown';
  if (stanza.getName() === 'error') return `Stream error: ${conditionIn(stanza)}`;
  if (stanza.attrs.type === 'error') return `Error: ${conditionIn(stanza.getChild('error'))}`;
  if (stanza.name === 'message') return messageOf(stanza);
  return stanza.name === 'presence' ? presenceOf(stanza, reader, nameRoom) : '';
}

/** What stands before a message that is forwarded (XEP-0280 §6, XEP-0313 §4.2), by the element around it. */
const copies = { received: 'A copy', sent: 'A copy', result: 'From the archive' };

function messageOf(stanza: Element): string {
  for (const [name, words] of Object.entries(copies)) {
    const inner = stanza.getChild(name)?.getChild('forwarded')?.getChild('message');
    if (inner !== undefined) return `${words}: ${messageOf(inner)}`;
  }
  const { from = '', type } = stanza.attrs;
  const sender = type === 'groupchat' && from.includes('/') ? capital(resourceOf(from)) : userOf(from);
  const body = stanza.getChildText('body');
  if (body !== null) return `${sender}: ${body}`;
  return stanza.getChild('subject') === undefined ? `A message of ${sender} without text` : '';
}

function presenceOf(stanza: Element, reader: string, nameRoom: typeof roomOf): string {
  const { from = '', type = 'available' } = stanza.attrs;
  const ofRoom = stanza.getChild('x', NS.mucUser);
  if (type !== 'available' && type !== 'unavailable') return `${addressOf(from)} sends “${type}”`;
  if (ofRoom === undefined) return from === reader ? `You are ${type}` : `${addressOf(from)} is ${type}`;
  const codes = ofRoom.getChildren('status').map(({ attrs }) => attrs.code);
  const [room, isLeaving] = [nameRoom(from), type === 'unavailable'];
  if (!codes.includes('110')) return `${capital(resourceOf(from))} ${isLeaving ? 'has left' : 'is in'} ${room}`;
  if (codes.includes('333')) return `You have left ${room} (says your server)`;
  return `You ${isLeaving ? 'have left' : 'are in'} ${room}`;
}

/** What a client does by sending a stanza, as the words behind its name. */
export function actionOf(xml: string): string {
  const stanza = elementOf(xml);
  if (stanza === undefined) return 'sends something that is no XML';
  const { to, type } = stanza.attrs;
  const target = to === undefined ? '' : ` to ${addressOf(to)}`;
  if (stanza.name === 'message') {
    const body = stanza.getChildText('body');
    return `writes ${body === null ? 'a message without text' : `“${body.slice(0, 40)}”`}${target}`;
  }
  if (stanza.name !== 'presence') return `sends <${stanza.getChildElements()[0]?.name ?? stanza.name}/>${target}`;
  if (to !== undefined && stanza.getChild('x', NS.muc) !== undefined) return `asks to join ${roomOf(to)}`;
  if (to !== undefined || (type ?? 'unavailable') !== 'unavailable') return `sends “${type ?? 'available'}”${target}`;
  const priority = Number(stanza.getChildText('priority'));
  return `becomes ${type ?? 'available'}${priority === 0 ? '' : `, with priority ${priority}`}`;
}
