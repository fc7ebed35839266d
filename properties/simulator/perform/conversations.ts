/** The acts by which a user says how far she has read, and whether she follows her group. Spec: XEP-0333 §4,
 *  XEP-0402 §3. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { Message } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import type { ActOf } from '../generator/acts.ts';
import { GROUP } from '../world.ts';
import type { World } from '../world.ts';
import { deviceOf } from './cast.ts';
import type { Performers } from './cast.ts';
import { messageOf } from './clients.ts';

const publish = (autojoin: boolean): string =>
  `<publish node="${NS.bookmarks}"><item id="${GROUP}"><conference xmlns="${NS.bookmarks}" autojoin="${autojoin}"/>`
  + '</item></publish>';

const bookmarks: Record<ActOf<'bookmark'>['how'], string> = {
  follow: publish(true),
  mute: publish(false),
  remove: `<retract node="${NS.bookmarks}"><item id="${GROUP}"/></retract>`,
};

/** The texts that others have written to a user, or in the group. Some client has read each, so it was not refused. */
function textsFor(world: World, user: string, isGroup: boolean): readonly Message[] {
  return [...world.messages.values()].filter(({ id, to, from, content, target }) => {
    const isOwn = isGroup ? to === GROUP : target === 'account' && bareOf(to) === user;
    return isOwn && from.account !== user && content === 'text' && world.readings.has(id);
  });
}

export const inConversations: Performers<'mark' | 'bookmark'> = {
  mark: (world, { by, isGroup, isLast }, id) =>
    deviceOf(world, by).online((from) => {
      const read = textsFor(world, from.account, isGroup).at(isLast ? -1 : -2);
      if (read === undefined) return;
      const [to, type] = isGroup ? [GROUP, 'groupchat'] : [read.from.account, 'chat'];
      const message = messageOf(world, id, from, to, type, 'receipt');
      const xml = message.xml.replace(contents.receipt.xml, `<displayed xmlns="${NS.markers}" id="${read.id}"/>`);
      const marker = { ...message, xml };
      if (isGroup) world.conditions.groupMarkers.push({ marker, read });
      from.write([marker]);
    }),
  bookmark: (world, { by, how }) =>
    deviceOf(world, by).online((session) => {
      const { conditions, loop } = world;
      const change = { user: session.account, how, askedAt: loop.now, doneAt: Infinity };
      conditions.groupBookmarks.push(change);
      session.request(['set', `<pubsub xmlns="${NS.pubsub}">${bookmarks[how]}</pubsub>`], ({ attrs }) => {
        if (attrs.type === 'result') change.doneAt = loop.now;
      });
    }),
};
