/** Reads the history of Openfire's rooms, and the archive of its plugin Monitoring. That has one row for each message:
 *  between two users, to a room, or in private through a room. @module */
import { hash } from 'node:crypto';
import { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { idIn } from '../../core/archive/marked.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { ownChildren } from '../../core/stanzas/stanza.ts';
import { addArchived, addRoomMessage } from '../collect/messages.ts';
import type { Archived } from '../collect/messages.ts';
import type { Row } from '../sql/tables.ts';
import { elementOf } from '../syntax/elements.ts';
import { Malformed } from '../syntax/input.ts';
import { parseElement } from '../syntax/xml-text.ts';
import type { Rooms } from './rooms.ts';
import { timeOf } from './source.ts';
import type { Source } from './source.ts';

type Timed = Pick<Archived, 'at' | 'message'>;

/** XEP-0033, in which Openfire names the real sender. A room here decides itself who may see that. */
const addresses = 'http://jabber.org/protocol/address';

/** Both tables have a room's messages, with other numbers, and with times that differ by less than this. */
const toleranceMs = 5_000;

/** @param onRow is told of each row that has been read */
export function readArchives(source: Source, rooms: Rooms, onRow: () => void): void {
  const { collector, tables } = source;
  const byId = new Map([...rooms.byAddress].map(([room, { id }]) => [id, room]));
  const hasCopies = tables.find('ofmessagearchive') !== undefined;
  for (const row of tables.rows('ofmucconversationlog', {}, 'messageid')) {
    const { roomid = '', sender = '', nickname, logtime, body } = row;
    const [room, at] = [byId.get(roomid), timeOf(logtime)];
    onRow();
    collector.tolerating('room message', room ?? `room ${roomid}`, () => {
      if (room === undefined) throw new Malformed('the room is not imported');
      addToRoom(source, room, { at, message: messageOf(row, 'groupchat') }, sender, nickname);
      if (hasCopies) collector.staging.put('deferred', room, true, { key: keyOf(body, at) });
    });
  }
  for (const row of tables.rows('ofmessagearchive', {}, 'messageid')) {
    const { domain = '', bare: room } = parseJid(row['tojid'] ?? '') ?? {};
    const isToRoom = room !== undefined && rooms.domains.has(domain);
    onRow();
    collector.tolerating(isToRoom ? 'room message' : 'archived message', `from ${row['fromjid']}`, () => {
      const message = messageOf(row, isToRoom && !row['ispmforjid'] ? 'groupchat' : 'chat');
      if (!isToRoom) readChat(source, row, message, row['tojid']);
      else if (row['ispmforjid'] || message.attrs.type !== 'groupchat') readPrivateMessage(source, room, row, message);
      else readRoomCopy(source, rooms, room, row, message);
    });
  }
}

const keyOf = (body = '', at = 0): string => hash('sha1', `${Math.floor(at / toleranceMs)} ${body}`, 'base64');

/** The message of a row. Older versions kept no stanza, or changed the white space of its body, and MySQL cuts a long
 *  one off. So the column `body` counts, as it does for Openfire.
 *  @param type that of a message without a stanza */
function messageOf({ stanza, body, subject }: Row, type: 'chat' | 'groupchat'): Element {
  try {
    const message = parseElement(stanza ?? '', 'inherited');
    const [first] = ownChildren(message, 'body');
    if (first !== undefined && body) first.children = [body];
    return message;
  } catch (error) {
    if (!(error instanceof Malformed)) throw error;
    if (!body && !subject) throw stanza ? error : new Malformed('Openfire has not kept its text');
  }
  const message = new Element('message', { type });
  for (const [name, text] of Object.entries({ subject, body })) if (text) message.c(name).t(text);
  return message;
}

const fullOf = (bare = '', resource?: string): string => (resource ? `${bare}/${resource}` : bare);

/** Clients know a message by its stanza id, or else by its number. */
const archivedOf = (owner: BareJid, { at, message }: Timed, number?: string): Archived => ({
  id: idIn(message, owner) ?? number,
  at,
  message,
  isUnordered: true,
});

/** Such a message keeps no number, since each of the two tables gives it another. */
function addToRoom({ collector }: Source, room: BareJid, timed: Timed, sender: string, nick?: string): void {
  const { message } = timed;
  const from = parseJid(message.attrs.from ?? '');
  // Older versions kept the stanza as it came, from the real address.
  message.attrs.from = fullOf(room, nick || (from?.bare === room ? from.resource : undefined));
  message.children = message.children.filter((child) => typeof child === 'string' || child.attrs.xmlns !== addresses);
  addRoomMessage(collector, room, archivedOf(room, timed), parseJid(sender)?.bare === room ? undefined : sender);
}

function readRoomCopy(source: Source, { byAddress }: Rooms, room: BareJid, row: Row, message: Element): void {
  const { sentdate, body, fromjid = '', tojidresource: nick, roomid = '-1' } = row;
  const [at, stored] = [timeOf(sentdate), byAddress.get(room)];
  // The plugin keeps the messages of a destroyed room, which those in a new room of that name must not read.
  if (stored === undefined || (Number(roomid) > 0 && roomid !== stored.id) || (at ?? Infinity) < stored.createdAt)
    return source.collector.tally.skip('room message', 'the room is not imported', room);
  const isLogged = [-toleranceMs, 0, toleranceMs].some((offset) =>
    source.collector.staging.get('deferred', room, { key: keyOf(body, (at ?? 0) + offset) }),
  );
  if (!isLogged) addToRoom(source, room, { at, message }, fromjid, nick);
}

/** Neither side learns the other's real address from such a message. */
function readPrivateMessage(source: Source, room: BareJid, row: Row, message: Element): void {
  const { tojidresource: nick, ispmforjid: recipient = '' } = row;
  const to = parseJid(message.attrs.to ?? '');
  const sent = elementOf(message);
  sent.attrs.to = to?.bare === room ? (to.full ?? room) : room;
  Object.assign(message.attrs, { from: fullOf(room, nick), to: recipient });
  readChat(source, row, message, recipient, sent);
}

/** Stages a message for those of its sender and its recipient who are users here.
 *  @param sent the message as the sender's archive has it, if that differs */
function readChat(source: Source, row: Row, message: Element, recipient = '', sent?: Element): void {
  const { collector } = source;
  const { messageid, sentdate, fromjid, fromjidresource, tojid, tojidresource } = row;
  const [at, from] = [timeOf(sentdate), fullOf(fromjid, fromjidresource)];
  const to = parseJid(recipient);
  // A message to a name is no proof that a directory has this user.
  const [sender, receiver] = [source.accountAt(fromjid), to?.local && collector.account(to.local, to.domain)];
  if (!sender && !receiver) throw new Malformed('neither from nor to a user of this domain');
  message.attrs.from ??= from;
  message.attrs.to ??= fullOf(tojid, tojidresource);
  if (sender && (sender !== receiver || sent)) {
    const copy = sent ?? (receiver ? elementOf(message) : message);
    copy.attrs.from = from;
    addArchived(collector, sender, archivedOf(sender, { at, message: copy }, messageid));
  }
  if (receiver) addArchived(collector, receiver, archivedOf(receiver, { at, message }, messageid));
}
