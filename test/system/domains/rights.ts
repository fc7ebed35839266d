/** The rights that Juliet of the first domain gives to Bob of the club, and those that his name still has. @module */
import { expect } from 'vitest';
import { nameAt, until } from '../../src/cluster/workers/serving.ts';
import type { Connection } from '../../support/world/connection.ts';
import { club, enter, main, next, ping, request, type Hosted } from './hosted.ts';

/** With two workers these are not at the home of the links. */
export const juliet = `${nameAt(1, 'juliet', main)}@${main}`;
export const bob = `${nameAt(1, 'bob', club)}@${club}`;
export const room = `${nameAt(1, 'family', `rooms.${main}`)}@rooms.${main}`;

const [muc, pubsub] = ['http://jabber.org/protocol/muc', 'http://jabber.org/protocol/pubsub'];
const owners = [juliet, `pubsub.${main}`];

type Server = Pick<Hosted, 'logIn'>;

/** `result`, or the condition of the error. */
export async function answerTo(...asked: Parameters<typeof request>): Promise<string> {
  return (await request(...asked)).at(-1)?.getChild('error')?.getChildElements()[0]?.name ?? 'result';
}

const formOf = (fields: Readonly<Record<string, string>>): string =>
  `<x xmlns="jabber:x:data" type="submit">${Object.entries(fields)
    .map(([name, value]) => `<field var="${name}"><value>${value}</value></field>`)
    .join('')}</x>`;

async function visit(client: Connection): Promise<{ readonly id: unknown; readonly isMember: boolean }> {
  client.send(`<presence to="${room}/bob"><x xmlns="${muc}"/></presence>`);
  const own = await next(client, 'code="110"');
  await until(client, '<subject');
  return { id: own.getChild('occupant-id')?.attrs['id'], isMember: String(own).includes('affiliation="member"') };
}

/** A membership, a place on the whitelists of two nodes, and the approval of a subscription that he has not asked for.
 *  @returns his occupant id */
export async function grantToBob(server: Server): Promise<unknown> {
  const owner = await server.logIn(juliet, 'granting');
  const set = async (payload: string, to: string) => expect(await answerTo(owner, 'set', payload, to)).toBe('result');
  await enter(owner, `${room}/juliet`);
  const lasting = formOf({ FORM_TYPE: `${muc}#roomconfig`, 'muc#roomconfig_persistentroom': '1' });
  await set(`<query xmlns="${muc}#owner">${lasting}</query>`, room);
  await set(`<query xmlns="${muc}#admin"><item jid="${bob}" affiliation="member"/></query>`, room);
  for (const to of owners) {
    const closed = formOf({ FORM_TYPE: `${pubsub}#node_config`, 'pubsub#access_model': 'whitelist' });
    await request(
      owner,
      'set',
      `<pubsub xmlns="${pubsub}"><create node="diary"/><configure>${closed}</configure></pubsub>`,
      to,
    );
    const member = `<affiliations node="diary"><affiliation jid="${bob}" affiliation="member"/></affiliations>`;
    await set(`<pubsub xmlns="${pubsub}#owner">${member}</pubsub>`, to);
  }
  owner.send(`<presence to="${bob}" type="subscribed"/>`);
  await ping(owner);
  owner.send('</stream:stream>');
  // He stays, and can resume, so that a stop saves him with the room.
  const member = await server.logIn(bob, 'granted');
  await member.ask('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
  return (await visit(member)).id;
}

/** @param occupantId that of the first Bob */
export async function bobsRights(server: Server, occupantId: unknown): Promise<typeof someRights> {
  const client = await server.logIn(bob, 'trying');
  const reads: boolean[] = [];
  for (const to of owners)
    reads.push(
      (await answerTo(client, 'get', `<pubsub xmlns="${pubsub}"><items node="diary"/></pubsub>`, to)) === 'result',
    );
  const { id, isMember } = await visit(client);
  const roster = await request(await server.logIn(juliet, 'looking'), 'get', '<query xmlns="jabber:iq:roster"/>');
  return {
    isMember,
    isAuthor: id === occupantId,
    reads,
    isApproved: String(roster.at(-1)).includes('approved="true"'),
  };
}

export const someRights = { isMember: true, isAuthor: true, reads: [true, true], isApproved: true };
export const noRights = { isMember: false, isAuthor: false, reads: [false, false], isApproved: false };
