/** What people do on the old server before the move, and how the result is read from any server. @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Peer } from '../../system/peers/peer.ts';
import { Connection } from '../../support/world/connection.ts';

/** Romeo's needs SASLprep, which turns the numeral into two letters. */
export const passwords = { juliet: 'o happy dagger', romeo: 'r\u00f6meo \u2168', nurse: 'ladybird' };

export const omemo = 'eu.siacs.conversations.axolotl.devicelist';

/** A client that is logged in. */
export class User {
  readonly #connection: Connection;

  private constructor(connection: Connection) {
    this.#connection = connection;
  }

  static async logIn(address: string, security: 'tls' | 'plain', domain: string, name: keyof typeof passwords) {
    const connection = await Connection.open(address, security, domain);
    await connection.logIn(name, Buffer.from(passwords[name]).toString('latin1'), 'desk');
    return new User(connection);
  }

  /** Sends a request after any stanzas.
   *  @returns all that comes up to its result, which is the last */
  async ask(type: 'get' | 'set', payload: string, to?: string, before = ''): Promise<Element[]> {
    this.#connection.send(`${before}<iq id="asked" type="${type}"${to ? ` to="${to}"` : ''}>${payload}</iq>`);
    const heard = await this.until(({ attrs }) => attrs.id === 'asked');
    if (heard.at(-1)?.attrs.type !== 'result') throw new Error(`${payload} is answered with ${heard.at(-1)}`);
    return heard;
  }

  /** Sends stanzas, and waits until the server has handled them. */
  send(xml: string): Promise<Element[]> {
    return this.ask('get', `<query xmlns="${NS.roster}"/>`, undefined, xml);
  }

  /** Sends a stanza to a room, and waits for an answer that has this text. */
  async tell(xml: string, answer: string): Promise<void> {
    this.#connection.send(xml);
    await this.until((stanza) => stanza.toString().includes(answer));
  }

  async until(isLast: (stanza: Element) => boolean): Promise<Element[]> {
    const heard = [await this.#connection.element()];
    while (!isLast(heard.at(-1) as Element)) heard.push(await this.#connection.element());
    return heard;
  }

  /** The messages of an archive that have a body. */
  async history(of?: string, after?: string): Promise<{ id: string; from: string; body: string }[]> {
    const set = after === undefined ? '' : `<set xmlns="${NS.resultSets}"><after>${after}</after></set>`;
    return (await this.ask('set', `<query xmlns="${NS.archive}">${set}</query>`, of)).flatMap((stanza) => {
      const result = stanza.getChild('result');
      const message = result?.getChild('forwarded')?.getChild('message');
      const body = message?.getChildText('body');
      return body ? [{ id: result?.attrs.id ?? '', from: message?.attrs.from ?? '', body }] : [];
    });
  }

  leave(): void {
    this.#connection.drop();
  }
}

const form = (type: string, fields: Readonly<Record<string, string>>): string =>
  `<x xmlns="${NS.dataForms}" type="submit">${Object.entries({ FORM_TYPE: type, ...fields })
    .map(([name, value]) => `<field var="${name}"><value>${value}</value></field>`)
    .join('')}</x>`;

/** Fills a server, where the nurse never logs in.
 *  @returns Juliet's archive and the room's, as that server gives them */
export async function fill(peer: Peer) {
  const { domain, c2s } = peer;
  const room = `verona@${peer.rooms}`;
  for (const [name, password] of Object.entries(passwords)) await peer.addAccount(name, password);
  const juliet = await User.logIn(`${c2s.host}:${c2s.port}`, 'plain', domain, 'juliet');
  const romeo = await User.logIn(`${c2s.host}:${c2s.port}`, 'plain', domain, 'romeo');
  const presence = (to: string, type: string): string => `<presence to="${to}@${domain}" type="${type}"/>`;
  const chat = (to: string, body: string): string =>
    `<message to="${to}@${domain}" type="chat" id="${body.length}"><body>${body}</body></message>`;
  for (const user of [juliet, romeo]) await user.send('<presence/>');
  const item = `<item jid="romeo@${domain}" name="Roméo €"><group>Montague</group></item>`;
  await juliet.ask('set', `<query xmlns="${NS.roster}">${item}</query>`);
  await juliet.send(presence('romeo', 'subscribe') + presence('nurse', 'subscribe'));
  await romeo.send(presence('juliet', 'subscribed') + presence('juliet', 'subscribe'));
  await juliet.send(presence('romeo', 'subscribed') + chat('romeo', 'Wherefore &amp; "why"?\nSay.'));
  await romeo.until((stanza) => stanza.getChild('body') !== undefined);
  await romeo.send(chat('juliet', 'Grüße für 5 € 🌹') + chat('nurse', 'Anon!'));
  await juliet.until((stanza) => stanza.getChild('body') !== undefined);

  await juliet.ask('set', `<vCard xmlns="${NS.vcardTemp}"><FN>Julië</FN></vCard>`);
  await juliet.ask('set', `<query xmlns="${NS.private}"><notes xmlns="urn:example:notes">vial</notes></query>`);
  await juliet.ask('set', `<block xmlns="${NS.blocking}"><item jid="tybalt@${domain}"/></block>`);
  const devices = '<item id="current"><list xmlns="eu.siacs.conversations.axolotl"><device id="7"/></list></item>';
  const open = form(NS.pubsubPublishOptions, { 'pubsub#access_model': 'open' });
  await juliet.ask(
    'set',
    `<pubsub xmlns="${NS.pubsub}"><publish node="${omemo}">${devices}</publish>`
      + `<publish-options>${open}</publish-options></pubsub>`,
  );

  await juliet.tell(`<presence to="${room}/Jules"><x xmlns="${NS.muc}"/></presence>`, 'code="110"');
  // ejabberd archives a room only with `mam`.
  const options = { 'muc#roomconfig_persistentroom': '1', 'muc#roomconfig_membersonly': '1', mam: '1' };
  await juliet.ask('set', `<query xmlns="${NS.mucOwner}">${form(NS.mucRoomConfig, options)}</query>`, room);
  await juliet.ask(
    'set',
    `<query xmlns="${NS.mucAdmin}"><item jid="romeo@${domain}" affiliation="member"/></query>`,
    room,
  );
  for (const [index, text] of ['<subject>Peace</subject>', '<body>Good night</body>', '<body>Parting</body>'].entries())
    await juliet.tell(`<message to="${room}" type="groupchat" id="g${index}">${text}</message>`, text);
  const history = { own: await juliet.history(), room: await juliet.history(room) };
  for (const user of [juliet, romeo]) user.leave();
  return history;
}
