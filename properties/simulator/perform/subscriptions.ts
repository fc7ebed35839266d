/** The acts of a room's subscribers (MUC/Sub), in a history with `hasMarket`. Romeo owns that room. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Session } from '../client/session.ts';
import { ROMEO } from '../generator/openings.ts';
import { MARKET } from '../world.ts';
import type { World } from '../world.ts';
import { deviceOf } from './cast.ts';
import type { Performers } from './cast.ts';
import { enter } from './clients.ts';

const subscribe = (nick: string): string =>
  `<subscribe xmlns="${NS.mucSub}" nick="${nick}"><event node="urn:xmpp:mucsub:nodes:messages"/></subscribe>`;

/** Sends a request that may begin or end the subscription of a user. */
function change({ conditions, loop }: World, session: Session, user: string, is: boolean, payload: string): void {
  const noted = { user, is, doneAt: Infinity };
  conditions.marketChanges.push(noted);
  session.request(['set', payload, MARKET], ({ attrs }) => void (attrs.type === 'result' && (noted.doneAt = loop.now)));
}

export const bySubscribers: Performers<'follow' | 'post'> = {
  follow(world, { by, how }) {
    const { account } = deviceOf(world, by);
    const nick = account.replace(/@.*/, '');
    const grant = (affiliation: string): string =>
      `<query xmlns="${NS.mucAdmin}"><item affiliation="${affiliation}" jid="${account}"/></query>`;
    deviceOf(world, how === 'be banned' || how === 'be a member' ? ROMEO : by).online((session) => {
      switch (how) {
        case 'subscribe':
        case 'take a nick':
          return change(world, session, account, true, subscribe(how === 'subscribe' ? nick : 'romeo'));
        case 'unsubscribe':
          return change(world, session, account, false, `<unsubscribe xmlns="${NS.mucSub}"/>`);
        case 'be banned':
          world.conditions.administered.add(MARKET);
          return change(world, session, account, false, grant('outcast'));
        case 'be a member':
          world.conditions.administered.add(MARKET);
          return session.request(['set', grant('member'), MARKET]);
        case 'enter':
          return enter(session, MARKET, nick);
        case 'list':
          for (const to of [MARKET, MARKET.replace(/.*@/, '')])
            session.request(['get', `<subscriptions xmlns="${NS.mucSub}"/>`, to]);
      }
    });
  },
  post: (world, { by }, name) =>
    deviceOf(world, by).online((session) => {
      const id = `post-${name}`;
      world.conditions.marketPosts.set(id, { from: session.account, sentAt: world.loop.now });
      session.send(`<message to="${MARKET}" type="groupchat" id="${id}"><body>${id}</body></message>`);
    }),
};
