/** The events that tell a subscriber of her own standing and of the room, on ejabberd's nodes. She hears nothing of
 *  other users, or anybody could fill her inbox by subscribing again and again. Spec: XEP-0060 §7.1.2.1, XEP-0045 §8.2,
 *  §9, §10.2.1, §10.9. Not here: the events of messages (../subscriptions/publisher.ts). @module */
import { Element } from 'ltx';
import type { Role } from '../../../../../machines/vocabulary.ts';
import { nodeUrnOf, roomNodes } from '../../../stanzas/room-event.ts';
import { NS } from '../../../xml/namespaces.ts';
import { messageIdOf } from './identifiers.ts';
import type { Word } from './presence.ts';
import { affiliationOf, occupantJid } from './room.ts';
import type { Room, Sent, Subscriber } from './room.ts';

const noticeNodes = ['subscribers', 'affiliations', 'config'] as const;

/** The nodes that a user can subscribe to, by the names under which they are stored. */
export const servedNodes = [...roomNodes, ...noticeNodes] as const;

/** The served nodes among some URNs. */
export const nodesAmong = (urns: readonly (string | undefined)[]): readonly string[] =>
  servedNodes.filter((node) => urns.includes(nodeUrnOf(node)));

/** Her subscription has begun or ended. */
export const subscriptionNotice = (room: Room, to: Subscriber, name: 'subscribe' | 'unsubscribe'): readonly Sent[] =>
  notice(
    room,
    to,
    'subscribers',
    new Element(name, { xmlns: NS.mucSub, jid: to.jid.bare, nick: to.subscription.nick }),
  );

/** She has another affiliation. */
export function affiliationNotice(room: Room, to: Subscriber, word: Word): readonly Sent[] {
  const message = new Element('message', { xmlns: NS.client, from: room.jid.bare, to: to.jid.bare });
  message.cnode(standingElement(room, to, 'none', word));
  return notice(room, to, 'affiliations', message);
}

/** A moderator has given her a role, or with `none` has kicked her. */
export function roleNotice(room: Room, to: Subscriber, role: Role, word: Word): readonly Sent[] {
  const statuses = role === 'none' ? [307, 110] : [110];
  return notice(room, to, 'affiliations', presenceOf(room, to, role, { ...word, statuses }));
}

/** @param change the message that the occupants get */
export const configurationNotices = (room: Room, change: Element): readonly Sent[] =>
  [...room.subscribers.values()].flatMap((to) => {
    const message = new Element('message', { xmlns: NS.client, ...change.attrs, to: to.jid.bare });
    message.children = change.children;
    return notice(room, to, 'config', message);
  });

export const destructionNotices = (room: Room, destroy: Element): readonly Sent[] =>
  [...room.subscribers.values()].flatMap((to) => [
    ...notice(room, to, 'config', presenceOf(room, to, 'none', { destroy, statuses: [110] })),
    ...subscriptionNotice(room, to, 'unsubscribe'),
  ]);

function presenceOf(room: Room, to: Subscriber, role: Role, word: Word): Element {
  const from = occupantJid(room, to.subscription.nick);
  const presence = new Element('presence', { xmlns: NS.client, from, to: to.jid.bare });
  if (role === 'none') presence.attrs.type = 'unavailable';
  presence.cnode(standingElement(room, to, role, word));
  return presence;
}

function standingElement(room: Room, { jid: { bare: jid } }: Subscriber, role: Role, word: Word): Element {
  const { actor, reason, destroy, statuses = [] } = word;
  const x = new Element('x', { xmlns: NS.mucUser });
  const item = x.c('item', { affiliation: destroy === undefined ? affiliationOf(room, jid) : 'none', role, jid });
  if (actor !== undefined) item.c('actor', { nick: actor });
  if (reason !== undefined) item.c('reason').t(reason.slice(0, room.surroundings.limits.fieldCharacters));
  if (destroy !== undefined) x.cnode(destroy);
  for (const code of statuses) x.c('status', { code: String(code) });
  return x;
}

function notice(room: Room, to: Subscriber, node: (typeof noticeNodes)[number], payload: Element): readonly Sent[] {
  if (!to.subscription.nodes.includes(node)) return [];
  // The prefix keeps the id from being taken for one of the archive.
  const id = `${node}.${messageIdOf(room.surroundings.now?.() ?? 0, (room.identified += 1))}`;
  const stanza = new Element('message', { to: to.jid.bare, from: room.jid.bare, id });
  const items = stanza.c('event', { xmlns: NS.pubsubEvent }).c('items', { node: nodeUrnOf(node) });
  items.c('item', { id }).cnode(payload);
  // Servers keep no event without a text unless they are asked to. Like other events, it stays out of her archive.
  for (const hint of ['store', 'no-permanent-store']) stanza.c(hint, { xmlns: NS.hints });
  return [{ stanza, to: [to.jid] }];
}
