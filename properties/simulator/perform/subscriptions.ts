/** The acts of a room's subscribers (MUC/Sub), in a history with `hasMarket`. Romeo owns that room. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Session } from '../client/session.ts';
import { ROMEO } from '../generator/openings.ts';
import { MARKET } from '../world.ts';
import type { World } from '../world.ts';
import { deviceOf } from './cast.ts';
import type { Performers } from './cast.ts';
import { enter } from './clients.ts';

const nodes = ['messages', 'subscribers', 'affiliations', 'config']
  .map((node) => `<event node="urn:xmpp:mucsub:nodes:${node}"/>`)
  .join('');
const subscribe = (nick: string): string => `<subscribe xmlns="${NS.mucSub}" nick="${nick}">${nodes}</subscribe>`;

/** Sends a request, and notes when it has succeeded. */
function request({ loop }: World, session: Session, payload: string, noted: { doneAt: number }): void {
  session.request(['set', payload, MARKET], ({ attrs }) => void (attrs.type === 'result' && (noted.doneAt = loop.now)));
}

/** Sends a request that may begin or end the subscription of a user. */
function change(world: World, session: Session, user: string, is: boolean, payload: string): void {
  const noted = { user, is, sentAt: world.loop.now, doneAt: Infinity };
  world.conditions.marketChanges.push(noted);
  request(world, session, payload, noted);
}

/** The owner mutes or kicks a user by nick, without entering. */
function silence(world: World, session: Session, user: string, nick: string, isMuted: boolean): void {
  const { administered, marketChanges, marketSilenced } = world.conditions;
  const noted = { user, is: false, isMuted, sentAt: world.loop.now, doneAt: Infinity };
  administered.add(MARKET);
  marketSilenced.set(user, noted);
  if (!isMuted) marketChanges.push(noted);
  const item = `<item nick="${nick}" role="${isMuted ? 'visitor' : 'none'}"/>`;
  request(world, session, `<query xmlns="${NS.mucAdmin}">${item}</query>`, noted);
}

export const bySubscribers: Performers<'follow' | 'post'> = {
  follow(world, { by, how }) {
    const { account } = deviceOf(world, by);
    const nick = account.replace(/@.*/, '');
    const grant = (affiliation: string): string =>
      `<query xmlns="${NS.mucAdmin}"><item affiliation="${affiliation}" jid="${account}"/></query>`;
    deviceOf(world, how.startsWith('be ') ? ROMEO : by).online((session) => {
      const { marketSilenced } = world.conditions;
      const undoing = marketSilenced.get(account)?.isMuted
        ? ['unsubscribe', 'be a member']
        : ['subscribe', 'take a nick', 'enter', 'enter for the history'];
      if (undoing.includes(how)) marketSilenced.delete(account);
      switch (how) {
        case 'be kicked':
        case 'be muted':
          return silence(world, session, account, nick, how === 'be muted');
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
        case 'enter for the history':
          return enter(session, MARKET, nick, 20);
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
